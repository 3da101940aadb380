package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.topgun.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A connection whose next frame gets no buffer. Its client would take a later position for one with the changes of that frame. */
class SyncConnectionTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Answers ANSWERS = new Answers(KIT.system(), "answers");

    private final SessionPeer peer = new SessionPeer(128 << 10, 100_000, 8);
    private final SyncConnection connection = new SyncConnection(
            new SyncConnection.Shared(
                    peer.settings,
                    new SessionMetrics(new SimpleMeterRegistry()),
                    new OpenConnections(),
                    ANSWERS,
                    new Compressor(Runnable::run, saved -> {}),
                    loop -> LoopTurns.of(loop, () -> false, new AtomicLong()),
                    ports -> peer.session),
            false,
            Optional.empty());
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void useUpTheMemory() {
        channel.freezeTime();
        channel.pipeline().addLast(connection);
        channel.config().setAllocator(new AbstractByteBufAllocator() {
            @Override
            public boolean isDirectBufferPooled() {
                return false;
            }

            @Override
            protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
                return Unpooled.buffer(initialCapacity, maxCapacity);
            }

            @Override
            protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                throw new OutOfMemoryError("no direct memory");
            }
        });
        peer.receive(new Message.Ping(1));
        assertTrue(channel.isOpen());
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void shouldCloseWhenThatIsBehindNews() {
        connection.onSignDue();
        channel.runPendingTasks();
        assertFalse(channel.isOpen());
    }

    @Test
    void shouldCloseWhenThatIsAtItsTurn() {
        connection.onWaitChanged();
        channel.runPendingTasks();
        assertFalse(channel.isOpen());
    }

    /** It would keep all that its client has asked for, beside the next connections of that one. */
    @Test
    void shouldLeaveNoTimerBehind() {
        peer.subscribe(1, List.of("m"), Map.of());
        peer.pollAll();
        assertTrue(peer.session.awaitsAnswers());
        connection.onWaitChanged();
        channel.runPendingTasks();
        channel.pipeline().remove(connection);
        assertEquals(-1, channel.runScheduledPendingTasks());
    }

    @Test
    void shouldCloseWhenThatIsAtATimer() {
        channel.advanceTimeBy(peer.settings.helloTimeout().toMillis(), TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        assertFalse(channel.isOpen());
    }
}

package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.protocol.FramePeer;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.ProtocolException;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final AtomicLong wallMs = new AtomicLong(1_000_000);
    private final ClientClock clock = new ClientClock(wallMs::get, nowMs::get, "w");
    private final BlockingQueue<Runnable> turns = new LinkedBlockingQueue<>();

    @Test
    void shouldDropASocketThatOpensWhenItIsClosed() throws IOException {
        Connection.Owner owner = new ClientCore(ClientSettings.of("http://a"));
        try (FramePeer peer = new FramePeer()) {
            Connection connection = new Connection(owner, Runnable::run, () -> 0, () -> 0, 10_000, 10_000);
            connection.close();
            connection.open(URI.create("ws://127.0.0.1:" + peer.port() + "/sync"));
            assertThrows(IOException.class, peer::nextFrame); // no farewell, to whose answer nobody would listen
        }
    }

    @Test
    @Timeout(30)
    void shouldTakeThePiecesOfAFrameForSignsOfLife() throws Exception {
        try (FramePeer peer = new FramePeer()) {
            Connection connection = pinging(peer);

            peer.send(0x02, new byte[100]);
            peer.send(0x89, new byte[0]);
            peer.nextFrame(); // its pong: the piece has come
            nowMs.set(29_000);
            connection.tick();

            assertTrue(connection.isLive());
            connection.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "5, 1005"})
    @Timeout(30)
    void shouldTakeNoTimeFromAnAnswerThatCameBeforeTheMachineSlept(long wasAheadMs, long backMs) throws Exception {
        try (FramePeer peer = new FramePeer()) {
            Connection connection = pinging(peer);
            peer.send(0x82, MessageCodec.encode(new Message.Pong(1, wallMs.get() - wasAheadMs)));
            wallMs.addAndGet(TimeUnit.HOURS.toMillis(8));

            turns.take().run();

            assertEquals(wallMs.get() - backMs, clock.nowMs());
            connection.close();
        }
    }

    /** One that is live, and has sent its first PING. */
    private Connection pinging(FramePeer peer) throws Exception {
        Connection connection = new Connection(new Silent(), turns::add, nowMs::get, wallMs::get, 10_000, 10_000);
        connection.open(URI.create("ws://127.0.0.1:" + peer.port() + "/sync"));
        turns.take().run(); // it is open
        turns.take().run(); // it has its greeting
        peer.nextFrame();
        peer.send(
                0x82,
                MessageCodec.encode(new Message.Welcome(
                        3, 0, "n", Partitions.COUNT, Level.APPLIED, Level.APPLIED, Limits.defaults())));
        turns.take().run();
        nowMs.set(15_000);
        connection.tick();
        assertEquals(List.of(new Message.Ping(1)), MessageCodec.decode(peer.nextFrame(), Limits.defaults()));
        return connection;
    }

    /** Greets and takes the time, and does nothing else. */
    private final class Silent implements Connection.Owner {
        @Override
        public CompletableFuture<Message.Hello> hello() {
            return CompletableFuture.completedFuture(Message.Hello.of("w", Optional.empty(), 0, "test"));
        }

        @Override
        public void onLive(Message.Welcome welcome, long roundTripMs) {}

        @Override
        public void onFrame(List<Message> messages) {}

        @Override
        public void onTime(long serverMs, long roundTripMs) {
            clock.correct(serverMs, roundTripMs);
        }

        @Override
        public void onLost(String why) {}

        @Override
        public void onRefused(ProtocolException why) {}
    }
}

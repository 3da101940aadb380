package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IntakeTest {
    private final ManualLoop loop = new ManualLoop(1 << 20);
    private final Connection connection = new Connection();
    private final Intake intake = new Intake(loop.turns, () -> loop.nowMs, connection);
    private final EmbeddedChannel channel = new EmbeddedChannel(connection, intake);

    private static final class Connection extends ChannelOutboundHandlerAdapter implements Intake.Listener {
        private int reads;
        private int changes;
        private int signs;

        @Override
        public void read(ChannelHandlerContext context) {
            reads++;
        }

        @Override
        public void onWaitChanged() {
            changes++;
        }

        @Override
        public void onSignDue() {
            signs++;
        }
    }

    private void arrive(int bytes) {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
        assertTrue(channel.releaseInbound(), "nothing is held back");
    }

    private void lineUp() {
        channel.freezeTime();
        loop.isCrowded = true;
        arrive(Turns.SPARSE_BYTES);
    }

    private void pass(long ms) {
        loop.nowMs += ms;
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private boolean isRead() {
        int before = connection.reads;
        channel.read();
        return connection.reads > before;
    }

    @Test
    void shouldLeaveTheSocketUnreadUntilItsTurn() {
        lineUp();
        assertFalse(isRead());
        assertEquals(1, connection.changes);
        loop.relieve();
        assertTrue(isRead());
        assertEquals(2, connection.changes);
    }

    /** Else who takes no answers could have a node keep all the pings that it sends amid a message. */
    @Test
    void shouldLeaveItUnreadAmidAMessageWhileTheSessionTakesNothing() {
        channel.pipeline().addLast(new WebSocket13FrameDecoder(WebSocketFrames.decoderConfig(100)));
        WebSocketFrames.addTo(channel.pipeline(), 100, new ChannelInboundHandlerAdapter());
        channel.config().setAutoRead(false);
        int before = connection.reads;
        String fragmentAndPing = "028000000000" + "898000000000";
        channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(fragmentAndPing)));
        assertEquals(before, connection.reads);
        channel.finishAndReleaseAll();
    }

    @Test
    void shouldReadAMessageToItsEndInOneTurn() {
        lineUp();
        loop.relieve();
        loop.isCrowded = true;
        arrive(4 * Turns.TURN_BYTES);
        assertTrue(isRead());
        intake.onMessage();
        arrive(1);
        assertFalse(isRead());
    }

    @Test
    void shouldEndATurnWhenItsMessageHasNoEnd() {
        lineUp();
        loop.relieve();
        loop.isCrowded = true;
        arrive(Intake.OWED_BYTES_MAX);
        assertFalse(isRead());
    }

    @Test
    void shouldGiveSignsOfLifeForAsLongAsItWaits() {
        lineUp();
        pass(Intake.SIGN_EVERY_MS);
        pass(Intake.SIGN_EVERY_MS);
        loop.relieve();
        pass(Intake.SIGN_EVERY_MS);
        assertEquals(2, connection.signs);
    }

    @Test
    void shouldGiveSignsOfLifeWhileAMessageComesInPieces() {
        for (int i = 0; i < 5; i++) {
            arrive(1);
            pass(Intake.SIGN_EVERY_MS / 2);
        }
        assertEquals(2, connection.signs);
    }

    @Test
    void shouldWaitNoMoreWhenTheConnectionCloses() {
        lineUp();
        intake.close();
        arrive(Turns.TURN_BYTES);
        pass(Intake.SIGN_EVERY_MS);
        assertTrue(isRead());
        assertEquals(0, connection.signs);
    }
}

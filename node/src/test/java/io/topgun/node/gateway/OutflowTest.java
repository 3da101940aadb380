package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.topgun.crdt.Partitions;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session whose frames a compressor takes whenever it is offered one, and brings back when the test says. */
class OutflowTest {
    private static final Payload COMPRESSED = Payload.of(new byte[] {0x78});
    private static final List<Entry> FRAMES_WORTH =
            Collections.nCopies(140, Changes.entry("large", "k".repeat(1_000), 1));

    private final SessionPeer peer = new SessionPeer(128 << 10, 100_000, 8);
    private final Pace pace = peer.session.pace();
    private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final List<Payload> taken = new ArrayList<>();
    private final Outflow outflow = new Outflow(channel.pipeline().firstContext(), peer.session, taken::add);

    @BeforeEach
    void subscribe() {
        peer.subscribed(1, "notes");
    }

    private void probeTakes(long ms) {
        long number = pace.probe();
        peer.nowMs += ms;
        peer.session.onProbeAnswered(number);
    }

    private List<String> sent() {
        while (outflow.send()) {
            channel.flush();
        }
        List<String> kinds =
                channel.outboundMessages().stream().map(OutflowTest::kind).toList();
        channel.releaseOutbound();
        return kinds;
    }

    private static String kind(Object frame) {
        if (frame instanceof ByteBuf binary) {
            return binary.getByte(2) == 0x78 ? "compressed" : "plain";
        }
        return frame.getClass().getSimpleName();
    }

    @Test
    void shouldCompressOnlyWhileTheLinkIsSlow() {
        peer.receive(new Message.Ping(1));
        assertEquals(List.of("plain"), sent());

        probeTakes(200);
        peer.receive(new Message.Ping(2));
        assertEquals(List.of(), sent());
        outflow.onCompressed(COMPRESSED);
        assertEquals(List.of("compressed"), sent());

        probeTakes(10);
        peer.receive(new Message.Ping(3));
        assertEquals(List.of("plain"), sent());
    }

    @Test
    void shouldNotCompressLiveChangesByThemselvesNorLetThemOvertake() {
        probeTakes(200);
        peer.receive(new Message.Ping(1));
        assertEquals(List.of(), sent());

        peer.session.onChanges(Changes.frame(Changes.change(0, 1, Changes.entry("notes", "k", 1))));
        assertEquals(List.of(), sent());

        outflow.onCompressed(COMPRESSED);
        assertEquals(List.of("compressed", "plain"), sent());
    }

    @Test
    void shouldCompressLiveChangesThatHaveOutrunTheLinkAndCountThemSo() {
        peer.subscribed(2, "large");
        peer.fillLink();
        Entry large = Changes.entry("large", "k".repeat(1_000), 1);
        for (int partition = 0; partition < 60; partition++) {
            peer.session.onChanges(Changes.frame(Changes.change(partition, 1, large)));
        }

        peer.drainLink();

        List<String> sent = new ArrayList<>(sent());
        while (sent.size() < taken.size()) {
            outflow.onCompressed(COMPRESSED);
            sent.addAll(sent());
        }
        assertTrue(taken.stream().mapToInt(Payload::bytes).sum() > 60_000, sent.toString());
        peer.session.onChanges(Changes.frame(Changes.change(0, 2, large)));
        assertEquals(List.of("plain"), sent());
    }

    /** Replicas answer with a frame's worth each, sooner than the compressor is done with one; returns what was sent. */
    private List<String> loadFor(int frames) {
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < frames; i++) {
            while (!peer.asked.isEmpty()) {
                SessionPeer.Asked asked = peer.asked.removeFirst();
                peer.session.onRead(SessionPeer.chunk(
                        (PartitionReplica.Read) asked.question(), asked.partition(), 1, FRAMES_WORTH));
            }
            sent.addAll(sent());
            if (!taken.isEmpty()) {
                taken.clear();
                outflow.onCompressed(COMPRESSED);
            }
        }
        return sent;
    }

    private void beginToLoadWithWindowOf(int bytes) {
        pace.sent(bytes, 0);
        probeTakes(2_000);
        peer.subscribe(2, List.of("large"), Map.of());
    }

    @Test
    void shouldSendLiveChangesWhileALoadWaitsForTheCompressor() {
        beginToLoadWithWindowOf(10 << 20);
        loadFor(10);

        peer.session.onChanges(Changes.frame(Changes.change(0, 1, Changes.entry("notes", "k", 1))));

        List<String> sent = loadFor(40);
        assertTrue(sent.contains("plain"), sent.toString());
        assertEquals("compressed", sent.getLast());
    }

    @Test
    void shouldReadOnWhenAFrameThatHadClosedTheWindowTurnsOutSmall() {
        // What others were told takes no question, so no answer would wake the connection.
        peer.recent = (source, partition, from) ->
                Optional.of(new ReadReply.Chunk(0, partition, Cursor.at(1), false, FRAMES_WORTH, 0));
        beginToLoadWithWindowOf(64 << 10);

        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            sent();
            assertEquals(partition + 1, taken.size());
            outflow.onCompressed(COMPRESSED);
        }
    }

    @Test
    void shouldCloseOnlyBehindTheFrameThatIsCompressed() {
        probeTakes(200);
        peer.receive(new Message.Ping(1));
        peer.session.close(WebSocketFrames.GOING_AWAY, "the node stops");
        assertEquals(List.of(), sent());
        assertFalse(outflow.closing().isPresent());

        outflow.onCompressed(COMPRESSED);
        assertEquals(List.of("compressed"), sent());
        assertTrue(outflow.closing().isPresent());
    }

    @Test
    void shouldCountWhatGoesOverTheLinkAndProbeBehindIt() {
        probeTakes(200);
        long before = pace.probe();
        peer.receive(new Message.Ping(1));
        assertEquals(List.of(), sent());
        pace.sent(1 << 20, 0);
        assertEquals(List.of(), sent());

        outflow.onCompressed(COMPRESSED);

        assertEquals(List.of("compressed", "PingWebSocketFrame"), sent());
        assertEquals(before + (1 << 20) + COMPRESSED.bytes(), pace.probe());
    }
}

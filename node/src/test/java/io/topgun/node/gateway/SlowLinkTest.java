package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Prefixes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session whose socket takes everything, while its client gets little: every probe is answered late. */
class SlowLinkTest {
    private static final byte[] VALUE = new CborWriter().bytes(new byte[2_000]).toByteArray();

    private final SessionPeer peer = new SessionPeer(128 << 10, 100_000, 8);
    private final Queue<Long> probes = new ArrayDeque<>();
    private final List<Message> got = new ArrayList<>();
    private long seq;
    /** Of so many partitions there is always more. */
    private int endless;

    @BeforeEach
    void answerLate() {
        peer.subscribed(1, "busy");
        peer.probed = probes::add;
    }

    private static Entry large(String map) {
        return new Entry(map, "k", ValueCell.set(Stamp.of(1, 0, "w"), VALUE, Life.FOREVER));
    }

    /** The node does all that it may; each partition has one large entry of each map but the small one. */
    private void serve() {
        for (got.addAll(peer.pollAll()); !peer.asked.isEmpty(); got.addAll(peer.pollAll())) {
            SessionPeer.Asked asked = peer.asked.removeFirst();
            peer.session.onRead(
                    switch (asked.question()) {
                        case PartitionReplica.Read read
                        when read.from().equals(Cursor.NOWHERE) ->
                            new ReadReply.Digests(
                                    read.tag(), asked.partition(), "busy", seq, 0, Prefixes.WIDTH_MAX, new long[1], 0);
                        case PartitionReplica.Read read ->
                            new ReadReply.Chunk(
                                    read.tag(),
                                    asked.partition(),
                                    Cursor.at(seq),
                                    asked.partition() < endless,
                                    entries(read),
                                    0);
                        case PartitionReplica.ReadBuckets read ->
                            new ReadReply.Buckets(
                                    read.tag(), asked.partition(), read.map(), 0, List.of(0), List.of(large("busy")));
                        default -> throw new AssertionError(asked);
                    });
        }
    }

    private static List<Entry> entries(PartitionReplica.Read read) {
        return read.maps().stream()
                .filter(map -> !map.equals("small"))
                .map(SlowLinkTest::large)
                .toList();
    }

    private void answerProbe() {
        peer.nowMs += 2_500;
        peer.session.onProbeAnswered(probes.remove());
        serve();
    }

    private void changeAll() {
        seq++;
        IntStream.range(0, Partitions.COUNT)
                .forEach(partition ->
                        peer.session.onChanges(Changes.frame(Changes.change(partition, seq, large("busy")))));
    }

    private long count(Class<? extends Message> type) {
        return got.stream().filter(type::isInstance).count();
    }

    private boolean isSynced(long subId) {
        return got.contains(new Message.Synced(subId));
    }

    @Test
    void shouldReadOnlyAsMuchAsArrivesAndAnswerMeanwhile() {
        peer.subscribe(2, List.of("large"), Map.of());
        serve();
        assertTrue(count(Message.Snapshot.class) < 50, count(Message.Snapshot.class) + " chunks");

        peer.receive(new Message.Ping(7));
        assertEquals(List.of(new Message.Pong(7, 1_000)), peer.pollAll());

        while (!isSynced(2)) {
            answerProbe();
        }
        assertEquals(Partitions.COUNT, count(Message.Snapshot.class));
    }

    @Test
    void shouldNotHaveASmallMapWaitForALargeOne() {
        peer.subscribe(2, List.of("large"), Map.of());
        peer.subscribe(3, List.of("small"), Map.of());
        serve();
        while (!isSynced(3)) {
            answerProbe();
        }
        assertTrue(count(Message.Snapshot.class) < Partitions.COUNT + 80, count(Message.Snapshot.class) + " chunks");
    }

    @Test
    void shouldTellOfEveryPartitionAndOpenAMapWhileChangesOutrunTheLink() {
        changeAll();
        peer.subscribe(2, List.of("small"), Map.of());
        serve();
        for (int round = 0; round < 300; round++) {
            changeAll();
            answerProbe();
        }
        assertTrue(isSynced(2));
        assertEquals(Partitions.COUNT, partitionsTold());
    }

    @Test
    void shouldOpenASmallMapBeforeWhatWasLetGoIsReadAgainButNoLargeOne() {
        changeAll();
        serve();
        answerProbe();
        peer.subscribe(2, List.of("large"), Map.of());
        peer.subscribe(3, List.of("small"), Map.of());
        while (!isSynced(3)) {
            answerProbe();
        }
        assertTrue(partitionsTold() < 80, partitionsTold() + " partitions");

        while (partitionsTold() < 150) {
            answerProbe();
        }
        assertFalse(isSynced(2));
    }

    private long partitionsTold() {
        return got.stream()
                .filter(Message.Delta.class::isInstance)
                .map(delta -> ((Message.Delta) delta).partition())
                .distinct()
                .count();
    }

    private void changeOneKey(int times) {
        for (int i = 0; i < times; i++) {
            peer.session.onChanges(Changes.frame(Changes.change(0, ++seq, Changes.entry("busy", "k", seq))));
            serve();
        }
    }

    @Test
    void shouldMergeChangesThatWaitForTheLinkAndAnswerMeanwhile() {
        peer.fillLink();
        changeOneKey(20);
        peer.receive(new Message.Ping(7));
        serve();
        assertEquals(List.of(new Message.Pong(7, peer.nowMs)), got);

        peer.drainLink();

        assertEquals(List.of(new Message.Delta(0, 0, 20, List.of(Changes.entry("busy", "k", 20)))), peer.pollAll());
    }

    @Test
    void shouldTellThatChangesLagUntilTheLastHaveGone() {
        peer.fillLink();
        changeOneKey(1);
        peer.nowMs += HeldChanges.TOLD_AFTER_MS - 1;
        assertEquals(List.of(), peer.pollAll());
        peer.nowMs++;
        assertEquals(List.of(new Message.Lag(true)), peer.pollAll());

        peer.drainLink();

        Message change = new Message.Delta(0, 0, 1, List.of(Changes.entry("busy", "k", 1)));
        assertEquals(List.of(change, new Message.Lag(false)), peer.pollAll());
    }

    @Test
    void shouldNotEndALagByClosing() {
        peer.fillLink();
        changeOneKey(1);
        peer.nowMs += HeldChanges.TOLD_AFTER_MS;
        serve();

        peer.session.close(WebSocketFrames.GOING_AWAY, "the node stops");
        serve();

        assertEquals(List.of(new Message.Lag(true)), got);
    }

    @Test
    void shouldNotHoldChangesBackWhileNoAnswerToAProbeWouldBeRead() {
        peer.fillLink();
        IntStream.range(0, 500).forEach(i -> peer.receive(new Message.Fetch(1, "busy", 0, 0, List.of(0))));

        peer.session.onChanges(Changes.frame(Changes.change(1, 1, large("busy"))));

        assertEquals(List.of(new Message.Delta(1, 0, 1, List.of(large("busy")))), peer.pollAll());
    }

    /** To merge it for each of a crowd would take longer than to send it. */
    @Test
    void shouldNotMergeABurstThatWaitsForARoundTrip() {
        changeOneKey(12_000);
        assertTrue(got.size() > 5_000 && got.size() < 11_900, got.size() + " changes");

        peer.nowMs += 100;
        peer.session.onProbeAnswered(peer.session.pace().probe());
        serve();

        assertEquals(12_000, got.size());
    }

    @Test
    void shouldOpenAMapWhileChangesWaitForTheLink() {
        // Too large to go beside the answer, so reads hold back for it.
        Entry entry = Changes.entry("busy", "k".repeat(50_000), 1);
        peer.session.onChanges(Changes.frame(Changes.change(0, 1, entry)));
        peer.receive(new Message.Ping(7));
        assertEquals(List.of(new Message.Pong(7, peer.nowMs)), peer.poll());
        peer.fillLink();

        peer.subscribe(2, List.of("small"), Map.of());
        serve();

        assertTrue(isSynced(2));
    }

    @Test
    void shouldNotHoldAFewChangesBackForALoad() {
        peer.subscribe(2, List.of("large"), Map.of());
        serve();
        answerProbe();
        assertFalse(peer.session.pace().isOpen());

        changeOneKey(20);

        assertEquals(20, count(Message.Delta.class));
    }

    @Test
    void shouldHoldLaterChangesBackForThoseThatAreReadAgain() {
        changeAll();
        serve();
        got.clear();
        peer.session.onChanges(Changes.frame(Changes.change(0, ++seq, large("busy"))));
        serve();

        assertEquals(List.of(), got);
    }

    @Test
    void shouldReadOtherPartitionsAgainWhileSomeChangeFasterThanTheyAreRead() {
        endless = 20;
        changeAll();
        serve();
        IntStream.range(0, 200).forEach(round -> answerProbe());
        assertEquals(Partitions.COUNT, partitionsTold());
    }

    @Test
    void shouldAnswerFetchesThatWaitWhenMorePartitionsGetAnotherSourceThanAreReadAtATime() {
        IntStream.range(80, 90)
                .forEach(partition -> peer.receive(new Message.Fetch(1, "busy", partition, 0, List.of(0))));
        peer.switchTo(IntStream.range(0, 90), SessionPeer.other(1));

        serve();

        assertEquals(List.of(90L, 10L), List.of(count(Message.Digest.class), count(Message.Buckets.class)));
    }

    /** The answers to probes are behind these in the socket. */
    @Test
    void shouldNotWaitForAProbeWhileItReadsNothingForTooManyFetches() {
        IntStream.range(0, 500).forEach(i -> peer.receive(new Message.Fetch(1, "busy", 0, 0, List.of(0))));
        assertFalse(peer.session.acceptsInput());
        serve();
        assertTrue(peer.session.acceptsInput());
    }
}

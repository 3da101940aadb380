package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.partition.PartitionReplica.Read;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A session whose replicas are busy or far: they answer in rounds. */
class SessionPeeksTest {
    private static final int READS_MAX = 8;
    private static final int CHUNK_BYTES = 32 << 10;

    private final SessionPeer peer = SessionPeer.peeking(128 << 10, 100_000, READS_MAX, CHUNK_BYTES);
    private final List<Message> got = new ArrayList<>();
    private IntPredicate declines = partition -> false;
    private List<Entry> entries = List.of();
    private int peeks;
    private int underWayMax;

    private List<Read> underWay(boolean arePeeks) {
        return peer.asked.stream()
                .map(SessionPeer.Asked::question)
                .map(Read.class::cast)
                .filter(read -> read.isPeek() == arePeeks)
                .toList();
    }

    private void round() {
        for (int left = peer.asked.size(); left > 0; left--) {
            assertTrue(underWay(false).size() <= READS_MAX);
            assertTrue(underWay(true).stream().mapToLong(Read::bytesMax).sum() <= READS_MAX * CHUNK_BYTES);
            underWayMax = Math.max(underWayMax, peer.asked.size());
            SessionPeer.Asked asked = peer.asked.removeFirst();
            Read read = (Read) asked.question();
            peeks += read.isPeek() ? 1 : 0;
            peer.session.onRead(
                    read.isPeek() && declines.test(asked.partition())
                            ? ReadReply.declined(read, asked.partition())
                            : SessionPeer.chunk(read, asked.partition(), 1, entries));
            got.addAll(peer.pollAll());
        }
    }

    /** Returns the rounds until a subscription is synced, with one SNAPSHOT of each partition. */
    private int finish(long subId) {
        int rounds = 0;
        for (; !peer.asked.isEmpty(); rounds++) {
            round();
        }
        assertEquals(new Message.Synced(subId), got.getLast());
        assertEquals(
                IntStream.range(0, Partitions.COUNT).boxed().toList(),
                got.stream()
                        .filter(message -> message instanceof Message.Snapshot one && one.subId() == subId)
                        .map(message -> ((Message.Snapshot) message).partition())
                        .sorted()
                        .toList());
        return rounds;
    }

    private int open(long subId, int maps) {
        peer.subscribe(
                subId, IntStream.range(0, maps).mapToObj(i -> subId + "-" + i).toList(), Map.of());
        return finish(subId);
    }

    @Test
    void shouldOpenEachSmallMapInThreeRounds() {
        assertEquals(List.of(3, 3), List.of(open(1, 1), open(2, 1)));
    }

    @Test
    void shouldReadWhatWasDeclinedAndNotTellThatItWas() {
        declines = partition -> partition % 17 == 0;
        assertEquals(5, open(1, 1));
    }

    @Test
    void shouldSoonStopWhereAllAreDeclined() {
        declines = partition -> true;
        open(1, 1);
        assertEquals(32, peeks);
    }

    @Test
    void shouldPeekLessForManyMaps() {
        assertTrue(open(1, 50) > 9);
    }

    private void eachPartitionHas(int bytes) {
        byte[] value = new CborWriter().bytes(new byte[bytes]).toByteArray();
        entries = List.of(new Entry("1-0", "k", ValueCell.set(Stamp.of(1, 0, "w"), value, Life.FOREVER)));
    }

    @Test
    void shouldNotPeekWhereAnswersAreLarge() {
        eachPartitionHas(CHUNK_BYTES / 2);
        open(1, 1);
        assertEquals(0, peeks);
    }

    /** The first window has 64 KiB. */
    @Test
    void shouldPeekForNoMoreThanAQuarterOfWhatASlowLinkTakes() {
        eachPartitionHas(1 << 10);
        peer.probed = number -> {};
        peer.subscribe(1, List.of("1-0"), Map.of());
        while (!peer.asked.isEmpty()) {
            round();
        }
        assertTrue(underWayMax <= 16 + READS_MAX, underWayMax + " questions");
    }

    @Test
    void shouldReadOneAtATimeWhileLostPeeksFillTheLink() {
        peer.probed = number -> {};
        peer.subscribe(1, List.of("1-0"), Map.of());
        round();
        peer.asked.removeIf(asked -> ((Read) asked.question()).isPeek());
        eachPartitionHas(2_000);
        round();
        assertEquals(1, peer.asked.size());
    }

    @Test
    void shouldNotPeekWhereOthersExpectMuch() {
        peer.loop.turns.share(() -> {}).expect(Integer.MAX_VALUE / 2);
        open(1, 1);
        assertEquals(0, peeks);
    }

    @Test
    void shouldReadWhatLostPeeksAskedForAndHaveTheirRoomBack() {
        peer.subscribe(1, List.of("m"), Map.of());
        round();
        round();
        peer.asked.clear();
        peer.session.askAgain();
        peer.session.askAgain();
        assertEquals(READS_MAX, peer.asked.size());
        finish(1);
        assertEquals(3, open(2, 1));
    }

    @Test
    void shouldNotHaveDeclinedOnesPileUpWithTheSubscriptions() {
        declines = partition -> true;
        IntStream.range(0, 100).forEach(subId -> peer.subscribe(subId, List.of("m"), Map.of()));
        IntStream.range(0, 5).forEach(round -> round());
        assertTrue(peeks < Partitions.COUNT + 5 * READS_MAX, peeks + " peeks");
    }

    @Test
    void shouldNotPeekWhileLiveChangesAreToBeReadAgain() {
        open(1, 1);
        peer.switchTo(IntStream.of(0), SessionPeer.other(1));
        peer.asked.clear();
        peer.subscribe(2, List.of("m"), Map.of());
        round();
        assertEquals(List.of(), underWay(true));
    }

    @Test
    void shouldCountThoseOfASubscriptionThatHasEndedUntilTheyAreAnswered() {
        peer.subscribe(1, List.of("m"), Map.of());
        round();
        round();
        peer.receive(new Message.Unsubscribe(1));
        open(2, 1);
        assertEquals(3, open(3, 1));
    }
}

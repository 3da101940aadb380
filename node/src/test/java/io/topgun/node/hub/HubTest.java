package io.topgun.node.hub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.partition.Change;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HubTest {
    private final Hubs hubs = new Hubs("a", "b", "c");
    private final Hubs.Host a = hubs.host("a");
    private final Hubs.Host b = hubs.host("b");
    private final Hubs.Host c = hubs.host("c");

    private static Change change(int partition, long seq, String... maps) {
        return new Change.Merged(partition, seq, Set.of(maps), List.of(), Hubs.NO_CELLS);
    }

    @Test
    void shouldTellChangesToThoseWhoWantOneOfTheirMaps() {
        a.hold(3);
        hubs.settle();
        Hubs.Listener one = a.listener(1, "a");
        Hubs.Listener other = a.listener(1, "b", "c");
        a.publish(change(3, 7, "a", "c"));
        a.publish(change(3, 8, "b"));
        a.run(new Hub.NoInterest(other, OptionalLong.empty(), Set.of("b")));
        a.publish(change(3, 9, "b"));
        assertEquals(List.of(7L), one.seqs());
        assertEquals(List.of(7L, 8L), other.seqs());
    }

    @Test
    void shouldTellAFrontierOnceToEveryoneWhoWantsAnyMap() {
        a.hold(3);
        hubs.settle();
        Hubs.Listener one = a.listener(1, "a");
        Hubs.Listener other = a.listener(1, "b", "c");
        a.publish(new Change.Pruned(3, 7, 1_000));
        assertEquals(List.of(7L), one.seqs());
        assertEquals(List.of(7L), other.seqs());
        assertEquals(
                List.of(new Message.Frontier(3, 0, 7, 1_000)),
                MessageCodec.decode(other.told.getFirst().message(), Limits.defaults()));
    }

    @Test
    void shouldTellWhatAnotherNodeForwardsUnderTheRefOfItsStore() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        assertEquals(b.id, listener.sources.of(3).orElseThrow().node());
        b.publish(change(3, 7, "m"));
        b.publish(change(3, 8, "other"));
        b.publish(new Change.Pruned(3, 9, 1_000));
        hubs.settle();
        assertEquals(List.of(7L, 9L), listener.seqs());
        int ref = listener.sources.of(3).orElseThrow().ref();
        assertEquals(
                List.of(new Message.Delta(3, ref, 7, List.of())),
                MessageCodec.decode(listener.told.getFirst().message(), Limits.defaults()));
        assertTrue(ref > 0);
    }

    @Test
    void shouldTellNoInterestBeforeTheOtherNodeHasPromisedToForward() {
        b.hold(3);
        hubs.settle();
        hubs.losing = true;
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        assertEquals(List.of(), listener.interests);
        hubs.losing = false;
        a.run(new Hub.Tick());
        hubs.settle();
        assertEquals(List.of(1L), listener.interests);
    }

    @Test
    void shouldLookForSourcesOnceForAllWhoWantOtherMaps() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener other = a.listener(1, "other");
        hubs.settle();
        a.looks = 0;
        for (int tag = 1; tag <= 100; tag++) {
            a.run(new Hub.Interest(other, tag, Set.of("m" + tag)));
        }
        hubs.settle();
        assertEquals(101, other.interests.size());
        assertEquals(2 * Partitions.COUNT, a.looks, "for what they want, and when it is promised");
    }

    @Test
    void shouldReadFromNoNodeThatHasNotPromisedToForward() {
        a.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.losing = true;
        a.letGo(3);
        b.hold(3);
        hubs.settle();
        assertTrue(listener.sources.of(3).isEmpty());
        hubs.losing = false;
        a.run(new Hub.Tick());
        hubs.settle();
        assertEquals(b.id, listener.sources.of(3).orElseThrow().node());
    }

    @Test
    void shouldTakeSessionsWhenAPartitionMovesUnlessItStaysWithoutASource() {
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            a.hold(partition);
        }
        hubs.settle();
        assertEquals(Optional.empty(), a.board.whyNotWhole());
        b.hold(3);
        hubs.losing = true;
        a.letGo(3);
        hubs.settle();
        assertEquals(Optional.empty(), a.board.whyNotWhole());
        hubs.nowMs += Hubs.GRACE_MS;
        a.run(new Hub.Tick());
        assertEquals(Optional.of("270 of 271 partitions can be read by way of this node"), a.board.whyNotWhole());
        hubs.losing = false;
        a.run(new Hub.Tick());
        hubs.settle();
        assertEquals(Optional.empty(), a.board.whyNotWhole());
        a.letGo(4);
        hubs.settle();
        assertTrue(a.board.whyNotWhole().isPresent(), "at once where nobody has it");
    }

    @Test
    void shouldTellNothingOfAReplicaThatIsNotTheSource() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        a.publish(change(3, 1, "m"));
        a.hold(3);
        hubs.settle();
        b.publish(change(3, 7, "m"));
        a.publish(change(3, 2, "m"));
        hubs.settle();
        assertEquals(List.of(2L), listener.seqs());
    }

    @Test
    void shouldMistrustWhatItReadsOfANodeWhenSomethingWasLost() {
        b.hold(3);
        c.hold(4);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        SourceTable before = listener.sources;
        hubs.losing = true;
        b.publish(change(3, 7, "m"));
        hubs.settle();
        hubs.losing = false;
        a.run(new Hub.Tick());
        hubs.settle();
        a.run(new Hub.Tick());
        hubs.settle();
        assertEquals("{3}", before.differing(listener.sources).toString());
        b.publish(change(3, 8, "m"));
        hubs.settle();
        assertEquals(List.of(8L), listener.seqs());
        assertTrue(listener.told.getFirst().source().is(listener.sources.of(3).orElseThrow()));
    }

    /** What waits for a link that is slower than the changes would fill the heap. */
    @Test
    void shouldLeaveOutWhatIsTooMuchOnItsWayAndBeMistrustedForIt() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        a.run(new Hub.Tick());
        hubs.settle();
        SourceTable before = listener.sources;
        byte[] value = new CborWriter().bytes(new byte[1 << 20]).toByteArray();
        List<Entry> large = List.of(new Entry("m", "k", ValueCell.set(Stamp.of(1, 0, "w"), value, Life.FOREVER)));
        byte[] block = BlockCodec.toBytes(large);
        for (int seq = 1; seq <= 80; seq++) {
            b.publish(new Change.Merged(3, seq, Set.of("m"), large, block));
            if (seq <= 40) { // so long it keeps up
                hubs.settle();
            }
        }
        hubs.settle();
        assertEquals(40 + (Downlink.UNDER_WAY_BYTES_MAX >> 20), listener.seqs().size());
        for (int ticks = 0; ticks < 2; ticks++) {
            a.run(new Hub.Tick());
            hubs.settle();
        }
        assertEquals("{3}", before.differing(listener.sources).toString());
        b.publish(change(3, 81, "m"));
        hubs.settle();
        assertEquals(81, listener.seqs().getLast());
    }

    @Test
    void shouldAskAgainAnotherNodeThatHasForgottenIt() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        SourceTable before = listener.sources;
        hubs.nowMs += 40_000;
        b.run(new Hub.Tick());
        b.publish(change(3, 7, "m"));
        a.run(new Hub.Tick());
        hubs.settle();
        a.run(new Hub.Tick());
        hubs.settle();
        assertEquals("{3}", before.differing(listener.sources).toString());
        b.publish(change(3, 8, "m"));
        hubs.settle();
        assertEquals(List.of(8L), listener.seqs());
    }

    @Test
    void shouldReadFromAnotherNodeWhenOneIsGone() {
        b.hold(3);
        c.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        Hubs.Host first = listener.sources.of(3).orElseThrow().node().equals(b.id) ? b : c;
        Hubs.Host second = first == b ? c : b;
        first.isReachable = false;
        hubs.tellView();
        hubs.settle();
        assertEquals(second.id, listener.sources.of(3).orElseThrow().node());
        first.isReachable = true;
        hubs.tellView();
        hubs.settle();
        assertEquals(second.id, listener.sources.of(3).orElseThrow().node(), "no reason to go back");
    }

    @Test
    void shouldReadFromANodeThatLeavesUntilAnotherHasPromisedToForward() {
        b.hold(3);
        c.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        Hubs.Host first = listener.sources.of(3).orElseThrow().node().equals(b.id) ? b : c;
        Hubs.Host second = first == b ? c : b;
        hubs.losing = true;
        first.isLeaving = true;
        hubs.tellView();
        hubs.settle();
        hubs.losing = false;
        first.publish(change(3, 7, "m"));
        hubs.settle();
        assertEquals(List.of(7L), listener.seqs());
        a.run(new Hub.Tick());
        hubs.settle();
        assertEquals(second.id, listener.sources.of(3).orElseThrow().node());
    }

    @Test
    void shouldNotWaitForTheWordOfANodeThatIsGone() {
        b.hold(3);
        hubs.settle();
        hubs.losing = true;
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        assertEquals(List.of(), listener.interests);
        b.isReachable = false;
        hubs.tellView();
        hubs.settle();
        assertEquals(List.of(1L), listener.interests);
        assertTrue(listener.sources.of(3).isEmpty());
    }

    @Test
    void shouldPromiseNothingThatAnEarlierRunOfTheNodeIsAskedFor() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        NodeId earlier = new NodeId(b.id.address(), 0);
        b.run(new Hub.Want(earlier, a.id, 9, List.of(), List.of(), a.ref(), true));
        b.publish(change(3, 7, "m"));
        hubs.settle();
        assertEquals(List.of(7L), listener.seqs());
    }

    /** It would have its writes win everywhere for an hour, and the others refuse theirs. */
    @Test
    void shouldTakeTheTimeFromWhoWasHereBefore() {
        Hubs both = new Hubs("a", Hubs.FAST);
        Hubs.Host first = both.host("a");
        Hubs.Host fast = both.host(Hubs.FAST);
        first.hold(3);
        fast.hold(4);
        both.settle();
        assertEquals(Optional.empty(), first.clock.fault());
        assertTrue(fast.clock.fault().orElseThrow().contains("differs from that of another node by 3600 s"));
        assertEquals(first.clock.nowMs(), fast.clock.nowMs());
    }

    /** Each has all partitions, so nobody reads from anybody. */
    @Test
    void shouldTrustAllClocksOnceTheFirstStartsAgainThatWasWrong() {
        Hubs all = new Hubs(Hubs.FAST, "b", "c");
        Hubs.Host fast = all.host(Hubs.FAST);
        fast.holdAll();
        all.settle();
        for (Hubs.Host late : List.of(all.host("b"), all.host("c"))) {
            assertTrue(late.clock.fault().isPresent());
            late.holdAll();
        }
        all.settle();
        fast.restart();
        all.nowMs += 1_000;
        all.hosts.values().forEach(host -> host.run(new Hub.Tick()));
        all.settle();
        for (Hubs.Host host : all.hosts.values()) {
            assertEquals(Optional.empty(), host.clock.fault());
            assertEquals(all.nowMs, host.clock.nowMs());
        }
    }

    @Test
    void shouldNotVouchForAClockBeforeItHasHeardTheOthers() {
        hubs.nowMs += 1_000;
        b.run(new Hub.Still(b.id, a.id, 0, a.ref()));
        assertEquals(0, ((Hub.Confirmed) hubs.sent.getLast()).ageMs());
    }

    /** A large one goes on a lane of its own, and is sent again until it is confirmed. */
    @Test
    void shouldKeepItsPromiseWhenAnEarlierWishComesLate() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        hubs.settle();
        b.run(new Hub.Want(b.id, a.id, 1, List.of(3), List.of("before"), a.ref(), true));
        b.publish(change(3, 7, "m"));
        hubs.settle();
        assertEquals(List.of(7L), listener.seqs());
    }

    @Test
    void shouldTellThatAPartitionIsLostOnlyAfterAWhile() {
        a.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        a.letGo(3);
        hubs.settle();
        a.run(new Hub.Tick());
        assertFalse(listener.isLost);
        hubs.nowMs += Hubs.GRACE_MS;
        a.run(new Hub.Tick());
        assertTrue(listener.isLost);
    }

    @Test
    void shouldSwitchWhenTheReplicaHereIsAnotherRun() {
        a.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, "m");
        SourceTable before = listener.sources;
        a.letGo(3);
        a.hold(3);
        hubs.settle();
        assertEquals("{3}", before.differing(listener.sources).toString());
        assertEquals(ReplicaState.LIVE, a.state(3));
    }
}

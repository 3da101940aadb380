package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a sibling is sent of a log, and when. */
class ShippingTest {
    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);
    private static final long STORE = 77;
    private static final long INCARNATION = 3;

    private final PartitionState state = Histories.state();
    private final Shipping shipping = new Shipping(
            new NodeInfo(SELF, STORE, INCARNATION, "", true, false, Replicas.NONE),
            Incarnations.UNKNOWN.begin(INCARNATION, partition -> 0).of(0),
            1_000);

    ShippingTest() {
        shipping.restart(state);
        siblings(A, B);
    }

    private void siblings(NodeId... live) {
        shipping.siblings(Stream.of(live)
                .map(id -> new Sibling(id, 1, 1, ReplicaState.LIVE, true, false, Sibling.Store.WORKS))
                .toList());
    }

    private void write(String key) {
        happen(Histories.merged("m", key, value(5, 1)));
    }

    private void arrive(String key) {
        Event.Merged cells = Histories.merged("m", key, value(5, 1));
        LogPosition next = new LogPosition(STORE + 1, 1, Cursor.at(1), true);
        happen(new Event.Shipped(next, cells.entries(), cells.block()));
    }

    private void happen(Event event) {
        state.apply(event);
        shipping.changed(event, state.seq());
    }

    private static LogPosition at(long seq) {
        return new LogPosition(STORE, INCARNATION, Cursor.at(seq), true);
    }

    private Optional<Replication.Shipment> follow(NodeId who, LogPosition from, boolean isWhole) {
        return shipping.follow(new Replication.Follow(who, from, isWhole, 1_000, false), state, ReplicaState.LIVE);
    }

    private static List<String> keys(Replication.Shipment shipment) {
        List<String> keys = new ArrayList<>();
        for (byte[] block : shipment.blocks()) {
            for (Entry entry : BlockCodec.read(block)) {
                keys.add(entry.key());
            }
        }
        return keys;
    }

    private boolean isRefused(LogPosition from, boolean isWhole) {
        return !follow(A, from, isWhole).orElseThrow().isGood();
    }

    @Test
    void shouldAnswerWhenThereIsSomethingAndNotBefore() {
        write("k1");
        assertEquals(Optional.empty(), follow(A, at(1), false));
        assertEquals(List.of(), shipping.answers(state, ReplicaState.LIVE));
        write("k2");
        List<Shipping.Addressed> answers = shipping.answers(state, ReplicaState.LIVE);
        assertEquals(List.of(A), answers.stream().map(Shipping.Addressed::to).toList());
        assertEquals(List.of("k2"), keys(answers.getFirst().shipment()));
        assertEquals(2, answers.getFirst().shipment().next().seq());
        assertEquals(List.of(), shipping.answers(state, ReplicaState.LIVE), "once");
    }

    /** The cluster hears of nodes one by one, and who has just begun asks at once. */
    @Test
    void shouldAnswerWhoAskedBeforeItWasHeardOf() {
        NodeId late = new NodeId("late", 1);
        write("k1");
        assertEquals(Optional.empty(), follow(late, at(1), false));
        assertEquals(1, shipping.lag(), "nobody who is known to be there has it");
        siblings(A);
        siblings(A, late);
        assertEquals(0, shipping.lag());
        write("k2");
        List<Shipping.Addressed> answers = shipping.answers(state, ReplicaState.LIVE);
        assertEquals(List.of(late), answers.stream().map(Shipping.Addressed::to).toList());
        assertEquals(Optional.empty(), follow(late, at(2), false));
        siblings(A);
        assertEquals(2, shipping.lag());
        write("k3");
        assertEquals(List.of(), shipping.answers(state, ReplicaState.LIVE), "it is gone");
    }

    /** It has only what did not change again behind its position, and would soon be taken for one that has all of it. */
    @Test
    void shouldNotShipTheTailToWhoIsInTheMidstOfAFirstReading() {
        write("k1");
        write("k2");
        assertTrue(isRefused(new LogPosition(STORE, INCARNATION, Cursor.at(1), false), false));
        assertFalse(isRefused(at(1), false));
    }

    @Test
    void shouldShipWhatClientsWroteToWhoKeepsUpAndEverythingToWhoCatchesUp() {
        write("written");
        arrive("arrived");
        assertEquals(
                List.of("written"), keys(follow(A, LogPosition.START, false).orElseThrow()));
        assertEquals(
                List.of("written", "arrived"),
                keys(follow(B, LogPosition.START, true).orElseThrow()));
    }

    /** Else it would read again, after a restart of either, what it has had all the time. */
    @Test
    void shouldMoveWhoAsksAgainPastWhatCameFromOthers() {
        write("written");
        arrive("arrived");
        assertEquals(Optional.empty(), follow(A, at(1), false));
        Replication.Shipment moved = follow(A, at(1), false).orElseThrow();
        assertEquals(at(2).seq(), moved.next().seq());
        assertEquals(List.of(), keys(moved));
    }

    @Test
    void shouldAnswerWhoCatchesUpAlsoWhenThereIsNothing() {
        write("k");
        Replication.Shipment shipment = follow(A, at(1), true).orElseThrow();
        assertTrue(shipment.isGood() && shipment.next().isComplete() && !shipment.more());
        assertEquals(List.of(), keys(shipment));
    }

    @Test
    void shouldRefuseAPositionThatIsNotOfThisLog() {
        write("k");
        for (boolean isWhole : List.of(true, false)) {
            assertTrue(
                    isRefused(new LogPosition(STORE + 1, INCARNATION, Cursor.at(1), true), isWhole), "another store");
            assertTrue(
                    isRefused(new LogPosition(STORE, INCARNATION + 1, Cursor.at(1), true), isWhole), "a later start");
            assertTrue(
                    isRefused(new LogPosition(STORE, INCARNATION - 1, Cursor.at(1), true), isWhole),
                    "a change that the disk has lost");
            assertTrue(isRefused(at(2), isWhole), "ahead of the log");
        }
        assertEquals(1, shipping.lag(), "none of them acknowledges anything");
    }

    @Test
    void shouldNeitherKeepTheTailNorWaitForOneWhoseStoreHasFailed() {
        shipping.siblings(
                List.of(new Sibling(A, 1, 1, ReplicaState.RETURNING, true, false, Sibling.Store.FAILED_BEFORE)));
        write("k1");
        assertFalse(shipping.followers().hasSiblings());
        assertTrue(isRefused(at(0), false));
    }

    @Test
    void shouldRefuseAPositionThatTheTailDoesNotReachBackTo() {
        write("k1");
        shipping.restart(state);
        write("k2");
        assertTrue(isRefused(at(0), false));
        assertFalse(isRefused(at(0), true));
        assertEquals(List.of("k2"), keys(follow(A, at(1), false).orElseThrow()));
    }

    @Test
    void shouldReachBackToTheLastOwnChangeBehindARestart() {
        write("written");
        arrive("arrived");
        shipping.restart(state);
        assertTrue(isRefused(at(0), false));
        Replication.Shipment moved = follow(A, at(1), false).orElseThrow();
        assertTrue(moved.isGood());
        assertEquals(at(2).seq(), moved.next().seq());
    }

    @Test
    void shouldLagByOneForAllThatItHasRecoveredUntilASiblingHasIt() {
        write("k1");
        write("k2");
        shipping.restart(state);
        assertEquals(1, shipping.lag());
        assertFalse(shipping.isShipped());
        write("k3");
        assertEquals(2, shipping.lag());
        follow(A, at(2), false);
        assertEquals(1, shipping.lag());
        follow(A, at(3), false);
        assertTrue(shipping.isShipped());
    }

    @Test
    void shouldTakeAPositionAsAnAcknowledgementOnlyWhenItIsComplete() {
        write("k");
        follow(A, new LogPosition(STORE, INCARNATION, Cursor.at(1), false), true);
        assertEquals(1, shipping.lag());
        follow(A, at(1), false);
        assertEquals(0, shipping.lag());
    }

    @Test
    void shouldKeepTheTailForWhoIsThereAndHasItNotYetWithinItsBound() {
        write("k1");
        follow(A, at(1), false);
        assertFalse(isRefused(LogPosition.START, false), "B may still need it");
        follow(B, at(1), false);
        assertTrue(isRefused(LogPosition.START, false), "nobody does");
        for (int i = 0; i < 100; i++) {
            write("more" + i);
        }
        assertTrue(isRefused(at(1), false), "too far back");
        assertFalse(isRefused(at(state.seq() - 10), false), "within the bound");
    }

    @Test
    void shouldShipNoMoreAtATimeThanIsAskedFor() {
        List.of("k1", "k2", "k3").forEach(this::write);
        int twoBytes = 2 * Histories.merged("m", "k1", value(5, 1)).block().length;
        Replication.Shipment first = shipping.follow(
                        new Replication.Follow(A, at(0), false, twoBytes, false), state, ReplicaState.LIVE)
                .orElseThrow();
        assertEquals(List.of("k1", "k2"), keys(first));
        assertTrue(first.more());
        assertEquals(List.of("k3"), keys(follow(A, first.next(), false).orElseThrow()));
    }

    /** Whether a sibling has a change, once that is told; by 100 ms at the latest. */
    private List<Boolean> awaited(long seq) {
        List<Boolean> told = new ArrayList<>();
        shipping.followers().await(seq, 100, told::add);
        return told;
    }

    @Test
    void shouldTellWhoWaitsWhenASiblingHasTheChangeOrTheTimeIsUpOrNoneIsLeft() {
        List.of("k1", "k2").forEach(this::write);
        List<Boolean> first = awaited(1);
        List<Boolean> second = awaited(2);
        follow(A, at(1), false);
        shipping.followers().expire(99);
        assertEquals(List.of(List.of(true), List.of(true), List.of()), List.of(first, awaited(1), second));
        shipping.followers().expire(100);
        assertEquals(List.of(false), second);
        List<Boolean> alone = awaited(2);
        siblings();
        assertEquals(List.of(false), alone);
    }

    /** Its heirs are not asked for what it has read since it began to hand over. */
    @Test
    void shouldNotCountWhoHandsOverAsASecondDisk() {
        write("k1");
        List<Boolean> told = awaited(1);
        shipping.follow(new Replication.Follow(A, at(1), false, 1_000, true), state, ReplicaState.LIVE);
        assertEquals(List.of(), told);
    }

    @Test
    void shouldLetNobodyWaitForASiblingThatIsSilent() {
        write("k1");
        List<Boolean> told = awaited(1);
        siblings(A);
        assertEquals(List.of(), told);
        Sibling silent = new Sibling(A, 1, 1, ReplicaState.LIVE, false, false, Sibling.Store.WORKS);
        shipping.siblings(List.of(silent));
        assertEquals(List.of(false), told);
        assertFalse(silent.isLive());
    }

    /** Its journal may have lost the end of the log, whose numbers then go to other changes. */
    @Test
    void shouldCountNothingThatWasAcknowledgedBeforeARestart() {
        List.of("k1", "k2").forEach(this::write);
        follow(A, at(1), false);
        List<Boolean> before = awaited(2);
        PartitionState shorter = Histories.state();
        shipping.restart(shorter);
        assertEquals(List.of(false), before);
        Event other = Histories.merged("m", "other", value(5, 1));
        shipping.changed(other, shorter.apply(other).seq());
        assertEquals(List.of(), awaited(1));
        var follow = new Replication.Follow(B, at(0), false, 1_000, false);
        assertEquals(
                List.of("other"),
                keys(shipping.follow(follow, shorter, ReplicaState.LIVE).orElseThrow()));
    }
}

package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.partition.Following.Ask.Follow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Whom a replica asks next, and what it is meanwhile. */
class FollowingTest {
    private static final long AGAIN_MS = 5_000;
    private static final long RECOVERY_MS = 900_000;
    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);

    private final PartitionState state = Histories.state();
    private final Map<NodeId, Long> delaysMs = new HashMap<>();
    private final Patience patience = new Patience(AGAIN_MS, RECOVERY_MS, node -> delaysMs.getOrDefault(node, 0L));
    private Following following = new Following(Recovered.NOTHING, patience);

    private static Sibling sibling(NodeId id, ReplicaState state) {
        return new Sibling(id, id.address().charAt(0), 1, state, true, false, Sibling.Store.WORKS);
    }

    private static LogPosition position(NodeId of, long seq) {
        return new LogPosition(of.address().charAt(0), 1, Cursor.at(seq), true);
    }

    private List<Following.Ask> siblings(Sibling... now) {
        return following.siblings(List.of(now), true, state, 0);
    }

    private void returnWith(NodeId... known) {
        state.apply(Histories.merged("m", "k", value(5, 1)));
        for (NodeId one : known) {
            state.logs().reached(position(one, 3));
        }
        following = new Following(Recovered.COPY, patience);
    }

    private static Replication.Shipment shipment(NodeId who, LogPosition from, boolean isGood) {
        return new Replication.Shipment(who, from, isGood, position(who, 9), false, List.of(), 0, ReplicaState.LIVE);
    }

    /** Each question is answered, behind the answers that wait for the link already. */
    @Test
    void shouldNotAskAgainWhileTheAnswerMayWaitForTheLink() {
        siblings();
        siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.LIVE));
        delaysMs.put(A, 600_000L);
        assertEquals(List.of(new Follow(B, LogPosition.START, false)), following.tick(state, 600_000 + AGAIN_MS - 1));
        assertEquals(List.of(new Follow(A, LogPosition.START, false)), following.tick(state, 600_000 + AGAIN_MS));
    }

    @Test
    void shouldCopyFromAnotherSiblingWhenOnlyTheLinkToTheFirstIsAMinuteBehind() {
        siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.LIVE));
        delaysMs.putAll(Map.of(A, 600_000L, B, AGAIN_MS));
        assertEquals(List.of(), following.tick(state, 60_000));
        delaysMs.remove(B);
        assertEquals(List.of(), following.tick(state, 59_999));
        assertEquals(List.of(new Follow(B, LogPosition.START, true)), following.tick(state, 60_000));
        delaysMs.putAll(Map.of(A, 0L, B, 600_000L));
        assertEquals(List.of(), following.tick(state, 179_999));
        assertEquals(List.of(new Follow(A, LogPosition.START, true)), following.tick(state, 180_000));
    }

    @Test
    void shouldBeLiveAtOnceWhenItIsAlone() {
        assertEquals(List.of(), siblings());
        assertEquals(ReplicaState.LIVE, following.own());
    }

    /** A node that starts hears of the others one by one; who is silent so far may have what this one lacks. */
    @Test
    void shouldNotBeLiveBeforeEveryMemberHasToldWhatItHas() {
        following.siblings(List.of(), false, state, 0);
        assertEquals(ReplicaState.NEW, following.own());
        returnWith();
        following.siblings(List.of(), false, state, 0);
        assertEquals(ReplicaState.RETURNING, following.own());
        siblings();
        assertEquals(ReplicaState.LIVE, following.own());
    }

    @Test
    void shouldWaitForWhoHasThePartitionOnItsDiskWhenItIsNew() {
        assertEquals(List.of(), siblings(sibling(A, ReplicaState.STORED)));
        assertEquals(ReplicaState.NEW, following.own());
        siblings(sibling(A, ReplicaState.RETURNING));
        assertEquals(ReplicaState.NEW, following.own());
    }

    /** What it has is a part: the others were about to ship the rest. */
    @Test
    void shouldWaitForOthersThatReturnWhenItHasNeverCaughtUp() {
        returnWith(A);
        following = new Following(Recovered.PART, patience);
        siblings(sibling(A, ReplicaState.RETURNING), sibling(B, ReplicaState.STORED));
        assertEquals(ReplicaState.NEW, following.own());
        siblings(sibling(B, ReplicaState.NEW));
        assertEquals(ReplicaState.LIVE, following.own(), "nobody has more");
    }

    /** What it has is a part, and the rest is on the disk of the one that went. */
    @Test
    void shouldWaitForTheLiveOneThatWentBeforeItHadAll() {
        siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.NEW));
        siblings(sibling(B, ReplicaState.NEW));
        assertEquals(ReplicaState.NEW, following.own());
        following.tick(state, RECOVERY_MS - 1);
        assertEquals(ReplicaState.NEW, following.own());
        following.tick(state, RECOVERY_MS);
        assertEquals(ReplicaState.LIVE, following.own(), "it is lost for good");
    }

    /** Else who reads here would be shown a part for the whole. */
    @Test
    void shouldWaitForTheLiveOneThatWentWhileItsJournalFailed() {
        siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.NEW));
        following = following.again(Recovered.PART);
        siblings(sibling(B, ReplicaState.NEW));
        assertEquals(ReplicaState.NEW, following.own());
        following = following.again(Recovered.PART);
        siblings(sibling(B, ReplicaState.NEW));
        assertEquals(ReplicaState.NEW, following.own(), "also when it fails again");
        following.tick(state, RECOVERY_MS);
        assertEquals(ReplicaState.LIVE, following.own(), "it is lost for good");
    }

    /** Asked for its tail only, it would never make this one live; nor be given up, as long as it is written to. */
    @Test
    void shouldCatchUpWhenTheOneItReadsFromWasNotLiveJustAsItsLogEnded() {
        siblings(sibling(A, ReplicaState.LIVE));
        siblings(sibling(A, ReplicaState.RETURNING));
        following.reached(shipment(A, LogPosition.START, true), state, 0);
        assertEquals(ReplicaState.NEW, following.own());
        assertEquals(List.of(new Follow(A, position(A, 9), true)), siblings(sibling(A, ReplicaState.LIVE)));
        following.reached(shipment(A, position(A, 9), true), state, 0);
        assertEquals(ReplicaState.LIVE, following.own());
    }

    @Test
    void shouldNotWaitForOthersThatCatchUpWhenItReturns() {
        returnWith();
        siblings(sibling(A, ReplicaState.RETURNING), sibling(B, ReplicaState.STORED));
        assertEquals(ReplicaState.LIVE, following.own());
    }

    /** What it has may be a part, and the others are back in a moment, or taken out of the cluster. */
    @Test
    void shouldNotBeLiveWhileWhoHasMoreCannotBeReached() {
        returnWith();
        Sibling away = new Sibling(A, A.address().charAt(0), 1, ReplicaState.LIVE, false, false, Sibling.Store.WORKS);
        assertEquals(List.of(), siblings(away));
        assertEquals(ReplicaState.RETURNING, following.own());
        siblings();
        assertEquals(ReplicaState.LIVE, following.own());
    }

    /** It would be live with all that a slow disk is behind. */
    @Test
    void shouldNotCopyFromOneWhoseDiskHangsWhileThereIsAnother() {
        Sibling slow = new Sibling(A, A.address().charAt(0), 1, ReplicaState.LIVE, true, true, Sibling.Store.WORKS);
        assertEquals(List.of(new Follow(B, LogPosition.START, true)), siblings(slow, sibling(B, ReplicaState.LIVE)));
    }

    /** It would take what an empty sibling lacks for removed. */
    @Test
    void shouldNotCompareAsOneThatWasAwayOnceItIsLive() {
        returnWith(A);
        siblings(sibling(A, ReplicaState.LIVE));
        assertTrue(following.mustCompareBehindFrontier(A));
        siblings();
        assertEquals(ReplicaState.LIVE, following.own());
        assertFalse(following.isBehindFrontier());
    }

    @Test
    void shouldReadAllOfOneLiveSiblingAndThenOnlyWhatClientsWroteAtEach() {
        List<Following.Ask> first = siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.LIVE));
        assertEquals(List.of(new Follow(A, LogPosition.START, true)), first);
        assertEquals(ReplicaState.NEW, following.own());
        List<Following.Ask> then = following.reached(shipment(A, LogPosition.START, true), state, 1);
        assertEquals(ReplicaState.LIVE, following.own());
        assertEquals(List.of(new Follow(A, position(A, 9), false), new Follow(B, LogPosition.START, false)), then);
    }

    @Test
    void shouldReadFromTheOneWhoseLogItKnowsWhenItReturns() {
        returnWith(B);
        assertEquals(
                List.of(new Follow(B, position(B, 3), true)),
                siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.LIVE)));
    }

    /** What the other one had from elsewhere since it was heard would come again. */
    @Test
    void shouldReadFromTheOneWhoseLogItHeardLastWhenItReturns() {
        returnWith(A, B, A, B);
        assertEquals(
                List.of(new Follow(B, position(B, 3), true)),
                siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.LIVE)));
    }

    @Test
    void shouldCompareWhenTheLogDoesNotReachBack() {
        returnWith(A);
        Sibling live = sibling(A, ReplicaState.LIVE);
        siblings(live);
        assertEquals(List.of(new Following.Ask.Compare(live)), following.refused(A, state, 1));
        assertEquals(List.of(new Follow(A, position(A, 8), true)), following.compared(A, position(A, 8), state, 2));
        assertEquals(ReplicaState.RETURNING, following.own());
        following.reached(shipment(A, position(A, 8), true), state, 3);
        assertEquals(ReplicaState.LIVE, following.own());
    }

    @Test
    void shouldCompareWithOneAtATimeAndWithTheOthersWhenOneDoesNotAnswer() {
        returnWith(A, B);
        Sibling a = sibling(A, ReplicaState.RETURNING);
        Sibling b = sibling(B, ReplicaState.RETURNING);
        siblings(a, b);
        assertEquals(List.of(new Following.Ask.Compare(a)), following.refused(A, state, 1));
        assertEquals(List.of(), following.refused(B, state, 1));
        assertEquals(List.of(new Following.Ask.Compare(b)), following.notCompared(A, state, 2));
        assertEquals(
                List.of(new Follow(B, position(B, 8), true), new Following.Ask.Compare(a)),
                following.compared(B, position(B, 8), state, 3));
    }

    @Test
    void shouldTurnToAnotherOneWhenTheOneItReadsFromDoesNotAnswer() {
        returnWith(A);
        siblings(sibling(A, ReplicaState.LIVE), sibling(B, ReplicaState.LIVE));
        List<Following.Ask> again = List.of(new Follow(A, position(A, 3), true));
        assertEquals(again, following.tick(state, AGAIN_MS));
        assertEquals(again, following.tick(state, 2 * AGAIN_MS));
        assertEquals(
                List.of(new Following.Ask.Compare(sibling(B, ReplicaState.LIVE))), following.tick(state, 3 * AGAIN_MS));
    }

    @Test
    void shouldAskAtOnceAgainWhenASiblingIsInAnotherState() {
        siblings(sibling(A, ReplicaState.NEW));
        assertEquals(List.of(new Follow(A, LogPosition.START, false)), siblings(sibling(A, ReplicaState.LIVE)));
        assertEquals(List.of(), siblings(sibling(A, ReplicaState.LIVE)));
    }
}

package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two replicas of each partition; node 1 looks, and keeps for a second what has moved. */
class LeftoversTest {
    private static final int PARTITION = 7;

    private Set<NodeId> soleHeirs = Set.of();
    private final Leftovers leftovers = new Leftovers(2, Duration.ofSeconds(1), partition -> soleHeirs);

    private static NodeInfo node(int number, ReplicaState state, boolean isReachable, boolean isLeaving) {
        NodeId id = new NodeId("pekko://topgun@127.0.0." + number + ":7270", 1);
        String replicas = "-".repeat(PARTITION) + state.letter() + "-".repeat(Partitions.COUNT - PARTITION - 1);
        return new NodeInfo(id, number, 1, "", isReachable, isLeaving, new Replicas(replicas));
    }

    private static NodeInfo node(int number, ReplicaState state) {
        return node(number, state, true, false);
    }

    private static ClusterView view(ReplicaState own, NodeInfo... others) {
        List<NodeInfo> nodes = new ArrayList<>(List.of(node(1, own)));
        nodes.addAll(List.of(others));
        return new ClusterView(nodes.getFirst().id(), nodes);
    }

    private static ClusterView moved() {
        return view(ReplicaState.HANDED_OVER, node(2, ReplicaState.LIVE), node(3, ReplicaState.LIVE));
    }

    /** A replica has run here. */
    @BeforeEach
    void leave() {
        leftovers.begins(PARTITION);
        leftovers.ended(PARTITION, moved());
    }

    private List<Integer> cleared(ClusterView view, long nowMs) {
        List<Integer> cleared = new ArrayList<>();
        leftovers.tidy(view, nowMs, cleared::add);
        return cleared;
    }

    private void assertKept(ClusterView view) {
        cleared(view, 0);
        assertEquals(List.of(), cleared(view, 5_000));
    }

    @Test
    void shouldClearWhatOthersHaveHadForLongEnough() {
        assertEquals(List.of(), cleared(moved(), 0));
        assertEquals(List.of(), cleared(moved(), 999));
        assertEquals(List.of(PARTITION), cleared(moved(), 1_000));
    }

    @Test
    void shouldBeginAnewWhenOthersHadItTooSeldomMeanwhile() {
        cleared(moved(), 0);
        cleared(view(ReplicaState.HANDED_OVER, node(2, ReplicaState.LIVE)), 500);
        assertEquals(List.of(), cleared(moved(), 1_000));
        assertEquals(List.of(PARTITION), cleared(moved(), 2_000));
    }

    @Test
    void shouldRecallOnlyWhatNobodyHasWhoWasLiveBesideAnHeir() {
        List<Integer> recalled = new ArrayList<>();
        ReplicaState own = ReplicaState.HANDED_OVER;
        leftovers.recall(view(own, node(3, ReplicaState.LIVE), node(4, ReplicaState.LIVE)), recalled::add);
        leftovers.recall(view(own, node(4, ReplicaState.LIVE)), recalled::add);
        NodeInfo silent = node(4, ReplicaState.LIVE, false, false);
        leftovers.recall(view(own, silent, node(5, ReplicaState.LIVE)), recalled::add);
        assertEquals(List.of(), recalled);
        leftovers.recall(view(own, node(5, ReplicaState.LIVE)), recalled::add);
        assertEquals(List.of(PARTITION), recalled);
    }

    /** The other one's disk hung: what was replicated is only here once that heir is lost. */
    @Test
    void shouldRecallWhenTheOnlyOneIsLostWhoHadAll() {
        NodeInfo hadAll = node(2, ReplicaState.LIVE);
        NodeInfo lacking = node(3, ReplicaState.LIVE);
        NodeInfo copied = node(4, ReplicaState.LIVE);
        soleHeirs = Set.of(hadAll.id());
        leave();
        List<Integer> recalled = new ArrayList<>();
        leftovers.recall(view(ReplicaState.HANDED_OVER, hadAll, lacking, copied), recalled::add);
        assertEquals(List.of(), recalled);
        leftovers.recall(view(ReplicaState.HANDED_OVER, lacking, copied), recalled::add);
        assertEquals(List.of(PARTITION), recalled);

        soleHeirs = Set.of();
        leave();
        leftovers.recall(view(ReplicaState.HANDED_OVER, hadAll, copied), recalled::add);
        leftovers.recall(view(ReplicaState.HANDED_OVER, copied), recalled::add);
        assertEquals(List.of(PARTITION), recalled, "the next time all had it");
    }

    @Test
    void shouldKeepWhatOthersMayLack() {
        assertKept(view(ReplicaState.STORED, node(2, ReplicaState.LIVE), node(3, ReplicaState.LIVE)));
        assertKept(view(ReplicaState.LIVE, node(2, ReplicaState.LIVE), node(3, ReplicaState.LIVE)));
    }

    @Test
    void shouldCountOnlyLiveReplicasOnNodesThatStay() {
        NodeInfo live = node(2, ReplicaState.LIVE);
        assertKept(view(ReplicaState.HANDED_OVER, live));
        assertKept(view(ReplicaState.HANDED_OVER, live, node(3, ReplicaState.RETURNING)));
        assertKept(view(ReplicaState.HANDED_OVER, live, node(3, ReplicaState.LIVE, false, false)));
        assertKept(view(ReplicaState.HANDED_OVER, live, node(3, ReplicaState.LIVE, true, true)));
    }

    @Test
    void shouldKeepEverythingWhileANodeHasNotToldWhatItHas() {
        assertKept(new ClusterView(moved().self(), moved().nodes(), false));
    }

    /** It is reading it, and has not told yet. */
    @Test
    void shouldKeepWhatAReplicaBeginsWith() {
        cleared(moved(), 0);
        leftovers.begins(PARTITION);
        assertEquals(List.of(), cleared(moved(), 5_000));
        leftovers.begins(PARTITION);
        leftovers.ended(PARTITION, moved());
        assertEquals(List.of(), cleared(moved(), 10_000));
        leftovers.ended(PARTITION, moved());
        assertEquals(List.of(), cleared(moved(), 15_000));
        assertEquals(List.of(PARTITION), cleared(moved(), 16_000));
    }

    /** All that had it may have been lost since, and others have begun empty. */
    @Test
    void shouldKeepWhatWasThereWhenTheNodeStarted() {
        Leftovers afterARestart = new Leftovers(2, Duration.ofSeconds(1), partition -> Set.of());
        List<Integer> cleared = new ArrayList<>();
        afterARestart.tidy(moved(), 0, cleared::add);
        afterARestart.tidy(moved(), 5_000, cleared::add);
        assertEquals(List.of(), cleared);
    }
}

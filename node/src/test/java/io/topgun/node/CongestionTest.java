package io.topgun.node;

import static io.topgun.node.Congestion.Finding.CONGESTED;
import static io.topgun.node.Congestion.Finding.CONGESTED_ALONE;
import static io.topgun.node.Congestion.Finding.NONE;
import static io.topgun.node.cluster.ReplicaState.LIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Delay;
import io.topgun.node.cluster.Memory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CongestionTest {
    private static final Other FREE = new Other(0, true, "", LIVE);
    private static final Other BEHIND = new Other(10_000, true, "", LIVE);
    private static final Other SILENT = new Other(10_000, false, "", LIVE);
    private static final Other THE_SAME = new Other(10_000, true, NodeInfo.CONGESTED, LIVE);
    private static final Other COPYING = new Other(10_000, true, "", ReplicaState.NEW);

    private final Congestion congestion = new Congestion();
    private long nowMs;

    private record Other(long delayMs, boolean isReachable, String fault, ReplicaState state) {}

    private Congestion.Finding after(int seconds, Other... others) {
        List<Other> all = new ArrayList<>(List.of(others));
        all.addFirst(FREE);
        List<NodeInfo> nodes = new ArrayList<>();
        for (Other one : all) {
            NodeId id = new NodeId("n", nodes.size());
            nodes.add(new NodeInfo(
                    id,
                    1,
                    1,
                    "",
                    one.isReachable(),
                    false,
                    false,
                    Memory.UNKNOWN,
                    one.fault(),
                    0,
                    false,
                    Replicas.NONE.with(0, LIVE).with(1, one.state())));
        }
        ClusterView view = new ClusterView(nodes.getFirst().id(), nodes);
        Congestion.Finding finding = NONE;
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            finding = congestion.look(
                    view, id -> new Delay(all.get((int) id.uid()).delayMs(), 0), nowMs);
        }
        return finding;
    }

    @Test
    void shouldNotBlameItselfForSomeLinksOrForThoseToNodesThatAreSilent() {
        assertEquals(NONE, after(60, BEHIND));
        assertEquals(NONE, after(60, BEHIND, FREE));
        assertEquals(NONE, after(60, BEHIND, BEHIND, FREE, FREE));
        assertEquals(NONE, after(60, SILENT, SILENT, BEHIND));
    }

    @Test
    void shouldBeAloneOnlyWhenAnotherHasHadTimeToTellTheSame() {
        assertEquals(NONE, after(2, BEHIND, BEHIND));
        assertEquals(CONGESTED, after(1, BEHIND, BEHIND));
        assertEquals(CONGESTED, after(16, BEHIND, BEHIND));
        assertEquals(CONGESTED_ALONE, after(1, BEHIND, BEHIND));
        assertEquals(CONGESTED_ALONE, after(9, FREE, FREE));
        assertEquals(NONE, after(1, FREE, FREE));
    }

    @Test
    void shouldKeepItsClientsWhereAllAreCongested() {
        assertEquals(CONGESTED, after(13, BEHIND, BEHIND));
        assertEquals(CONGESTED, after(600, THE_SAME, THE_SAME));
    }

    @Test
    void shouldKeepItsClientsWhereTheOthersCopyFromIt() {
        assertEquals(NONE, after(600, COPYING, COPYING));
        assertEquals(CONGESTED, after(600, THE_SAME, THE_SAME, COPYING));
    }

    @Test
    void shouldNotEndForFreeLinksToNodesThatDidNotCountWhenItBegan() {
        Other copiesElsewhere = new Other(0, true, "", ReplicaState.NEW);
        assertEquals(CONGESTED_ALONE, after(60, BEHIND, BEHIND, copiesElsewhere, copiesElsewhere));
    }

    @Test
    void shouldTakeClientsAgainWhenNobodyElseIsSoundAndWaitForNewsAnew() {
        assertEquals(CONGESTED_ALONE, after(60, BEHIND, BEHIND));
        assertEquals(CONGESTED, after(1, THE_SAME, THE_SAME));
        assertEquals(CONGESTED, after(16, THE_SAME, BEHIND));
        assertEquals(CONGESTED_ALONE, after(1, THE_SAME, BEHIND));
    }

    @Test
    void shouldKeepItsClientsWhereTheNewsComesOnlyAsItsLinksHeal() {
        Other farBehind = new Other(30_000, true, "", LIVE);
        assertEquals(CONGESTED, after(25, farBehind, farBehind));
        assertEquals(CONGESTED, after(2, BEHIND, farBehind));
        assertEquals(CONGESTED, after(9, FREE, FREE));
        assertEquals(NONE, after(1, FREE, FREE));
    }

    /** As after a cut, when some connections wait seconds longer for their next try than that of the heartbeats. */
    @Test
    void shouldKeepItsClientsWhereItIsOverSoon() {
        assertEquals(CONGESTED, after(5, BEHIND, BEHIND));
        assertEquals(CONGESTED, after(9, FREE, FREE));
        assertEquals(NONE, after(1, FREE, FREE));
    }
}

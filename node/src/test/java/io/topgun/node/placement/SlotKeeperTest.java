package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Replicas;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotKeeperTest {
    private static NodeInfo node(int number, long incarnation, boolean isLeaving) {
        NodeId id = new NodeId("pekko://topgun@127.0.0." + number + ":7270", 1);
        return new NodeInfo(id, number, incarnation, "", true, isLeaving, Replicas.NONE);
    }

    private static long acting(NodeInfo... nodes) {
        return SlotKeeper.acting(new ClusterView(nodes[0].id(), List.of(nodes)))
                .orElseThrow()
                .storeId();
    }

    @Test
    void shouldLeaveItToTheFirstThatStays() {
        assertEquals(1, acting(node(1, 1, false), node(2, 1, false)));
        assertEquals(2, acting(node(1, 1, true), node(2, 1, false)));
    }

    /** Its questions to the coordinators would never be answered in time. */
    @Test
    void shouldNotLeaveItToOneThatLagsWhereAnotherKeepsUp() {
        NodeInfo congested = node(1, 7, false).fault(NodeInfo.CONGESTED);
        assertEquals(2, acting(congested, node(2, 7, false)));
        assertEquals(1, acting(congested, node(2, 1, false)), "that one would know nothing");
    }

    /** It does not know who had what when all were stopped. */
    @Test
    void shouldNotLeaveItToOneWithAnEmptyDiskWhereAnotherHasRunBefore() {
        assertEquals(2, acting(node(1, 1, false), node(2, 7, false), node(3, 9, false)));
    }
}

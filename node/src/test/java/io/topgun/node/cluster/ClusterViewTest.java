package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.node.clock.NodeClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
    private static NodeInfo node(String name) {
        return node(name, ReplicaState.ABSENT);
    }

    private static NodeInfo node(String name, ReplicaState all) {
        Replicas replicas = Replicas.parse(String.valueOf(all.letter()).repeat(Partitions.COUNT));
        return new NodeInfo(new NodeId(name, 1), 1, 1, "", true, false, replicas);
    }

    /** Where all disks hang at once a client is no better off elsewhere. */
    @Test
    void shouldCountOnOthersOnlyWhileTheyCanDoIt() {
        NodeInfo self = node("self");
        NodeInfo other = node("other");
        assertFalse(new ClusterView(self.id(), List.of(self)).othersTakeWrites());
        assertTrue(new ClusterView(self.id(), List.of(self, other)).othersTakeWrites());
        for (NodeInfo busy : List.of(other.fault("it hangs"), other.leaving(), other.reachable(false))) {
            assertFalse(new ClusterView(self.id(), List.of(self, busy)).othersTakeWrites());
        }
    }

    /** What it took for others would be sent to the one that is full. */
    @Test
    void shouldBeFullWhenAnyNodeIs() {
        NodeInfo self = node("self");
        assertFalse(new ClusterView(self.id(), List.of(self, node("other"))).isFull());
        assertTrue(new ClusterView(self.id(), List.of(self, node("other").full(true))).isFull());
    }

    @Test
    void shouldNotBeFullByANodeWhoseStoreHasFailed() {
        NodeInfo self = node("self");
        NodeInfo leaving = node("other").full(true).leaving();
        assertTrue(new ClusterView(self.id(), List.of(self, leaving)).isFull());
        assertFalse(new ClusterView(self.id(), List.of(self, leaving.fault("the disk is full"))).isFull());
        assertTrue(new ClusterView(self.id(), List.of(self, leaving.fault(NodeClock.OUT_OF_BOUNDS))).isFull());
        NodeInfo hanging = node("other").full(true).fault(NodeInfo.HANGS);
        assertFalse(new ClusterView(self.id(), List.of(self, hanging)).isFull());
        assertTrue(new ClusterView(hanging.id(), List.of(self, hanging)).isFull());
    }

    @Test
    void shouldNotBeRememberedWhenOwnReplicasStopBeyondACut() {
        NodeInfo self = node("self", ReplicaState.STORED);
        NodeInfo other = node("other", ReplicaState.LIVE);
        assertTrue(new ClusterView(self.id(), List.of(self, other)).isLasting());
        assertFalse(new ClusterView(self.id(), List.of(self, other.reachable(false))).isLasting());
    }

    @Test
    void shouldBeRememberedByWhoIsNoMemberAnyMoreOnlyWhenItHasLeftInOrder() {
        NodeInfo self = node("self", ReplicaState.STORED);
        NodeInfo other = node("other", ReplicaState.LIVE);
        assertFalse(new ClusterView(self.id(), List.of(self, other), false).isToBeRemembered(false));
        ClusterView ending = new ClusterView(self.id(), List.of(self.leaving(), other), false);
        assertFalse(ending.isToBeRemembered(true));
        assertTrue(ending.isToBeRemembered(false));
    }
}

package io.topgun.node.hub;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Memory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SourcesTest {
    private static NodeInfo node(String name, String fault) {
        Replicas replicas = Replicas.NONE.with(3, ReplicaState.LIVE);
        return new NodeInfo(
                new NodeId(name, 1), 1, 1, "", true, false, false, Memory.UNKNOWN, fault, 0, false, replicas);
    }

    @Test
    void shouldGoToANodeThatLeavesRatherThanToOneWhoseDiskHangs() {
        NodeInfo hanging = node("a", NodeInfo.HANGS);
        NodeInfo leaving = new NodeInfo(new NodeId("b", 1), 1, 1, "", true, true, hanging.replicas());
        ClusterView view = new ClusterView(new NodeId("self", 1), List.of(hanging, leaving));
        assertEquals(Optional.of(leaving.id()), Sources.reader(view, 3, false, Optional.of(leaving.id())));
        assertEquals(List.of(leaving.id(), hanging.id()), Sources.writers(view, 3));
    }

    /** What it cannot keep it does not tell. */
    @Test
    void shouldReadFromAnotherNodeWhileOneTakesNoWrites() {
        for (String current : List.of("a", "b")) {
            String other = current.equals("a") ? "b" : "a";
            ClusterView well = new ClusterView(new NodeId("self", 1), List.of(node("a", ""), node("b", "")));
            Optional<NodeId> sofar = Optional.of(new NodeId(current, 1));
            assertEquals(sofar, Sources.reader(well, 3, false, sofar));
            ClusterView hanging = new ClusterView(
                    new NodeId("self", 1), List.of(node(current, "the disk does not answer"), node(other, "")));
            assertEquals(Optional.of(new NodeId(other, 1)), Sources.reader(hanging, 3, false, sofar));
        }
    }
}

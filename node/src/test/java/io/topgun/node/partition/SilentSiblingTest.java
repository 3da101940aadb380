package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sibling is missed for a while, as in a long pause of its process, and itself sees no change. */
class SilentSiblingTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(2);
    private final SimulatedReplicas.Machine writer = replicas.machines.getFirst();

    private void see(boolean isReachable) {
        List<NodeInfo> nodes = replicas.view(writer).nodes();
        NodeInfo other = nodes.getLast();
        NodeInfo seen = new NodeInfo(
                other.id(), other.storeId(), other.incarnation(), "", isReachable, false, other.replicas());
        writer.take(new Replication.SiblingsChanged(new ClusterView(writer.id(), List.of(nodes.getFirst(), seen))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplicateAtOnceWhenItIsHeardAgain(boolean isWrittenMeanwhile) {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        writer.write("before", value(5, 1));
        replicas.settle();
        replicas.deliverAll();
        see(false);
        if (isWrittenMeanwhile) {
            writer.write("meanwhile", value(6, 1));
        }
        see(true);

        List<Level> reached = new ArrayList<>();
        writer.write(List.of(new Op(1, "m", "after", value(7, 1))), reached::add);
        replicas.deliverAll();

        assertEquals(List.of(Level.REPLICATED), reached);
        assertEquals(Histories.size(writer.state), Histories.size(replicas.machines.getLast().state));
    }
}

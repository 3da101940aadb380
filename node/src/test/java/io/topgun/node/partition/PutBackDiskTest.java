package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.ReplicaState;
import org.junit.jupiter.api.Test;

/** A sibling's disk goes back to a snapshot, and nobody says so. */
class PutBackDiskTest {
    /** The first chunks left out an entry for its later change, and without that it is in front of them again. */
    @Test
    void shouldNotHaveACopyGoOnFromWhereItWas() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine whole = replicas.machines.getFirst();
        SimulatedReplicas.Machine copying = replicas.machines.getLast();
        whole.start();
        replicas.settle();
        for (int i = 0; i < 20; i++) {
            whole.write("k" + i, value(100 + i, 1));
        }
        Runnable putBack = whole.snapshot();
        whole.write("k0", value(200, 2));
        copying.start();
        while (Histories.size(copying.state) < 5) {
            replicas.deliver(0);
        }

        putBack.run();

        while (copying.own() != ReplicaState.LIVE) {
            replicas.deliver(0);
        }
        assertEquals(20, Histories.size(copying.state));
    }
}

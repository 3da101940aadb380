package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.Entry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A partition comes back to a node whose copy of it was cleared. */
class ClearedCopyTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(4);
    private final SimulatedReplicas.Machine writer = replicas.machines.get(0);
    private final SimulatedReplicas.Machine near = replicas.machines.get(1);
    private final SimulatedReplicas.Machine late = replicas.machines.get(2);
    private final SimulatedReplicas.Machine cleared = replicas.machines.get(3);

    @BeforeEach
    void clear() {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        writer.write("before", value(5, 1));
        replicas.settle();
        cleared.clear();
        replicas.settle();
    }

    /** It waits for its turn to read, which behind a large store takes minutes. Live, it would tell clients that there is nothing. */
    @Test
    void shouldWaitForSiblingsThatHaveGoneSinceItWasPlaced() {
        cleared.whileItReadsItsDisk = () -> List.of(writer, near, late).forEach(SimulatedReplicas.Machine::stop);
        cleared.start();
        replicas.settle();
        assertEquals(ReplicaState.NEW, cleared.own());

        near.start();
        replicas.settle();
        assertEquals(ReplicaState.LIVE, cleared.own());
        assertTrue(cleared.has(new Entry("m", "before", value(5, 1))));
    }

    /** No position of its log is good before its first change, not even the one that a comparison ends with. */
    @Test
    void shouldNotKeepItsSiblingsComparingWhileItTakesNothing() {
        late.wipe();
        late.start();
        replicas.settle();
        cleared.fillDisk();
        cleared.start();
        replicas.settle();
        assertEquals(ReplicaState.NEW, cleared.own());

        replicas.cut(writer.index, late.index);
        writer.write("only-near", value(6, 1));
        replicas.deliverAll();
        writer.wipe();
        replicas.settle();
        Entry written = new Entry("m", "only-near", value(6, 1));
        assertTrue(near.has(written));
        assertTrue(late.has(written));
    }
}

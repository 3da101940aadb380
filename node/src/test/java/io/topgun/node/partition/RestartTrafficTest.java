package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.ReplicaState;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the restart of a replica costs where a partition is written through one node. */
class RestartTrafficTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(3);
    private final SimulatedReplicas.Machine writer = replicas.machines.getFirst();
    private final SimulatedReplicas.Machine other = replicas.machines.getLast();

    @BeforeEach
    void start() {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        write("before");
    }

    private void write(String prefix) {
        for (int i = 0; i < 20; i++) {
            writer.write(prefix + i, value(100, 1));
            replicas.deliverAll();
        }
    }

    private List<Long> seqs() {
        return replicas.machines.stream().map(machine -> machine.state.seq()).toList();
    }

    @Test
    void shouldNotShipAReplicaItsOwnWritesAgain() {
        // Without any position in their logs it would compare digests, and be shipped nothing either.
        replicas.machines.forEach(machine -> machine.write("by" + machine.index, value(100, 1)));
        replicas.deliverAll();
        write("since");
        replicas.settle();
        writer.stop();
        replicas.shippedBytes = 0;
        writer.start();
        replicas.deliverAll();
        assertEquals(ReplicaState.LIVE, writer.own());
        assertEquals(0, replicas.shippedBytes);
    }

    @Test
    void shouldWriteNothingAtRestOnceThePositionsAreSaved() {
        replicas.settle();
        List<Long> before = seqs();
        replicas.settle();
        assertEquals(before, seqs());
    }

    /** The writer is lost before or behind that start. Digests are all that tells of such a cell: it is not shipped on. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFetchWhatOnlyAReplicaHasThatNeverGetsLiveAgain(boolean isLostBefore) {
        SimulatedReplicas.Machine third = replicas.machines.get(1);
        replicas.settle();
        replicas.network.cut(writer.index, third.index);
        writer.write("only", value(100, 1));
        replicas.deliverAll();
        other.stop();
        replicas.deliverAll();
        if (isLostBefore) {
            writer.wipe();
            replicas.deliverAll();
        }
        other.fillDisk();
        other.start();
        replicas.deliverAll();
        writer.wipe();
        assertFalse(Histories.content(third.state).containsKey("m/only"));
        replicas.settle();
        assertTrue(Histories.content(third.state).containsKey("m/only"));
    }

    @Test
    void shouldNotCompareWithAReplicaWhileItCatchesUp() {
        other.stop();
        write("meanwhile");
        replicas.comparedMessages = 0;
        other.start();
        long compared = 0;
        while (other.own() != ReplicaState.LIVE) {
            assertFalse(replicas.network.isQuiet(), "it does not become live");
            compared = replicas.comparedMessages;
            replicas.deliver(0);
        }
        assertEquals(0, compared);
        assertTrue(Histories.content(other.state).containsKey("m/meanwhile19"));
    }
}

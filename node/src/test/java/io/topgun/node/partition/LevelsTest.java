package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a replica tells of how safe something is, and when. */
class LevelsTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(2);
    private final SimulatedReplicas.Machine writer = replicas.machines.getFirst();
    private final SimulatedReplicas.Machine sibling = replicas.machines.getLast();
    private final List<Level> told = new ArrayList<>();

    private void start() {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        writer.write("before", value(5, 1));
        replicas.settle();
        replicas.deliverAll();
    }

    private void write() {
        writer.write(List.of(new Op(1, "m", "k", value(6, 1))), told::add);
    }

    @ParameterizedTest
    @CsvSource({"APPLIED, PERSISTED", "PERSISTED, APPLIED"})
    void shouldTellOfAFrameTheLeastThatItsPartitionsHaveReached(Level first, Level second) {
        Submission frame = new Submission(3, Level.REPLICATED, all -> told.add(all.level()));
        List.of(first, second, Level.REPLICATED).forEach(level -> frame.completed(List.of(), Verdict.TAKEN, level));
        assertEquals(List.of(Level.APPLIED), told);
    }

    @Test
    void shouldNotTellReplicatedOfJournalsThatAreNotSynced() {
        replicas.machines.forEach(machine -> machine.journaled = Level.APPLIED);
        start();
        write();
        replicas.deliverAll();
        assertEquals(List.of(Level.APPLIED), told);
    }

    @Test
    void shouldWaitForNoSiblingUnlessThatIsWanted() {
        start();
        writer.wanted = Level.PERSISTED;
        write();
        assertEquals(List.of(Level.PERSISTED), told);
    }

    @Test
    void shouldTellWhatWasReachedWhenTheReplicaEnds() {
        start();
        write();
        assertEquals(List.of(), told);
        writer.stop();
        assertEquals(List.of(Level.PERSISTED), told);
    }

    @Test
    void shouldNotCountAFailedStoreAsASecondDisk() {
        start();
        sibling.fillDisk(); // it has asked already, and is sent the next change
        write();
        replicas.settle();
        assertEquals(List.of(Level.PERSISTED), told);
    }

    @Test
    void shouldNoteThatOthersHaveAllOfALiveReplica() {
        start();
        writer.handOver();
        replicas.deliverAll();
        writer.stop();
        assertNotEquals(0, writer.state.handedOverIn());
    }

    /** Its heirs take nothing old from it. */
    @Test
    void shouldNoteNothingOfOneThatWasNotLive() {
        start();
        writer.stop();
        writer.start();
        writer.handOver();
        replicas.settle();
        assertTrue(writer.isHandedOver());
        writer.stop();
        assertEquals(0, writer.state.handedOverIn());
    }
}

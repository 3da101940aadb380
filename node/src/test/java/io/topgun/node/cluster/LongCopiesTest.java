package io.topgun.node.cluster;

import static io.topgun.node.cluster.ReadinessTest.all;
import static io.topgun.node.cluster.ReadinessTest.id;
import static io.topgun.node.cluster.ReadinessTest.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether the first of some nodes is ready, and may go, while another takes longer to get its replicas than anybody stays for. */
class LongCopiesTest {
    private final ReadinessTest.Nodes nodes = new ReadinessTest.Nodes();
    private final Readiness readiness;

    LongCopiesTest() {
        nodes.set(new ClusterView(id(1), List.of(staying(1, ReplicaState.ABSENT)), false)); // no member yet
        readiness = new Readiness(nodes, 3, () -> Awaited.NOBODY);
    }

    private static NodeInfo staying(int number, ReplicaState state) {
        return node(number, false, all(state));
    }

    private void besideTwoLiveOnes(ReplicaState own, NodeInfo heir) {
        nodes.withSlots.add(heir.id());
        nodes.set(staying(1, own), staying(2, ReplicaState.LIVE), staying(3, ReplicaState.LIVE), heir);
    }

    /** A rollout would go on, and stop the two others before that has anything. */
    @ParameterizedTest
    @CsvSource({"HANDED_OVER, ABSENT", "HANDED_OVER, NEW", "STORED, NEW", "HANDED_OVER, RETURNING"})
    void shouldNotBeReadyBehindItsGraceUntilAnotherHasWhatItHad(ReplicaState own, ReplicaState heir) {
        besideTwoLiveOnes(own, staying(4, heir));
        assertEquals(Optional.of("271 partitions that this node had are being copied to others"), readiness.whyNot());

        besideTwoLiveOnes(own, staying(4, ReplicaState.LIVE));
        assertEquals(Optional.empty(), readiness.whyNot());
    }

    @Test
    void shouldNotWaitForEver() throws Exception {
        besideTwoLiveOnes(ReplicaState.HANDED_OVER, staying(4, ReplicaState.NEW));
        readiness.doWithoutHeirsAfter(0);
        readiness.whenSettled().toCompletableFuture().get(1, TimeUnit.MINUTES);
    }

    /** Back within its grace, and late for the time in which it would wait for heirs. */
    @Test
    void shouldStillWaitForItsOwnReplicasThen() {
        nodes.set(staying(1, ReplicaState.HANDED_OVER), staying(2, ReplicaState.LIVE), staying(3, ReplicaState.LIVE));
        readiness.doWithoutHeirsAfter(0);
        assertThrows(
                TimeoutException.class,
                () -> readiness.whenSettled().toCompletableFuture().get(300, TimeUnit.MILLISECONDS));
    }

    /** That was replaced, and stays until somebody looks after it. */
    @Test
    void shouldNotTakeTheReplicasOfAFailedStoreForItsOwn() {
        NodeInfo failed = staying(4, ReplicaState.RETURNING).failed(1);
        besideTwoLiveOnes(ReplicaState.STORED, failed);
        assertEquals(Optional.of("replicas are being placed"), readiness.whyNot());

        besideTwoLiveOnes(ReplicaState.LIVE, failed);
        assertTrue(readiness.isSettledOnce());
    }

    /** Nodes come back to their old disks, and the one before this takes its share. */
    @Test
    void shouldNotWaitForMovesThatBeginMeanwhile() {
        Replicas live = all(ReplicaState.LIVE);
        besideTwoLiveOnes(ReplicaState.HANDED_OVER, node(4, false, live.with(1, ReplicaState.NEW)));
        assertFalse(readiness.isSettledOnce());

        besideTwoLiveOnes(ReplicaState.HANDED_OVER, node(4, false, live.with(2, ReplicaState.NEW)));
        assertTrue(readiness.isSettledOnce());
    }

    @Test
    void shouldWaitForAnHeirWhoseLinksAreNarrow() {
        besideTwoLiveOnes(ReplicaState.HANDED_OVER, staying(4, ReplicaState.NEW).fault(NodeInfo.CONGESTED));
        assertFalse(readiness.isSettledOnce());
    }

    @Test
    void shouldNotWaitForWhatItNeverHad() {
        besideTwoLiveOnes(ReplicaState.ABSENT, staying(4, ReplicaState.NEW));
        assertTrue(readiness.isSettledOnce());
    }

    @Test
    void shouldNotWaitForAnHeirWhoseDiskHangs() {
        besideTwoLiveOnes(ReplicaState.HANDED_OVER, staying(4, ReplicaState.NEW).fault(NodeInfo.HANGS));
        assertTrue(readiness.isSettledOnce());
    }

    /** All might wait so, and nobody serve. */
    @Test
    void shouldNotWaitBehindAStopOfAll() {
        nodes.set(staying(1, ReplicaState.HANDED_OVER), staying(2, ReplicaState.STORED));
        besideTwoLiveOnes(ReplicaState.HANDED_OVER, staying(4, ReplicaState.NEW));
        assertTrue(readiness.isSettledOnce());
    }

    @Test
    void shouldStayForAnHeirThatReadsItsDisk() {
        nodes.set(
                node(1, true, all(ReplicaState.LIVE)), staying(2, ReplicaState.LIVE), staying(3, ReplicaState.STORED));
        assertFalse(readiness.isWorthStaying(nodes.view(), nodes.view()));

        nodes.withSlots.add(id(3));
        assertTrue(readiness.isWorthStaying(nodes.view(), nodes.view()));
    }
}

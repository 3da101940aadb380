package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static io.topgun.node.partition.ReplicationTest.cluster;
import static io.topgun.node.partition.ReplicationTest.fill;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three real replicas of a partition of which one stops. */
@Timeout(120)
class HandOverTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @Test
    void shouldHandOverWhatOnlyItHasBeforeItStops() {
        try (ReplicaCluster cluster = cluster(
                dir,
                Map.of(
                        "topgun.replica.replication.replicate-timeout", "500ms",
                        "topgun.replica.replication.hand-over-timeout", "1h"))) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            cluster.lose(message -> message instanceof Replication.Shipment || message instanceof Roots);
            assertEquals(
                    Level.PERSISTED,
                    first.write(Level.REPLICATED, "k", value(5, 1)).join().level());
            first.handOver();
            await().atMost(ReplicaCluster.WAIT)
                    .until(() -> first.running()
                            .replicas
                            .of(ReplicaCluster.PARTITION)
                            .isEmpty());
            assertTrue(first.hasReplica(), "waits for another one");
            cluster.heal();
            await().atMost(ReplicaCluster.WAIT).until(() -> !first.hasReplica());
            assertEquals(ReplicaState.HANDED_OVER, first.state());
            assertEquals(ReplicaState.HANDED_OVER, first.stored(), "at the next start");
            assertEquals(1, cluster.machines.get(1).content().size());
        }
    }

    /** The one that has it may die before the third has looked for it there. */
    @Test
    void shouldHandOverToAllThatAreLiveBeforeItStops() {
        try (ReplicaCluster cluster = cluster(dir, Map.of("topgun.replica.replication.hand-over-timeout", "1h"))) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            NodeId third = cluster.machines.get(2).running().view().self();
            cluster.lose(message -> message instanceof Replication.Compared compared
                    && compared.who().equals(third));
            Submission written = first.write(Level.REPLICATED, "k", value(5, 1)).join();
            assertEquals(Level.REPLICATED, written.level());
            first.handOver();
            await().during(Duration.ofSeconds(1)).until(first::hasReplica);
            cluster.heal();
            await().atMost(ReplicaCluster.WAIT).until(() -> !first.hasReplica());
            assertEquals(1, cluster.machines.get(2).content().size());
        }
    }

    /** As where a new coordinator does not know of the first one's move. Each copy would be deleted for the other's sake. */
    @Test
    void shouldNotHaveHandedOverToOneThatHandsOverItself() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.machines.getFirst().write("k", value(30, 1));
        replicas.settle();
        replicas.machines.forEach(SimulatedReplicas.Machine::handOver);
        replicas.settle();
        assertFalse(replicas.machines.stream().allMatch(SimulatedReplicas.Machine::isHandedOver));
    }

    /** The third may hang: with the disk of who leaves, what two had would be on one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotHaveHandedOverToOneOfTwoWhenItsNodeLeaves(boolean isLeaving) {
        try (ReplicaCluster cluster = cluster(dir, Map.of("topgun.replica.replication.hand-over-timeout", "4s"))) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            NodeId third = cluster.machines.get(2).running().view().self();
            cluster.lose(message -> message instanceof Replication.Compared compared
                    && compared.who().equals(third));
            first.write(Level.REPLICATED, "k", value(5, 1)).join();
            if (isLeaving) {
                first.leave();
            }
            first.handOver();
            await().atMost(ReplicaCluster.WAIT).until(() -> !first.hasReplica());
            assertEquals(isLeaving ? ReplicaState.STORED : ReplicaState.HANDED_OVER, first.stored());
            assertEquals(
                    isLeaving
                            ? Set.of()
                            : Set.of(cluster.machines.get(1).running().view().self()),
                    first.running().replicas.takeSoleHeirs(ReplicaCluster.PARTITION));
        }
    }

    @Test
    void shouldNotHaveHandedOverToOneOfTwoWhenTheOtherIsSilent() {
        try (ReplicaCluster cluster = cluster(dir, Map.of())) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            first.write(Level.REPLICATED, "k", value(5, 1)).join();
            cluster.machines.get(2).seemSilent();
            first.leave();
            first.handOver();
            await().atMost(ReplicaCluster.WAIT).until(() -> !first.hasReplica());
            assertEquals(ReplicaState.STORED, first.stored());
        }
    }

    @Test
    void shouldHandOverWhatItWasShippedWhenTheDiskOfTheSenderIsLost() {
        try (ReplicaCluster cluster = cluster(dir, Map.of("topgun.replica.replication.hand-over-timeout", "1h"))) {
            ReplicaCluster.Machine leaving = cluster.machines.get(0);
            ReplicaCluster.Machine heir = cluster.machines.get(1);
            ReplicaCluster.Machine lost = cluster.machines.get(2);
            NodeId deaf = heir.running().view().self();
            cluster.lose(message -> message instanceof Roots
                    || (message instanceof Replication.Follow follow
                            && follow.who().equals(deaf)));
            fill(lost, "answers-what-was-asked-before", 1);
            fill(lost, "k", 1);
            lost.kill();

            leaving.handOver();
            await().atMost(ReplicaCluster.WAIT)
                    .until(() -> leaving.running()
                            .replicas
                            .of(ReplicaCluster.PARTITION)
                            .isEmpty());
            cluster.heal();

            await().atMost(ReplicaCluster.WAIT).until(() -> !leaving.hasReplica());
            assertEquals(ReplicaState.HANDED_OVER, leaving.state());
            assertEquals(2, heir.content().size());
        }
    }

    /** A node that comes back later tells by this whether its copy has to be read. */
    @Test
    void shouldKnowAtTheNextStartWhetherOthersHadAllOfIt() {
        try (ReplicaCluster cluster = cluster(dir, Map.of())) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            first.write(Level.REPLICATED, "k", value(5, 1)).join();
            assertEquals(ReplicaState.STORED, first.stored());
            cluster.machines.subList(1, 3).forEach(ReplicaCluster.Machine::kill);
            first.handOver();
            await().atMost(ReplicaCluster.WAIT).until(() -> !first.hasReplica());
            assertEquals(ReplicaState.STORED, first.state(), "nobody else is there");
            assertEquals(ReplicaState.STORED, first.stored());
        }
    }

    /** Others rely on it from then on, and may be lost together with it. A snapshot may be due just then. */
    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void shouldNotBeTakenForHandedOverOnceItHasRunAgain(int snapshotEveryEvents) {
        try (ReplicaCluster cluster =
                cluster(dir, Map.of("topgun.replica.snapshot-every-events", snapshotEveryEvents))) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            first.write(Level.REPLICATED, "k", value(5, 1)).join();
            cluster.awaitEqual();
            first.handOver();
            await().atMost(ReplicaCluster.WAIT).until(() -> first.stored() == ReplicaState.HANDED_OVER);
            first.kill();
            first.start();
            first.awaitLive();
            await().atMost(ReplicaCluster.WAIT).until(() -> first.stored() == ReplicaState.STORED);
        }
    }

    /** Those who had all of it may have been emptied, to go back to the copy. */
    @Test
    void shouldHaveACopyReadWhoeverHadAllOfItWhenItWasMade() throws IOException {
        try (ReplicaCluster cluster = cluster(dir, Map.of())) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            first.write(Level.REPLICATED, "k", value(5, 1)).join();
            cluster.awaitEqual();
            first.handOver();
            await().atMost(ReplicaCluster.WAIT).until(() -> first.stored() == ReplicaState.HANDED_OVER);
            first.kill();
            first.markAsCopy();
            cluster.lose(1); // so that it does not become live
            for (int start = 0; start < 2; start++) {
                first.start();
                assertEquals(ReplicaState.STORED, first.stored());
                first.kill();
            }
        }
    }

    @Test
    void shouldBeginAsANewOneWhereItsCopyWasCleared() {
        try (ReplicaCluster cluster = cluster(dir, Map.of())) {
            ReplicaCluster.Machine first = cluster.machines.getFirst();
            first.write(Level.REPLICATED, "k", value(5, 1)).join();
            first.write(Level.REPLICATED, "removed", value(5, 1)).join();
            cluster.awaitEqual();
            first.handOver();
            await().atMost(ReplicaCluster.WAIT).until(() -> !first.hasReplica());
            cluster.machines
                    .get(1)
                    .write(Level.REPLICATED, "removed", removed(6))
                    .join();
            first.clear();
            await().atMost(ReplicaCluster.WAIT).until(() -> first.stored() == ReplicaState.ABSENT);
            for (int start = 0; start < 2; start++) {
                first.kill();
                first.start();
                first.awaitLive();
                cluster.awaitEqual();
                first.write(Level.REPLICATED, "after-" + start, value(7, 1)).join();
                cluster.awaitEqual();
                assertEquals(3 + start, first.content().size());
                assertEquals(ReplicaState.STORED, first.stored());
            }
        }
    }

    @Test
    void shouldReadOnAndNotCountAsASecondDiskWhileItHandsOver() {
        try (ReplicaCluster cluster = cluster(
                dir,
                Map.of(
                        "topgun.replica.replication.replicate-timeout",
                        "1s",
                        "topgun.replica.replication.hand-over-timeout",
                        "1h"))) {
            ReplicaCluster.Machine leaving = cluster.machines.get(0);
            ReplicaCluster.Machine heir = cluster.machines.get(1);
            cluster.machines.get(2).kill();
            leaving.write(Level.PERSISTED, "early", value(5, 1)).join();
            cluster.lose(message -> message instanceof Roots);
            leaving.handOver();
            assertEquals(1, leaving.content().size(), "read behind the word to stop");

            assertEquals(
                    Level.PERSISTED,
                    heir.write(Level.REPLICATED, "late", value(6, 1)).join().level());

            await().atMost(ReplicaCluster.WAIT).until(() -> leaving.content().size() == 2);
        }
    }
}

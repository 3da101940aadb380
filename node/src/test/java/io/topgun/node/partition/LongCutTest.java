package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.partition.SimulatedNetwork.Message;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two replicas were live beside a cut that outlasted the retention; one gives way, and is started again. */
class LongCutTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(2);
    private final SimulatedReplicas.Machine yielding = replicas.machines.getFirst();
    private final SimulatedReplicas.Machine there = replicas.machines.getLast();

    private void cutAndHeal(boolean isRestartedMeanwhile) {
        cutAndHeal(isRestartedMeanwhile, 0);
    }

    private void cutAndHeal(boolean isRestartedMeanwhile, int moreBeyond) {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        there.write("before", value(30, 1));
        there.write("old", value(30, 1));
        replicas.settle();
        replicas.cut(0, 1);
        replicas.deliverAll();
        yielding.write("beyond", value(40, 1));
        IntStream.range(0, moreBeyond).forEach(i -> yielding.write("many" + i, value(40, 1)));
        there.write("before", removed(40));
        for (int ms = 40; ms <= 400; ms += 10) {
            yielding.write("k", value(ms, 1));
            if (isRestartedMeanwhile) {
                yielding.stop();
                yielding.start();
            }
            replicas.pass(1_000);
        }
        there.advanceFrontier(150);
        yielding.stop();
        replicas.heal();
        yielding.start();
    }

    private void assertIsKept() {
        assertTrue(Histories.content(there.state).containsKey("m/beyond"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepWhatWasWrittenBeyondIt(boolean isRestartedMeanwhile) {
        cutAndHeal(isRestartedMeanwhile);
        replicas.settle();
        assertIsKept();
    }

    static IntStream moments() {
        return IntStream.range(0, 40);
    }

    /** As from a client that was cut off too. */
    @ParameterizedTest
    @MethodSource("moments")
    void shouldKeepItThoughAnOldRemovalComesWhileItCatchesUp(int messages) {
        cutAndHeal(false);
        for (int i = 0; i < messages; i++) {
            replicas.deliver(0);
        }
        there.write("old", removed(100));
        replicas.settle();
        assertIsKept();
    }

    /** Its heir began to compare while it was not live, and takes nothing old in that. */
    @Test
    void shouldNotHaveHandedOverWhatItsHeirHasRefused() {
        cutAndHeal(false);
        List<Message> messages = replicas.network.messages;
        for (int i = 0; i < 1_000 && yielding.own() != ReplicaState.LIVE; i++) {
            replicas.deliver(messages.stream()
                    .takeWhile(this::isFirstQuestionOfHeir)
                    .toList()
                    .size());
        }
        assertEquals(1, messages.stream().filter(this::isFirstQuestionOfHeir).count());
        yielding.handOver();
        there.take(new Replication.Compare(yielding.id()));
        for (int i = 0; i < 1_000 && !yielding.isHandedOver(); i++) {
            if (replicas.network.isQuiet()) {
                replicas.pass(2_000);
            }
            replicas.deliver(0);
        }
        assertTrue(yielding.isHandedOver());
        assertIsKept();
    }

    /** It is to stop before it is live, and of such a one its heir takes nothing old. */
    @Test
    void shouldNotHaveHandedOverWhatItsHeirRefusesWhileItCatchesUp() {
        cutAndHeal(false);
        yielding.handOver();
        for (int i = 0; i < 200; i++) {
            if (replicas.network.isQuiet()) {
                replicas.pass(100);
            }
            replicas.network.messages.removeIf(this::isQuestionOfYielding);
            replicas.deliver(0);
        }
        assertEquals(ReplicaState.RETURNING, yielding.own());
        assertFalse(Histories.content(there.state).containsKey("m/beyond"));
        assertFalse(yielding.isHandedOver());
    }

    /** Its slot may be taken from it before a long comparison ends, and each would begin as that one did. */
    @Test
    void shouldBeBelievedAsSoonAsItIsLive() {
        cutAndHeal(false, 1_000);
        List<Message> messages = replicas.network.messages;
        for (int i = 0; i < 100_000 && yielding.own() != ReplicaState.LIVE; i++) {
            replicas.deliver(messages.stream()
                    .takeWhile(this::isFirstQuestionOfHeir)
                    .toList()
                    .size());
        }
        assertEquals(1, messages.stream().filter(this::isFirstQuestionOfHeir).count());
        for (int i = 0; i < 40 && !replicas.network.isQuiet(); i++) {
            replicas.deliver(0);
        }
        assertTrue(Histories.content(there.state).keySet().stream().anyMatch(key -> key.startsWith("m/many")));
    }

    private boolean isQuestionOfYielding(Message message) {
        return message.from() == yielding
                && (message.command() instanceof Replication.Follow
                        || message.command() instanceof PartitionReplica.ReadRoots);
    }

    private boolean isFirstQuestionOfHeir(Message message) {
        return message.from() == there && message.command() instanceof PartitionReplica.ReadRoots;
    }
}

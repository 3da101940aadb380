package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.partition.SimulatedReplicas.Machine;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Op;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What was forgotten under a shorter retention than is set now. */
class RaisedRetentionTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(2);
    private final Machine there = replicas.machines.getFirst();
    private final Machine away = replicas.machines.getLast();

    @BeforeEach
    void forgetARemovalWhileOneIsAway() {
        replicas.machines.forEach(Machine::start);
        replicas.settle();
        there.write("gone", value(550, 1));
        there.advanceFrontier(300);
        replicas.settle();
        away.stop();
        there.write("gone", removed(600));
        for (int ms = 600; ms <= 900; ms += 20) {
            there.write("k", value(ms, 1));
            replicas.pass(1_000);
        }
        there.advanceFrontier(650);
        there.stop();
        replicas.machines.forEach(machine -> machine.retention = Duration.ofMillis(750));
        there.start();
        replicas.settle();
    }

    @Test
    void shouldNotBringItBack() {
        away.start();
        replicas.settle();
        for (Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), Histories.content(machine.state).keySet());
        }
    }

    /** It would be stale for good, though a live replica may have the entry, and take it. */
    @Test
    void shouldHaveAWriteFromBeforeTheFrontierSentAgainUntilItIsLive() {
        away.start();
        assertEquals(ReplicaState.RETURNING, away.own());
        Apply old = Histories.frame(List.of(new Op(1, "m", "old", value(200, 1))), Long.MAX_VALUE);

        assertEquals(List.of(), away.judge(old, 900 - 750));
        assertEquals(
                ErrorCode.NOT_PERSISTED,
                old.submission().rejections().getFirst().code());
    }
}

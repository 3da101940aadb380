package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.Sampled;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.partition.SimulatedReplicas.Machine;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** What nobody has removed stays, while replicas forget removals, and are stopped or halted for long, also for longer than the retention. */
@AddLifecycleHook(Sampled.class)
class AbsenceLawsTest {
    private static final long RETENTION_MS = 250;
    private static final long STEP_MS = 10;
    /** One that was away for a fifth of the retention or less cannot tell that it has missed something: see docs/reliability.md. */
    private static final int AWAY_MS_MIN = 70;

    private static final class Run {
        private final SimulatedReplicas replicas;
        private final Random random;
        private final Set<String> kept = new TreeSet<>();
        private final Map<Machine, Long> backMs = new HashMap<>();

        Run(long seed) {
            random = new Random(seed);
            replicas = new SimulatedReplicas(2 + random.nextInt(2));
            replicas.wallMs = 1_000;
            replicas.machines.forEach(Machine::start);
            replicas.settle();
        }

        void step(boolean mayGo) {
            long nowMs = replicas.wallMs += STEP_MS;
            for (Machine machine : replicas.machines) {
                if (backMs.remove(machine, nowMs)) {
                    comeBack(machine);
                } else if (mayGo && !backMs.containsKey(machine) && random.nextInt(10) == 0) {
                    go(machine, nowMs);
                }
            }
            long frontierMs = (nowMs - RETENTION_MS) / 25 * 25;
            for (Machine machine : replicas.awake()) {
                write(machine, nowMs);
                if (machine.own() == ReplicaState.LIVE && machine.state.isForgetting(frontierMs)) {
                    machine.advanceFrontier(frontierMs);
                }
            }
            replicas.deliverAll();
            replicas.pass(1_000);
            replicas.deliverAll();
        }

        private void go(Machine machine, long nowMs) {
            backMs.put(machine, nowMs + AWAY_MS_MIN + STEP_MS * random.nextInt(random.nextBoolean() ? 15 : 60));
            if (random.nextBoolean()) {
                replicas.halt(machine);
            } else {
                machine.stop();
            }
        }

        private void comeBack(Machine machine) {
            if (machine.isUp()) {
                replicas.wake(machine);
            } else {
                machine.start();
            }
        }

        /** Seldom, so that some are halted while they have nothing. */
        private void write(Machine machine, long nowMs) {
            String key = machine.index + "@" + nowMs;
            switch (random.nextInt(8)) {
                case 0 -> {
                    machine.write(key, value(nowMs, 1));
                    kept.add("m/" + key);
                }
                case 1 -> machine.write(key, removed(nowMs));
                default -> {}
            }
        }
    }

    @Property(tries = 1_000, shrinking = ShrinkingMode.OFF)
    void whatNobodyHasRemovedStays(@ForAll long seed) {
        Run run = new Run(seed);
        for (int step = 0; step < 60 || !run.backMs.isEmpty(); step++) {
            run.step(step < 60);
        }
        run.replicas.settle();
        for (Machine machine : run.replicas.machines) {
            Set<String> lost = new TreeSet<>(run.kept);
            lost.removeAll(Histories.content(machine.state).keySet());
            assertEquals(Set.of(), lost, "at " + machine.index);
        }
    }
}

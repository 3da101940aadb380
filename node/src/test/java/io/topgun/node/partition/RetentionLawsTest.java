package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.Sampled;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.partition.SimulatedReplicas.Machine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** What nobody has removed stays, while replicas forget removals, are cut off for any time, and are away for less than the retention. */
@AddLifecycleHook(Sampled.class)
class RetentionLawsTest {
    private static final int COUNT = 4;
    private static final long RETENTION_MS = 250;
    private static final long AWAY_MS_MAX = 200;

    private static final class Run {
        private final SimulatedReplicas replicas = new SimulatedReplicas(COUNT);
        private final Random random;
        private final Set<String> kept = new TreeSet<>();
        /** When those entries were written that are still to be removed, by their keys. */
        private final List<Long> doomedMs = new ArrayList<>();

        /** Of those that have not been live since: to catch up counts as being away. */
        private final Map<Machine, Long> stoppedMs = new HashMap<>();

        Run(long seed) {
            random = new Random(seed);
            replicas.wallMs = 1_000;
            replicas.machines.forEach(Machine::start);
            replicas.settle();
        }

        void episode() {
            List<Machine> apart = replicas.machines.stream()
                    .filter(any -> random.nextInt(3) == 0)
                    .toList();
            for (Machine one : apart) {
                replicas.machines.stream()
                        .filter(other -> !apart.contains(other))
                        .forEach(other -> replicas.cut(one.index, other.index));
            }
            for (int steps = random.nextInt(80); steps > 0; steps--) {
                step();
                if (random.nextInt(8) == 0) {
                    stop(any());
                }
                replicas.deliverAll();
            }
            apart.forEach(this::stop);
            replicas.heal();
            for (int steps = random.nextInt(20); steps > 0; steps--) {
                step();
                for (int messages = random.nextInt(40); messages > 0; messages--) {
                    replicas.deliver(random.nextInt(3));
                }
            }
            replicas.machines.stream().filter(machine -> !machine.isUp()).forEach(Machine::start);
            replicas.settle();
            stoppedMs.clear();
        }

        private Machine any() {
            return replicas.machines.get(random.nextInt(COUNT));
        }

        private void stop(Machine machine) {
            stoppedMs.putIfAbsent(machine, replicas.wallMs);
            machine.stop();
        }

        private void step() {
            long nowMs = replicas.wallMs += 10;
            for (Machine machine : replicas.machines) {
                boolean isOverdue = nowMs - stoppedMs.getOrDefault(machine, nowMs) >= AWAY_MS_MAX;
                if (!machine.isUp() && (random.nextInt(4) == 0 || isOverdue)) {
                    machine.start();
                }
                if (isOverdue) {
                    replicas.deliverAll();
                }
                if (machine.isUp() && machine.own() == ReplicaState.LIVE) {
                    stoppedMs.remove(machine);
                }
                long frontierMs = (nowMs - RETENTION_MS) / 25 * 25;
                if (machine.own() == ReplicaState.LIVE && machine.state.isForgetting(frontierMs)) {
                    machine.advanceFrontier(frontierMs);
                }
            }
            Machine machine = any();
            if (machine.isUp()) {
                write(machine, nowMs);
            }
            replicas.pass(1_000);
        }

        /** A removal may be as old as its entry: its client was offline. */
        private void write(Machine machine, long nowMs) {
            machine.write("k" + nowMs, value(nowMs, 1));
            if (random.nextBoolean()) {
                kept.add("m/k" + nowMs);
            } else {
                doomedMs.add(nowMs);
            }
            if (machine.own() == ReplicaState.LIVE && !doomedMs.isEmpty() && random.nextInt(3) == 0) {
                long writtenMs = doomedMs.remove(random.nextInt(doomedMs.size()));
                machine.write("k" + writtenMs, removed(random.nextBoolean() ? writtenMs + 1 : nowMs + 1));
            }
        }
    }

    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void whatNobodyHasRemovedStays(@ForAll long seed) {
        Run run = new Run(seed);
        run.episode();
        run.episode();
        for (Machine machine : run.replicas.machines) {
            Set<String> lost = new TreeSet<>(run.kept);
            lost.removeAll(Histories.content(machine.state).keySet());
            assertEquals(Set.of(), lost, "at " + machine.index);
        }
    }
}

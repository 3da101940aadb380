package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.Sampled;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** Laws of three replicas of a partition, whatever is lost, duplicated, delayed, reordered, cut off, restarted, wiped, cleared or put back between them. */
@AddLifecycleHook(Sampled.class)
class ReplicationLawsTest {
    private static final int COUNT = 3;

    /** What happens. */
    sealed interface Fate {
        record Write(int machine, List<Op> ops) implements Fate {}

        record Deliver(int which) implements Fate {}

        record Lose(int which) implements Fate {}

        record Duplicate(int which) implements Fate {}

        record Pass(int ms) implements Fate {}

        record Cut(int a, int b) implements Fate {}

        record Heal() implements Fate {}

        record Crash(int machine) implements Fate {}

        record Fail(int machine) implements Fate {}

        record Start(int machine) implements Fate {}

        record HandOver(int machine) implements Fate {}

        record Wipe(int machine) implements Fate {}

        record Clear(int machine) implements Fate {}

        /** A snapshot of its disk is taken; the second time in a run that one is put back. */
        record Snapshot(int machine) implements Fate {}
    }

    @Provide
    Arbitrary<List<Fate>> fates() {
        Arbitrary<Integer> machines = Arbitraries.integers().between(0, COUNT - 1);
        Arbitrary<Integer> any = Arbitraries.integers().between(0, 20);
        Arbitrary<List<Op>> batches = Histories.steps()
                .filter(step -> step instanceof Histories.Step.Batch)
                .map(step -> ((Histories.Step.Batch) step).ops());
        Arbitrary<Fate> each = Arbitraries.frequencyOf(
                Tuple.of(20, Combinators.combine(machines, batches).as(Fate.Write::new)),
                Tuple.of(
                        60,
                        Arbitraries.frequencyOf(Tuple.of(3, Arbitraries.just(0)), Tuple.of(1, any))
                                .map(Fate.Deliver::new)),
                Tuple.of(4, any.map(Fate.Lose::new)),
                Tuple.of(4, any.map(Fate.Duplicate::new)),
                Tuple.of(6, Arbitraries.of(100, 2_000, 6_000).map(Fate.Pass::new)),
                Tuple.of(
                        2,
                        Combinators.combine(machines, machines)
                                .filter((a, b) -> !a.equals(b))
                                .as(Fate.Cut::new)),
                Tuple.of(2, Arbitraries.just(new Fate.Heal())),
                Tuple.of(2, machines.map(Fate.Crash::new)),
                Tuple.of(2, machines.map(Fate.Fail::new)),
                Tuple.of(2, machines.map(Fate.HandOver::new)),
                Tuple.of(5, machines.map(Fate.Start::new)),
                Tuple.of(2, machines.map(Fate.Snapshot::new)),
                Tuple.of(1, machines.map(Fate.Clear::new)),
                Tuple.of(1, machines.map(Fate.Wipe::new)));
        return each.list().ofMinSize(20).ofMaxSize(200);
    }

    /** Some fates, and what was told on the way. */
    private static final class Run {
        final SimulatedReplicas replicas = new SimulatedReplicas(COUNT);
        private final Map<SimulatedReplicas.Machine, List<Entry>> owed = new HashMap<>();
        private Optional<Runnable> putBack = Optional.empty();
        private int wiped;

        Run() {
            replicas.machines.forEach(SimulatedReplicas.Machine::start);
        }

        void live(Fate fate) {
            switch (fate) {
                case Fate.Write write -> write(machine(write.machine()), write.ops());
                case Fate.Deliver deliver -> replicas.deliver(deliver.which());
                case Fate.Lose lose -> replicas.network.lose(lose.which());
                case Fate.Duplicate duplicate -> replicas.network.duplicate(duplicate.which());
                case Fate.Pass pass -> replicas.pass(pass.ms());
                case Fate.Cut cut -> replicas.cut(cut.a(), cut.b());
                case Fate.Heal heal -> replicas.heal();
                case Fate.Crash crash -> machine(crash.machine()).stop();
                case Fate.Fail fail -> machine(fail.machine()).fail();
                case Fate.Start start -> start(machine(start.machine()));
                case Fate.Wipe wipe -> lose(machine(wipe.machine())::wipe);
                case Fate.Clear clear -> lose(machine(clear.machine())::clear);
                case Fate.Snapshot snapshot -> snapshot(machine(snapshot.machine()));
                case Fate.HandOver handOver -> handOver(machine(handOver.machine()));
            }
            stopWhoHasHandedOver();
        }

        /** As when their time is over, one by one: none that hands over vouches for another. */
        void stopWhoWaitForEachOther() {
            for (SimulatedReplicas.Machine machine : replicas.machines) {
                if (machine.isUp()
                        && !machine.takesWrites()
                        && machine.heirs().stream().anyMatch(heir -> !heir.takesWrites())) {
                    machine.stop();
                    replicas.settle();
                }
            }
        }

        void stopWhoHasHandedOver() {
            for (SimulatedReplicas.Machine machine : replicas.machines) {
                if (machine.isHandedOver()) {
                    machine.heirs().forEach(heir -> assertInherited(owed.getOrDefault(machine, List.of()), heir));
                    machine.stop();
                }
            }
        }

        private void handOver(SimulatedReplicas.Machine machine) {
            if (machine.takesWrites()) {
                PartitionState state = machine.state;
                owed.put(
                        machine,
                        state.changesSince(state.maps(), 0, Integer.MAX_VALUE).entries());
                machine.handOver();
            }
        }

        private static void assertInherited(List<Entry> owed, SimulatedReplicas.Machine heir) {
            for (Entry entry : owed) {
                assertTrue(heir.has(entry), () -> heir.index + " was not handed " + entry);
            }
        }

        private SimulatedReplicas.Machine machine(int index) {
            return replicas.machines.get(index);
        }

        private static void start(SimulatedReplicas.Machine machine) {
            if (!machine.isUp()) {
                machine.start();
            }
        }

        /** One disk at most is lost, so that what two have is never lost. */
        private void lose(Runnable loss) {
            if (wiped++ == 0) {
                loss.run();
            }
        }

        private void snapshot(SimulatedReplicas.Machine machine) {
            if (putBack.isEmpty()) {
                putBack = Optional.of(machine.snapshot());
            } else {
                lose(putBack.get());
            }
        }

        private void write(SimulatedReplicas.Machine machine, List<Op> ops) {
            if (machine.takesWrites()) {
                List<Entry> cells = new ArrayList<>();
                ops.forEach(op -> cells.add(new Entry(op.map(), op.key(), op.delta())));
                machine.write(ops, level -> {
                    if (level == Level.REPLICATED) {
                        assertReplicated(cells);
                    }
                });
            }
        }

        private void assertReplicated(List<Entry> cells) {
            for (Entry cell : cells) {
                long having = Stream.concat(replicas.machines.stream().map(one -> one.state), replicas.lost.stream())
                        .filter(state -> Histories.has(state, cell))
                        .count();
                assertTrue(having >= 2, () -> "only " + having + " have " + cell);
            }
        }

        /** A position never covers what is not there. */
        void assertPositionsAreTrue() {
            for (SimulatedReplicas.Machine reader : replicas.machines) {
                for (SimulatedReplicas.Machine source : replicas.machines) {
                    reader.state
                            .logs()
                            .of(source.storeId)
                            .filter(LogPosition::isComplete)
                            .filter(position -> wiped == 0 || source.goesOnFrom(position))
                            .ifPresent(position -> {
                                assertTrue(position.seq() <= source.state.seq(), "ahead of the log");
                                source.journal.written().stream()
                                        .filter(one -> one.seq() <= position.seq())
                                        .forEach(one -> assertTrue(
                                                reader.has(one.entry()),
                                                () -> reader.index + " has not " + one + " of " + source.index
                                                        + " though it is at " + position));
                            });
                }
            }
        }
    }

    @Property(tries = 500)
    void positionsAreTrueAndReplicatedIsTrueAndAllEndEqual(@ForAll("fates") List<Fate> fates) {
        Run run = new Run();
        for (Fate fate : fates) {
            run.live(fate);
            run.assertPositionsAreTrue();
        }
        run.replicas.heal();
        run.replicas.machines.forEach(Run::start);
        run.replicas.settle();
        run.stopWhoWaitForEachOther();
        run.stopWhoHasHandedOver();
        run.replicas.machines.forEach(Run::start);
        List<SimulatedJournal.Written> written = new ArrayList<>();
        run.replicas.machines.forEach(machine -> written.addAll(machine.journal.written()));
        run.replicas.settle();
        run.assertPositionsAreTrue();
        for (SimulatedReplicas.Machine machine : run.replicas.machines) {
            assertEquals(ReplicaState.LIVE, machine.own());
            assertTrue(machine.takesWrites(), "never handed over");
            assertEquals(Histories.content(run.replicas.machines.getFirst().state), Histories.content(machine.state));
            written.forEach(one -> assertTrue(machine.has(one.entry()), () -> "lost " + one));
        }
    }
}

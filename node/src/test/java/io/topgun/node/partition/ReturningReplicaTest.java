package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Op;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replica that comes back, or begins anew, brings its siblings, and when it is live. */
class ReturningReplicaTest {
    private static void write(SimulatedReplicas.Machine machine, String key, Cell delta) {
        machine.write(List.of(new Op(0, "m", key, delta)), level -> {});
    }

    /** All nodes were stopped, one lost its disk and is the first that runs again. */
    @Test
    void shouldKeepWhatAnEmptyReplicaHasNotThoughItsFrontierIsAhead() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine wiped = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        away.start();
        replicas.settle();
        write(away, "old", value(100, 1));
        replicas.settle();
        away.stop();
        wiped.start();
        write(wiped, "k", value(400, 1));
        wiped.advanceFrontier(200);
        replicas.settle();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(
                    Set.of("m/k", "m/old"),
                    SimulatedReplicas.content(machine.state).keySet());
        }
    }

    /** It was there until a moment ago, or long ago, and nothing was ever forgotten in the partition; meanwhile the disk of the other was lost. */
    @ParameterizedTest
    @ValueSource(ints = {900, 110})
    void shouldKeepWhatANewSiblingLacks(int awayFromMs) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine away = replicas.machines.getFirst();
        SimulatedReplicas.Machine there = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        write(away, "old", value(100, 1));
        write(away, "k", value(awayFromMs, 1));
        replicas.settle();
        away.stop();
        there.wipe();
        there.start();
        replicas.settle();
        write(there, "new", value(950, 1));
        there.advanceFrontier(700);
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(
                    Set.of("m/old", "m/k", "m/new"),
                    SimulatedReplicas.content(machine.state).keySet());
        }
    }

    /** That one was away for longer than the retention, and is live again while the other, which may have met it, is away for a moment. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepWhatAnOldCopyLacksThatHasForgottenSomethingSince(boolean haveMet) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine away = replicas.machines.getFirst();
        SimulatedReplicas.Machine old = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        write(old, "before", value(10, 1));
        replicas.settle();
        old.stop();
        write(away, "meanwhile", value(20, 1));
        for (int ms = 20; ms <= 900; ms += 20) { // it is there all the time
            write(away, "k", value(ms, 1));
            replicas.pass(1_000);
        }
        if (haveMet) {
            old.start();
            write(old, "met", value(900, 1));
            while (!SimulatedReplicas.content(away.state).containsKey("m/met")) {
                replicas.network.messages.removeIf(
                        message -> message.command() instanceof Replication.Follow && message.from() == old);
                replicas.deliver(0);
            }
            away.stop();
        } else {
            away.stop();
            old.start();
        }
        replicas.settle();
        write(old, "before", removed(150));
        old.advanceFrontier(650);
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(SimulatedReplicas.content(machine.state).keySet().containsAll(Set.of("m/meanwhile", "m/k")));
        }
    }

    /** That one gave up waiting for it in the midst of its copy; and has not taken the rest either if it was back for a moment. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepWhatAPartLacksThatHasForgottenSomethingSince(boolean wasBack) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine whole = replicas.machines.getFirst();
        SimulatedReplicas.Machine part = replicas.machines.getLast();
        whole.start();
        for (int i = 0; i < 50; i++) {
            write(whole, "k" + i, value(100 + i, 1));
        }
        write(whole, "last", value(900, 1));
        whole.advanceFrontier(400);
        replicas.settle();
        part.start();
        write(part, "own", value(420, 1));
        while (!SimulatedReplicas.content(whole.state).containsKey("m/own") || part.state.size() < 5) {
            replicas.deliver(0);
        }
        whole.stop();
        replicas.settle();
        replicas.pass(3_600_000);
        assertEquals(ReplicaState.LIVE, part.own());
        assertTrue(part.state.size() < 50);
        if (wasBack) {
            write(part, "later", value(910, 1));
            whole.start();
            while (whole.own() != ReplicaState.LIVE) {
                replicas.deliver(0);
            }
            whole.stop();
        }
        write(part, "own", removed(450));
        part.advanceFrontier(500);
        whole.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(machine.state.size() > 50, machine.state.size() + " entries");
        }
    }

    /** A value outranks an object of the same key, but not one that was made after its removal. */
    @Test
    void shouldNotBringBackWhatWasRemovedWhereAnotherKindIsNow() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        write(away, "k", value(100, 1));
        replicas.settle();
        away.stop();
        write(there, "k", removed(200));
        there.advanceFrontier(700);
        Cell object = FieldsCell.set(Stamp.of(800, 0, "w"), Life.FOREVER, new String[] {"f"}, new byte[] {1});
        write(there, "k", object);
        replicas.settle();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Map.of("m/k", object), SimulatedReplicas.content(machine.state));
        }
    }

    /** Whatever its siblings still know of its log. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotBringBackWhatWasRemovedAndForgottenMeanwhile(boolean isKnown) {
        SimulatedReplicas replicas = new SimulatedReplicas(3);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine between = replicas.machines.get(1);
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        away.start();
        between.start();
        if (isKnown) {
            there.start();
        }
        replicas.settle();
        write(away, "gone", value(100, 1));
        replicas.settle();
        away.stop();
        if (!isKnown) {
            there.start();
            replicas.settle();
        }
        write(there, "gone", removed(200));
        write(there, "k", value(400, 1));
        there.advanceFrontier(300);
        replicas.settle();
        between.stop();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), SimulatedReplicas.content(machine.state).keySet());
        }
    }

    /** Its sibling goes on to acknowledge it. */
    @Test
    void shouldGiveWhatIsNewInACellThatHasSomethingForgotten() {
        PartitionState live = Histories.state().apply(new Event.FrontierAdvanced(300));
        Cell fresh = OrCell.add(Stamp.of(900, 0, "w"), new byte[] {2});
        Cell whole = fresh.merge(OrCell.add(Stamp.of(100, 0, "w"), new byte[] {1}));
        List<Entry> taken =
                live.arrive(List.of(new Entry("m", "k", whole)), false).effects();
        assertEquals(List.of(new Entry("m", "k", fresh)), taken);
    }

    /** It has nothing to compare, and nothing that it could bring back. */
    @Test
    void shouldBeLiveAgainThoughAllItHadWasForgottenBeforeItWentAway() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        write(away, "gone", value(100, 1));
        write(away, "gone", removed(200));
        away.advanceFrontier(300);
        replicas.settle();
        assertEquals(0, away.state.size());
        away.stop();
        write(there, "k", value(900, 1));
        there.advanceFrontier(800);
        replicas.settle();
        away.start();
        replicas.settle();
        assertEquals(ReplicaState.LIVE, away.own());
        assertEquals(Set.of("m/k"), SimulatedReplicas.content(away.state).keySet());
    }

    /** However often it has to begin again. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 15, 20, 30})
    void shouldNotBringItBackWhenItIsKilledWhileItCatchesUp(int messages) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        away.start();
        there.start();
        replicas.settle();
        for (int i = 0; i < 20; i++) {
            away.write(List.of(new Op(0, "m" + i, "gone", value(100, 1))), level -> {});
        }
        replicas.settle();
        away.stop();
        for (int i = 0; i < 20; i++) {
            there.write(List.of(new Op(0, "m" + i, "gone", removed(200))), level -> {});
        }
        write(there, "k", value(800, 1));
        there.advanceFrontier(700);
        replicas.settle();
        away.start();
        for (int i = 0; i < messages; i++) {
            replicas.deliver(0);
        }
        away.stop();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), SimulatedReplicas.content(machine.state).keySet());
        }
    }

    /** Its disk is full, say: what it does not take any more is to be read elsewhere. */
    @Test
    void shouldNotBeLiveWhereNothingCanBeWrittenAnyMoreUnlessThatIsEverywhere() {
        SimulatedReplicas replicas = new SimulatedReplicas(3);
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        SimulatedReplicas.Machine full = replicas.machines.getFirst();
        SimulatedReplicas.Machine good = replicas.machines.getLast();
        full.fault = Optional.of("the disk is full");
        write(good, "k", value(400, 1));
        replicas.settle();
        assertEquals(ReplicaState.RETURNING, full.own());
        assertEquals(ReplicaState.LIVE, good.own());
        replicas.machines.forEach(machine -> machine.fault = full.fault);
        replicas.settle();
        assertEquals(ReplicaState.LIVE, full.own());
    }

    /** It was away for less than the retention; meanwhile a client came that had been offline for long, and had removed an entry. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotBringBackWhatALateRemovalTook(boolean isForgottenAtOnce) {
        SimulatedReplicas replicas = new SimulatedReplicas(3);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        write(there, "gone", value(100, 1));
        write(there, "k", value(650, 1));
        there.advanceFrontier(400);
        replicas.settle();
        away.stop();
        write(there, "gone", removed(isForgottenAtOnce ? 350 : 450));
        replicas.settle();
        if (!isForgottenAtOnce) {
            there.advanceFrontier(500);
            replicas.settle();
        }
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), SimulatedReplicas.content(machine.state).keySet());
        }
    }

    /** Nor though it is forgotten between two shipments to the one that was away, or is new. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotBringBackWhatALateRemovalTookWhileItCatchesUp(boolean isNew) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        write(there, "gone", value(100, 1));
        write(there, "k", value(650, 1));
        there.advanceFrontier(400);
        replicas.settle();
        if (isNew) {
            away.wipe();
        } else {
            away.stop();
        }
        for (int i = 0; i < 20; i++) {
            write(there, "k" + i, value(650, 1));
        }
        away.start();
        while (away.state
                .logs()
                .of(there.storeId)
                .filter(position -> !position.isComplete())
                .isEmpty()) {
            replicas.deliver(0);
        }
        write(there, "gone", removed(450));
        there.advanceFrontier(500);
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertFalse(SimulatedReplicas.content(machine.state).containsKey("m/gone"));
            assertEquals(21, machine.state.size());
        }
    }

    /** All were stopped while it copied the partition: what it has is a part, and not the partition as it was some time ago. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotBeLiveWithAPartOfAllWhenItIsStoppedWhileItCopies(boolean wasWrittenTo) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine whole = replicas.machines.getFirst();
        SimulatedReplicas.Machine copying = replicas.machines.getLast();
        whole.start();
        replicas.settle();
        for (int i = 0; i < 20; i++) {
            write(whole, "k" + i, value(100 + i, 1));
        }
        copying.start();
        if (wasWrittenTo) {
            write(copying, "own", value(400, 1));
        }
        while (copying.state.size() < 5) {
            replicas.deliver(0);
        }
        assertEquals(ReplicaState.NEW, copying.own());
        replicas.machines.forEach(SimulatedReplicas.Machine::stop);
        whole.boot();
        copying.start();
        whole.start();
        while (copying.own() != ReplicaState.LIVE) {
            replicas.deliver(0);
        }
        assertEquals(wasWrittenTo ? 21 : 20, copying.state.size());
        replicas.settle();
        copying.stop();
        copying.start();
        assertEquals(ReplicaState.RETURNING, copying.own());
    }
}

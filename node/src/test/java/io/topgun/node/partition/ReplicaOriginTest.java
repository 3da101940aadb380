package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.ReplicaState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica gives up nothing for a sibling that has forgotten something, but may never have had what it lacks. */
class ReplicaOriginTest {
    /** All nodes were stopped, one lost its disk and is the first that runs again. */
    @Test
    void shouldKeepWhatAnEmptyReplicaHasNotThoughItsFrontierIsAhead() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine wiped = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        away.start();
        replicas.settle();
        away.write("old", value(100, 1));
        replicas.settle();
        away.stop();
        wiped.start();
        wiped.write("k", value(400, 1));
        wiped.advanceFrontier(200);
        replicas.settle();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(
                    Set.of("m/k", "m/old"), Histories.content(machine.state).keySet());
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
        away.write("old", value(100, 1));
        away.write("k", value(awayFromMs, 1));
        replicas.settle();
        away.stop();
        there.wipe();
        there.start();
        replicas.settle();
        there.write("new", value(950, 1));
        there.advanceFrontier(700);
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(
                    Set.of("m/old", "m/k", "m/new"),
                    Histories.content(machine.state).keySet());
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
        old.write("before", value(10, 1));
        replicas.settle();
        old.stop();
        away.write("meanwhile", value(20, 1));
        for (int ms = 20; ms <= 900; ms += 20) { // it is there all the time
            away.write("k", value(ms, 1));
            replicas.pass(1_000);
        }
        if (haveMet) {
            old.start();
            old.write("met", value(900, 1));
            while (!Histories.content(away.state).containsKey("m/met")) {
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
        old.write("before", removed(150));
        old.advanceFrontier(650);
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(Histories.content(machine.state).keySet().containsAll(Set.of("m/meanwhile", "m/k")));
        }
    }

    /** That one was not stopped but halted, as a machine that is suspended, and nobody is there to tell it when it wakes. */
    @Test
    void shouldKeepWhatOneLacksThatHasJustWokenAndForgottenSomething() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine away = replicas.machines.getFirst();
        SimulatedReplicas.Machine halted = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        halted.write("before", removed(10));
        replicas.settle();
        replicas.halt(halted);
        replicas.deliverAll();
        away.write("meanwhile", value(20, 1));
        for (int ms = 20; ms <= 200; ms += 20) {
            away.write("k", value(ms, 1));
            replicas.pass(1_000);
        }
        away.stop();
        replicas.wake(halted);
        halted.write("woken", value(900, 1));
        halted.advanceFrontier(650);
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(Histories.content(machine.state).keySet().containsAll(Set.of("m/meanwhile", "m/k")));
        }
    }

    /** No note of that one tells for how long it was halted: it had nothing yet, or had only just been started. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepWhatOneLacksThatWasHaltedBeforeItsFirstNote(boolean wasBlank) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine away = replicas.machines.getFirst();
        SimulatedReplicas.Machine halted = replicas.machines.getLast();
        replicas.wallMs = 10;
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        if (!wasBlank) {
            away.write("before", value(10, 1));
            replicas.settle();
            halted.stop();
            halted.start();
            replicas.deliverAll();
        }
        replicas.halt(halted);
        away.write("meanwhile", value(20, 1));
        Histories.liveUntil(200, replicas);
        away.stop();
        replicas.wake(halted);
        replicas.deliverAll();
        halted.write("woken", removed(200));
        Histories.liveUntil(900, replicas);
        halted.advanceFrontier(650);
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(Histories.content(machine.state).containsKey("m/meanwhile"));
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
            whole.write("k" + i, value(100 + i, 1));
        }
        whole.write("last", value(900, 1));
        whole.advanceFrontier(400);
        replicas.settle();
        replicas.wallMs++; // origins are times
        part.start();
        part.write("own", value(420, 1));
        while (!Histories.content(whole.state).containsKey("m/own") || Histories.size(part.state) < 5) {
            replicas.deliver(0);
        }
        whole.stop();
        replicas.settle();
        replicas.pass(3_600_000);
        assertEquals(ReplicaState.LIVE, part.own());
        assertTrue(Histories.size(part.state) < 50);
        if (wasBack) {
            part.write("later", value(910, 1));
            whole.start();
            while (whole.own() != ReplicaState.LIVE) {
                replicas.deliver(0);
            }
            whole.stop();
        }
        part.write("own", removed(450));
        part.advanceFrontier(500);
        whole.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(Histories.size(machine.state) > 50, Histories.size(machine.state) + " entries");
        }
    }

    /** Neither of them has what the third one took meanwhile, so neither can give the other its origin back. */
    @Test
    void shouldKeepWhatTwoOldCopiesLack() {
        SimulatedReplicas replicas = new SimulatedReplicas(3);
        SimulatedReplicas.Machine away = replicas.machines.getFirst();
        List<SimulatedReplicas.Machine> old = replicas.machines.subList(1, 3);
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        away.write("before", value(10, 1));
        replicas.settle();
        old.forEach(SimulatedReplicas.Machine::stop);
        away.write("meanwhile", value(20, 1));
        for (int ms = 20; ms <= 400; ms += 20) {
            away.write("k", value(ms, 1));
            replicas.pass(1_000);
        }
        away.stop();
        old.forEach(SimulatedReplicas.Machine::start);
        replicas.deliverAll();
        for (SimulatedReplicas.Machine machine : old) { // their ticks do not fall together
            machine.take(new Replication.FollowTick());
            replicas.deliverAll();
        }
        old.getFirst().write("before", removed(410));
        Histories.liveUntil(900, replicas);
        old.getFirst().write("later", value(900, 1));
        old.getFirst().advanceFrontier(650);
        replicas.settle();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(Histories.content(machine.state).keySet().containsAll(Set.of("m/meanwhile", "m/k")));
        }
    }

    /** It was stopped while it copied, and the disk that it copied from is lost: its part is all that is left. */
    @Test
    void shouldKeepAPartThatANewSiblingLacks() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine whole = replicas.machines.getFirst();
        SimulatedReplicas.Machine part = replicas.machines.getLast();
        whole.start();
        for (int i = 0; i < 50; i++) {
            whole.write("k" + i, value(100 + i, 1));
        }
        replicas.settle();
        part.start();
        while (Histories.size(part.state) < 5) {
            replicas.deliver(0);
        }
        part.stop();
        Set<String> copied = Histories.content(part.state).keySet();
        whole.wipe();
        whole.start();
        whole.write("new", value(950, 1));
        whole.advanceFrontier(700);
        replicas.settle();
        replicas.wallMs++; // origins are times
        part.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertTrue(Histories.content(machine.state).keySet().containsAll(copied));
        }
    }

    /** Its sibling, an old copy, steps back before it has answered: then nobody is left who knows better. */
    @Test
    void shouldKeepAllOnceItIsLiveThoughAComparisonBeganBefore() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine away = replicas.machines.getFirst();
        SimulatedReplicas.Machine there = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        there.write("before", value(30, 1));
        replicas.settle();
        there.stop();
        away.write("meanwhile", value(300, 1));
        replicas.settle();
        away.stop();
        there.start();
        replicas.settle();
        Histories.liveUntil(950, replicas);
        there.write("new", value(950, 1));
        there.advanceFrontier(700);
        away.start();
        while (replicas.network.messages.stream()
                .noneMatch(
                        message -> message.from() == away && message.command() instanceof PartitionReplica.ReadRoots)) {
            replicas.deliver(0);
        }
        replicas.pass(5_000); // so long an old copy waits for one that returns
        there.report(ReplicaState.RETURNING);
        away.take(new Replication.SiblingsChanged(replicas.view(away)));
        assertEquals(ReplicaState.LIVE, away.own());
        replicas.settle();
        assertTrue(Histories.content(away.state).containsKey("m/meanwhile"));
    }

    /** It stood in for a node that was restarted, and is needed again weeks later. */
    @Test
    void shouldBringNothingBackThoughItHadHandedOverSecondsAfterItsCopyWasWhole() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine standIn = replicas.machines.getLast();
        there.start();
        there.write("gone", value(10, 1));
        there.write("k", value(20, 1));
        replicas.settle();
        standIn.start();
        replicas.deliverAll();
        replicas.pass(2_000);
        standIn.handOver();
        replicas.deliverAll();
        assertTrue(standIn.isHandedOver());
        standIn.stop();
        there.write("gone", removed(30));
        for (int ms = 40; ms <= 900; ms += 20) {
            there.write("k", value(ms, 1));
            replicas.pass(1_000);
        }
        there.advanceFrontier(650);
        standIn.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), Histories.content(machine.state).keySet());
        }
    }
}

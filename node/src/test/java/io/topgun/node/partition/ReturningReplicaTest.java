package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Shares;
import io.topgun.crdt.Stamp;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Op;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replica that comes back, or begins anew, brings its siblings, and when it is live. */
class ReturningReplicaTest {
    /** A value outranks an object of the same key, but not one that was made after its removal. */
    @Test
    void shouldNotBringBackWhatWasRemovedWhereAnotherKindIsNow() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        away.write("k", value(100, 1));
        replicas.settle();
        away.stop();
        Histories.liveUntil(800, replicas);
        there.write("k", removed(200));
        there.advanceFrontier(700);
        Cell object = FieldsCell.set(Stamp.of(800, 0, "w"), Life.FOREVER, new String[] {"f"}, new byte[] {1});
        there.write("k", object);
        replicas.settle();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Map.of("m/k", object), Histories.content(machine.state));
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
        away.write("gone", value(100, 1));
        replicas.settle();
        away.stop();
        if (!isKnown) {
            there.start();
            replicas.settle();
        }
        Histories.liveUntil(400, replicas);
        there.write("gone", removed(200));
        there.write("k", value(400, 1));
        there.advanceFrontier(300);
        replicas.settle();
        between.stop();
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), Histories.content(machine.state).keySet());
        }
    }

    /** All are started together, and it has read its disk first. */
    @Test
    void shouldNotBringBackWhatASiblingHasForgottenThatStillReadsItsDisk() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        away.write("gone", value(10, 1));
        replicas.settle();
        away.stop();
        there.write("gone", removed(20));
        for (int ms = 20; ms <= 600; ms += 20) {
            there.write("k", value(ms, 1));
            replicas.pass(1_000);
        }
        there.advanceFrontier(350);
        there.stop();
        there.boot();
        away.start();
        replicas.pass(30_000);
        there.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), Histories.content(machine.state).keySet());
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

    /** Else one that is not live would wait in vain for its heirs to take that. */
    @Test
    void shouldNotCountARemovalAsRefusedThatIsForgottenAnyway() {
        PartitionState live = Histories.state().apply(new Event.FrontierAdvanced(300));
        List<Entry> old = List.of(new Entry("m", "gone", removed(100)), new Entry("m", "k", value(100, 1)));
        assertEquals(1, live.arrive(old, false).stale());
    }

    /** Its sibling has folded the shares of a counter without one that came late, and only here. */
    @Test
    void shouldKeepAnAdditionThatTheFoldedPartOfASiblingLacks() {
        Cell common = CounterCell.share(Stamp.of(20, 0, "w"), 5, 0);
        Cell all = common.merge(CounterCell.share(Stamp.of(10, 0, "offline"), 2, 0));
        PartitionState state = Histories.state().apply(merged(all));
        Cell folded = common.pruned(20 + CounterCell.SHARE_MS).orElseThrow();
        state.arrive(List.of(new Entry("m", "k", folded)), true)
                .effects()
                .forEach(it -> state.apply(merged(it.cell())));
        assertEquals(7, ((CounterCell) Histories.content(state).getOrDefault("m/k", folded)).value());
    }

    /** So it is when it gives up other entries, having been away for long. */
    @Test
    void shouldKeepSuchAnAdditionBesideWhatItGivesUp() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        there.write("k", CounterCell.share(Stamp.of(40, 0, "w"), 5, 0));
        there.write("gone", value(40, 1));
        replicas.settle();
        away.write("k", CounterCell.share(Stamp.of(30, 0, "offline"), 2, 0));
        away.stop();
        there.write("gone", removed(50));
        there.advanceFrontier(100 + CounterCell.SHARE_MS);
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            Cell sum = CounterCell.of(Optional.of(new CounterCell.Folded(40, 7, 0)), Shares.none());
            assertEquals(Map.of("m/k", sum), Histories.content(machine.state));
        }
    }

    private static Event merged(Cell cell) {
        List<Entry> entries = List.of(new Entry("m", "k", cell));
        return new Event.Merged(entries, BlockCodec.toBytes(entries));
    }

    /** It has nothing to compare, and nothing that it could bring back. */
    @Test
    void shouldBeLiveAgainThoughAllItHadWasForgottenBeforeItWentAway() {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        away.write("gone", value(100, 1));
        away.write("gone", removed(200));
        away.advanceFrontier(300);
        replicas.settle();
        assertEquals(0, Histories.size(away.state));
        away.stop();
        there.write("k", value(900, 1));
        there.advanceFrontier(800);
        replicas.settle();
        away.start();
        replicas.settle();
        assertEquals(ReplicaState.LIVE, away.own());
        assertEquals(Set.of("m/k"), Histories.content(away.state).keySet());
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
        Histories.liveUntil(800, replicas);
        for (int i = 0; i < 20; i++) {
            there.write(List.of(new Op(0, "m" + i, "gone", removed(200))), level -> {});
        }
        there.write("k", value(800, 1));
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
            assertEquals(Set.of("m/k"), Histories.content(machine.state).keySet());
        }
    }

    /** The second time it takes its sibling's frontier, which must not pass for the time since when it lacks removals. */
    @ParameterizedTest
    @ValueSource(ints = {0, 6, 10, 14, 18, 24, 30})
    void shouldNotBringItBackWhenItsCopyIsBrokenOffTwice(int messages) {
        SimulatedReplicas replicas = new SimulatedReplicas(2);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine copying = replicas.machines.getLast();
        there.start();
        for (int i = 0; i < 50; i++) {
            there.write("k" + i, value(100 + i, 1));
        }
        there.write("first", removed(150));
        replicas.wallMs = 410;
        replicas.settle();
        there.advanceFrontier(160);
        copying.start();
        while (Histories.size(copying.state) < 5) {
            replicas.deliver(0);
        }
        copying.stop();
        there.stop();
        there.start();
        replicas.settle();
        there.write("second", removed(300));
        there.write("k0", removed(420));
        replicas.wallMs = 560;
        there.advanceFrontier(310);
        replicas.settle();
        copying.start();
        for (int i = 0; i < messages && !replicas.network.isQuiet(); i++) {
            replicas.deliver(0);
        }
        copying.stop();
        replicas.settle();
        replicas.wallMs = 680;
        there.advanceFrontier(430);
        replicas.settle();

        copying.start();
        replicas.settle();

        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(49, Histories.content(machine.state).size());
            assertFalse(machine.state.cell("m", "k0").isPresent());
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
        full.fillDisk();
        good.write("k", value(400, 1));
        replicas.settle();
        assertEquals(ReplicaState.RETURNING, full.own());
        assertEquals(ReplicaState.LIVE, good.own());
        replicas.machines.forEach(SimulatedReplicas.Machine::fillDisk);
        replicas.settle();
        assertEquals(ReplicaState.RETURNING, full.own(), "it lacks what was written");
        assertEquals(ReplicaState.LIVE, good.own());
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
        there.write("gone", value(100, 1));
        there.write("k", value(650, 1));
        there.advanceFrontier(400);
        replicas.settle();
        away.stop();
        there.write("gone", removed(isForgottenAtOnce ? 350 : 450));
        replicas.settle();
        if (!isForgottenAtOnce) {
            there.advanceFrontier(500);
            replicas.settle();
        }
        away.start();
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertEquals(Set.of("m/k"), Histories.content(machine.state).keySet());
        }
    }

    /** Nor though it is forgotten between two shipments to the one that was away, or is new. */
    @ParameterizedTest
    @CsvSource({"true, 2", "false, 2", "true, 3", "false, 3"})
    void shouldNotBringBackWhatALateRemovalTookWhileItCatchesUp(boolean isNew, int count) {
        SimulatedReplicas replicas = new SimulatedReplicas(count);
        SimulatedReplicas.Machine there = replicas.machines.getFirst();
        SimulatedReplicas.Machine away = replicas.machines.getLast();
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        there.write("gone", value(100, 1));
        there.write("k", value(650, 1));
        there.advanceFrontier(400);
        replicas.settle();
        if (isNew) {
            away.wipe();
        } else {
            away.stop();
        }
        for (int i = 0; i < 20; i++) {
            there.write("k" + i, value(650, 1));
        }
        replicas.settle();
        away.start();
        while (away.state.logs().all().stream().allMatch(LogPosition::isComplete)) {
            assertFalse(replicas.network.isQuiet(), "it has caught up by one shipment");
            replicas.deliver(0);
        }
        there.write("gone", removed(450));
        there.advanceFrontier(500);
        replicas.settle();
        for (SimulatedReplicas.Machine machine : replicas.machines) {
            assertFalse(Histories.content(machine.state).containsKey("m/gone"));
            assertEquals(21, Histories.size(machine.state));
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
            whole.write("k" + i, value(100 + i, 1));
        }
        copying.start();
        if (wasWrittenTo) {
            copying.write("own", value(400, 1));
        }
        while (Histories.size(copying.state) < 5) {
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
        assertEquals(wasWrittenTo ? 21 : 20, Histories.size(copying.state));
        replicas.settle();
        copying.stop();
        copying.start();
        assertEquals(ReplicaState.RETURNING, copying.own());
    }
}

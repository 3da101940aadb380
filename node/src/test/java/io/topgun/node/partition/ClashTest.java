package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.partition.SimulatedReplicas.Machine;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ObjectValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Three replicas of which one takes a value for a key, and another one an object. */
class ClashTest {
    private static final String[] F = {"f"};

    private final SimulatedReplicas replicas = new SimulatedReplicas(3);
    private final Machine one = replicas.machines.get(0);
    private final Machine second = replicas.machines.get(1);
    private final Machine third = replicas.machines.get(2);

    private static Stamp at(long ms) {
        return Stamp.of(ms, 0, "w");
    }

    private static FieldsCell object(long ms, int f) {
        return FieldsCell.set(at(ms), Life.FOREVER, F, new byte[] {(byte) f});
    }

    private static FieldsCell update(long ms, int f) {
        return FieldsCell.update(at(ms), F, new byte[] {(byte) f});
    }

    private static ValueCell objectAsValue(long ms, int f) {
        byte[] object = new CborWriter().map(1).text("f").integer(f).toByteArray();
        return ValueCell.set(at(ms), object, Life.FOREVER);
    }

    private void start(Machine... machines) {
        List.of(machines).forEach(Machine::start);
        replicas.settle();
    }

    private static Cell cell(Machine machine) {
        return machine.state.cell("m", "k").orElseThrow();
    }

    private void assertEverywhere(Cell expected) {
        replicas.settle();
        for (Machine machine : replicas.machines) {
            assertEquals(expected, cell(machine), "at " + machine.index);
        }
    }

    @Test
    void shouldKeepAnObjectWhenAReplicaTakesItBeforeItHasCopiedTheValue() {
        start(one, second);
        one.write("k", value(100, 1));
        replicas.deliverAll();
        third.start();
        third.write("k", object(200, 2));
        third.write("k", update(300, 3));
        assertEverywhere(objectAsValue(300, 3));
    }

    @Test
    void shouldKeepARemovalWhenAReplicaTakesItBeforeItHasCopiedTheValue() {
        start(one, second);
        one.write("k", value(100, 1));
        replicas.deliverAll();
        third.start();
        third.write("k", FieldsCell.delete(at(200)));
        assertEverywhere(Histories.removed(200));
    }

    @Test
    void shouldKeepALaterObjectWhenANodeComesBackWithAValueThatItNeverShipped() {
        start(one, second, third);
        one.write("k", value(100, 1));
        one.stop();
        second.write("k", object(200, 2));
        replicas.settle();
        one.start();
        assertEverywhere(objectAsValue(200, 2));
    }

    @Test
    void shouldNotBringBackAReplacedObjectWhenAReplicaThatWasAwayTakesAnUpdate() {
        start(one, second, third);
        one.write("k", object(100, 1));
        replicas.settle();
        third.stop();
        one.write("k", value(200, 2));
        third.start();
        third.write("k", update(300, 3));
        assertEverywhere(value(200, 2));
    }

    @Test
    void shouldLeaveAnObjectAsItIsWhenAReplicaComesBackWithTheForgottenRemovalOfAValue() {
        start(one, second, third);
        one.write("k", Histories.removed(100));
        replicas.settle();
        third.stop();
        one.advanceFrontier(150);
        replicas.settle();
        one.write("k", object(200, 1));
        replicas.settle();
        third.start();
        assertEverywhere(object(200, 1));
    }

    @Test
    void shouldLoseNoOldRemovalWhenItIsShippedWithSuchAnObject() {
        start(one, second);
        one.write("old", value(50, 1));
        one.write("k", Histories.removed(100));
        replicas.settle();
        one.write("new", value(190, 1)); // answers the question that waits: the rest goes in one shipment
        one.write("old", Histories.removed(120));
        one.advanceFrontier(150);
        one.write("k", object(200, 1));
        replicas.settle();
        for (Machine machine : List.of(one, second)) {
            assertEquals(Map.of("m/k", object(200, 1), "m/new", value(190, 1)), Histories.content(machine.state));
        }
    }

    @Test
    void shouldTakeAnObjectWhenItComesRightBehindARemovalThatIsForgottenAtOnce() {
        PartitionState state = Histories.state();
        state.apply(Histories.merged("m", "k", value(5, 1)));
        state.apply(new Event.FrontierAdvanced(100));
        List<Entry> shipped = List.of(new Entry("m", "k", Histories.removed(50)), new Entry("m", "k", object(200, 1)));
        state.arrive(shipped, true).changes().forEach(change -> state.apply(Histories.merged(change)));
        assertEquals(Optional.of(object(200, 1)), state.cell("m", "k"));
    }

    @Test
    void shouldKeepALaterObjectWhenAComparisonDropsAnotherEntry() {
        Sides sides = new Sides();
        sides.apply(sides.own, Histories.merged("m", "gone", value(100, 1)));
        sides.apply(sides.own, Histories.merged("m", "k", object(800, 2)));
        sides.apply(sides.source, Histories.merged("m", "k", value(400, 1)));
        sides.apply(sides.source, new Event.FrontierAdvanced(300));
        sides.repair(Repair.Keep.FRESH, Integer.MAX_VALUE, Integer.MAX_VALUE, new Random(1));
        assertEquals(Map.of("m/k", objectAsValue(800, 2)), Histories.content(sides.own));
    }

    @Test
    void shouldLetAValueStayThatHasTakenThePlaceOfAnObjectInTheSameMillisecond() {
        start(one, second, third);
        one.write("k", FieldsCell.set(Stamp.of(100, 0, "x"), Life.FOREVER, F, new byte[] {1}));
        replicas.deliverAll();
        one.write("k", value(100, 2));
        assertEverywhere(value(100, 2));
    }

    @Test
    void shouldKeepWhatItsWriterRemovedInTheSameMillisecond() {
        Cell removal = FieldsCell.delete(Stamp.of(100, 1, "w"));
        assertEquals(ValueCell.remove(Stamp.of(100, 1, "w")), Clash.settled(removal, value(100, 1)));
    }

    @Test
    void shouldMakeNoHalfObjectOfATouch() {
        Cell touch = FieldsCell.set(at(200), Life.of(0, 1_000, 300), new String[0], new byte[0]);
        assertEquals(value(100, 1), Clash.settled(touch, value(100, 1)));
        assertEquals(value(100, 1), Clash.settled(touch.merge(update(300, 3)), value(100, 1)));
    }

    /** Each write is a number: which replica takes it, whether as a value, an object or a removal, and how much arrives before it. */
    @Property(tries = 200)
    void whatWasSetOrRemovedLastStays(@ForAll @Size(min = 1, max = 8) List<@IntRange(max = 62) Integer> writes) {
        SimulatedReplicas three = new SimulatedReplicas(3);
        three.machines.forEach(Machine::start);
        three.deliverAll();
        long ms = 100;
        Cell last = value(ms, 1);
        for (int write : writes) {
            for (int i = 0; i < write / 9 && !three.network.isQuiet(); i++) {
                three.deliver(0);
            }
            ms++;
            last = List.of(value(ms, 1), object(ms, 1), FieldsCell.delete(at(ms)))
                    .get(write / 3 % 3);
            Machine machine = three.machines.get(write % 3);
            machine.write("k", last);
            if (!cell(machine).equals(last)) { // refused: a client sends it again
                machine.write("k", asValue(last));
            }
        }
        three.deliverAll();
        for (Machine machine : three.machines) {
            assertEquals(asValue(last), asValue(cell(machine)));
            assertEquals(cell(three.machines.getFirst()), cell(machine));
        }
    }

    private static Cell asValue(Cell cell) {
        return cell instanceof FieldsCell object ? ObjectValues.toValue(object) : cell;
    }
}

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
import io.topgun.protocol.ObjectValues;
import java.util.List;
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

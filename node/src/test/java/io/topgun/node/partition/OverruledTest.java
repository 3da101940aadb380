package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Op;
import io.topgun.protocol.Selection;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Which of the operations that a replica takes it names as overruled. */
class OverruledTest {
    private static final String[] NAMES = {"a", "b", "aa"};

    private final PartitionState state = Histories.state();

    /** Each field holds the time of its write. */
    private static byte[] values(int ms, String[] names) {
        byte[] values = new byte[names.length];
        Arrays.fill(values, (byte) ms);
        return values;
    }

    private static FieldsCell set(int ms, String writer, String... names) {
        return FieldsCell.set(Stamp.of(ms, 0, writer), Life.FOREVER, names, values(ms, names));
    }

    private static FieldsCell update(int ms, String writer, String... names) {
        return FieldsCell.update(Stamp.of(ms, 0, writer), names, values(ms, names));
    }

    private static ValueCell value(int ms, String writer) {
        return ValueCell.set(Stamp.of(ms, 0, writer), new byte[] {1}, Life.FOREVER);
    }

    private boolean isOverruled(Cell write) {
        return isOverruled(write, Allowed.ALL);
    }

    private boolean isOverruled(Cell write, Allowed allowed) {
        Apply frame = Histories.frame(List.of(new Op(7, "m", "k", write)), Long.MAX_VALUE);
        Admission.Decision decision = state.admission(Limits.defaults(), false)
                .decide(List.of(new Apply(frame.ops(), frame.stampMsMax(), allowed, frame.submission())));
        state.apply(Histories.merged(decision.effects()));
        Verdict verdict = decision.verdicts().getFirst();
        assertEquals(List.of(), verdict.refused());
        return verdict.overruled().equals(List.of(7L));
    }

    @Test
    void shouldBeAValueWhenAnotherWriterHasALaterOne() {
        assertFalse(isOverruled(value(5, "ada")));
        assertFalse(isOverruled(value(5, "ada")), "sent again");
        assertFalse(isOverruled(value(4, "ada")));
        assertTrue(isOverruled(value(4, "bob")));
        assertFalse(isOverruled(value(6, "bob")));
    }

    @Test
    void shouldBeAnUpdateWhenOneOfItsFieldsHasLost() {
        assertFalse(isOverruled(set(1, "ada", "a", "b")));
        assertFalse(isOverruled(update(5, "bob", "b")));
        assertFalse(isOverruled(update(3, "ada", "a")));
        assertTrue(isOverruled(update(4, "ada", "a", "b")));
    }

    @Test
    void shouldBeAnUpdateWhenAnotherHasRemovedTheObjectBefore() {
        assertFalse(isOverruled(FieldsCell.delete(Stamp.of(1, 0, "bob"))));
        assertTrue(isOverruled(update(5, "ada", "a")));
        assertFalse(isOverruled(update(5, "bob", "b")), "whose new object may still be on its way");
    }

    @Test
    void shouldBeNothingThatOnlyItsOwnWriterHasOutdone() {
        List<Cell> writes =
                List.of(set(1, "ada", "a"), update(2, "ada", "a"), set(3, "ada", "b"), update(4, "ada", "b"));
        for (int times = 0; times < 2; times++) {
            writes.forEach(write -> assertFalse(isOverruled(write), write::toString));
        }
    }

    @Test
    void shouldBeNoAdditionToACounter() {
        assertFalse(isOverruled(CounterCell.share(Stamp.of(5, 0, "bob"), 1, 0)));
        assertFalse(isOverruled(CounterCell.share(Stamp.of(4, 0, "ada"), 1, 0)));
    }

    @Test
    void shouldNotBeToldWhenTheEntryIsAnothersByNow() {
        Allowed own = new Allowed(List.of(Selection.of("m?{\"a\":1}").orElseThrow()), 100);
        assertFalse(isOverruled(set(1, "ada", "a", "b"), own));
        assertFalse(isOverruled(update(2, "bob", "b")));
        assertTrue(isOverruled(set(1, "ada", "a", "b"), own));
        assertFalse(isOverruled(update(3, "bob", "a")));
        assertFalse(isOverruled(set(1, "ada", "a", "b"), own));
    }

    /** Judged by the values, where the replica goes by the stamps. Each write has a writer of its own. */
    @Property
    void aWriteIsOverruledJustIfTheObjectDoesNotShowAllOfIt(@ForAll long seed) {
        Random random = new Random(seed);
        FieldsCell entry = set(0, "first", "a");
        for (int ms : random.ints(1, 20).distinct().limit(6).toArray()) {
            String[] names =
                    Stream.of(NAMES).filter(name -> random.nextBoolean()).toArray(String[]::new);
            FieldsCell write = names.length == 0
                    ? FieldsCell.delete(Stamp.of(ms, 0, "w" + ms))
                    : random.nextInt(3) == 0 ? set(ms, "w" + ms, names) : update(ms, "w" + ms, names);
            entry = entry.merge(write);
            boolean isShown = names.length == 0
                    ? entry.base().equals(write.base())
                    : entry.isPresent() && write.isContainedIn(entry);
            assertEquals(!isShown, Overruled.is(write, entry), write + " in " + entry);
        }
    }
}

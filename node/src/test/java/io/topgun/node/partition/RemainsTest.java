package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a replica that was away keeps of a cell that is old in part: random histories seldom have one. */
class RemainsTest {
    private static final long OLD = 100;
    private static final long NEW = 400;

    private final Remains remains = new Remains(250);

    private static FieldsCell set(long ms, String... names) {
        return FieldsCell.set(Stamp.of(ms, 0, "w"), Life.FOREVER, names, new byte[names.length]);
    }

    private static FieldsCell update(long ms, String name) {
        return FieldsCell.update(Stamp.of(ms, 0, "w"), new String[] {name}, new byte[] {1});
    }

    @Test
    void shouldGiveUpAnOldFieldThatTheSiblingLacksAndKeepTheRestOfItsObject() {
        Cell rest = set(OLD, "a", "b").merge(update(NEW, "c")).merge(update(NEW + 1, "d"));
        assertEquals(Optional.of(rest), remains.of(rest.merge(update(OLD + 1, "removed")), set(OLD, "a", "b")));
    }

    @Test
    void shouldKeepOnlyTheNewFieldsOfAnObjectThatTheSiblingHasForgotten() {
        Cell own = set(OLD, "a").merge(update(OLD + 1, "b")).merge(update(NEW, "c"));
        assertEquals(Optional.of(update(NEW, "c")), remains.of(own, null));
        assertEquals(Optional.empty(), remains.of(set(OLD, "a"), null));
    }

    @Test
    void shouldNotBringBackWithTheBaseAFieldThatWasWrittenOverIt() {
        Cell own = set(OLD, "a").merge(update(OLD + 1, "b")).merge(update(OLD + 2, "removed"));
        Cell theirs = set(OLD, "a").merge(update(OLD + 1, "b"));
        assertEquals(Optional.of(theirs), remains.of(own, theirs));
    }

    @Test
    void shouldTakeACellOfAnotherKindForNone() {
        assertEquals(Optional.of(value(OLD, 1)), remains.of(value(OLD, 1), value(OLD, 1)));
        assertEquals(Optional.empty(), remains.of(value(OLD, 1), set(NEW, "a")));
    }
}

package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.OrTag;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import java.util.List;
import java.util.Optional;

/** What a client asks of cells of any kind. */
final class Cells {
    private Cells() {}

    /** Whether a state has all that another one has. */
    @SuppressWarnings("ReferenceEquality") // a cell to which nothing is added is the same instance
    static boolean contains(Cell cell, Cell other) {
        return Kinds.merge(cell, other) == cell;
    }

    static Cell merge(Optional<Cell> some, Cell cell) {
        return some.map(other -> Kinds.merge(other, cell)).orElse(cell);
    }

    /** Whether an application sees the same in two cells, as far as can be told: a removed tag and how a sum was come by are no news. */
    static boolean lookAlike(Cell cell, Cell other) {
        return switch (cell) {
            case OrCell set ->
                other instanceof OrCell that
                        && set.present() == that.present()
                        && (set.equals(that) || present(set).equals(present(that)));
            case CounterCell counter -> other instanceof CounterCell that && counter.value() == that.value();
            case ValueCell value -> value.equals(other);
            case FieldsCell fields -> fields.equals(other);
        };
    }

    /** Whether an entry that can be seen has only been touched. */
    static boolean isTouched(Cell before, Cell after) {
        return lifeOf(before).idleMs() != 0
                && after.equals(
                        before.merge(EntryCodec.touch(before, lifeOf(after).touchedMs())));
    }

    private static List<OrTag> present(OrCell set) {
        return set.tags().stream().filter(tag -> !tag.isRemoved()).toList();
    }

    /** The stamp of the write that has set a value or an object that can be seen. */
    static Stamp setAt(Cell entry) {
        return entry instanceof FieldsCell object ? object.base().orElseThrow().stamp() : ((ValueCell) entry).stamp();
    }

    static Life lifeOf(Cell cell) {
        return switch (cell) {
            case ValueCell value -> value.life();
            case FieldsCell fields -> fields.life();
            case OrCell set -> Life.FOREVER;
            case CounterCell counter -> Life.FOREVER;
        };
    }
}

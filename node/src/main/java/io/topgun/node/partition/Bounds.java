package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Limits;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far an entry may grow. One operation is bounded where it comes in; many of them must not make what keeps a reader from all else
 * while it is sent. An entry that is past a bound already, by a merge, still takes what makes it no greater.
 */
final class Bounds {
    /** Greatest frames of a client that an entry may fill, with what is removed and not forgotten yet. */
    private static final int FRAMES_MAX = 4;

    /** A longer name of a field counts for each entry, however many share it: their rows and digests take as much more. */
    private static final int SHARED_NAME_MAX = 64;

    /** Rows of up to so many times their block are taken for no larger than that. */
    private static final int ROWS_BY_BLOCK = 8;

    /** Of a stamp in a block, about. With a writer that no other has it takes three or four times as much. */
    private static final long STAMP_BYTES = 16;

    private Bounds() {}

    /** As what an entry is refused that an operation would make too large; empty if it would not. */
    static Optional<ErrorCode> outgrown(Cell state, Cell joined, Limits limits) {
        return switch (joined) {
            case ValueCell value -> Optional.empty(); // it is what one operation has brought
            case FieldsCell fields -> outgrown(state, joined, fields.size(), limits.fieldsMax(), limits);
            case OrCell or -> outgrown(state, joined, or.tags().size(), limits.tagsMax(), limits);
            case CounterCell counter -> outgrown(state, joined, counter.shares().size(), limits.sharesMax(), limits);
        };
    }

    /** @param all parts of the entry, removed ones too: only if they are too many those are counted that are there */
    private static Optional<ErrorCode> outgrown(Cell state, Cell joined, int all, int partsMax, Limits limits) {
        if (all > partsMax && parts(joined) > Math.max(partsMax, parts(state))) {
            return Optional.of(ErrorCode.TOO_MANY_FIELDS);
        }
        long bytes = wholeBytes("", joined);
        boolean isTooLarge = bytes > (long) FRAMES_MAX * limits.frameBytesMax() && bytes > wholeBytes("", state);
        return isTooLarge ? Optional.of(ErrorCode.VALUE_TOO_LARGE) : Optional.empty();
    }

    /** Whether a change only takes something away from an entry: a removal of what was never there is kept, too, for long. */
    static boolean isRemoval(@Nullable Cell state, Cell delta, Cell joined) {
        boolean isToRemove = switch (delta) {
            case ValueCell value -> value.value().isEmpty();
            case FieldsCell fields -> fields.hasBase() && !fields.isPresent();
            case OrCell or -> or.present() == 0;
            case CounterCell counter -> false;
        };
        return isToRemove && state != null && wholeBytes("", joined) <= wholeBytes("", state);
    }

    /** What there is in a cell, without what was removed. */
    private static int parts(Cell cell) {
        return switch (cell) {
            case ValueCell value -> 1;
            case FieldsCell fields -> fields.present();
            case OrCell or -> or.present();
            case CounterCell counter -> counter.shares().size();
        };
    }

    /** Size of an entry that is alone, about: with the names of its fields, which others share on the wire. */
    static long wholeBytes(String key, Cell cell) {
        long bytes = approximateBytes(key, cell);
        if (cell instanceof FieldsCell fields) {
            for (String name : fields.names()) {
                bytes += name.length() > SHARED_NAME_MAX ? 0 : name.length();
            }
        }
        return bytes;
    }

    /** What an event adds to the next snapshot, or to what is read without one: rows spell out the names that its block has once. */
    static long unsavedBytes(Event event) {
        long bytes = 0;
        for (Entry entry : event.entries()) {
            bytes += wholeBytes(entry.key(), entry.cell());
        }
        return Math.max(event.block().length, bytes / ROWS_BY_BLOCK);
    }

    /** Whether a sum of a counter is past the greatest number, where it would stop. */
    static boolean isPastSum(Cell cell) {
        return cell instanceof CounterCell counter && counter.isPastSum();
    }

    /** What is copied or walked to merge a cell and prune it, about: of a set, as a rule, only the references to its tags. */
    static long mergedBytes(String key, Cell cell, long frontierMs) {
        return (cell instanceof OrCell or && !or.mayBePruned(frontierMs))
                ? 4L * or.tags().size()
                : approximateBytes(key, cell);
    }

    /** Size of an entry on the wire, near enough to bound a chunk. */
    static long approximateBytes(String key, Cell cell) {
        long values = switch (cell) {
            case ValueCell value -> value.value().isPresent() ? value.value().get().length : 0;
            case FieldsCell fields -> bytes(fields);
            case OrCell or -> STAMP_BYTES * or.tags().size() + or.valueBytes();
            case CounterCell counter -> 16 + STAMP_BYTES * counter.shares().size();
        };
        return key.length() + values + 16;
    }

    static long approximateBytes(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += approximateBytes(entry.key(), entry.cell());
        }
        return bytes;
    }

    private static long bytes(FieldsCell fields) {
        long bytes = fields.values().length;
        for (int i = 0; i < fields.size(); i++) {
            int name = fields.names()[i].length();
            bytes += 8 + (name > SHARED_NAME_MAX ? name : 0) + (fields.ownStamp(i) == null ? 0 : STAMP_BYTES);
        }
        return bytes;
    }
}

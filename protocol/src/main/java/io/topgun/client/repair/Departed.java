package io.topgun.client.repair;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.Selection;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * What is known of the entries of a partition that are not selected (any more), of the latest of them: a chunk that was read before they
 * left may come behind, and must not bring them back.
 */
final class Departed {
    /** For each of the partitions: of a whole selection some 17,000. */
    private static final int KEYS_MAX = 64;
    /** While chunks are still to come, before which all may be told that changes meanwhile. */
    private static final int CATCHING_UP_KEYS_MAX = 10_000;

    private final Selection selection;
    /** The oldest first. */
    private final LinkedHashMap<String, Left> entries = new LinkedHashMap<>();

    /** Who is told that an entry left is not told all of it: then it is not whole. */
    private record Left(Cell cell, boolean isWhole) {}

    Departed(Selection selection) {
        this.selection = selection;
    }

    boolean isSelected(Cell cell) {
        return selection.has(cell);
    }

    /**
     * What has come of an entry that is not selected here, with what is known of it. To one that comes whole nothing is added that the
     * frontier has passed: nobody has told of its removal, of which the server may keep no trace by now.
     */
    Cell join(String key, Cell cell, long frontierMs) {
        return Optional.ofNullable(entries.get(key))
                .flatMap(left -> isSelected(cell) ? after(frontierMs, left.cell) : Optional.of(left.cell))
                .map(known -> Kinds.merge(known, cell))
                .orElse(cell);
    }

    /**
     * Changes come in their order, so an entry that one brings back is whole: a field that it lacks is removed, whatever frontier is known.
     * What has no base has not left, but come before its chunk, and is still needed for that.
     */
    void onLive(String key, Cell cell) {
        Left left = entries.get(key);
        boolean hasLeft = left != null && !(left.cell instanceof FieldsCell object && !object.hasBase());
        if (hasLeft && isSelected(cell)) {
            entries.remove(key);
        }
    }

    /** What would be left of an object that was deleted at the frontier. */
    private static Optional<Cell> after(long frontierMs, Cell cell) {
        if (cell instanceof FieldsCell object) {
            Stamp last = Stamp.of(frontierMs, Stamp.COUNTER_MAX, "z");
            return object.merge(FieldsCell.delete(last)).pruned(frontierMs);
        }
        return Optional.of(cell);
    }

    /** Keeps in mind what an entry is now that was another one, if any, while it was selected. */
    void put(String key, Optional<Cell> selected, Cell cell) {
        Optional<Left> before =
                selected.map(was -> new Left(was, true)).or(() -> Optional.ofNullable(entries.get(key)));
        boolean isWhole =
                before.filter(was -> was.isWhole && staysWhole(was.cell, cell)).isPresent();
        entries.remove(key);
        entries.put(key, new Left(cell, isWhole));
    }

    /** Forgets the oldest of too many. */
    void trim(boolean isCaughtUp) {
        while (entries.size() > (isCaughtUp ? KEYS_MAX : CATCHING_UP_KEYS_MAX)) {
            entries.pollFirstEntry();
        }
    }

    private static boolean staysWhole(Cell before, Cell after) {
        return (before instanceof FieldsCell was && after instanceof FieldsCell is)
                ? was.hasBase() && was.baseTime() == is.baseTime()
                : (after instanceof ValueCell value && value.value().isPresent());
    }

    /** What to show of an entry with own writes, if it has left: nothing, unless all that it is now is known. */
    Optional<Cell> behind(String key, Cell cell) {
        Left left = entries.get(key);
        if (left == null) {
            return Optional.of(cell);
        }
        Cell all = Kinds.merge(left.cell, asSentBehind(left.cell, cell));
        return staysWhole(cell, all) ? Optional.of(all) : Optional.empty();
    }

    /** The server is going to refuse an object that is set behind a value, and to be sent it as one. */
    private static Cell asSentBehind(Cell left, Cell own) {
        return left instanceof ValueCell value
                        && own instanceof FieldsCell object
                        && !object.isTouch()
                        && object.base()
                                .filter(base -> base.stamp().compareTo(value.stamp()) > 0)
                                .isPresent()
                ? ObjectValues.toValue(object)
                : own;
    }

    Optional<Cell> get(String key) {
        return Optional.ofNullable(entries.get(key)).map(Left::cell);
    }

    void remove(String key) {
        entries.remove(key);
    }

    void clear() {
        entries.clear();
    }

    /** An entry as it was when it left, or later; empty if not all of it is known. */
    Optional<Cell> whole(String key) {
        return Optional.ofNullable(entries.get(key)).filter(Left::isWhole).map(Left::cell);
    }

    void prune(long frontierMs) {
        entries.replaceAll((key, left) -> new Left(left.cell.pruned(frontierMs).orElse(left.cell), left.isWhole));
        entries.values().removeIf(left -> left.cell.pruned(frontierMs).isEmpty());
    }
}

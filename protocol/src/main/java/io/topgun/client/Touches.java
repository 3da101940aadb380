package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The writes that nobody asked for, as an entry with an idle time was read: of each entry the last one. */
final class Touches {
    private final Map<Entry, PendingOp> last = new HashMap<>();
    /** What was refused to be touched since the last greeting, as there is no right to it: to touch it would be in vain. */
    private final Set<Entry> readOnly = new HashSet<>();

    /** An entry of a map, whether it is there or not. */
    record Entry(Replica replica, String key) {
        static Entry of(PendingOp op) {
            return new Entry(op.replica, op.key);
        }
    }

    /** What touches an entry as it is now; nothing if it has no idle time any more, or may not be written. */
    Optional<Function<Stamp, Cell>> next(Entry entry) {
        return entry.replica
                .visible(entry.key)
                .filter(cell -> Cells.lifeOf(cell).idleMs() != 0 && !readOnly.contains(entry))
                .map(cell -> following(entry, cell));
    }

    /** A touch names its entry by the stamp of the write that set it, and that gets another one if the clock turns out to be wrong. */
    private static Function<Stamp, Cell> following(Entry entry, Cell cell) {
        Optional<PendingOp> set = entry.replica
                .writes(entry.key)
                .filter(op -> op.stamp().equals(Cells.setAt(cell)))
                .findAny();
        return stamp -> EntryCodec.touch(set.map(PendingOp::made).orElse(cell), stamp.ms());
    }

    /** All deltas but the touches of an object that is neither among them nor under them, as it was refused. */
    static Stream<Replica.Delta> shown(Set<Replica.Delta> deltas, Optional<Cell> under) {
        return deltas.stream()
                .filter(delta -> !isOfObject(delta)
                        || Stream.concat(
                                        under.stream(),
                                        deltas.stream()
                                                .filter(other -> !isOfObject(other))
                                                .map(Replica.Delta::cell))
                                .anyMatch(cell -> !FieldsCell.touchesNothing(delta.cell(), cell)));
    }

    private static boolean isOfObject(Replica.Delta delta) {
        return delta instanceof PendingOp && delta.cell() instanceof FieldsCell cell && cell.isTouch();
    }

    /** The one that takes in the next, as it is not sent yet. */
    Optional<PendingOp> waiting(Entry entry) {
        return Optional.ofNullable(last.get(entry)).filter(op -> !op.isSent());
    }

    void add(PendingOp op) {
        last.put(Entry.of(op), op);
    }

    /** Any operation is done. */
    void done(PendingOp op) {
        if (!last.isEmpty()) {
            last.remove(Entry.of(op), op);
        }
    }

    /** Any operation was forbidden. Only a touch shows that to touch is in vain: an own entry may just not be given away, say. */
    void forbid(PendingOp op) {
        if (op.equals(last.get(Entry.of(op)))) {
            readOnly.add(Entry.of(op));
        }
    }

    /** Forgets those of a map, which has no writes that wait. */
    void forget(Replica replica) {
        readOnly.removeIf(entry -> entry.replica() == replica);
    }

    /** The next server may give other rights. */
    void goOffline() {
        readOnly.clear();
    }
}

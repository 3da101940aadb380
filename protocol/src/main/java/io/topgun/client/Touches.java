package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The writes that nobody asked for, as an entry with an idle time was read: of each entry the last one. */
final class Touches {
    private final Map<Entry, PendingOp> last = new HashMap<>();
    /** What was refused to be touched since the last greeting, as there is no right to it: to touch it would be in vain. */
    private final Set<Entry> readOnly = new HashSet<>();
    /** When those were read whose touches have had no room: that of a value has all of it. */
    private final Map<Entry, Long> owed = new LinkedHashMap<>();

    private final Set<PendingOp> open = new HashSet<>();
    /** What those that are not done take of the outbox. */
    private long bytes;

    /** An entry of a map, whether it is there or not. */
    record Entry(Replica replica, String key) {
        static Entry of(PendingOp op) {
            return new Entry(op.replica, op.key);
        }
    }

    /** Makes a write of a touch; gives false if there is no room for it now. */
    interface Writer {
        boolean write(Entry entry, Function<Stamp, Cell> delta);
    }

    /** An entry was read: it is touched now, or once there is room. */
    void read(Entry entry, long nowMs, Writer writer) {
        if (touch(entry, nowMs, Stamp::ms, writer)) {
            owed.remove(entry);
        } else {
            owed.put(entry, nowMs);
        }
    }

    /** Makes those that have room now, as of when their entries were read, which may have ended since. */
    void catchUp(Writer writer) {
        for (var reads = owed.entrySet().iterator(); reads.hasNext(); reads.remove()) {
            Map.Entry<Entry, Long> read = reads.next();
            long readMs = read.getValue();
            if (!touch(read.getKey(), readMs, stamp -> Math.min(stamp.ms(), readMs), writer)) {
                return;
            }
        }
    }

    /** Nothing is to be done if the entry has no idle time any more, or may not be written. */
    private boolean touch(Entry entry, long readMs, ToLongFunction<Stamp> touchedMs, Writer writer) {
        return entry.replica
                .cell(entry.key)
                .filter(cell -> cell.isVisible(readMs) && Cells.lifeOf(cell).idleMs() != 0 && !readOnly.contains(entry))
                .map(cell -> writer.write(entry, following(entry, cell, touchedMs)))
                .orElse(true);
    }

    /** A touch names its entry by the stamp of the write that set it, and that gets another one if the clock turns out to be wrong. */
    private static Function<Stamp, Cell> following(Entry entry, Cell cell, ToLongFunction<Stamp> touchedMs) {
        Optional<PendingOp> set = entry.replica
                .writes(entry.key)
                // An update that is shown as a value has that stamp, too.
                .filter(op -> op.stamp().equals(Cells.setAt(cell)) && op.made().isVisible(0))
                .findAny();
        return stamp -> EntryCodec.touch(set.map(PendingOp::made).orElse(cell), touchedMs.applyAsLong(stamp));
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

    /** Gives false if they have their half of the outbox: the other one is for what the application writes. */
    boolean add(PendingOp op) {
        if (bytes + Outbox.bytesOf(op) > Outbox.BYTES_MAX / 2) {
            return false;
        }
        bytes += Outbox.bytesOf(op);
        open.add(op);
        last.put(Entry.of(op), op);
        return true;
    }

    /** Any operation is done. */
    void done(PendingOp op) {
        if (!open.isEmpty() && open.remove(op)) {
            bytes -= Outbox.bytesOf(op);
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
        owed.keySet().removeIf(entry -> entry.replica() == replica);
    }

    /** Whether some wait for room. */
    boolean areOwed() {
        return !owed.isEmpty();
    }

    /** Nothing is sent any more. */
    void giveUp() {
        owed.clear();
    }

    /** The next server may give other rights. */
    void goOffline() {
        readOnly.clear();
    }
}

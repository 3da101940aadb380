package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.ValueCell;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Own writes to maps with selections that were acknowledged lately, whether one shows them or not: a change from before them may still
 * bring their entry into any.
 */
final class RecentWrites {
    /** Who fills a map while a selection is open would else keep all that the link carries in that time. */
    static final int BYTES_MAX = 16 << 20;
    /** What a key takes beside its values, roughly. */
    private static final int KEY_BYTES = 300;

    private final LongSupplier elapsedMs;
    /** By their last write. */
    private final SequencedMap<Key, Writes> all = new LinkedHashMap<>();

    private long bytes;

    private record Key(OpenMap map, String key) {}

    /** @param overruled those of them that are, unless a later one has replaced them */
    private record Writes(Cell merged, Optional<Cell> overruled, long lastMs) {
        Writes and(Writes later) {
            Optional<Cell> lost = later.overruled
                    .map(cell -> Cells.merge(overruled, cell))
                    .or(() -> overruled.filter(cell -> !Cells.contains(later.merged, cell)));
            return new Writes(Kinds.merge(merged, later.merged), lost, later.lastMs);
        }

        int bytes() {
            return KEY_BYTES
                    + (merged instanceof FieldsCell object ? object.values().length : 0)
                    + (merged instanceof ValueCell whole
                            ? whole.value().map(value -> value.length).orElse(0)
                            : 0);
        }
    }

    RecentWrites(LongSupplier elapsedMs) {
        this.elapsedMs = elapsedMs;
    }

    void add(OpenMap map, String key, Cell write, boolean isOverruled) {
        // Over an earlier object a touch would show as an empty one.
        if (write instanceof FieldsCell object && object.isTouch()) {
            return;
        }
        Writes last = new Writes(write, isOverruled ? Optional.of(write) : Optional.empty(), elapsedMs.getAsLong());
        Optional<Writes> before = of(map, key);
        Writes now = before.map(writes -> writes.and(last)).orElse(last);
        all.putLast(new Key(map, key), now);
        bytes += now.bytes() - before.map(Writes::bytes).orElse(0);
        while (bytes > BYTES_MAX) {
            dropOldest();
        }
    }

    /** All of a key as one. */
    Optional<Cell> get(OpenMap map, String key) {
        return of(map, key).map(Writes::merged);
    }

    /** Whether one is overruled by something that a cell does not have. */
    boolean isOverruledBeyond(OpenMap map, String key, Cell known) {
        return of(map, key)
                .flatMap(Writes::overruled)
                .filter(write -> !Cells.contains(known, write))
                .isPresent();
    }

    private Optional<Writes> of(OpenMap map, String key) {
        return all.isEmpty() ? Optional.empty() : Optional.ofNullable(all.get(new Key(map, key)));
    }

    /** Forgets the keys that were not written after some time. */
    void dropUpTo(long ms) {
        while (!all.isEmpty() && all.firstEntry().getValue().lastMs <= ms) {
            dropOldest();
        }
    }

    private void dropOldest() {
        bytes -= all.pollFirstEntry().getValue().bytes();
    }
}

package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.node.partition.Staleness;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Holds that an application never reads less than before (Terry et al., PDIS 1994), but for what may be forgotten. */
final class MonotonicReads {
    private final Map<String, Cell> last = new HashMap<>();
    private long oldMs;

    void read(String key, Optional<Cell> now) {
        Cell before = last.remove(key);
        if (before != null && !mayBeForgotten(before)) {
            assertTrue(now.filter(cell -> has(cell, before)).isPresent(), () -> now + " after " + before);
        }
        now.ifPresent(cell -> last.put(key, cell));
    }

    /** What was read until now may be taken back, as an own write that is refused. */
    void beginAnew() {
        last.clear();
    }

    /** The frontier may pass this time. */
    void age(long ms) {
        oldMs = ms;
    }

    private boolean mayBeForgotten(Cell cell) {
        return cell.newestMs() <= oldMs
                || !cell.pruned(oldMs).equals(Optional.of(cell))
                || new Staleness(oldMs).isInDoubt(cell, null);
    }

    private static boolean has(Cell cell, Cell part) {
        return cell.kind() != part.kind() || cell.merge(part).equals(cell);
    }
}

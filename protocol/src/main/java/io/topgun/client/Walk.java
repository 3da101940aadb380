package io.topgun.client;

import io.topgun.client.repair.Slice;
import io.topgun.crdt.Cell;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collector;

/** A walk over all that a replica shows, by any thread and without a lock. What changes meanwhile comes once, as it was or as it is. */
final class Walk {
    private Walk() {}

    /** The collector may be begun again. */
    static <A, R> R collect(Replica replica, Collector<Map.Entry<String, Cell>, A, R> collector) {
        BiConsumer<A, Map.Entry<String, Cell>> add = collector.accumulator();
        while (true) {
            int setbacks = replica.setbacks().get();
            A all = collector.supplier().get();
            forEach(replica, (key, cell) -> add.accept(all, Map.entry(key, cell)));
            // Else a cell has moved against the order of the walk, and may have been found in neither place.
            if (replica.setbacks().get() == setbacks) {
                return collector.finisher().apply(all);
            }
        }
    }

    private static void forEach(Replica replica, BiConsumer<String, Cell> action) {
        long nowMs = replica.nowMs();
        // First what lies over: once confirmed, it is found below.
        Map<String, Cell> own = replica.overlaid();
        own.forEach((key, cell) -> {
            if (replica.isSelected(cell) && replica.isVisible(cell, nowMs)) {
                action.accept(key, cell);
            }
        });
        for (Slice slice : replica.slices()) {
            slice.forEach((key, cell) -> {
                if (!own.containsKey(key) && replica.isVisible(cell, nowMs)) {
                    action.accept(key, cell);
                }
            });
        }
    }
}

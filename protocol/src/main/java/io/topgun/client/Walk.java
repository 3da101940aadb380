package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.Partitions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** A walk over all that a replica shows, by any thread and without waiting. What changes meanwhile comes once, as it was or as it is. */
final class Walk {
    private Walk() {}

    static void over(Replica replica, BiConsumer<String, Cell> action) {
        long nowMs = replica.nowMs();
        int setbacks = replica.setbacks();
        // First what lies over: once confirmed, it is found below.
        Map<String, Cell> overlaid = replica.overlaid();
        Map<String, Cell> own = new HashMap<>(overlaid);
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            List<Map.Entry<String, Cell>> confirmed = new ArrayList<>();
            replica.slice(partition).forEach((key, cell) -> confirmed.add(Map.entry(key, cell)));
            // A key may have left the slice that is in the overlay only since.
            if (replica.setbacks() != setbacks) {
                setbacks = replica.setbacks();
                addOverlaid(overlaid, partition, own);
            }
            for (Map.Entry<String, Cell> entry : confirmed) {
                own.computeIfAbsent(entry.getKey(), overlaid::get); // it may have been written since
                if (!own.containsKey(entry.getKey()) && replica.isVisible(entry.getValue(), nowMs)) {
                    action.accept(entry.getKey(), entry.getValue());
                }
            }
        }
        own.forEach((key, cell) -> {
            if (replica.isSelected(cell) && replica.isVisible(cell, nowMs)) {
                action.accept(key, cell);
            }
        });
    }

    /** Not of the partitions before one, whose keys have been given. */
    private static void addOverlaid(Map<String, Cell> overlaid, int firstPartition, Map<String, Cell> own) {
        overlaid.forEach((key, cell) -> {
            if (!own.containsKey(key) && Partitions.of(key) >= firstPartition) {
                own.put(key, cell);
            }
        });
    }
}

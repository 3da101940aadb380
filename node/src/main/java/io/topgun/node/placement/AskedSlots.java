package io.topgun.node.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The slots that were asked for and have no place yet. Their partitions get no others meanwhile: what is on its way would be asked for
 * again, under a number that was given up since.
 */
final class AskedSlots {
    /** How long a slot may take to get its place. */
    static final long PATIENCE_MS = 3_000;

    private final Map<Slot, Long> askedMs = new HashMap<>();

    /**
     * Those to be asked for now.
     *
     * @param missing as of what is placed
     */
    List<Slot> next(List<Slot> missing, Placed placed, long nowMs) {
        askedMs.entrySet().removeIf(slot -> placed.has(slot.getKey()) || nowMs - slot.getValue() >= PATIENCE_MS);
        Set<Integer> waiting = askedMs.keySet().stream().map(Slot::partition).collect(Collectors.toSet());
        List<Slot> next = missing.stream()
                .filter(slot -> !waiting.contains(slot.partition()))
                .toList();
        next.forEach(slot -> askedMs.put(slot, nowMs));
        return next;
    }
}

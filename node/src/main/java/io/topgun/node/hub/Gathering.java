package io.topgun.node.hub;

import io.topgun.crdt.Partitions;
import io.topgun.node.partition.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Changes that wait to be told together: those of the same maps in one frame, as who wants one of them wants all.
 *
 * <p>A DELTA says that all of its partition up to its number is told, so the changes of a partition keep their order, whatever maps they
 * are of. Those of different partitions have none.
 */
final class Gathering {
    private static final int BYTES_MAX = 32 << 10;

    private final List<List<SharedDelta>> frames = new ArrayList<>();
    /** Where in {@link #frames} the last one of these maps is. */
    private Map<Set<String>, Integer> lastOfMaps = new HashMap<>();
    /** Where the last one with a change of each partition is, or 0. */
    private final int[] lastOfPartition = new int[Partitions.COUNT];

    private int bytes;

    /** Whether enough waits that it should not wait for more. */
    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    void add(SharedDelta delta) {
        Change change = delta.change();
        int index = frames.size();
        // What is omitted has no message, so a frame that is sent as it is would pass over it.
        if (!(change instanceof Change.Omitted)) {
            int last = lastOfMaps.getOrDefault(change.maps(), -1);
            if (last >= lastOfPartition[change.partition()]) {
                index = last;
            } else {
                lastOfMaps.put(change.maps(), index);
            }
        }
        if (index == frames.size()) {
            frames.add(new ArrayList<>());
        }
        frames.get(index).add(delta);
        lastOfPartition[change.partition()] = index;
        bytes += delta.message().length;
    }

    /** What waited, in the order to tell it. */
    List<SharedFrame> take() {
        List<SharedFrame> taken = new ArrayList<>(frames.size());
        for (List<SharedDelta> frame : frames) {
            taken.add(SharedFrame.of(frame));
            frame.forEach(delta -> lastOfPartition[delta.change().partition()] = 0);
        }
        frames.clear();
        lastOfMaps = new HashMap<>();
        bytes = 0;
        return taken;
    }
}

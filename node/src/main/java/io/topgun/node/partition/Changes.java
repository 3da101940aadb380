package io.topgun.node.partition;

import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** A run of changes and where to read on behind it; {@code more} says that others follow. */
record Changes(List<Entry> entries, Cursor next, boolean more) {
    /** As {@link PartitionState#changesSince(java.util.Set, long, int)}, of a log that has this end. */
    static Changes of(List<? extends Rows> read, long fromSeq, int bytesMax, Cursor end) {
        PriorityQueue<Slice.Walk> walks = new PriorityQueue<>(Comparator.comparingLong(Slice.Walk::seq));
        read.forEach(rows -> addRest(rows.changedBehind(fromSeq), walks));
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        long upTo = fromSeq;
        while (!walks.isEmpty()) {
            Slice.Walk oldest = walks.remove();
            if (bytes > bytesMax && oldest.seq() > upTo) {
                return new Changes(entries, new Cursor(upTo, end.droppedSeq()), true);
            }
            upTo = oldest.seq();
            Entry entry = oldest.next();
            entries.add(entry);
            bytes += Bounds.approximateBytes(entry.key(), entry.cell());
            addRest(oldest, walks);
        }
        return new Changes(entries, end, false);
    }

    private static void addRest(Slice.Walk walk, PriorityQueue<Slice.Walk> walks) {
        if (walk.hasNext()) {
            walks.add(walk);
        }
    }
}

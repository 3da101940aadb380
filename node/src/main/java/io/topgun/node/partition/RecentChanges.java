package io.topgun.node.partition;

import io.topgun.protocol.SharedEntries;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What was read of one state lately, so that those who load a map together, or fall behind together, have it read and encoded once.
 * Confined to its replica.
 *
 * <p>Held weakly: all partitions together may have a whole map here, and to read it anew behind each collection costs a crowd little.
 */
final class RecentChanges {
    static final int KEPT_MAX = 8;

    /** To keep less would cost as much as to read it again. */
    static final int BYTES_MIN = 512;

    private final Queue<WeakReference<Kept>> kept = new ArrayDeque<>(0);

    /** The changes of some maps behind one number, in a log that ends with another. */
    record Span(long fromSeq, long endSeq, Set<String> maps) {
        Span {
            maps = MapSet.copyOf(maps);
        }
    }

    private record Kept(Span span, int bytesMax, long bytes, Changes changes) {
        /** Whether who takes so much would have it cut at the same change. */
        boolean fits(int takenBytesMax) {
            return takenBytesMax == bytesMax || (!changes.more() && bytes <= takenBytesMax);
        }
    }

    /** What {@code read} gives, or gave lately. */
    Changes of(Span span, int bytesMax, Supplier<Changes> read) {
        for (WeakReference<Kept> reference : kept) {
            Kept one = reference.get();
            if (one != null && one.fits(bytesMax) && one.span().equals(span)) {
                return one.changes();
            }
        }
        Changes changes = read.get();
        long bytes = Bounds.approximateBytes(changes.entries());
        if (bytes < BYTES_MIN) {
            return changes;
        }
        if (kept.size() == KEPT_MAX) {
            kept.remove();
        }
        Changes shared = new Changes(SharedEntries.of(changes.entries()), changes.next(), changes.more());
        kept.add(new WeakReference<>(new Kept(span, bytesMax, bytes, shared)));
        return shared;
    }
}

package io.topgun.node.partition;

import io.topgun.crdt.Murmur3;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The maps that have entries in a partition, in the order of their last change.
 *
 * <p>An application may have a map for each of its users or documents. So the changes behind a number and the digests
 * cost by the maps that have changed, not by those that there are.
 */
final class Slices {
    /** Into which maps are dealt by their names. */
    static final int BUCKETS = 256;

    private final SequencedMap<String, Slice> byMap = new LinkedHashMap<>();
    private final CellCodec codec;
    private final SipHash sip;
    /** By buckets, of the maps that have not changed behind {@link #digestedSeq}; null until somebody asks. */
    private long @Nullable [] digests;

    private long digestedSeq;
    private long heapBytes;
    private MapFilter filter = new MapFilter(List.of());

    /** Who is told what entries lost. */
    @FunctionalInterface
    interface Losses {
        void add(String map, String key, Slice.Kept kept, long seq);
    }

    Slices(CellCodec codec, SipHash sip) {
        this.codec = codec;
        this.sip = sip;
    }

    @Nullable
    Slice get(String map) {
        return byMap.get(map);
    }

    boolean isEmpty() {
        return byMap.isEmpty();
    }

    /** The {@link Footprint} of all. */
    long heapBytes() {
        return heapBytes;
    }

    /** Good until the next change. */
    Set<String> maps() {
        return Collections.unmodifiableSet(byMap.keySet());
    }

    /** Has those that are here now, whatever changes. */
    MapFilter filter() {
        return filter;
    }

    /** As {@link Slice#merge}; the number is no less than any before, and greater than those before the digests were last told. */
    Slice.Kept merge(Entry entry, long seq, long frontierMs) {
        Slice slice = byMap.get(entry.map());
        if (slice == null) {
            slice = new Slice(entry.map().intern(), codec, sip); // one name for all partitions
            filter = filter.isFull() ? new MapFilter(byMap.keySet()) : filter;
            filter.add(slice.map());
        } else if (digests != null && slice.changedSeq() <= digestedSeq) {
            toggle(slice, digests);
        }
        heapBytes -= slice.heapBytes();
        Slice.Kept kept = slice.merge(entry.key(), entry.cell(), seq, frontierMs);
        heapBytes += slice.heapBytes();
        if (slice.size() == 0) {
            byMap.remove(slice.map());
        } else {
            byMap.putLast(slice.map(), slice);
        }
        return kept;
    }

    /** Takes an entry away, if it is there. */
    void drop(Repair.Address at, Losses losses) {
        byMap.computeIfPresent(at.map(), (map, slice) -> {
            digests = null;
            heapBytes -= slice.heapBytes();
            slice.drop(at.key(), (key, kept, seq) -> losses.add(map, key, kept, seq));
            heapBytes += slice.heapBytes();
            return slice.size() == 0 ? null : slice;
        });
    }

    /** Leaves of every entry what the frontier leaves. */
    void prune(long frontierMs, Losses losses) {
        digests = null;
        byMap.forEach((map, slice) -> slice.prune(frontierMs, (key, kept, seq) -> losses.add(map, key, kept, seq)));
        byMap.values().removeIf(slice -> slice.size() == 0);
        heapBytes = byMap.values().stream().mapToLong(Slice::heapBytes).sum();
    }

    /** Whether pruning at a frontier would take anything. */
    boolean isForgetting(long frontierMs) {
        return byMap.values().stream().anyMatch(slice -> slice.isForgetting(frontierMs));
    }

    /** Those into which something was merged behind a number. */
    List<Slice> changedBehind(long seq) {
        List<Slice> changed = new ArrayList<>();
        for (Slice slice : byMap.sequencedValues().reversed()) {
            if (slice.changedSeq() <= seq) {
                break;
            }
            changed.add(slice);
        }
        return changed;
    }

    /** The digests of the maps by {@link #bucket}; two are equal exactly if their maps have the same cells. */
    long[] digests() {
        if (digests == null) {
            digests = new long[BUCKETS];
            digestedSeq = -1;
        }
        for (Slice slice : changedBehind(digestedSeq)) {
            toggle(slice, digests);
            digestedSeq = Math.max(digestedSeq, slice.changedSeq());
        }
        return digests.clone();
    }

    static int bucket(String map) {
        return (int) (Murmur3.hash(map) & (BUCKETS - 1));
    }

    /** Takes a map as it is into the digests, or out again. */
    private static void toggle(Slice slice, long[] digests) {
        ByteBuffer pair = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(Murmur3.hash(slice.map()))
                .putLong(slice.digests(0)[0]);
        digests[bucket(slice.map())] ^= Murmur3.hash(pair.array(), 0, pair.capacity());
    }
}

package io.topgun.node.hub;

import io.topgun.crdt.Partitions;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.MapSet;
import io.topgun.protocol.CborWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes that are told together to all who want the same maps of them; for use by many threads.
 *
 * <p>What takes a look at each change is done by the first session that asks and kept for the others, whom a frame costs the copying of
 * its bytes, however many changes it has.
 */
public final class SharedFrame {
    /** To merge a change takes about as long as to send it to so many. */
    static final int MERGED_FOR_READERS_MIN = 16;

    private final List<SharedDelta> deltas;
    private final Set<String> maps;
    private final int readers;
    private final long keptBytes;
    private final int cells;
    private final BitSet partitions = new BitSet(Partitions.COUNT);
    private final boolean omits;
    private volatile byte @Nullable [] bytes;
    private volatile @Nullable SourceTable knownSources;

    /** Of one change or more, in their order, for so many sessions that want these maps of them. */
    public SharedFrame(List<SharedDelta> deltas, Set<String> maps, int readers) {
        if (deltas.isEmpty()) {
            throw new IllegalArgumentException("a frame of nothing");
        }
        this.deltas = List.copyOf(deltas);
        this.maps = MapSet.copyOf(maps);
        this.readers = readers;
        long allBytes = 0;
        int allCells = 0;
        boolean isAnyOmitted = false;
        for (SharedDelta delta : deltas) {
            allBytes += delta.message().length;
            partitions.set(delta.change().partition());
            allCells += delta.change().entries().size();
            isAnyOmitted |= delta.change() instanceof Change.Omitted;
        }
        this.keptBytes = allBytes;
        this.cells = allCells;
        this.omits = isAnyOmitted;
    }

    /** Adds to a set the partitions that it has changes of. */
    public void addPartitionsTo(BitSet all) {
        all.or(partitions);
    }

    /** How many partitions some frames have changes of. */
    public static int partitionCount(Iterable<SharedFrame> frames) {
        BitSet all = new BitSet(Partitions.COUNT);
        frames.forEach(frame -> frame.addPartitionsTo(all));
        return all.cardinality();
    }

    /** Whole, so they may have cells of other maps. */
    public List<SharedDelta> deltas() {
        return deltas;
    }

    /** Those that {@link #bytes} have cells of. */
    public Set<String> maps() {
        return maps;
    }

    /** Of the messages of all {@link #deltas}, which stay in memory while it waits. */
    public long keptBytes() {
        return keptBytes;
    }

    /** Of all {@link #deltas}. */
    public int cells() {
        return cells;
    }

    /** Whether a change has no message, so that {@link #bytes} would pass over it. */
    public boolean omits() {
        return omits;
    }

    /** Whether each change is of the source that its partition has there. */
    public boolean isOf(SourceTable sources) {
        if (!sources.equals(knownSources)) {
            for (SharedDelta delta : deltas) {
                if (!delta.isOf(sources)) {
                    return false;
                }
            }
            knownSources = sources;
        }
        return true;
    }

    /** Its messages, not to be changed. */
    public byte[] bytes() {
        byte[] known = bytes;
        if (known == null) {
            known = deltas.size() == 1 ? deltas.getFirst().message(maps) : encode();
            bytes = known;
        }
        return known;
    }

    private byte[] encode() {
        CborWriter frame = new CborWriter();
        if (readers < MERGED_FOR_READERS_MIN) {
            DeltaWriter.writeEach(deltas, maps, frame);
            return frame.toByteArray();
        }
        Map<Integer, List<SharedDelta>> byPartition = new LinkedHashMap<>();
        for (SharedDelta delta : deltas) {
            byPartition
                    .computeIfAbsent(delta.change().partition(), none -> new ArrayList<>(1))
                    .add(delta);
        }
        byPartition.values().forEach(changes -> DeltaWriter.writeMerged(changes, maps, frame));
        return frame.toByteArray();
    }
}

package io.topgun.node.partition;

import io.topgun.protocol.Prefixes;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The end of the log of one run of a replica, for who does not want to ask it.
 *
 * <p>It never is behind what the hub was told: the replica moves it before it publishes a change. So who first has the hub tell him of
 * every later change, and looks then, misses nothing: a change that the hub had before is in the number, any other one he is told.
 */
public final class Head {
    private static final long NO_TAG = -1;

    /** Who reads more at once asks: one of them is likely to be there, and the others of the event loop wait meanwhile. */
    private static final int MAPS_MAX = 64;

    private volatile Optional<End> end = Optional.empty();

    /** @param seenSeq number of the last change that was more than a note or a position: who has all up to there has all there is */
    private record End(long seq, long seenSeq, long droppedSeq, long frontierMs, MapFilter maps, long heapBytes) {}

    /** A head that is nowhere yet. */
    Head() {}

    void moveTo(PartitionState state) {
        end = Optional.of(new End(
                state.seq(),
                state.seenSeq(),
                state.droppedSeq(),
                state.frontierMs(),
                state.mapFilter(),
                state.heapBytes()));
    }

    /** The {@link Footprint} of the replica's entries. */
    long heapBytes() {
        return end.map(End::heapBytes).orElse(0L);
    }

    /** Whether somebody has all of the log who has it up to this change. */
    public boolean is(long seq) {
        return end.filter(now -> now.seenSeq() <= seq && seq <= now.seq()).isPresent();
    }

    /**
     * What the replica would answer to who reads these maps from there, if it is known to have no entry of them, as most partitions have
     * none of a small one; else no answer.
     *
     * @param maps names of maps, not of selections
     */
    List<ReadReply> ofAbsent(int partition, Set<String> maps, Cursor from) {
        Optional<End> now = end;
        boolean areAbsent =
                now.isPresent() && maps.size() <= MAPS_MAX && !now.get().maps().mayHaveAny(maps);
        return areAbsent ? ofAbsent(now.get(), partition, maps, from) : List.of();
    }

    private static List<ReadReply> ofAbsent(End end, int partition, Set<String> maps, Cursor from) {
        if (from.isGoodAt(end.seq(), end.droppedSeq())) {
            Cursor next = new Cursor(end.seq(), end.droppedSeq());
            return List.of(new ReadReply.Chunk(NO_TAG, partition, next, false, List.of(), end.frontierMs()));
        }
        return maps.stream()
                .<ReadReply>map(map -> new ReadReply.Digests(
                        NO_TAG, partition, map, end.seq(), 0, Prefixes.WIDTH_MAX, new long[1], end.frontierMs()))
                .toList();
    }
}

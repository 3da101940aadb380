package io.topgun.node.partition;

import io.topgun.node.cluster.ClusterMessage;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Prefixes;
import java.util.List;

/** What a replica answers to those who read. */
public sealed interface ReadReply extends ClusterMessage {
    /** The tag of the question. */
    long tag();

    /** The partition that answers. */
    int partition();

    /** The answer to a peek that would take too much: nothing, and all is to be read from where it began. */
    static ReadReply declined(PartitionReplica.Read peek, int partition) {
        return new Chunk(peek.tag(), partition, peek.from(), true, List.of(), 0);
    }

    /** Whether it is {@link #declined}. */
    default boolean isDeclined() {
        return this instanceof Chunk chunk && chunk.more() && chunk.entries().isEmpty();
    }

    /** Size of its entries on the wire, about. */
    default long approximateBytes() {
        List<Entry> entries = switch (this) {
            case Chunk chunk -> chunk.entries();
            case Buckets buckets -> buckets.entries();
            case Cells cells -> cells.entries();
            case Digests digests -> List.of();
            case Keys keys -> List.of();
        };
        return Bounds.approximateBytes(entries);
    }

    /** What changed, up to the cursor, from where to read on if there is more; pruned at the frontier, which is 0 if there is none. */
    record Chunk(long tag, int partition, Cursor next, boolean more, List<Entry> entries, long frontierMs)
            implements ReadReply {}

    /** A map's digests at a depth, the first {@code width} bytes of each, as of {@code seq}; pruned at the frontier. */
    @SuppressWarnings("ArrayRecordComponent") // shared bytes, never changed and never compared
    record Digests(long tag, int partition, String map, long seq, int depth, int width, long[] digests, long frontierMs)
            implements ReadReply {}

    /** Every cell of some buckets of a map. */
    record Buckets(long tag, int partition, String map, int depth, List<Integer> buckets, List<Entry> entries)
            implements ReadReply {}

    /** What the digests of the cells of some buckets begin with. */
    record Keys(long tag, int partition, String map, int depth, int width, List<Prefixes> buckets)
            implements ReadReply {}

    /** The cells of some buckets whose digests begin so. */
    record Cells(long tag, int partition, String map, int depth, int width, List<Prefixes> buckets, List<Entry> entries)
            implements ReadReply {}
}

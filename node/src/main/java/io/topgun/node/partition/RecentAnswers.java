package io.topgun.node.partition;

import io.topgun.protocol.Entry;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one run of a replica has told of its log up to its end, for who would ask the same before the next change: everybody whom a break
 * of the network sent away comes back from the same few positions, and all clients of a node that has died ask for the same digests.
 */
public final class RecentAnswers {
    /** Positions at a time. */
    private static final int CHUNKS_MAX = 4;

    /** What is larger is worth a question. */
    private static final int CHUNK_BYTES_MAX = 16 << 10;

    /** Who reads more maps at once asks: their names are kept and compared too. */
    private static final int MAPS_MAX = 64;

    /** Maps whose digests are kept at a time. */
    private static final int DIGESTS_MAX = 16;

    private volatile List<SharedChunk> chunks = List.of();
    private volatile List<ReadReply.Digests> digests = List.of();

    /** Nothing was told. */
    RecentAnswers() {}

    /** Somebody is told this; called by the replica. */
    void told(PartitionReplica.Read read, ReadReply reply) {
        if (read.maps().size() > MAPS_MAX || read.maps().stream().anyMatch(Selection::isName)) {
            return; // nobody trusts those of selections
        }
        if (reply instanceof ReadReply.Chunk chunk
                && !chunk.more()
                && isSmall(chunk.entries())
                && find(read.maps(), read.from()).isEmpty()) {
            chunks = newest(chunks, new SharedChunk(read.maps(), read.from(), chunk), CHUNKS_MAX);
        } else if (reply instanceof ReadReply.Digests root
                && read.maps().size() <= DIGESTS_MAX
                && digests.stream().noneMatch(kept -> kept.map().equals(root.map()))) {
            digests = newest(digests, root, DIGESTS_MAX);
        }
    }

    private static <T> List<T> newest(List<T> kept, T next, int max) {
        List<T> newest = new ArrayList<>(kept.subList(kept.size() == max ? 1 : 0, kept.size()));
        newest.add(next);
        return newest;
    }

    private static boolean isSmall(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += Bounds.approximateBytes(entry.key(), entry.cell());
            if (bytes > CHUNK_BYTES_MAX) {
                return false;
            }
        }
        return true;
    }

    /** The log goes on; called by the replica before anybody is told of the change. */
    void clear() {
        if (!chunks.isEmpty()) {
            chunks = List.of();
        }
        if (!digests.isEmpty()) {
            digests = List.of();
        }
    }

    /** What the replica would answer now to who has no position in its log, if it has just told that of all these maps; else no answer. */
    List<ReadReply> digests(Set<String> maps) {
        List<ReadReply> found = new ArrayList<>(1);
        for (ReadReply.Digests root : digests) {
            if (maps.contains(root.map())) {
                found.add(root);
            }
        }
        return found.size() == maps.size() ? found : List.of();
    }

    /** What the replica would answer now. To who is told of all changes since, as with {@link Head}, it leaves no gap. */
    public Optional<SharedChunk> find(Set<String> maps, Cursor from) {
        for (SharedChunk chunk : chunks) {
            if (chunk.answers(maps, from)) {
                return Optional.of(chunk);
            }
        }
        return Optional.empty();
    }
}

package io.topgun.node.partition;

import io.topgun.node.cluster.ClusterMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * The digests of a replica's maps, for a sibling that compares: none if all are equal, else a run of those that may differ, in the order of names.
 *
 * @param seq of the replica when it answered
 * @param frontierMs at which it was pruned
 * @param originMs see {@link LiveNotes#originToTell}
 * @param digest of all its maps together
 * @param more whether maps follow behind the last of these
 */
public record Roots(
        long tag, int partition, long seq, long frontierMs, long originMs, long digest, List<Root> roots, boolean more)
        implements ClusterMessage {
    public Roots {
        roots = List.copyOf(roots);
    }

    /** A map's digest at depth 0, and the number of its cells. */
    public record Root(String map, long digest, int size) {
        int approximateBytes() {
            return map.length() + 14;
        }
    }

    /** The digests of as many of the maps as there is room for, at least one. */
    static Roots of(int partition, PartitionState state, long originMs, PartitionReplica.ReadRoots read) {
        long[] buckets = state.bucketDigests();
        long digest = digest(buckets);
        List<Root> roots = new ArrayList<>();
        boolean more = false;
        if (digest != read.digest()) {
            long bytes = 0;
            for (String map : mayDiffer(state.maps(), buckets, read)) {
                if (bytes > read.bytesMax()) {
                    more = true;
                    break;
                }
                Root root = root(state, map);
                roots.add(root);
                bytes += root.approximateBytes();
            }
        }
        return new Roots(read.tag(), partition, state.seq(), state.frontierMs(), originMs, digest, roots, more);
    }

    private static List<String> mayDiffer(Set<String> maps, long[] own, PartitionReplica.ReadRoots read) {
        long[] theirs = read.buckets();
        IntPredicate differs = bucket -> theirs == null || theirs.length != own.length || theirs[bucket] != own[bucket];
        return maps.stream()
                .filter(map -> differs.test(Slices.bucket(map)))
                .filter(map -> map.compareTo(read.after()) > 0)
                .sorted()
                .toList();
    }

    static Root root(PartitionState state, String map) {
        return new Root(map, state.digests(map, 0)[0], state.size(map));
    }

    /** Digest of all maps of a state, from those of their buckets; equal exactly if the states have the same cells. */
    static long digest(long[] buckets) {
        return Arrays.stream(buckets).reduce(0, (a, b) -> a ^ b);
    }
}

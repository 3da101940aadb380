package io.topgun.node.placement;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.Awaited;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Roster;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Who had each partition live when the cluster was last whole. After a stop of all nodes, or the loss of many, a partition goes on from
 * what they have: other disks may have an older copy, from before it was moved.
 */
final class Holders {
    private final Supplier<Optional<Roster>> roster;
    /** The addresses of new disks. They may have been given some copies by the time that a later roster is told, which still counts on them. */
    private final Set<String> cameEmpty = new HashSet<>();
    /** Never changed once it is here. */
    private volatile Map<String, Replicas> last;
    /** Whether that is of this run: what a disk remembers may be older than what nodes do that are still to come. */
    private volatile boolean isSeen;

    private boolean isBehind;

    /** @param roster which counts until this node has seen for itself; none while a later one is still to be told */
    Holders(Supplier<Optional<Roster>> roster) {
        this.roster = roster;
        this.last = roster.get().orElse(Roster.NONE).had();
    }

    /** What each node had, by address. */
    Map<String, Replicas> last() {
        return last;
    }

    /** Takes note of who has what, if that is all; else of whose disk is lost, and of what others remember. */
    void observe(ClusterView view) {
        if (view.isComplete() && view.isLasting()) {
            Map<String, Replicas> now = new HashMap<>(last);
            now.replaceAll((address, had) -> Replicas.NONE);
            view.nodes().forEach(node -> now.put(node.id().address(), node.replicas()));
            last = now;
            isSeen = true;
            cameEmpty.clear();
            return;
        }
        if (view.isComplete() || view.nodes().size() > 1) { // before it joins, a node has not told what its disk has
            view.nodes().stream()
                    .filter(NodeInfo::hasNewDisk)
                    .forEach(node -> cameEmpty.add(node.id().address()));
        }
        Optional<Map<String, Replicas>> latest =
                isSeen ? Optional.of(last) : roster.get().map(Roster::had);
        Map<String, Replicas> now = new HashMap<>(latest.orElse(last));
        if (!now.isEmpty()) {
            cameEmpty.forEach(address -> now.put(address, Replicas.NONE));
        }
        last = now;
        isBehind = latest.isEmpty();
    }

    /** Whether another member knows better, and is about to tell. */
    boolean isBehind() {
        return isBehind && !isSeen;
    }

    /** Whether what a node has of a partition counts; of a node that is not remembered, as its address is new, all that is on its disk. */
    boolean had(NodeInfo node, int partition) {
        Replicas had = last.get(node.id().address());
        return had == null
                ? node.replicas().of(partition) == ReplicaState.STORED
                : had.of(partition) == ReplicaState.LIVE;
    }

    /** Whether one who had a partition is among these, and has it live. */
    boolean haveLive(int partition, List<NodeInfo> nodes) {
        return nodes.stream()
                .anyMatch(node -> node.replicas().of(partition) == ReplicaState.LIVE && had(node, partition));
    }

    /** Whether a node is remembered to have had no partition: what is on its disk is of before it was replaced. */
    boolean hadNothing(NodeInfo node) {
        return Replicas.NONE.equals(last.get(node.id().address()));
    }

    /** Whether it is sure that what a node has of a partition does not count. Safe to be asked from any thread. */
    boolean isOutdated(NodeInfo node, int partition) {
        return isSeen && !had(node, partition);
    }

    /** Those whose unread copy does not count, if there is one that does. Safe to be asked from any thread. */
    List<NodeInfo> superseded(int partition, ClusterView view) {
        List<NodeInfo> unread = view.nodes().stream()
                .filter(node -> !node.isLeaving() && node.replicas().of(partition) == ReplicaState.STORED)
                .toList();
        List<NodeInfo> older =
                unread.stream().filter(node -> !had(node, partition)).toList();
        return older.size() < unread.size() ? older : List.of();
    }

    /** Whom partitions wait for, with the time that is left to those that do. */
    Awaited awaited(ClusterView view, Function<BitSet, OptionalLong> leftMs) {
        int[] unbrought = IntStream.range(0, Partitions.COUNT)
                .filter(partition -> !isBrought(partition, view))
                .toArray();
        Map<String, Replicas> now = new HashMap<>();
        view.nodes().forEach(node -> now.put(node.id().address(), node.replicas()));
        BitSet waiting = new BitSet();
        Set<String> nodes = new TreeSet<>();
        last.forEach((address, had) -> {
            Replicas has = now.getOrDefault(address, had);
            for (int partition : unbrought) {
                if (had.of(partition) == ReplicaState.LIVE && has.of(partition) != ReplicaState.HANDED_OVER) {
                    waiting.set(partition);
                    nodes.add(NodeId.hostPort(address));
                }
            }
        });
        return waiting.isEmpty()
                ? Awaited.NOBODY
                : new Awaited(List.copyOf(nodes), waiting.cardinality(), leftMs.apply(waiting));
    }

    private boolean isBrought(int partition, ClusterView view) {
        return view.nodes().stream().anyMatch(node -> brings(node, partition));
    }

    /** Whether a node has a partition live, or soon will by itself, as one whose store takes no writes does though it leaves. */
    private boolean brings(NodeInfo node, int partition) {
        return switch (node.replicas().of(partition)) {
            case LIVE -> true;
            case RETURNING -> !node.hasFailed() || had(node, partition); // else it waits itself
            case HANDED_OVER -> false;
            case ABSENT, STORED, NEW -> (!node.isLeaving() || node.isFaulty()) && had(node, partition);
        };
    }

    /** How many had a partition. */
    int count(int partition) {
        int count = 0;
        for (Replicas had : last.values()) {
            count += had.of(partition) == ReplicaState.LIVE ? 1 : 0;
        }
        return count;
    }
}

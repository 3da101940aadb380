package io.topgun.node.hub;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Which nodes serve a partition, best first, as far as one node's view of the cluster tells. */
public final class Sources {
    private Sources() {}

    /**
     * The node to read a partition from: this one if it can, else the one so far while that is good, else one of the best.
     *
     * @param isHere whether this node's own replica is live
     * @param current from where it was read so far
     */
    static Optional<NodeId> reader(ClusterView view, int partition, boolean isHere, Optional<NodeId> current) {
        if (isHere) {
            return Optional.of(view.self());
        }
        return current.flatMap(view::node)
                .filter(node -> isLive(view, node, partition)
                        && !node.isLeaving()
                        && node.fault().isEmpty()) // or nothing that changes might come from there
                .or(() -> ranked(view, partition, ReplicaState.LIVE::equals).stream()
                        .findFirst())
                .map(NodeInfo::id);
    }

    /** Whether another node can be reached and its replica of a partition can be read. */
    public static boolean isLive(ClusterView view, NodeId node, int partition) {
        return view.node(node).filter(info -> isLive(view, info, partition)).isPresent();
    }

    private static boolean isLive(ClusterView view, NodeInfo node, int partition) {
        return !node.id().equals(view.self())
                && node.isReachable()
                && node.replicas().of(partition) == ReplicaState.LIVE;
    }

    /** How many other nodes that take writes have a partition live. */
    public static long liveWriters(ClusterView view, int partition) {
        return view.nodes().stream()
                .filter(node -> isLive(view, node, partition) && node.fault().isEmpty())
                .count();
    }

    /** The other nodes whose replica of a partition takes operations, in the order in which to try them. */
    public static List<NodeId> writers(ClusterView view, int partition) {
        return ranked(view, partition, ReplicaState::isRunning).stream()
                .map(NodeInfo::id)
                .toList();
    }

    /** Reachable others, those whose disks hang last: those that stay and take writes first, those that are live before the rest, and among equals each node another one first. */
    private static List<NodeInfo> ranked(ClusterView view, int partition, Predicate<ReplicaState> wanted) {
        List<NodeInfo> nodes = new ArrayList<>(2);
        for (NodeInfo node : view.nodes()) {
            if (!node.id().equals(view.self())
                    && node.isReachable()
                    && wanted.test(node.replicas().of(partition))) {
                nodes.add(node);
            }
        }
        if (nodes.size() < 2) {
            return nodes; // as for most partitions while a cluster starts, with each new view
        }
        nodes.sort(Comparator.comparing(NodeInfo::hangs) // who leaves serves until others do
                .thenComparing(NodeInfo::isLeaving)
                .thenComparing(node -> !node.fault().isEmpty())
                .thenComparing(node -> node.replicas().of(partition) != ReplicaState.LIVE)
                .thenComparingLong(node -> rank(view.self(), node.id(), partition)));
        return nodes;
    }

    /** Spreads the partitions that a node does not hold over those that do: the finalizer of SplitMix64 over all three. */
    private static long rank(NodeId self, NodeId node, int partition) {
        long z = ((long) self.hashCode() << 32 ^ node.hashCode()) + partition * 0x9e3779b97f4a7c15L;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}

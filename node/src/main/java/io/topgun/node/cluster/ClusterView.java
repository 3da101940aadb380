package io.topgun.node.cluster;

import io.topgun.crdt.Partitions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The cluster as one node sees it at one time.
 *
 * @param self the node that looks
 * @param nodes every member that has told of itself, and this node always, in the order of their ids
 * @param isComplete whether this node is a member, and every other one has told of itself
 * @param moving partitions of which a replica is being taken from a node that stays: it may still be live, and is not to be counted on
 * @param isKnownToLeave whether every other node that can be reached has told that it knows that this one leaves. Then none of them counts
 *     on it any more, and what they began while they did, a move or their own leaving, is in this view
 */
public record ClusterView(
        NodeId self, List<NodeInfo> nodes, boolean isComplete, Set<Integer> moving, boolean isKnownToLeave) {
    public ClusterView {
        nodes = List.copyOf(nodes);
        moving = Set.copyOf(moving);
    }

    /** A view in which nothing moves, and no news are on their way. */
    public ClusterView(NodeId self, List<NodeInfo> nodes, boolean isComplete) {
        this(
                self,
                nodes,
                isComplete,
                Set.of(),
                nodes.stream().anyMatch(node -> node.id().equals(self) && node.isLeaving()));
    }

    /** A view in which nobody is missing. */
    public ClusterView(NodeId self, List<NodeInfo> nodes) {
        this(self, nodes, true);
    }

    /** What the cluster knows of the node that looks. */
    public NodeInfo own() {
        return node(self).orElseThrow(() -> new IllegalStateException("a view without its own node: " + this));
    }

    public Optional<NodeInfo> node(NodeId id) {
        for (NodeInfo node : nodes) { // no stream: it is asked for each partition whenever a replica comes or goes
            if (node.id().equals(id)) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    /** The other nodes with the same store as this one: a copy of it, the original, or its own last run at another address. */
    public List<NodeInfo> twins() {
        long storeId = own().storeId();
        return nodes.stream()
                .filter(node -> !node.id().equals(self) && node.storeId() == storeId)
                .toList();
    }

    /** The other nodes that have the partition live, stay and can be reached. */
    public List<NodeInfo> heirs(int partition) {
        return nodes.stream()
                .filter(node -> !node.id().equals(self) && node.isReachable() && !node.isLeaving())
                .filter(node -> node.replicas().of(partition) == ReplicaState.LIVE)
                .toList();
    }

    /** The nodes that leave. */
    public Set<NodeId> leavers() {
        return nodes.stream().filter(NodeInfo::isLeaving).map(NodeInfo::id).collect(Collectors.toSet());
    }

    /** How many replicas of a partition are so on any node. */
    public int count(int partition, Predicate<ReplicaState> state) {
        int count = 0;
        for (NodeInfo node : nodes) {
            count += state.test(node.replicas().of(partition)) ? 1 : 0;
        }
        return count;
    }

    /** How many replicas of a partition are live on nodes that keep up, those that leave too. */
    public int keepingUp(int partition) {
        return (int) nodes.stream()
                .filter(node -> node.keepsUp() && node.replicas().of(partition) == ReplicaState.LIVE)
                .count();
    }

    /**
     * Whether some node's memory has no room for more entries. Shares are even, so the others will be full soon, or are given what it has.
     * Not of one whose disk has failed, or of another whose disk hangs: it takes no removals either, and what waits for that disk may be
     * what fills it. The own disk may be only slow, and go on taking entries.
     */
    public boolean isFull() {
        for (NodeInfo node : nodes) { // no stream: it is asked for each frame of operations
            if (node.isFull()
                    && !node.leavesWithBadDisk()
                    && (!node.hangs() || node.id().equals(self))) {
                return true;
            }
        }
        return false;
    }

    /** Whether there are other nodes for those of this one's clients that write. */
    public boolean othersTakeWrites() {
        return nodes.stream()
                .anyMatch(
                        node -> !node.id().equals(self) && node.isReachable() && !node.isLeaving() && !node.isFaulty());
    }

    /** How many nodes have a store that has not failed. */
    public long workingStores() {
        return nodes.stream().filter(node -> !node.hasFailed()).count();
    }

    /** Whether every partition is live somewhere. */
    public boolean isWhole() {
        return partitions(partition -> count(partition, ReplicaState.LIVE::equals) == 0) == 0;
    }

    /**
     * Whether every partition is live on a node that stays and answers. What nodes have that stop together is no memory of who had it; nor is
     * what one sees that ends beyond a cut, which would wait for the others at its next start as if it had handed over to them.
     */
    public boolean isLasting() {
        List<NodeInfo> staying = nodes.stream()
                .filter(node -> !node.isLeaving() && node.isReachable())
                .toList();
        return partitions(partition ->
                        staying.stream().noneMatch(node -> node.replicas().of(partition) == ReplicaState.LIVE))
                == 0;
    }

    /**
     * Whether the {@link Roster} is to be made of it. Of a node that is no member any more only if it leaves in order: the replicas of
     * one that is downed stop before its shutdown begins, and have handed nothing over.
     *
     * @param isDowned whether a shutdown has begun for that reason
     */
    public boolean isToBeRemembered(boolean isDowned) {
        return (isComplete || (own().isLeaving() && !isDowned)) && isLasting();
    }

    /** How many partitions this is true of. */
    public static int partitions(IntPredicate partition) {
        int count = 0;
        for (int p = 0; p < Partitions.COUNT; p++) {
            count += partition.test(p) ? 1 : 0;
        }
        return count;
    }

    /** How many partitions have a replica on the node that looks that is so. */
    public int own(Predicate<ReplicaState> state) {
        Replicas own = own().replicas();
        return partitions(partition -> state.test(own.of(partition)));
    }
}

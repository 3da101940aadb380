package io.topgun.node.cluster;

import io.topgun.crdt.Partitions;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * For which replicas the nodes have memory. If those who are left made all of a lost node's anew, whatever that takes, they would run out of
 * it together, and again at each start: a partition rather has a replica less.
 *
 * <p>Keys are dealt by their hash, so all replicas count the same.
 */
public final class Room {
    /** What a node takes of its heap without entries, and while it copies some. */
    private static final long BASE_BYTES = 64 << 20;

    /** One part in so many of what is usable is for second replicas only, or the cluster would have third ones and take no writes. */
    private static final int SPARE = 8;

    /** Heaps that are a share of the memory of equal machines differ by less than one part in so many. */
    private static final int ALIKE = 64;

    private final ClusterView view;
    private final Map<NodeId, Space> spaces = new HashMap<>();

    /**
     * What a node has room for.
     *
     * @param capacityMax the same with what is spare
     * @param taken the partitions that are in its heap, or will be
     */
    private record Space(int capacity, int capacityMax, BitSet taken) {
        int left() {
            return capacity - taken.cardinality();
        }

        boolean isFor(int partition, int limit) {
            return taken.get(partition) || taken.cardinality() < limit;
        }
    }

    /** By what the nodes have told. */
    public static Room of(ClusterView view) {
        return new Room(view, (node, partition) -> false);
    }

    /** @param isPlaced whether a node is given a partition, though it may not have told that yet */
    public Room(ClusterView view, BiPredicate<NodeInfo, Integer> isPlaced) {
        this.view = view;
        long mostBytes = view.nodes().stream()
                .mapToLong(node -> node.memory().replicaBytes())
                .max()
                .orElse(0);
        if (view.nodes().stream().anyMatch(node -> reckoned(unspared(node), mostBytes) < Partitions.COUNT)) {
            count(isPlaced);
        }
    }

    /** Whether each node has memory for all partitions, as in most clusters: then nothing is counted. */
    public boolean isAmple() {
        return spaces.isEmpty();
    }

    private static long unspared(NodeInfo node) {
        return node.memory().usableBytes() - node.memory().usableBytes() / SPARE;
    }

    private void count(BiPredicate<NodeInfo, Integer> isPlaced) {
        int[] live = view.nodes().stream().mapToInt(Room::live).toArray();
        long replicaBytes = replicaBytes(view.nodes(), live);
        for (NodeInfo node : view.nodes()) {
            BitSet taken = new BitSet();
            for (int partition = 0; partition < Partitions.COUNT; partition++) {
                ReplicaState state = node.replicas().of(partition);
                // What may be on this disk only is read whatever it takes.
                taken.set(
                        partition, state.isRunning() || state == ReplicaState.STORED || isPlaced.test(node, partition));
            }
            long usableBytes = node.memory().usableBytes();
            int shown = Math.max(node.memory().held(), shown(node, view.nodes(), live));
            int capacity = Math.max(shown, reckoned(unspared(node), replicaBytes));
            spaces.put(node.id(), new Space(capacity, Math.max(shown, reckoned(usableBytes, replicaBytes)), taken));
        }
    }

    private static int live(NodeInfo node) {
        return ClusterView.partitions(partition -> node.replicas().of(partition) == ReplicaState.LIVE);
    }

    private static long replicaBytes(List<NodeInfo> nodes, int[] live) {
        long bytes = 0;
        int replicas = 0;
        for (int i = 0; i < live.length; i++) {
            long each = nodes.get(i).memory().replicaBytes();
            int weight = each == 0 ? 0 : Math.max(1, live[i]); // one that starts tells of its last run
            bytes += each * weight;
            replicas += weight;
        }
        return replicas == 0 ? 0 : bytes / replicas;
    }

    private static int reckoned(long heapBytes, long replicaBytes) {
        return heapBytes == 0 || replicaBytes == 0
                ? Partitions.COUNT
                : Math.clamp((heapBytes - BASE_BYTES) / replicaBytes, 0, Partitions.COUNT);
    }

    /** Whether a heap is no greater than another, or hardly. */
    static boolean isNoMore(long bytes, long thanBytes) {
        return bytes <= thanBytes + thanBytes / ALIKE;
    }

    /**
     * What others hold that are not full, nor known to have more heap, this one can: so one that takes the place of a lost one gets as much.
     * The median, or each that got a few too many would raise the limit of all.
     */
    private static int shown(NodeInfo node, List<NodeInfo> nodes, int[] live) {
        int[] others = IntStream.range(0, live.length)
                .filter(i -> live[i] > 0
                        && !nodes.get(i).isFull()
                        && !nodes.get(i).id().equals(node.id()))
                .filter(i -> isNoMore(
                        nodes.get(i).memory().usableBytes(), node.memory().usableBytes()))
                .map(i -> live[i])
                .sorted()
                .toArray();
        return others.length == 0 ? 0 : others[(others.length - 1) / 2];
    }

    private Space space(NodeInfo node) {
        return Objects.requireNonNull(spaces.get(node.id()));
    }

    /** For how many replicas a node of the view has memory; {@link Partitions#COUNT} at most. */
    public int capacity(NodeInfo node) {
        return isAmple() ? Partitions.COUNT : space(node).capacity();
    }

    /** Whether a node of the view has a partition, or memory for it. */
    public boolean isFor(NodeInfo node, int partition) {
        return isAmple() || space(node).isFor(partition, capacity(node));
    }

    /**
     * Whether a partition can do without a replica for which there is no memory: a node whose disk has failed has it live, and stays. Else,
     * where all disks were full, the first node that is started again would get all partitions.
     */
    public boolean canWait(int partition) {
        return view.nodes().stream()
                .anyMatch(node -> node.hasFailed() && node.replicas().of(partition) == ReplicaState.LIVE);
    }

    /** Counts up to so many more replicas of a partition on some nodes: where it is counted already, then where most is left. */
    public void take(int partition, int count, List<NodeInfo> nodes) {
        take(partition, count, nodes, Space::capacity);
    }

    /** The same for replicas without which no write is replicated: they may have what is spare. */
    public void takeUrgently(int partition, int count, List<NodeInfo> nodes) {
        take(partition, count, nodes, Space::capacityMax);
    }

    private void take(int partition, int count, List<NodeInfo> nodes, ToIntFunction<Space> limit) {
        if (isAmple() || count <= 0) {
            return;
        }
        nodes.stream()
                .map(this::space)
                .filter(space -> space.isFor(partition, limit.applyAsInt(space)))
                .sorted(Comparator.comparing((Space space) -> !space.taken().get(partition))
                        .thenComparingInt(space -> -space.left()))
                .limit(count)
                .toList()
                .forEach(space -> space.taken().set(partition));
    }

    /** The partitions that would have more replicas, up to so many, if the nodes that stay had more memory; ascending. */
    public List<Integer> lackedBy(int replicas) {
        if (isAmple()) {
            return List.of();
        }
        List<NodeInfo> staying =
                view.nodes().stream().filter(node -> !node.isLeaving()).toList();
        return IntStream.range(0, Partitions.COUNT)
                .filter(partition ->
                        staying.stream().filter(node -> isFor(node, partition)).count()
                                < Math.min(replicas, staying.size()))
                .boxed()
                .toList();
    }
}

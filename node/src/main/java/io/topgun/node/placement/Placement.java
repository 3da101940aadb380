package io.topgun.node.placement;

import io.topgun.crdt.Murmur3;
import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ReplicaState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/**
 * The rule by which slots find nodes: siblings never share a node, each node takes the slots that rank it highest up to its even
 * share, and what is placed stays until a node holds more than that share.
 *
 * <p>Ranks are rendezvous hashes (Thaler and Ravishankar 1998), the even share bounds them (Mirrokni et al. 2018, consistent hashing
 * with bounded loads): so a node that comes or goes moves about what it must, and no node holds more than another.
 */
final class Placement {
    private final int replicationFactor;
    private final ToIntFunction<String> besides;
    private final ToIntFunction<String> capacity;
    private final Set<String> closed;
    private final Set<String> lagging;

    /**
     * The rule for some number of replicas per partition.
     *
     * @param replicationFactor replicas of each partition, where there are as many nodes
     * @param besides how many slots a node has besides those that the rule is shown, of other partitions
     * @param capacity for how many slots a node has memory: none moves to it beyond that, nor is placed there while another node has some
     * @param closed nodes that are to take no more for now, as where a disk hangs: the same holds for them
     * @param lagging nodes whose replicas are behind though they are live: the last but one that keeps up is not taken from beside them
     */
    Placement(
            int replicationFactor,
            ToIntFunction<String> besides,
            ToIntFunction<String> capacity,
            Set<String> closed,
            Set<String> lagging) {
        if (replicationFactor < 1) {
            throw new IllegalArgumentException("Replication factor " + replicationFactor);
        }
        this.replicationFactor = replicationFactor;
        this.besides = besides;
        this.capacity = capacity;
        this.closed = closed;
        this.lagging = lagging;
    }

    /**
     * The node for a slot that none holds; none if a sibling is on every node.
     *
     * @param copies what the nodes have of the partition: one that may have what nobody else has is preferred, then one that others had,
     *     while its node has no more than its share or nobody has the partition live
     */
    Optional<String> home(Slot slot, Map<String, Set<Slot>> held, Map<String, ReplicaState> copies) {
        Share share = share(held.size());
        boolean isLive = copies.containsValue(ReplicaState.LIVE);
        // Then as Room counts them, or those that only small nodes can take would find these full.
        boolean isTight = held.keySet().stream().anyMatch(node -> capacity.applyAsInt(node) < share.most());
        return held.entrySet().stream()
                .filter(node -> !holds(node.getValue(), slot.partition()))
                // A coordinator may not know the last slots of the one before it, and two replicas would write one
                // journal.
                .filter(node ->
                        !copies.getOrDefault(node.getKey(), ReplicaState.ABSENT).isRunning())
                .max(Comparator.<Map.Entry<String, Set<Slot>>>comparingInt(node -> switch (copies.getOrDefault(
                                node.getKey(), ReplicaState.ABSENT)) {
                            case STORED -> 2;
                            case HANDED_OVER -> !isLive || (share.hasRoom(size(node)) && canStart(node)) ? 1 : 0;
                            default -> 0;
                        })
                        .thenComparing(this::canStart)
                        .thenComparingDouble(node -> isTight ? memoryLeft(node) : Math.min(1, memoryLeft(node)))
                        .thenComparingInt(node -> share.need(size(node)))
                        .thenComparingLong(node -> rank(node.getKey(), slot.partition())))
                .map(Map.Entry::getKey);
    }

    /**
     * Slots to give up, where a partition has more than it shall: each by the node that holds most.
     *
     * @param moving slots that are on their way already
     * @param allLive whether every replica that a partition has is live
     * @param ended slots whose replicas have handed over, of which sharding may have lost the news: these go first, or another would go
     *     and be started again for ever
     * @param movesMax slots on their way at most
     */
    Set<Slot> surplus(
            Map<String, Set<Slot>> held, Set<Slot> moving, IntPredicate allLive, Set<Slot> ended, int movesMax) {
        int[] siblings = new int[Partitions.COUNT];
        held.values().forEach(slots -> slots.forEach(slot -> siblings[slot.partition()]++));
        Map<String, Integer> sizes = sizes(held);
        Set<Integer> touched = new HashSet<>();
        moving.forEach(slot -> touched.add(slot.partition()));
        Set<Slot> surplus = new HashSet<>();
        for (int partition = 0; partition < siblings.length; partition++) {
            if (siblings[partition] > replicationFactor
                    && moving.size() + surplus.size() < movesMax
                    && !touched.contains(partition)
                    && allLive.test(partition)) {
                Map.Entry<String, Slot> going = firstToGo(partition, held, ended, sizes);
                if (ended.contains(going.getValue()) || mayGo(going.getKey(), partition, held)) {
                    surplus.add(going.getValue());
                    sizes.merge(going.getKey(), -1, Integer::sum);
                }
            }
        }
        return surplus;
    }

    /** Whether a partition can do without its replica on a node: beside one that lags, no write is replicated by a single other. */
    private boolean mayGo(String from, int partition, Map<String, Set<Slot>> held) {
        if (lagging.isEmpty() || lagging.contains(from)) {
            return true;
        }
        List<String> others = held.entrySet().stream()
                .filter(node -> !node.getKey().equals(from) && holds(node.getValue(), partition))
                .map(Map.Entry::getKey)
                .toList();
        long keepingUp = others.stream().filter(node -> !lagging.contains(node)).count();
        return keepingUp >= Math.min(2, others.size());
    }

    /** Which node gives up which slot of a partition: first one that has too little memory; among equally full ones the one that ranks it lowest. */
    private Map.Entry<String, Slot> firstToGo(
            int partition, Map<String, Set<Slot>> held, Set<Slot> ended, Map<String, Integer> sizes) {
        Map<String, Slot> siblings = new HashMap<>();
        held.forEach((node, slots) ->
                slots.stream().filter(slot -> slot.partition() == partition).forEach(slot -> siblings.put(node, slot)));
        return Collections.max(
                siblings.entrySet(),
                Comparator.comparing((Map.Entry<String, Slot> node) -> ended.contains(node.getValue()))
                        .thenComparing(
                                node -> sizes.getOrDefault(node.getKey(), 0) > capacity.applyAsInt(node.getKey()))
                        .thenComparingInt(node -> sizes.getOrDefault(node.getKey(), 0))
                        .thenComparingLong(node -> -rank(node.getKey(), partition)));
    }

    /**
     * Slots to take from nodes with more than their share, each with the node that needs it; one sibling of a partition at a time.
     *
     * @param moving slots that are on their way already
     * @param allLive whether every replica that a partition has is live
     * @param movesMax slots on their way at most
     */
    Map<Slot, String> moves(Map<String, Set<Slot>> held, Set<Slot> moving, IntPredicate allLive, int movesMax) {
        Map<Slot, String> moves = moves(held, moving, allLive, movesMax, 0);
        return moves.isEmpty() ? moves(held, moving, allLive, movesMax, -1) : moves;
    }

    /** Moves to nodes that need a slot more than {@code above}. */
    private Map<Slot, String> moves(
            Map<String, Set<Slot>> held, Set<Slot> moving, IntPredicate allLive, int movesMax, int above) {
        Share share = share(held.size());
        Map<String, Integer> sizes = sizes(held);
        Set<Integer> touched = new HashSet<>();
        moving.forEach(slot -> touched.add(slot.partition()));
        Map<Slot, String> moves = new HashMap<>();
        Set<String> givers = new HashSet<>(held.keySet());
        Map<String, Iterator<Slot>> offers = new HashMap<>();
        while (!givers.isEmpty() && moving.size() + moves.size() < movesMax) {
            // Always the fullest: one after the other, the last would be left with too many, for those before it.
            String from = Collections.max(givers, Comparator.comparingInt(node -> sizes.getOrDefault(node, 0)));
            int need = Math.max(above, share.need(sizes.getOrDefault(from, 0) - 1));
            if (sizes.values().stream().noneMatch(size -> share.need(size) > need)) {
                break; // as it is nearly always, and this is asked every second
            }
            Iterator<Slot> offer = offers.computeIfAbsent(
                    from,
                    node -> byRank(node, held.getOrDefault(node, Set.of())).iterator());
            if (!offer.hasNext()) {
                givers.remove(from);
                continue;
            }
            Slot slot = offer.next();
            if (!touched.contains(slot.partition())
                    && allLive.test(slot.partition())
                    && mayGo(from, slot.partition(), held)) {
                home(slot.partition(), held, sizes, share, need).ifPresent(to -> {
                    moves.put(slot, to);
                    touched.add(slot.partition());
                    sizes.merge(from, -1, Integer::sum);
                    sizes.merge(to, 1, Integer::sum);
                });
            }
        }
        return moves;
    }

    /** The node that needs a slot of this partition more than one that needs it this much. */
    private Optional<String> home(
            int partition, Map<String, Set<Slot>> held, Map<String, Integer> sizes, Share share, int need) {
        return held.entrySet().stream()
                .filter(node -> !holds(node.getValue(), partition))
                .map(Map.Entry::getKey)
                .filter(node -> share.need(sizes.getOrDefault(node, 0)) > need)
                .filter(node -> sizes.getOrDefault(node, 0) < capacity.applyAsInt(node) && !closed.contains(node))
                .max(Comparator.<String>comparingInt(node -> share.need(sizes.getOrDefault(node, 0)))
                        .thenComparingLong(node -> rank(node, partition)));
    }

    /** The slots that rank their node lowest first: those are the ones that will rank another one high. */
    private static List<Slot> byRank(String node, Set<Slot> slots) {
        List<Slot> sorted = new ArrayList<>(slots);
        sorted.sort(Comparator.comparingLong((Slot slot) -> rank(node, slot.partition()))
                .thenComparingInt(Slot::replica));
        return sorted;
    }

    /** Whether no sibling of the slot is there, and it would start. */
    boolean mayHold(Slot slot, String node, Map<String, Set<Slot>> held) {
        return !holds(held.getOrDefault(node, Set.of()), slot.partition()) && !closed.contains(node);
    }

    private static boolean holds(Set<Slot> slots, int partition) {
        return slots.stream().anyMatch(slot -> slot.partition() == partition);
    }

    private int size(Map.Entry<String, Set<Slot>> node) {
        return node.getValue().size() + besides.applyAsInt(node.getKey());
    }

    private boolean canStart(Map.Entry<String, Set<Slot>> node) {
        return memoryLeft(node) > 0 && !closed.contains(node.getKey());
    }

    /** For how many more slots; below 0 by which part of its capacity it has too many, as what is spare goes by that. */
    private double memoryLeft(Map.Entry<String, Set<Slot>> node) {
        int slots = capacity.applyAsInt(node.getKey());
        int left = slots - size(node);
        return left > 0 ? left : (left - 1.0) / (slots + 1);
    }

    private Map<String, Integer> sizes(Map<String, Set<Slot>> held) {
        Map<String, Integer> sizes = new HashMap<>();
        held.entrySet().forEach(node -> sizes.put(node.getKey(), size(node)));
        return sizes;
    }

    private Share share(int nodes) {
        int slots = Partitions.COUNT * Math.min(replicationFactor, nodes);
        return nodes == 0 ? new Share(0, 0) : new Share(Math.floorDiv(slots, nodes), Math.ceilDiv(slots, nodes));
    }

    /** A node's even share of all slots, which need not be whole. */
    private record Share(int least, int most) {
        /** How much a node with so many slots needs another: above 0 it lacks some, 0 it may take one, below 0 it has enough. */
        int need(int size) {
            return size < least ? 1 : Math.min(0, most - 1 - size);
        }

        /** Whether a node with so many slots may have one more. */
        boolean hasRoom(int size) {
            return size < most;
        }
    }

    private static long rank(String node, int partition) {
        return Murmur3.hash(partition + " " + node);
    }
}

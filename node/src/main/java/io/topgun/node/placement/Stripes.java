package io.topgun.node.placement;

import io.topgun.crdt.Partitions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The partitions dealt out to several shard coordinators, and what these know of each other.
 *
 * <p>A coordinator places one slot at a time and waits for a majority each time, so several place as many times more. Siblings are of one
 * stripe, whose coordinator keeps them apart by itself. Only even shares need all of them; they run on one node, the oldest.
 */
final class Stripes {
    private final int count;
    private final Consumer<Set<Integer>> tellMoving;
    /** How many slots each node has or is about to have, by stripe. */
    private final Map<Integer, Map<String, Integer>> loads = new HashMap<>();

    private Set<Integer> moving = Set.of();

    /**
     * So many stripes.
     *
     * @param tellMoving told of the partitions of all stripes that lose a replica by a move, when these change
     */
    Stripes(int count, Consumer<Set<Integer>> tellMoving) {
        if (count < 1 || count > Partitions.COUNT) {
            throw new IllegalArgumentException(count + " stripes");
        }
        this.count = count;
        this.tellMoving = tellMoving;
    }

    int count() {
        return count;
    }

    /** The number of a partition's stripe, of so many. */
    static int of(int partition, int count) {
        return partition % count;
    }

    Stripe stripe(int number) {
        return new Stripe(number);
    }

    /** Does something once the decision under way, if there is one, has told what it moves. */
    void afterDecision(Runnable action) {
        synchronized (loads) {
            action.run();
        }
    }

    /** The part of one coordinator. What it reads of the others and tells them, it does {@link #inTurn}. */
    final class Stripe {
        private final int number;

        private Stripe(int number) {
            this.number = number;
        }

        IntStream partitions() {
            return IntStream.iterate(number, partition -> partition < Partitions.COUNT, partition -> partition + count);
        }

        /** Its part of what is allowed to all together. */
        int partOf(int all) {
            return Math.ceilDiv(all, count);
        }

        /** Decides while no other does: each would fill the same room. */
        <T> T inTurn(Supplier<T> decision) {
            synchronized (loads) {
                return decision.get();
            }
        }

        /** Whether all others have told what they hold, as they have a second after they began on this node. */
        boolean knowsOthers() {
            return IntStream.range(0, count).allMatch(other -> other == number || loads.containsKey(other));
        }

        /** How many slots of other stripes a node has or is about to have. */
        int ofOthers(String node) {
            int slots = 0;
            for (Map.Entry<Integer, Map<String, Integer>> load : loads.entrySet()) {
                slots += load.getKey() == number ? 0 : load.getValue().getOrDefault(node, 0);
            }
            return slots;
        }

        /** These are the slots that the nodes have or are about to have. */
        void holds(Map<String, Set<Slot>> held) {
            Map<String, Integer> load = new HashMap<>();
            held.forEach((node, slots) -> load.put(node, slots.size()));
            loads.put(number, load);
        }

        /** These of its partitions lose a replica by a move. */
        void moves(Set<Integer> partitions) {
            Set<Integer> all = new HashSet<>(partitions);
            moving.stream().filter(partition -> of(partition, count) != number).forEach(all::add);
            if (!all.equals(moving)) {
                moving = all;
                tellMoving.accept(all);
            }
        }
    }
}

package io.topgun.node.cluster;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.topgun.crdt.Partitions;
import java.util.Objects;
import java.util.Set;

/**
 * What a node tells the others of itself.
 *
 * @param info all of it but whether it can be reached, which is for the others to say
 * @param slots the number of the replica slot of every partition that it runs, a dash where it runs none
 * @param moving see {@link ClusterView#moving}; none but of the node that coordinates the slots
 * @param leavers the nodes of which it knows that they leave; every move that it began before it knew is in {@code moving}, or over
 * @param roster see {@link Roster#toTell}
 * @param failingLinks the nodes to which its link {@linkplain Links#isFailing is failing}
 */
record Told(
        NodeInfo info,
        String slots,
        Set<Integer> moving,
        @JsonSetter(nulls = Nulls.AS_EMPTY) Set<NodeId> leavers,
        Roster roster,
        @JsonSetter(nulls = Nulls.AS_EMPTY) Set<NodeId> failingLinks)
        implements ClusterMessage {
    /** Of a partition of which no slot runs. */
    static final int NO_SLOT = -1;

    private static final char NONE = '-';

    Told {
        if (slots.length() != Partitions.COUNT) {
            throw new IllegalArgumentException("Slots of " + slots.length() + " partitions");
        }
        moving = Set.copyOf(moving);
        leavers = Set.copyOf(leavers);
        failingLinks = Set.copyOf(failingLinks);
        roster = Objects.requireNonNullElse(roster, Roster.NONE); // as an earlier version tells it
    }

    static Told of(NodeInfo info) {
        return new Told(info, String.valueOf(NONE).repeat(Partitions.COUNT), Set.of(), Set.of(), Roster.NONE, Set.of());
    }

    Told with(int partition, ReplicaState state) {
        return with(info.with(info.replicas().with(partition, state)));
    }

    Told with(int partition, int slot) {
        StringBuilder changed = new StringBuilder(slots);
        changed.setCharAt(partition, slot == NO_SLOT ? NONE : Character.forDigit(slot, Character.MAX_RADIX));
        return new Told(info, changed.toString(), moving, leavers, roster, failingLinks);
    }

    Told with(NodeInfo changed) {
        return new Told(changed, slots, moving, leavers, roster, failingLinks);
    }

    Told with(Roster changed) {
        return new Told(info, slots, moving, leavers, changed, failingLinks);
    }

    Told moving(Set<Integer> partitions) {
        return new Told(info, slots, partitions, leavers, roster, failingLinks);
    }

    Told knowsLeavers(Set<NodeId> nodes) {
        return new Told(info, slots, moving, nodes, roster, failingLinks);
    }

    Told failingLinks(Set<NodeId> nodes) {
        return new Told(info, slots, moving, leavers, roster, nodes);
    }

    /** The slot of the partition that it runs, -1 if it runs none. */
    int slot(int partition) {
        return Character.digit(slots.charAt(partition), Character.MAX_RADIX);
    }
}

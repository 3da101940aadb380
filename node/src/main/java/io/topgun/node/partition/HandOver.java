package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a replica that stops sees that its heirs, the live replicas on nodes that stay, have all that anybody relies on it for.
 *
 * <p>Their positions in its log do not tell that: what it was shipped it does not ship on, and who shipped it may be lost before anybody
 * else got it. So it acknowledges no more, and has each of them compare digests with it.
 */
final class HandOver {
    private final int partition;
    private final ReplicaPorts ports;
    private final LiveNotes notes;

    /** Up to which change each heir has everything. */
    private final Map<NodeId, Long> compared = new HashMap<>();

    /** Up to which change somebody may rely on what is here. */
    private long owedSeq;

    private boolean isBegun;
    private boolean wasLive;

    HandOver(int partition, ReplicaPorts ports, LiveNotes notes) {
        this.partition = partition;
        this.ports = ports;
        this.notes = notes;
    }

    /**
     * @param isLive of a replica that is not, heirs take nothing that may be stale: its disk is to be read again, and if it has such it is
     *     never {@link #isDone done}
     */
    void begin(PartitionState state, boolean isLive) {
        wasLive = isLive;
        isBegun = true;
        owedSeq = state.seenSeq();
        ask(state);
    }

    boolean isBegun() {
        return isBegun;
    }

    /** Lets a sibling rely on what is here now; false if none may any more. Where all stop at once they still need each other. */
    boolean acknowledge(PartitionState state) {
        if (isBegun && !heirs().isEmpty()) {
            return false;
        }
        owedSeq = state.seenSeq();
        return true;
    }

    /** Tells a sibling that hands over that all is here that it had behind a change; not while this does, too, or each might go for the other. */
    void inherited(NodeId from, long seq, PartitionState state) {
        if (acknowledge(state)) {
            ports.peers().tell(from, partition, new Replication.Compared(self(), seq));
        }
    }

    /** Asks the heirs that may lack something; again, as a question or its answer may be lost. */
    void ask(PartitionState state) {
        if (isBegun) {
            heirs().forEach(heir -> ask(heir, state));
        }
    }

    /** An heir has compared; it is asked again if more is owed by now. */
    void on(Replication.Compared answer, PartitionState state) {
        if (isBegun) {
            compared.merge(answer.who(), answer.seq(), Math::max);
            ask(answer.who(), state);
        }
    }

    private void ask(NodeId heir, PartitionState state) {
        if (!hasAll(heir, state)) {
            ports.peers().tell(heir, partition, new Replication.Compare(self()));
        }
    }

    /** Whether every heir has everything: one alone may die before the others have looked for it there. */
    boolean isDone(PartitionState state) {
        return isBegun && heirs().stream().allMatch(heir -> hasAll(heir, state));
    }

    /**
     * Ends it, and gives what to note: that nobody has to read what is left here, if an heir has everything. Of a node that leaves, whose disk may be
     * deleted next, if all have; one that stays would be given the partition again and again while an heir does not answer, and is
     * {@linkplain LocalReplicas#takeSoleHeirs told} on whom it can count.
     */
    List<Event> end(PartitionState state) {
        NodeInfo own = ports.directory().view().own();
        long storeId = own.storeId();
        boolean isNoted = state.isBlank() || state.handedOverIn() == storeId;
        Set<NodeId> having =
                heirs().stream().filter(heir -> hasAll(heir, state)).collect(Collectors.toSet());
        List<NodeInfo> lacking = lacking(state);
        boolean isDispensable = !isNoted
                && wasLive
                && ports.storeFault().get().isEmpty()
                && !having.isEmpty()
                && (!own.isLeaving() || lacking.stream().allMatch(NodeInfo::isLeaving));
        if (!isDispensable) {
            return List.of();
        }
        if (!lacking.isEmpty()) {
            ports.replicas().noteSoleHeirs(partition, having);
        }
        return Stream.concat(notes.last(state).stream(), Stream.of(new Event.HandedOver(storeId)))
                .toList();
    }

    /** The live ones that have not told that they have all. One that is silent is no heir and not waited for, but the others may be one disk alone. */
    private List<NodeInfo> lacking(PartitionState state) {
        return ports.directory().view().nodes().stream()
                .filter(node -> !node.id().equals(self()) && node.replicas().of(partition) == ReplicaState.LIVE)
                .filter(node -> !hasAll(node.id(), state))
                .toList();
    }

    private boolean hasAll(NodeId heir, PartitionState state) {
        return state.isBlank() || compared.getOrDefault(heir, 0L) >= owedSeq;
    }

    private NodeId self() {
        return ports.directory().view().self();
    }

    private List<NodeId> heirs() {
        return ports.directory().view().heirs(partition).stream()
                .map(NodeInfo::id)
                .toList();
    }
}

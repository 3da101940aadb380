package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How a replica that stops sees that its heirs, the live replicas on nodes that stay, have all that it has.
 *
 * <p>Their positions in its log do not tell that: what it was shipped it does not ship on, and who shipped it may be lost before anybody
 * else got it. So it takes no more, and has each of them compare digests with it.
 */
final class HandOver {
    private final int partition;
    private final ReplicaPorts ports;

    /** Up to which change each heir has everything. */
    private final Map<NodeId, Long> compared = new HashMap<>();

    private boolean isBegun;

    HandOver(int partition, ReplicaPorts ports) {
        this.partition = partition;
        this.ports = ports;
    }

    void begin(PartitionState state) {
        isBegun = true;
        ask(state);
    }

    boolean isBegun() {
        return isBegun;
    }

    /** Whether the replica takes no more of its siblings' logs. Where all stop at once they still need each other. */
    boolean isSealed() {
        return isBegun && !heirs().isEmpty();
    }

    /** Asks the heirs that may lack something; again, as a question or its answer may be lost. */
    void ask(PartitionState state) {
        if (isBegun) {
            heirs().forEach(heir -> ask(heir, state));
        }
    }

    /** An heir has compared; it is asked again if more has come here since. */
    void on(Replication.Compared answer, PartitionState state) {
        if (isBegun) {
            compared.merge(answer.who(), answer.seq(), Math::max);
            ask(answer.who(), state);
        }
    }

    private void ask(NodeId heir, PartitionState state) {
        if (!hasAll(heir, state)) {
            NodeId self = ports.directory().view().self();
            ports.peers().tell(heir, partition, new Replication.Compare(self));
        }
    }

    /** Whether every heir has everything: one alone may die before the others have looked for it there. */
    boolean isDone(PartitionState state) {
        return isBegun && heirs().stream().allMatch(heir -> hasAll(heir, state));
    }

    /** What to note at the end: that nobody has to read what is left here, if an heir has everything. */
    List<Event> lastNote(PartitionState state) {
        long storeId = ports.directory().view().own().storeId();
        boolean isNoted = state.isBlank() || state.isHandedOver(storeId);
        boolean isDispensable = !isNoted
                && ports.storeFault().get().isEmpty()
                && heirs().stream().anyMatch(heir -> hasAll(heir, state));
        return isDispensable ? List.of(new Event.HandedOver(storeId)) : List.of();
    }

    private boolean hasAll(NodeId heir, PartitionState state) {
        return state.isBlank() || compared.getOrDefault(heir, 0L) >= state.seenSeq();
    }

    private List<NodeId> heirs() {
        return ports.directory().view().heirs(partition).stream()
                .map(NodeInfo::id)
                .toList();
    }
}

package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.KnownNodes;
import java.util.function.BooleanSupplier;

/** The nodes that this one has seen in its cluster and not seen leave: those that were given up may go on as a cluster of their own. */
final class Census {
    private final KnownNodes known = new KnownNodes();

    private final BooleanSupplier isSettled;

    /** @param isSettled whether this node's replicas have been settled once: before that it may wait for nodes that it has not seen in this run */
    Census(BooleanSupplier isSettled) {
        this.isSettled = isSettled;
    }

    synchronized void note(ClusterView view) {
        known.see(view);
    }

    /** Whether more than half of them are in a view, so that no other cluster can say so of itself. */
    synchronized boolean isMajority(ClusterView view) {
        note(view);
        return isSettled.getAsBoolean()
                && view.nodes().stream().filter(node -> !node.isLeaving()).count() > known.lost();
    }
}

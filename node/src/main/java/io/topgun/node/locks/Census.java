package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeInfo;
import java.util.HashSet;
import java.util.Set;

/** The nodes that this one has seen in its cluster and not seen leave: those that were given up may go on as a cluster of their own. */
final class Census {
    private final Set<String> addresses = new HashSet<>();

    synchronized void note(ClusterView view) {
        for (NodeInfo node : view.nodes()) {
            if (node.isLeaving()) {
                addresses.remove(node.id().address());
            } else {
                addresses.add(node.id().address());
            }
        }
    }

    /** Whether more than half of them are in a view, so that no other cluster can say so of itself. */
    synchronized boolean isMajority(ClusterView view) {
        note(view);
        return 2 * view.nodes().stream().filter(node -> !node.isLeaving()).count() > addresses.size();
    }
}

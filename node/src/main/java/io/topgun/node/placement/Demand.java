package io.topgun.node.placement;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.ReplicaState;
import java.util.HashMap;
import java.util.Map;

/** What a coordinator asks before it gives a slot a home, from a thread of its own. */
interface Demand {
    /**
     * Whether a partition is to get another replica now.
     *
     * @param isAsked whether that was decided before; it holds no more once all are gone that the replica was to read from, as it would be
     *     live with nothing, or something old
     */
    boolean isWanted(int partition, ClusterView now, boolean isAsked);

    /** What the nodes have of a partition, by address, as it is to count for {@link Placement#home}. */
    default Map<String, ReplicaState> copies(int partition, ClusterView now) {
        Map<String, ReplicaState> copies = new HashMap<>();
        now.nodes()
                .forEach(node -> copies.put(node.id().address(), node.replicas().of(partition)));
        return copies;
    }
}

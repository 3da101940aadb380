package io.topgun.node.partition;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Another node that has a partition, running or on its disk; one that cannot be reached may still have what others lack.
 *
 * @param hangs whether it waits for its disk, and ships nothing meanwhile
 * @param isBehind whether its store has failed while that of this node went on: it takes nothing any more, and lacks what came since
 */
record Sibling(
        NodeId id,
        long storeId,
        long incarnation,
        ReplicaState state,
        boolean isReachable,
        boolean hangs,
        boolean isBehind) {
    /** All of a partition, each partition beginning with another: who asks the first for much asks them all. */
    static List<Sibling> of(ClusterView view, int partition) {
        List<Sibling> siblings = new ArrayList<>();
        NodeInfo own = view.own();
        for (NodeInfo node : view.nodes()) {
            ReplicaState state = node.replicas().of(partition);
            if (state != ReplicaState.ABSENT && !node.id().equals(view.self())) {
                siblings.add(new Sibling(
                        node.id(),
                        node.storeId(),
                        node.incarnation(),
                        state,
                        node.isReachable(),
                        node.hangs(),
                        node.hasFailedBefore(own)));
            }
        }
        Collections.rotate(siblings, partition);
        return siblings;
    }

    boolean isRunning() {
        return isReachable && state.isRunning();
    }

    boolean isLive() {
        return isReachable && state == ReplicaState.LIVE;
    }
}

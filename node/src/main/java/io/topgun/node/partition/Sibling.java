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
 */
record Sibling(
        NodeId id,
        long storeId,
        long incarnation,
        ReplicaState state,
        boolean isReachable,
        boolean hangs,
        Store store) {
    /** One that has failed takes nothing any more. */
    enum Store {
        WORKS,
        /** While that of this node went on: it lacks what has come since. */
        FAILED_BEFORE,
        FAILED_LATER;

        static Store of(NodeInfo node, NodeInfo own) {
            if (node.failedMs() == 0) {
                return WORKS;
            }
            return node.hasFailedBefore(own) ? FAILED_BEFORE : FAILED_LATER;
        }
    }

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
                        Store.of(node, own)));
            }
        }
        Collections.rotate(siblings, partition);
        return siblings;
    }

    boolean isRunning() {
        return isReachable && state.isRunning();
    }

    boolean isBehind() {
        return store == Store.FAILED_BEFORE;
    }

    boolean isLive() {
        return isReachable && state == ReplicaState.LIVE;
    }
}

package io.topgun.node.partition;

import io.topgun.node.cluster.ReplicaState;
import java.time.Duration;

/** What a replica has found on its disk. */
enum Recovered {
    NOTHING,
    /** It began with nothing, and has not caught up with anybody since. */
    PART,
    /**
     * The partition as it was longer ago than the retention, with entries that others may have removed, and forgotten that; or what a backup
     * has of one that had moved to other nodes before.
     */
    OLD_COPY,
    COPY;

    static Recovered of(PartitionState state, long storeId, long nowMs, Duration retention) {
        if (state.isBlank()) {
            return NOTHING;
        }
        if (state.isCopying()) {
            return PART;
        }
        boolean isRestoredLeftover = state.handedOverIn() != 0 && state.handedOverIn() != storeId;
        boolean isOld = state.liveMs() > 0 && nowMs - state.liveMs() > retention.toMillis();
        return isRestoredLeftover || isOld ? OLD_COPY : COPY;
    }

    /** What the replica is until it is live. */
    ReplicaState state() {
        return this == NOTHING || this == PART ? ReplicaState.NEW : ReplicaState.RETURNING;
    }
}

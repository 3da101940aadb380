package io.topgun.node.partition;

import com.typesafe.config.Config;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.Limits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Settings of every replica.
 *
 * @param batchOpsMax operations that one event carries at most, about
 * @param inboxOpsMax operations that wait for one replica at most; more are refused as overloaded
 * @param snapshotEveryEvents events between two incremental snapshots, on average over the partitions
 * @param snapshotEveryBytes bytes of events between two incremental snapshots at most, on average over the partitions
 * @param tombstoneRetention age at which tombstones and the like are pruned
 * @param frontierEvery how often a replica looks whether there are such
 * @param replication how replicas keep each other up
 * @param limits of what clients may make of an entry
 */
public record ReplicaSettings(
        int batchOpsMax,
        int inboxOpsMax,
        int snapshotEveryEvents,
        long snapshotEveryBytes,
        Duration tombstoneRetention,
        Duration frontierEvery,
        ReplicationSettings replication,
        Limits limits) {
    public ReplicaSettings {
        if (Math.min(Math.min(batchOpsMax, inboxOpsMax), Math.min(snapshotEveryEvents, snapshotEveryBytes)) < 1) {
            throw new IllegalArgumentException(
                    "topgun.replica: batch-ops-max, inbox-ops-max, snapshot-every-events and snapshot-every-bytes are 1 or more");
        }
        if (!tombstoneRetention.isPositive() || !frontierEvery.isPositive()) {
            throw new IllegalArgumentException(
                    "topgun.replica: tombstone-retention and frontier-every are longer than nothing");
        }
    }

    /**
     * Events between two incremental snapshots of a partition. From half to one and a half
     * of the setting: partitions that are written to alike would else all be saved at the same time.
     */
    int snapshotEveryEvents(int partition) {
        return Math.clamp(spread(snapshotEveryEvents, partition), 1, Integer.MAX_VALUE);
    }

    /** Bytes of events behind the last snapshot of a partition, at which the next one is due; spread alike. */
    long snapshotEveryBytes(int partition) {
        return spread(snapshotEveryBytes, partition);
    }

    /**
     * How long behind its recovery a replica first looks at the frontier. Each that moves it copies all its unsaved rows for a snapshot,
     * and it moves at the same time for all: so they take turns over one period.
     */
    Duration firstFrontierLook(int partition) {
        return frontierEvery.plus(frontierEvery.multipliedBy(partition).dividedBy(Partitions.COUNT));
    }

    static long spread(long every, int partition) {
        return Math.max(1, every / 2 + every * partition / Partitions.COUNT);
    }

    /** The frontier at a time: in steps of a tenth of the retention, so that all replicas of a partition choose the same ones. */
    public long frontierMs(long nowMs) {
        long stepMs = Math.max(1, tombstoneRetention.toMillis() / 10);
        return Math.floorDiv(nowMs - tombstoneRetention.toMillis(), stepMs) * stepMs;
    }

    /** Up to where the frontier may move within one of its steps from this time on. */
    long oldMs(long nowMs) {
        return nowMs - tombstoneRetention.toMillis() / 10 * 9;
    }

    /** The settings in the section {@code topgun.replica}, beside these of the whole node. */
    public static ReplicaSettings of(Config replica, Duration recoveryTimeout, Limits limits) {
        Duration retention = replica.getDuration("tombstone-retention");
        return new ReplicaSettings(
                replica.getInt("batch-ops-max"),
                replica.getInt("inbox-ops-max"),
                replica.getInt("snapshot-every-events"),
                replica.getBytes("snapshot-every-bytes"),
                retention,
                Collections.min(List.of(replica.getDuration("frontier-every"), retention.dividedBy(10))),
                ReplicationSettings.of(replica.getConfig("replication"), retention, recoveryTimeout),
                limits);
    }
}

package io.topgun.node.partition;

import com.typesafe.config.Config;
import io.topgun.node.settings.NodeSettings;
import java.time.Duration;

/**
 * Settings of how the replicas of a partition keep each other up.
 *
 * @param replicateTimeout how long an operation waits for another replica before it is answered with the level it has
 * @param handOverTimeout how long a replica that stops waits until the others have everything
 * @param askAgain after which time a question to a sibling that has no answer is asked again
 * @param compareEvery how often a replica compares digests with its siblings, about
 * @param shipmentBytes size of what a sibling is sent at a time, about
 * @param tailBytesMax size of the changes that are kept in memory for siblings that are behind
 * @param retention how long what was removed is remembered
 * @param recoveryTimeout how long a new replica waits for one that had the partition and went before it was copied
 */
public record ReplicationSettings(
        Duration replicateTimeout,
        Duration handOverTimeout,
        Duration askAgain,
        Duration compareEvery,
        int shipmentBytes,
        int tailBytesMax,
        Duration retention,
        Duration recoveryTimeout) {
    private static final int LOOKING_GROUPS = 4;
    /** With fewer, as by a retention of seconds, {@link LiveNotes} would take the time between two for one in which the replica was halted. */
    private static final int LOOKS_FOR_A_NOTE = 4;

    public ReplicationSettings {
        boolean allPositive = replicateTimeout.isPositive()
                && handOverTimeout.isPositive()
                && askAgain.isPositive()
                && compareEvery.isPositive()
                && Math.min(shipmentBytes, tailBytesMax) > 0;
        if (!allPositive) {
            throw new IllegalArgumentException("topgun.replica.replication: times and sizes are more than nothing");
        }
    }

    /**
     * How long until a replica looks again whether an answer is missing, or a comparison due. The replicas of a node do so in a few
     * groups: what many ask at the same moment goes in one parcel and wakes each node once.
     *
     * @param nowMs of the clock that all replicas of the node have
     */
    Duration untilLook(int partition, long nowMs) {
        long forNotesMs = LiveNotes.everyMs(retention) / LOOKS_FOR_A_NOTE;
        long everyMs = Math.max(LOOKING_GROUPS, Math.min(askAgain.toMillis() * 2 / 5, forNotesMs));
        long phaseMs = everyMs * (partition % LOOKING_GROUPS) / LOOKING_GROUPS;
        return Duration.ofMillis(everyMs - Math.floorMod(nowMs - phaseMs, everyMs));
    }

    /** How much a replica would rather be shipped again at its next start than write an event to spare that. */
    long unsavedBytesMax() {
        return shipmentBytes / 64;
    }

    /** From a half to one and a half of the setting: the first comparison hashes all entries, and writes would wait for every partition's. */
    long compareEveryMs(int partition) {
        return ReplicaSettings.spread(compareEvery.toMillis(), partition);
    }

    /** The settings in the section {@code topgun.replica.replication}, beside those of the replica and the cluster. */
    static ReplicationSettings of(Config replication, Duration retention, Duration recoveryTimeout) {
        return new ReplicationSettings(
                replication.getDuration("replicate-timeout"),
                replication.getDuration("hand-over-timeout"),
                replication.getDuration("ask-again"),
                replication.getDuration("compare-every"),
                NodeSettings.bytes(replication, "shipment-bytes"),
                NodeSettings.bytes(replication, "tail-bytes-max"),
                retention,
                recoveryTimeout);
    }
}

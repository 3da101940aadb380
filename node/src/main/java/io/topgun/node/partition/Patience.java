package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import java.util.function.ToLongFunction;

/**
 * How long a replica waits for a sibling's answer. Each question is answered, and all replicas of a node share its links: so the time that
 * an answer waits for the link does not count.
 *
 * @param againMs after which a question is asked again where the link is free
 * @param recoveryMs how long a new replica waits for the live sibling that went before it had all
 * @param delayMs of the link to a node, as {@link Peers#delay}
 */
record Patience(long againMs, long recoveryMs, ToLongFunction<NodeId> delayMs) {
    private static final int TIMES_MAX = 12;
    private static final int DOUBLINGS_MAX = 3;

    static Patience of(ReplicationSettings settings, Peers peers) {
        return new Patience(
                settings.askAgain().toMillis(),
                settings.recoveryTimeout().toMillis(),
                to -> peers.delay(to).ms());
    }

    long delayMs(Sibling sibling) {
        return delayMs.applyAsLong(sibling.id());
    }

    /** Whether a question that has had no answer for this time, or its answer, was lost. */
    boolean isLost(NodeId asked, long waitedMs) {
        return waitedMs >= againMs && waitedMs - againMs >= delayMs.applyAsLong(asked);
    }

    /** Whether the link to a sibling is not behind, or by less than an answer may take anyway. */
    boolean isFree(Sibling sibling) {
        return delayMs(sibling) < againMs;
    }

    /**
     * Whether who waits for a link had better turn to a sibling whose link is free. That may be so only because nothing is asked there, so
     * he waits twice as long for each of the first three times that he has given one up, or no answer might ever arrive.
     */
    boolean isSpent(long waitedMs, int turns) {
        return waitedMs >= (TIMES_MAX * againMs) << Math.min(turns, DOUBLINGS_MAX);
    }
}

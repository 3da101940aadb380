package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * How long a replica waits for a sibling's answer. Each question is answered, and all replicas of a node share its links: so the time that
 * an answer waits for the link does not count.
 *
 * @param againMs after which a question is asked again where the link is free
 * @param delayMs of the link to a node, as {@link Peers#delayMs}
 */
record Patience(long againMs, ToLongFunction<NodeId> delayMs) {
    private static final int TIMES_MAX = 12;

    /** Whether a question that has had no answer for this time, or its answer, was lost. */
    boolean isLost(NodeId asked, long waitedMs) {
        return waitedMs >= againMs && waitedMs - againMs >= delayMs.applyAsLong(asked);
    }

    /** Whether who waits for a link had better turn to another sibling. Not where it is his own that is narrow: all are behind then. */
    boolean isBetterElsewhere(NodeId asked, long waitedMs, List<Sibling> siblings) {
        return waitedMs >= TIMES_MAX * againMs
                && siblings.stream()
                        .anyMatch(one ->
                                one.isLive() && !one.id().equals(asked) && delayMs.applyAsLong(one.id()) < againMs);
    }
}

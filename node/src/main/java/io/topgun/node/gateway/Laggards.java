package io.topgun.node.gateway;

import java.util.HashMap;
import java.util.Map;

/**
 * Nodes that have let operations wait so long that a sibling got them too, until they have answered the latest that they were sent.
 *
 * <p>What a sibling has answered is done for its client, who sends more, but still lies in the queue to the first node, and no count of
 * operations in flight bounds that. So such a node is spared, as by a circuit breaker, but for one try in each pause: the latest may be lost.
 */
final class Laggards {
    private final long pauseMs;
    private final Map<Long, Latest> owed = new HashMap<>();

    private record Latest(long tag, long sentMs, boolean isLagging) {}

    Laggards(long pauseMs) {
        this.pauseMs = pauseMs;
    }

    void sent(long node, long tag, long nowMs) {
        Latest before = owed.get(node);
        owed.put(node, new Latest(tag, nowMs, before != null && before.isLagging()));
    }

    void answered(long node, long tag) {
        owed.computeIfPresent(node, (same, latest) -> latest.tag() == tag ? null : latest);
    }

    /** An answer has not come in time. Where that to the latest has, nothing lies in the queue. */
    void late(long node) {
        owed.computeIfPresent(node, (same, latest) -> new Latest(latest.tag(), latest.sentMs(), true));
    }

    /** Whether another should be asked, if there is one. */
    boolean isSpared(long node, long nowMs) {
        Latest latest = owed.get(node);
        return latest != null && latest.isLagging() && nowMs - latest.sentMs() < pauseMs;
    }
}

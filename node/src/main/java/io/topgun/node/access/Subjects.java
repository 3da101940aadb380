package io.topgun.node.access;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many connections each subject (RFC 7519, 4.1.2) has to this node. What one connection can make a node hold is bounded, but large. Safe on any thread.
 */
final class Subjects {
    private static final Logger LOG = LoggerFactory.getLogger(Subjects.class);
    private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int connectionsMax;
    private final Map<String, Integer> connections = new HashMap<>();
    private long warnedNanos = System.nanoTime() - WARN_EVERY_NANOS;

    Subjects(int connectionsMax) {
        this.connectionsMax = connectionsMax;
    }

    /** Counts one more; false if the subject has as many as it may. */
    synchronized boolean enter(String subject) {
        if (connections.getOrDefault(subject, 0) < connectionsMax) {
            connections.merge(subject, 1, Integer::sum);
            return true;
        }
        if (System.nanoTime() - warnedNanos >= WARN_EVERY_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn("The subject {} has all {} of topgun.auth.jwt.connections-max", subject, connectionsMax);
        }
        return false;
    }

    synchronized void leave(String subject) {
        connections.computeIfPresent(subject, (same, count) -> count == 1 ? null : count - 1);
    }
}

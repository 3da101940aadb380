package io.topgun.node.gateway;

import io.topgun.node.access.Access;
import io.topgun.protocol.Limits;
import java.time.Duration;

/**
 * Settings of every session.
 *
 * @param limits the protocol's limits, told to clients
 * @param access who may come in, and what they may do
 * @param frameBytes size at which an outgoing frame is closed
 * @param chunkBytes size at which a snapshot chunk is cut
 * @param outboxBytesMax waiting live changes of one session at most
 * @param inflightOpsMax operations of one session that are not yet acknowledged at most; past it the socket is not read
 * @param readsMax questions of one session to replicas at a time, besides peeks
 * @param helloTimeout how long a new connection may be silent
 * @param idleTimeout how long a greeted one may
 */
public record SessionSettings(
        Limits limits,
        Access access,
        int frameBytes,
        int chunkBytes,
        int outboxBytesMax,
        int inflightOpsMax,
        int readsMax,
        Duration helloTimeout,
        Duration idleTimeout) {
    public SessionSettings {
        int least = Math.min(Math.min(frameBytes, chunkBytes), Math.min(outboxBytesMax, inflightOpsMax));
        if (Math.min(least, readsMax) < 1 || !helloTimeout.isPositive() || !idleTimeout.isPositive()) {
            throw new IllegalArgumentException(
                    "topgun.session: sizes and counts are 1 or more, timeouts longer than nothing");
        }
    }
}

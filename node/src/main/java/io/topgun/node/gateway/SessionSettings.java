package io.topgun.node.gateway;

import com.typesafe.config.Config;
import io.topgun.node.access.Access;
import io.topgun.node.settings.NodeSettings;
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
 * @param compresses whether frames may be compressed for clients that take such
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
        boolean compresses,
        Duration helloTimeout,
        Duration idleTimeout) {
    public SessionSettings {
        int least = Math.min(Math.min(frameBytes, chunkBytes), Math.min(outboxBytesMax, inflightOpsMax));
        if (Math.min(least, readsMax) < 1 || !helloTimeout.isPositive() || !idleTimeout.isPositive()) {
            throw new IllegalArgumentException(
                    "topgun.session: sizes and counts are 1 or more, timeouts longer than nothing");
        }
    }

    /** The settings in the section {@code topgun.session}. */
    public static SessionSettings of(Config session, Limits limits, Access access) {
        boolean isAuto = session.getString("compression").equals("auto");
        return new SessionSettings(
                limits,
                access,
                NodeSettings.bytes(session, "frame-bytes"),
                NodeSettings.bytes(session, "chunk-bytes"),
                NodeSettings.bytes(session, "outbox-bytes-max"),
                session.getInt("inflight-ops-max"),
                session.getInt("reads-max"),
                isAuto ? !access.hasRules() : session.getBoolean("compression"),
                session.getDuration("hello-timeout"),
                session.getDuration("idle-timeout"));
    }
}

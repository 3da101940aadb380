package io.topgun.node.hub;

import java.util.List;

/**
 * How often a hub tells its subscribers: at once, until it hands out frames far faster than sockets take them. More frames would then only
 * meet in front of the event loops, and cost each subscriber its own time; what waits here is gathered once for all.
 *
 * <p>A leaky bucket, as the virtual scheduling algorithm of ITU-T I.371.
 */
final class Throttle {
    /** A third of what an event loop takes to write one. */
    private static final long FRAME_NS = 4_000;
    /** Some three times what the hub and a session take for each map of a frame. */
    private static final long MAP_NS = 500;
    /** A wait may take a tick of the scheduler, so a burst passes that has no more than would go in that time. */
    private static final long BURST_MS = 20;

    private static final long WAIT_MS_MAX = 100;
    private static final long NS_PER_MS = 1_000_000;

    private final long frameNs;
    private long emptyAtNs = Long.MIN_VALUE;

    Throttle(int eventLoops) {
        frameNs = FRAME_NS / eventLoops;
    }

    /** What could not wait makes the next wait no longer than it would by itself. */
    void told(List<Interests.Audience> audiences, long nowMs) {
        long burstEndNs = (nowMs + BURST_MS) * NS_PER_MS;
        long atNs = Math.clamp(emptyAtNs, nowMs * NS_PER_MS, burstEndNs);
        for (Interests.Audience audience : audiences) {
            atNs += audience.subscribers().size() * (frameNs + audience.maps().size() * MAP_NS);
        }
        emptyAtNs = Math.min(atNs, burstEndNs + WAIT_MS_MAX * NS_PER_MS);
    }

    /** Until more should be told; 0 if at once. */
    long waitMs(long nowMs) {
        return Math.max(0, emptyAtNs / NS_PER_MS - nowMs - BURST_MS);
    }
}

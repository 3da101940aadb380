package io.topgun.node.clock;

import java.util.Optional;

/**
 * Judges a wall clock by the time that passes and by what was written. Writes win by their time, so a node with a wrong clock would
 * refuse good ones, have clients stamp them anew with the wrong time, and drop tombstones too early.
 *
 * <p>It knows a clock that has changed, and one that was wrong from the start where another node tells the time. Judging is cheap and safe
 * for use by threads; one at a time follows and compares.
 */
final class ClockGuard {
    /** For how long a clock that had not stepped is doubted on the word of another node: longer than that takes to restart. */
    private static final long DOUBTED_MS = 60_000;

    private final long stepMaxMs;
    private final long behindMaxMs;
    /** Wall clock less steady time when they were last found in step. */
    private volatile long offsetMs;

    private volatile boolean isTold;
    private Optional<Doubt> doubt = Optional.empty();

    /** The offset to go back to, and the steady time at which. */
    private record Doubt(long offsetMs, long untilMs) {}

    ClockGuard(ClockSettings settings, long wallMs, long steadyMs) {
        stepMaxMs = settings.stepMax().toMillis();
        behindMaxMs = settings.behindMax().toMillis();
        offsetMs = wallMs - steadyMs;
    }

    /** What is wrong with the wall clock, in words; empty if nothing is. */
    Optional<String> fault(long wallMs, long steadyMs, long newestMs) {
        if (hasStepped(wallMs, steadyMs)) {
            String by = isTold ? "it differs from that of another node by " : "it stepped by ";
            return Optional.of(NodeClock.OUT_OF_BOUNDS + by + step(wallMs, steadyMs) / 1000 + " s, more than "
                    + stepMaxMs / 1000 + " s");
        }
        if (isBehind(wallMs, newestMs)) {
            return Optional.of(NodeClock.OUT_OF_BOUNDS + "it is " + (newestMs - wallMs) / 1000
                    + " s behind the newest write, more than " + behindMaxMs / 1000 + " s");
        }
        return Optional.empty();
    }

    /** Whether a time is out of bounds by what was written. */
    boolean isBehind(long ms, long newestMs) {
        return newestMs - ms > behindMaxMs;
    }

    /** Follows a clock that drifts or is slewed; one that stepped too far is expected back where it was. */
    void follow(long wallMs, long steadyMs) {
        if (!hasStepped(wallMs, steadyMs)) {
            offsetMs = wallMs - steadyMs;
            isTold = false;
            doubt = Optional.empty();
        } else if (doubt.isPresent() && steadyMs >= doubt.get().untilMs()) {
            offsetMs = doubt.get().offsetMs();
            isTold = false;
            doubt = Optional.empty();
        }
    }

    /**
     * A node that has run for longer says that it is this time. The clock counts as right if it agrees, though it has stepped; else as one that
     * has stepped away from that: for good if it starts or has stepped, else for a while.
     */
    void compare(long otherMs, long wallMs, long steadyMs, boolean isStarting) {
        isTold = Math.abs(wallMs - otherMs) > stepMaxMs;
        boolean isForAWhile = isTold && !isStarting && (doubt.isPresent() || !hasStepped(wallMs, steadyMs));
        long ownMs = doubt.map(Doubt::offsetMs).orElse(offsetMs);
        doubt = isForAWhile ? Optional.of(new Doubt(ownMs, steadyMs + DOUBTED_MS)) : Optional.empty();
        if (isTold || hasStepped(wallMs, steadyMs)) {
            offsetMs = (isTold ? otherMs : wallMs) - steadyMs;
        }
    }

    /** Whether another node was last believed rather than the wall clock. */
    boolean isTold() {
        return isTold;
    }

    /** The wall clock; while it has stepped, what it would be without that step. */
    long trustedMs(long wallMs, long steadyMs) {
        return hasStepped(wallMs, steadyMs) ? steadyMs + offsetMs : wallMs;
    }

    /** Whether it is out of bounds by a step. */
    boolean hasStepped(long wallMs, long steadyMs) {
        return Math.abs(step(wallMs, steadyMs)) > stepMaxMs;
    }

    private long step(long wallMs, long steadyMs) {
        return wallMs - steadyMs - offsetMs;
    }
}

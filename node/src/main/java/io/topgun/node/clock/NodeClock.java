package io.topgun.node.clock;

import io.topgun.crdt.Stamp;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's wall clock, watched. */
public final class NodeClock {
    /** What each {@link #fault} begins with. Other nodes know it by that, also those of another version. */
    public static final String OUT_OF_BOUNDS = "the clock is out of bounds: ";

    private static final Logger LOG = LoggerFactory.getLogger(NodeClock.class);

    private final LongSupplier wallMs;
    private final LongSupplier steadyMs;
    private final ClockGuard guard;
    private final long bornMs;
    private final AtomicLong newestMs = new AtomicLong();
    private boolean wasTrusted = true;

    /**
     * A clock that is right now.
     *
     * @param steadyMs time that passes, whatever is done to the wall clock
     */
    public NodeClock(ClockSettings settings, LongSupplier wallMs, LongSupplier steadyMs) {
        this.wallMs = wallMs;
        this.steadyMs = steadyMs;
        this.bornMs = steadyMs.getAsLong();
        this.guard = new ClockGuard(settings, wallMs.getAsLong(), steadyMs.getAsLong());
    }

    /** The system's clock. */
    public static NodeClock system(ClockSettings settings) {
        return new NodeClock(settings, System::currentTimeMillis, new SteadyTime());
    }

    /** Time that passes while the machine is awake. */
    public static long awakeMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Milliseconds since 1970 to tell clients, who set their clocks by it: a step that is out of bounds does not show. */
    public long nowMs() {
        return guard.trustedMs(wallMs.getAsLong(), steadyMs.getAsLong());
    }

    /**
     * The same for one client, which says that it is this time; not safe for threads. While its writes wait for this clock, that does not set
     * it back: the time told may be the wrong one, also the one from before a step, as behind a pause of the machine. The client would stamp
     * what waits anew, to be over or lose against older writes once it is taken.
     *
     * @param othersTakeWrites whether those of this node's clients go to others when its clock has stepped
     */
    public LongSupplier forClient(long clientMs, BooleanSupplier othersTakeWrites) {
        return new LongSupplier() {
            private long offsetMs = clientMs - steadyMs.getAsLong();

            @Override
            public long getAsLong() {
                long atMs = steadyMs.getAsLong();
                long toldMs = nowMs();
                if (fault().isPresent() && !(hasStepped() && othersTakeWrites.getAsBoolean())) {
                    toldMs = Math.clamp(atMs + offsetMs, toldMs, Stamp.MS_MAX);
                }
                offsetMs = toldMs - atMs;
                return toldMs;
            }
        };
    }

    /** For how long the node has run; 0 while its clock cannot be trusted, as it has no say then. */
    public long ageMs() {
        return fault().isPresent() ? 0 : runMs();
    }

    private long runMs() {
        return steadyMs.getAsLong() - bornMs;
    }

    /**
     * Another node, which has run for so long, has just said that it is this time. Of two that disagree the older one is right: who joins a
     * cluster with a wrong clock would else have its writes win everywhere, and all others take theirs for the one that is behind.
     *
     * <p>Only a node that starts, or has no clock to trust, takes the time from another: one clock that is found wrong later must not stop all.
     * Who was told that it is wrong believes any that can be trusted, for the one that told it may have been the wrong one, and mended since.
     * Who was only behind what was written believes for as long as it is told: the other one may have drifted ahead, and be gone.
     */
    public synchronized void compare(long otherMs, long otherAgeMs, boolean isStarting) {
        if ((isStarting || fault().isPresent()) && otherAgeMs > (guard.isTold() ? 0 : runMs())) {
            guard.compare(otherMs, wallMs.getAsLong(), steadyMs.getAsLong(), isStarting);
        }
    }

    /** Something of this time was written. */
    public void observe(long ms) {
        if (ms > newestMs.get()) {
            newestMs.accumulateAndGet(ms, Math::max);
        }
    }

    /** The newest time that something was written at: what is old is told by it as well, not by a clock alone that may have jumped. */
    public long newestMs() {
        return newestMs.get();
    }

    /** Why nothing may be written by this clock, in words; empty while it can be trusted. */
    public Optional<String> fault() {
        return guard.fault(wallMs.getAsLong(), steadyMs.getAsLong(), newestMs.get());
    }

    /** Whether the wall clock has stepped out of bounds: nothing may be written by it, but nothing is wrong with the time told. */
    public boolean hasStepped() {
        return guard.hasStepped(wallMs.getAsLong(), steadyMs.getAsLong()) && !guard.isBehind(nowMs(), newestMs.get());
    }

    /** Once a second: follows slow drift, and says in the log when the clock can no longer be trusted, and when it can again. */
    public synchronized void watch() {
        guard.follow(wallMs.getAsLong(), steadyMs.getAsLong());
        Optional<String> fault = fault();
        if (fault.isPresent() && wasTrusted) {
            LOG.error("This node takes no writes: {}", fault.get());
        } else if (fault.isEmpty() && !wasTrusted) {
            LOG.info("The clock is in bounds again: this node takes writes");
        }
        wasTrusted = fault.isEmpty();
    }
}

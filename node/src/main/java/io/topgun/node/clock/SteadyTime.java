package io.topgun.node.clock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Time that passes, in ms from an arbitrary origin, whatever is done to the wall clock. The time that a machine was suspended counts too,
 * which the JVM's own steady clock leaves out: Linux tells it. Elsewhere a wall clock that is suddenly ahead is taken for a machine that slept,
 * as laptops do all day, rather than for a wrong one.
 */
final class SteadyTime implements LongSupplier {
    private static final long READ_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long JUMP_MS = 1_000;

    private final Path uptime;
    private final LongSupplier wallMs;
    private final LongSupplier nanos;
    private final AtomicLong readAtNanos;
    private volatile long suspendedMs;
    /** The wall clock less the time awake when that was read. */
    private volatile long wallAheadMs;

    SteadyTime() {
        this(Path.of("/proc/uptime"), System::currentTimeMillis, System::nanoTime);
    }

    SteadyTime(Path uptime, LongSupplier wallMs, LongSupplier nanos) {
        this.uptime = uptime;
        this.wallMs = wallMs;
        this.nanos = nanos;
        this.readAtNanos = new AtomicLong(nanos.getAsLong());
        this.wallAheadMs = wallMs.getAsLong() - awakeMs();
        this.suspendedMs = suspendedMs(wallAheadMs);
    }

    @Override
    public long getAsLong() {
        long now = nanos.getAsLong();
        long readAt = readAtNanos.get();
        long awakeMs = TimeUnit.NANOSECONDS.toMillis(now);
        long aheadMs = wallMs.getAsLong() - awakeMs;
        // By each thread that sees it: none may take a machine that has just woken for one whose clock has stepped.
        boolean hasJumped = Math.abs(aheadMs - wallAheadMs) > JUMP_MS;
        if (hasJumped || (now - readAt > READ_EVERY_NANOS && readAtNanos.compareAndSet(readAt, now))) {
            suspendedMs = suspendedMs(suspendedMs);
            wallAheadMs = aheadMs;
        }
        return awakeMs + suspendedMs;
    }

    private long awakeMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    private long suspendedMs(long before) {
        try {
            String text = Files.readString(uptime);
            return (long) (1000 * Double.parseDouble(text.substring(0, text.indexOf(' ')))) - awakeMs();
        } catch (IOException | RuntimeException e) {
            // A process that has no file left to open cannot read it for a while, and its clock did not step.
            return Files.exists(uptime) ? before : Math.max(before, wallMs.getAsLong() - awakeMs());
        }
    }
}

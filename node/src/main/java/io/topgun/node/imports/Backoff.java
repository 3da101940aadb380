package io.topgun.node.imports;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;

/** Waiting times that double, each drawn from half its bound up to it so that many who wait do not return at once. */
final class Backoff {
    private final long leastNanos;
    private final long mostNanos;
    private long boundNanos;
    private long untilNanos = System.nanoTime();
    private OptionalLong firstNanos = OptionalLong.empty();
    private long lastNanos;

    Backoff(Duration least, Duration most) {
        leastNanos = least.toNanos();
        mostNanos = most.toNanos();
        boundNanos = leastNanos;
    }

    boolean isOver() {
        return System.nanoTime() - untilNanos >= 0;
    }

    /** Begins to wait, longer than the last time; changes nothing while it waits already. */
    void start() {
        if (isOver()) {
            lastNanos = System.nanoTime();
            firstNanos = OptionalLong.of(firstNanos.orElse(lastNanos));
            untilNanos = lastNanos + ThreadLocalRandom.current().nextLong(boundNanos / 2, boundNanos);
            boundNanos = Math.min(mostNanos, boundNanos * 2);
        }
    }

    /** Whether the last wait began so much later than the first one behind a reset. */
    boolean hasLasted(Duration time) {
        return lastNanos - firstNanos.orElse(lastNanos) > time.toNanos();
    }

    void reset() {
        firstNanos = OptionalLong.empty();
        boundNanos = leastNanos;
    }
}

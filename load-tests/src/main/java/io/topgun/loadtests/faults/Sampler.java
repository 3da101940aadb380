package io.topgun.loadtests.faults;

import java.util.Optional;
import java.util.OptionalInt;

/** Looks again and again how many replicas the partitions have live. */
final class Sampler {
    private static final int EVERY_MS = 200;
    /** Where the number is only told: to be asked five times a second makes a start a seventh longer. */
    private static final int SELDOM_MS = 3_000;

    private final Grid grid;
    private final int everyMs;
    private final Thread thread;
    private volatile Optional<RuntimeException> failure = Optional.empty();
    private int samples;
    private int least = Integer.MAX_VALUE;

    Sampler(Grid grid, boolean isJudged) {
        this.grid = grid;
        this.everyMs = isJudged ? EVERY_MS : SELDOM_MS;
        this.thread = Thread.ofVirtual().start(this::sample);
    }

    private void sample() {
        try {
            while (true) {
                OptionalInt now = grid.leastLive();
                if (now.isPresent()) {
                    add(now.getAsInt());
                }
                Thread.sleep(everyMs);
            }
        } catch (InterruptedException e) {
            // ended
        } catch (RuntimeException e) {
            failure = Optional.of(e);
        }
    }

    private synchronized void add(int live) {
        samples++;
        least = Math.min(least, live);
    }

    /** Stops looking; the least number of live replicas that was seen, empty if no node told. */
    OptionalInt end() throws InterruptedException {
        thread.interrupt();
        thread.join();
        if (failure.isPresent()) {
            throw new IllegalStateException("Live replicas were not counted to the end", failure.get());
        }
        synchronized (this) {
            return samples == 0 ? OptionalInt.empty() : OptionalInt.of(least);
        }
    }

    /** What was seen, in words. */
    synchronized String seen() {
        return samples == 0
                ? "no node told how many replicas are live"
                : "at least %d live replicas of every partition in %d samples".formatted(least, samples);
    }
}

package io.topgun.loadtests.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Who held which lock, and when: one at a time may have it, and each has a greater fence than all before. For use by many threads. */
final class Holds {
    private final Map<String, NavigableMap<Long, Span>> byLock = new HashMap<>();
    private final List<String> twice = new ArrayList<>();
    private long given;
    private long lastNanos = System.nanoTime();
    private long longestNanos;

    /**
     * A time during which somebody was sure to hold a lock.
     *
     * @param holder whose it is, another one each time
     * @param fromNanos a moment behind the first answer that it is held
     * @param untilNanos a moment in front of the question that was answered so last
     */
    record Span(String holder, long fromNanos, long untilNanos) {}

    /** What is known of a hold by now. */
    synchronized void held(String lock, long fence, Span span) {
        Span before = byLock.computeIfAbsent(lock, none -> new TreeMap<>()).put(fence, span);
        if (before == null) {
            time();
            given++;
            notifyAll();
        } else if (!before.holder().equals(span.holder())) {
            twice.add("lock: " + lock + " was given to " + before.holder() + " and " + span.holder()
                    + " with the fence " + fence);
        }
    }

    private void time() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
    }

    /** Begins to time how long no lock is given. */
    synchronized void listen() {
        lastNanos = System.nanoTime();
        longestNanos = 0;
    }

    synchronized long given() {
        return given;
    }

    /** The longest time since {@link #listen} in which none was given. */
    synchronized Duration longestSilence() {
        return Duration.ofNanos(Math.max(longestNanos, System.nanoTime() - lastNanos));
    }

    /** Waits until one more is given than now; false if time runs out. */
    synchronized boolean awaitOne(Duration atMost) throws InterruptedException {
        return awaitMore(this::given, atMost);
    }

    /** The same of one lock. */
    synchronized boolean awaitOne(String lock, Duration atMost) throws InterruptedException {
        return awaitMore(
                () -> byLock.getOrDefault(lock, Collections.emptyNavigableMap()).size(), atMost);
    }

    private synchronized boolean awaitMore(LongSupplier count, Duration atMost) throws InterruptedException {
        long before = count.getAsLong();
        long end = System.nanoTime() + atMost.toNanos();
        while (count.getAsLong() == before) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (leftMs <= 0) {
                return false;
            }
            wait(leftMs);
        }
        return true;
    }

    /** What is wrong. In the order of the fences each hold must have ended before the next one began. */
    synchronized List<String> faults() {
        List<String> faults = new ArrayList<>(twice);
        byLock.forEach((lock, spans) -> {
            Map.Entry<Long, Span> last = null;
            for (Map.Entry<Long, Span> next : spans.entrySet()) {
                if (last != null
                        && next.getValue().fromNanos() - last.getValue().untilNanos() < 0) {
                    faults.add("lock: " + lock + " was held as " + next + " before it was no more as " + last);
                }
                last = next;
            }
        });
        return faults;
    }
}

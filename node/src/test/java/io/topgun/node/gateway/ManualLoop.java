package io.topgun.node.gateway;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/** {@link Turns} whose clock and rounds a test has in hand. */
final class ManualLoop {
    final Turns turns;
    long nowMs;
    boolean isCrowded;
    private final Queue<Runnable> rounds = new ArrayDeque<>();

    ManualLoop(int roundBytes) {
        this(roundBytes, new AtomicLong());
    }

    ManualLoop(int roundBytes, AtomicLong lastBookedMs) {
        turns = new Turns(roundBytes, () -> isCrowded, lastBookedMs, () -> nowMs, (round, ms) -> rounds.add(round));
    }

    /** Runs the round that is due; false if none is. */
    boolean round() {
        boolean isDue = !rounds.isEmpty();
        if (isDue) {
            rounds.remove().run();
        }
        return isDue;
    }

    /** Nothing piles up any more, and a round is run. */
    void relieve() {
        isCrowded = false;
        round();
    }
}

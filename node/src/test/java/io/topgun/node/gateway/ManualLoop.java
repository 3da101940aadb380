package io.topgun.node.gateway;

import java.util.ArrayDeque;
import java.util.Queue;

/** {@link Turns} whose clock and rounds a test has in hand. */
final class ManualLoop {
    final Turns turns;
    long nowMs;
    boolean isCrowded;
    private final Queue<Runnable> rounds = new ArrayDeque<>();

    ManualLoop(int roundBytes) {
        turns = new Turns(
                roundBytes, LoopTurns.CROWDED_TURN_MS, () -> isCrowded, () -> nowMs, (round, ms) -> rounds.add(round));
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

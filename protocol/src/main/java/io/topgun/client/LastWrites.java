package io.topgun.client;

import java.util.function.LongSupplier;

/** What a client has written when it is to be closed, which has nowhere else to keep it. */
record LastWrites(Turns turns, Link link, Sender sender) {
    private static final long LOOK_AFTER_MS = 5;
    /** Of what was put off, or taken below the level wanted: its back-off may be longer than all the time that is left. */
    private static final long REPEAT_AFTER_MS = 1_000;

    /** Gives the nodes as long as any answer may take to have them, at the level wanted if they can reach that. */
    void await(LongSupplier elapsedMs) {
        long startMs = elapsedMs.getAsLong();
        long repeatedMs = startMs;
        turns.execute(this::hurry);
        try {
            while (turns.call(() -> link.isPromising() && sender.hasMoreToConfirm())
                    && elapsedMs.getAsLong() - startMs < Heartbeat.ANSWER_WITHIN_MS) {
                Thread.sleep(LOOK_AFTER_MS);
                if (elapsedMs.getAsLong() - repeatedMs >= REPEAT_AFTER_MS) {
                    repeatedMs = elapsedMs.getAsLong();
                    turns.execute(sender::hurry);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // who interrupts wants no more waiting
        }
    }

    private void hurry() {
        if (!sender.waiting().isEmpty()) {
            sender.hurry();
            link.tryAgain();
        }
    }
}

package io.topgun.node.gateway;

import io.topgun.protocol.Message;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The live changes that wait for a client's link (adr 31). They do so in the {@link Outbox}, not in the kernel: there they can be merged, and
 * answers go past them.
 */
final class HeldChanges {
    /** Well within the 10 s for which clients expect a change to follow its ACK. */
    static final long TOLD_AFTER_MS = 2_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final Pace pace;
    private final Outbox outbox;
    private final LongSupplier clockMs;
    private long tellAtMs = NEVER;
    private boolean isTold;
    private boolean hasOutrunLink;

    HeldChanges(Pace pace, Outbox outbox, LongSupplier clockMs) {
        this.pace = pace;
        this.outbox = outbox;
        this.clockMs = clockMs;
    }

    /**
     * The next frame of the outbox, with changes unless these are to wait.
     *
     * @param isSocketRead if not, no answer to a probe would end their wait
     */
    Optional<Payload> poll(Set<String> maps, boolean isSocketRead) {
        if (!pace.takesChanges()) {
            outbox.letReadsPass();
        }
        Optional<Payload> frame = isSocketRead && isHeld() ? outbox.pollMessages() : outbox.poll(maps);
        if (frame.isPresent()) {
            pace.sent(frame.get().bytes(), frame.get().liveBytes());
        } else if (!outbox.owesChanges()) {
            hasOutrunLink = false;
        }
        tellLag();
        return frame;
    }

    /** While some are read again, later ones have no share of the window for themselves. */
    private boolean isHeld() {
        return !pace.takesChanges() || (outbox.isBehind() && !pace.isOpen());
    }

    /** Whether changes have waited for a full link. A burst may wait for a round trip on any, and is not worth work for each subscriber. */
    boolean hasOutrunLink() {
        return hasOutrunLink;
    }

    void onProbeAnswered(long number) {
        boolean wasHeld = isHeld();
        pace.arrived(number);
        if (wasHeld && pace.wasFull()) {
            hasOutrunLink = true;
            outbox.merge();
        }
    }

    /** Tells the client when changes have waited for long, and when the last of them have gone. */
    private void tellLag() {
        boolean lags = false;
        if (outbox.owesChanges()) {
            long nowMs = clockMs.getAsLong();
            tellAtMs = Math.min(tellAtMs, nowMs + TOLD_AFTER_MS);
            lags = isTold || nowMs >= tellAtMs;
        } else {
            tellAtMs = NEVER;
        }
        if (lags != isTold) {
            isTold = lags;
            outbox.add(new Message.Lag(lags));
        }
    }
}

package io.topgun.node.partition;

import java.time.Duration;
import java.util.List;

/**
 * What a live replica notes in its journal: that others rely on it again, and from time to time that they still do. So one that comes back
 * knows for how long it was away, and that no earlier note holds.
 */
final class LiveNotes {
    private final long storeId;
    private final long everyMs;
    private boolean isLive;
    /** Whether it has looked since it is live. */
    private boolean hasLooked;

    private long notedOriginMs;

    /** @param retention how long what was removed is remembered */
    LiveNotes(long storeId, Duration retention) {
        this.storeId = storeId;
        this.everyMs = retention.toMillis() / 10;
    }

    /** It has recovered at this time, which is its origin unless it is known to have been live. */
    void recovered(PartitionState state, long nowMs) {
        isLive(false, state, nowMs);
        notedOriginMs = state.originMs();
        if (state.liveMs() == 0 || state.isCopying()) {
            state.originIs(nowMs);
        }
    }

    /** It is live or not from now on, which no sibling knows yet: none may take the origin of one that was away for long. */
    void isLive(boolean now, PartitionState state, long nowMs) {
        if (now && !isLive && state.liveMs() > 0 && nowMs - state.liveMs() > 2 * everyMs) {
            state.originIs(nowMs); // it may be live alone, and lack what has grown old since
        }
        isLive = now;
        hasLooked &= now;
    }

    /** What it notes at this time, by a clock that is trusted or not. */
    List<Event> at(long nowMs, boolean isClockTrusted, PartitionState state) {
        if (!isLive || state.isBlank()) {
            return List.of();
        }
        long sinceMs = nowMs - state.liveMs();
        // Where more time has passed it was halted, and the others may have gone on without it, as it will hear.
        boolean isLate = hasLooked && sinceMs > 2 * everyMs;
        // A note from the future is of a clock that was wrong, unless this one is.
        boolean isAhead = isClockTrusted && -sinceMs >= everyMs;
        boolean isOutdated = sinceMs >= everyMs || isAhead || (state.liveMs() > 0 && state.originMs() != notedOriginMs);
        boolean isDue = state.isCopying() || state.mayBeNotedHandedOver(storeId) || (isOutdated && !isLate);
        hasLooked = true;
        if (!isDue) {
            return List.of();
        }
        notedOriginMs = state.originMs();
        return List.of(new Event.Live(nowMs, notedOriginMs));
    }
}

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
    /** Whether it has looked since it was live. */
    private boolean isLive;

    private long notedOriginMs;

    /** @param retention how long what was removed is remembered */
    LiveNotes(long storeId, Duration retention) {
        this.storeId = storeId;
        this.everyMs = retention.toMillis() / 10;
    }

    /** It has recovered at this time, which is its origin unless it is known to have been live. */
    void recovered(PartitionState state, long nowMs) {
        end();
        notedOriginMs = state.originMs();
        if (state.liveMs() == 0 || state.isCopying()) {
            state.originIs(nowMs);
        }
    }

    /** It is not live (any more). */
    void end() {
        isLive = false;
    }

    /** What a live one notes at this time. */
    List<Event> at(long nowMs, PartitionState state) {
        long sinceMs = nowMs - state.liveMs();
        // Where more time has passed it was halted, and the others may have gone on without it, as it will hear.
        boolean isLate = isLive && sinceMs > 2 * everyMs;
        if (!isLive && state.liveMs() > 0 && sinceMs > 2 * everyMs) {
            state.originIs(nowMs); // it may be live alone, and lack what has grown old since
        }
        boolean isOutdated = sinceMs >= everyMs || (state.liveMs() > 0 && state.originMs() != notedOriginMs);
        boolean isDue = state.isCopying() || state.mayBeNotedHandedOver(storeId) || (isOutdated && !isLate);
        if (state.isBlank()) {
            return List.of();
        }
        isLive = true;
        if (!isDue) {
            return List.of();
        }
        notedOriginMs = state.originMs();
        return List.of(new Event.Live(nowMs, notedOriginMs));
    }
}

package io.topgun.node.partition;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a live replica notes in its journal: that others rely on it again, and from time to time that they still do. So one that comes back
 * knows for how long it was away, and that no earlier note holds.
 */
final class LiveNotes {
    /** Later than any, so that no sibling takes it, or takes it for its own. */
    private static final long NO_ORIGIN = Long.MAX_VALUE;

    private final long retentionMs;
    private final long everyMs;
    private boolean isLive;
    /** Whether it has looked since it is live and has something. */
    private boolean hasLooked;

    /** When it looked last, or became live. */
    private long lookedMs;
    /** Since when it has looked without a long pause. */
    private long awakeSinceMs;

    private long notedOriginMs;

    /** @param retention how long what was removed is remembered */
    LiveNotes(Duration retention) {
        this.retentionMs = retention.toMillis();
        this.everyMs = everyMs(retention);
    }

    /** How old a note gets before the next one is made. */
    static long everyMs(Duration retention) {
        return Math.max(1, retention.toMillis() / 10);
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
        if (now && !isLive && !state.isCopying() && isOverdue(state, nowMs)) {
            state.originIs(nowMs); // it may be live alone, and lack what has grown old since
        }
        lookedMs = isLive ? lookedMs : nowMs;
        isLive = now;
        hasLooked &= now;
    }

    /**
     * Its {@linkplain PartitionState#originMs origin}, or one that nobody has if it was halted for long: it may be live alone, and lack what has
     * grown old since. It keeps its own meanwhile, by which it gives up what was removed if it hears that the others went on.
     */
    long originToTell(PartitionState state, long nowMs) {
        return isOverdue(state, nowMs) ? NO_ORIGIN : state.originMs();
    }

    private boolean isOverdue(PartitionState state, long nowMs) {
        return state.liveMs() > 0 && isLong(nowMs - state.liveMs());
    }

    private boolean isLong(long absenceMs) {
        return absenceMs > 2 * everyMs;
    }

    /**
     * Whether a sibling with this frontier may have forgotten what was removed while the replica was away. Else nothing is dropped for it, as
     * it may be one whose disk was lost. The own frontier tells since when that was only for want of a later note: it stands still where nothing
     * is forgotten, and the retention may have been raised since.
     */
    boolean isForgotten(long frontierMs, PartitionState state) {
        return frontierMs > (state.liveMs() > state.frontierMs() ? state.liveMs() : state.frontierMs() + retentionMs);
    }

    /** What it notes at this time, by a clock that is trusted or not. */
    List<Event> at(long nowMs, boolean isClockTrusted, List<Sibling> siblings, PartitionState state) {
        if (isLive && !hasLooked && isLong(nowMs - lookedMs)) {
            state.originIs(nowMs); // it was halted before its first note, which would vouch for all that time
        }
        if (!isLive || state.isBlank()) {
            lookedMs = nowMs;
            return List.of();
        }
        long sinceMs = nowMs - state.liveMs();
        // Where more time has passed it was halted, and the others may have gone on without it, as it will hear.
        boolean isLate = hasLooked && isLong(sinceMs);
        awakeSinceMs = nowMs - lookedMs > everyMs || !isClockTrusted ? nowMs : awakeSinceMs;
        lookedMs = nowMs;
        if (isLate && nowMs - awakeSinceMs >= everyMs) {
            state.originIs(nowMs); // it has heard nothing of the kind: as if it had been started when it woke
            isLate = false;
        }
        // A note from the future is of a clock that was wrong, unless this one is.
        boolean isAhead = isClockTrusted && -sinceMs >= everyMs;
        boolean isOutdated = sinceMs >= everyMs || isAhead || (state.liveMs() > 0 && state.originMs() != notedOriginMs);
        boolean isDue = state.isCopying() || state.mayBeNotedHandedOver() || (isOutdated && !isLate);
        hasLooked = true;
        if (!isDue) {
            return List.of();
        }
        notedOriginMs = state.originMs();
        // Once in a period: behind a stop of all, siblings that start a moment later are not to be compared for that.
        boolean isNewPeriod = nowMs / everyMs != state.liveMs() / everyMs;
        return List.of(new Event.Live(nowMs, notedOriginMs, isNewPeriod ? parted(siblings, state) : List.of()));
    }

    /**
     * What it notes when it ends: an origin that it has taken since the last time. With its own it would keep all that it has when it is back,
     * however long ago that was removed.
     */
    Optional<Event> last(PartitionState state) {
        boolean isTaken = state.liveMs() > 0 && !state.isCopying() && state.originMs() < notedOriginMs;
        return isTaken ? Optional.of(new Event.Live(state.liveMs(), state.originMs())) : Optional.empty();
    }

    /**
     * Those whose logs it has followed, and that are no siblings now. They may be live beyond a cut, and never have had what is written here
     * meanwhile: by a position in their logs it would take that for removed and forgotten there, once it is as old as the retention.
     */
    private static List<Long> parted(List<Sibling> siblings, PartitionState state) {
        return state.logs().all().stream()
                .map(LogPosition::storeId)
                .filter(store -> siblings.stream().noneMatch(sibling -> sibling.storeId() == store))
                .toList();
    }
}

package io.topgun.node.gateway;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Shares one kind of bulk work among the connections of an event loop, to which it is confined: round robin, and who has little to
 * do does not wait, as with the sparse flows of RFC 8290.
 *
 * <p>A loop does all there is to do before it looks at its sockets again. So only a round's worth of turns is given each time, and none
 * while the work of earlier ones piles up. Thousands that begin at once are much work though each has little, so these are let in by and
 * by, in the order in which they came.
 */
final class Turns {
    static final int TURN_BYTES = 64 << 10;
    /** What a connection begins with, and again when its credit is {@link #SPARSE_MS} old: none is saved up. */
    static final int SPARSE_BYTES = 16 << 10;

    static final long SPARSE_MS = 1_000;
    /** So often there is a turn whatever piles up: that may be the work of others, or hang. */
    static final long CROWDED_TURN_MS = 100;

    /** So often what is expected stops counting, until it changes: it may be asked of a node that hangs. */
    static final long LAPSE_MS = 250;

    private static final long CROWDED_LOOK_MS = 2;
    private static final long UNBOOKED = Long.MAX_VALUE;

    private final int roundBytes;
    private final BooleanSupplier isNodeCrowded;
    private final AtomicLong lastBookedMs;
    private final LongSupplier clockMs;
    private final ObjLongConsumer<Runnable> loop;
    private final SequencedSet<Share> line = new LinkedHashSet<>();
    private final SequencedSet<Share> newcomers = new LinkedHashSet<>();
    private volatile int waiting;
    private long givenBytes;
    private long allExpectedBytes;
    private long lapsedMs;
    private long bookedMs = UNBOOKED;
    private boolean isRoundDue;

    /**
     * Nobody waits.
     *
     * @param roundBytes given in a round, and expected at a time
     * @param isNodeCrowded whether the work piles up elsewhere
     * @param lastBookedMs of all loops whose work piles up in the same place, which so share the turns that are given whatever does
     * @param loop runs a task after so many milliseconds, and not before it has looked at its sockets
     */
    Turns(
            int roundBytes,
            BooleanSupplier isNodeCrowded,
            AtomicLong lastBookedMs,
            LongSupplier clockMs,
            ObjLongConsumer<Runnable> loop) {
        this.roundBytes = roundBytes;
        this.isNodeCrowded = isNodeCrowded;
        this.clockMs = clockMs;
        this.loop = loop;
        this.lastBookedMs = lastBookedMs;
        this.lapsedMs = clockMs.getAsLong();
    }

    /** For one more connection, which is told when it has waited and may go on. */
    Share share(Runnable onTurn) {
        return new Share(onTurn);
    }

    /** How many connections wait; for any thread. */
    int waiting() {
        return waiting;
    }

    private boolean isCrowded() {
        return allExpectedBytes >= roundBytes || isNodeCrowded.getAsBoolean();
    }

    private boolean hasTurn() {
        return givenBytes < roundBytes && (!isCrowded() || clockMs.getAsLong() >= book());
    }

    /** When this loop has a turn whatever piles up. If whoever looks first took it, a loop that is busy would never get one. */
    private long book() {
        if (bookedMs == UNBOOKED) {
            long nowMs = clockMs.getAsLong();
            bookedMs = lastBookedMs.updateAndGet(last -> Math.max(last + CROWDED_TURN_MS, nowMs));
        }
        return bookedMs;
    }

    private void onLineChanged() {
        waiting = line.size() + newcomers.size();
        if (waiting > 0) {
            roundSoon();
        }
    }

    private void roundSoon() {
        if (!isRoundDue) {
            isRoundDue = true;
            loop.accept(this::round, isCrowded() ? CROWDED_LOOK_MS : 0);
        }
    }

    private void round() {
        givenBytes = 0;
        long nowMs = clockMs.getAsLong();
        if (nowMs - lapsedMs >= LAPSE_MS) {
            lapsedMs = nowMs;
            allExpectedBytes = 0;
        }
        try {
            letOneIn();
            while (!line.isEmpty() && hasTurn()) {
                Share next = line.removeFirst();
                next.takeTurn();
                next.onTurn.run();
                letOneIn(); // a round of many turns is long
            }
        } finally {
            isRoundDue = false;
            onLineChanged();
        }
    }

    private void letOneIn() {
        if (!newcomers.isEmpty()) {
            Share next = newcomers.removeFirst();
            next.creditBytes = SPARSE_BYTES;
            next.onTurn.run();
        }
    }

    /** What one connection may do before it waits. It pays afterwards, as only then the size is known. */
    final class Share {
        private final Runnable onTurn;
        private long creditBytes = SPARSE_BYTES;
        private long creditedMs = clockMs.getAsLong();
        private long expectedBytes;
        /** The last lapse before they were counted. */
        private long countedBehindMs;

        private boolean hasBegun;
        private boolean isClosed;

        private Share(Runnable onTurn) {
            this.onTurn = onTurn;
        }

        /** It has work. The first time it waits to be let in, unless the loop has nobody else to look after. */
        void begin() {
            if (hasBegun || isClosed) {
                return;
            }
            hasBegun = true;
            if (isRoundDue) {
                creditBytes = 0;
                newcomers.add(this);
                onLineChanged();
            } else {
                roundSoon();
            }
        }

        boolean isWaiting() {
            return creditBytes <= 0 && !isClosed;
        }

        /** Whether more may be begun beside work of this size. Who is in nobody's way may run ahead of its credit. */
        boolean allowsMoreThan(long bytes) {
            return !isWaiting() && (bytes < creditBytes || (line.isEmpty() && !isCrowded()));
        }

        /** Whether work may be begun early that could as well wait: it is not to make the loop crowded. */
        boolean hasRoomToSpare() {
            return line.isEmpty() && !isCrowded() && allExpectedBytes < roundBytes / 2;
        }

        /** Work of this size, in all, is begun and not yet spent. */
        void expect(long bytes) {
            if (bytes != expectedBytes) {
                allExpectedBytes += countedBehindMs == lapsedMs ? bytes - expectedBytes : bytes;
                expectedBytes = bytes;
                countedBehindMs = lapsedMs;
            }
        }

        /** So much was done. */
        void spend(long bytes) {
            long nowMs = clockMs.getAsLong();
            if (isClosed || isWaiting()) {
                return;
            }
            if (nowMs - creditedMs >= SPARSE_MS) {
                creditBytes = SPARSE_BYTES;
                creditedMs = nowMs;
            }
            creditBytes -= bytes;
            if (isWaiting()) {
                lineUp();
            }
        }

        private void lineUp() {
            if (line.isEmpty() && hasTurn()) {
                takeTurn();
            } else {
                line.add(this);
                onLineChanged();
            }
        }

        /** What it has overdrawn counts for this round: it is likely to do so again. */
        private void takeTurn() {
            givenBytes += TURN_BYTES - creditBytes;
            creditBytes = TURN_BYTES;
            creditedMs = clockMs.getAsLong();
            if (creditedMs >= bookedMs) { // not before, or bookings would run ahead of the clock
                bookedMs = UNBOOKED;
            }
        }

        /** Its connection ends, and waits no more. */
        void close() {
            line.remove(this);
            newcomers.remove(this);
            onLineChanged();
            expect(0);
            isClosed = true;
        }
    }
}

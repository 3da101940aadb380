package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.HybridClock;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Shares;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/** Source of a client's stamps, on a wall clock that may be wrong: it follows the server's time. */
final class ClientClock {
    private static final long BEHIND_MS_MAX = 1_000;
    private static final long WITHIN_MS_MAX = 1_000;

    private final LongSupplier wallMs;
    private final LongSupplier elapsedMs;
    private final String writer;
    private HybridClock clock;
    /** The greatest time of a stamp that the server has. */
    private long seen;
    /** Of the last stamp that was given out before any was seen. */
    private long unawareMs;
    /** Of stamps that are in use, times that it will come to. */
    private final Set<Long> taken = new HashSet<>();
    /** What the server's clock is ahead of this machine's. Readers, too, ask for the time. */
    private volatile long offsetMs;
    /** The server's clock less the elapsed time, which nobody can set. */
    private volatile long monotonicOffsetMs = Long.MIN_VALUE / 2;
    /** Whether a server has told its time. */
    private boolean hasTime;

    ClientClock(LongSupplier wallMs, LongSupplier elapsedMs, String writer) {
        this.wallMs = wallMs;
        this.elapsedMs = elapsedMs;
        this.writer = writer;
        this.clock = new HybridClock(this::nowMs, writer);
    }

    String writer() {
        return writer;
    }

    /** The corrected wall clock, which may be set while there is no contact: then at least what has passed since the last one counts. */
    long nowMs() {
        long leastMs = Math.max(0, elapsedMs.getAsLong() + monotonicOffsetMs);
        return Math.max(leastMs, wallMs.getAsLong() + offsetMs);
    }

    /** Of the greatest stamp that was given out or seen. */
    long lastMs() {
        return Stamp.msOf(clock.last());
    }

    /** Of the greatest stamp that a server has, behind which it never goes back. */
    long seenMs() {
        return Stamp.msOf(seen);
    }

    Stamp next() {
        Stamp stamp = clock.next();
        while (taken.contains(stamp.time())) {
            stamp = clock.next();
        }
        unawareMs = seen == 0 ? stamp.ms() : unawareMs;
        return stamp;
    }

    /** Makes all later stamps greater than one that the server has. */
    void observe(long time) {
        seen = Math.max(seen, time);
        advance(time);
    }

    /** The same of all stamps of a cell. */
    void observe(Cell cell) {
        observe(newestTime(cell));
    }

    /** Not of a touch, which nothing has to outdo, and which a client with a wrong clock puts as far ahead as a server lets it. */
    private static long newestTime(Cell cell) {
        return switch (cell) {
            case ValueCell value -> value.time();
            case FieldsCell fields -> newestTime(fields);
            case OrCell set -> set.tags().getLast().time(); // removals name nothing
            case CounterCell counter -> {
                Shares shares = counter.shares();
                yield shares.size() == 0 ? 0 : shares.time(shares.size() - 1);
            }
        };
    }

    private static long newestTime(FieldsCell fields) {
        long newest = fields.hasBase() ? fields.baseTime() : 0;
        for (int field = 0; field < fields.size(); field++) {
            Stamp own = fields.ownStamp(field);
            newest = own == null ? newest : Math.max(newest, own.time());
        }
        return newest;
    }

    /** Makes all later stamps greater than one that is in use. */
    void advance(long time) {
        clock.observe(time);
    }

    /** Keeps a time for a stamp that is in use, though it is too far ahead to follow it. */
    void leaveOut(long time) {
        taken.add(time);
    }

    /**
     * Learns the server's time, as it was somewhere within the last {@code roundTripMs}. An offset that this does not contradict stays:
     * the clocks of two machines are nearer to each other than a slow network can tell. Another one is taken from the middle of what is
     * possible, but not from far within: the machine may have slept for hours since it asked.
     */
    void correct(long serverMs, long roundTripMs) {
        monotonicOffsetMs = serverMs - elapsedMs.getAsLong();
        long middleMs = serverMs + roundTripMs / 2 - wallMs.getAsLong();
        long errorMs = middleMs - offsetMs;
        if (Math.abs(errorMs) > roundTripMs / 2 + 1) {
            offsetMs = middleMs - Long.signum(errorMs) * Math.max(0, roundTripMs / 2 - WITHIN_MS_MAX);
        }
    }

    /**
     * The same from a greeting. Gives by how much all stamps are too early that were given out before the first one; 0 if that is little, and
     * of all later ones.
     */
    long learn(long serverMs, long roundTripMs) {
        long beforeMs = Math.max(nowMs(), unawareMs); // not what a fetch has brought meanwhile
        correct(serverMs, roundTripMs);
        long behindMs = nowMs() - beforeMs;
        boolean isLate = !hasTime && behindMs > BEHIND_MS_MAX;
        hasTime = true;
        return isLate ? behindMs : 0;
    }

    /**
     * Goes back to what was observed, because what was given out since was too far in the future for any replica to take. The caller
     * advances it past the stamps that stay in use.
     */
    void rewind() {
        clock = new HybridClock(this::nowMs, writer);
        clock.observe(seen);
        taken.clear();
    }
}

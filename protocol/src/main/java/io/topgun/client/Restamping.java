package io.topgun.client;

import io.topgun.client.PendingOp.Taken;
import io.topgun.crdt.Stamp;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Gives the writes that wait other stamps, after a wall clock turned out to be wrong. */
final class Restamping {
    private Restamping() {}

    /**
     * Stamps again, in their order, those that are further ahead than a limit. What was sent keeps its stamps, because the server may have
     * taken them; and tags and shares, which count again under another name, as long as any server may have them. Gives whether cells may
     * have changed.
     */
    static boolean ofFuture(Collection<PendingOp> all, ClientClock clock, long allowedMs) {
        // No new stamp is earlier than what a server has: one up to there would only overtake others.
        long limitMs = Math.max(allowedMs, clock.seenMs());
        List<PendingOp> future = inOrder(all, op -> isFuture(op, limitMs));
        if (future.isEmpty() && clock.lastMs() <= limitMs) {
            return false;
        }
        clock.rewind();
        for (PendingOp op : inOrder(all, op -> !isFuture(op, limitMs))) {
            // The clock may be ahead of the limit by what it has seen, and must not give out again what is in use.
            if (op.stamp().ms() <= Math.max(limitMs, clock.lastMs())) {
                clock.advance(op.stamp().time());
            } else {
                clock.leaveOut(op.stamp().time());
            }
        }
        for (PendingOp op : future) {
            op.restamp(clock.next());
        }
        remake(future, all);
        return true;
    }

    /** Moves all of them, of which no server has anything, as the clock was behind. */
    static void postdate(Collection<PendingOp> all, ClientClock clock, long byMs) {
        clock.advance(Stamp.time(clock.lastMs() + byMs, Stamp.COUNTER_MAX));
        all.forEach(op -> op.postdate(byMs));
        remake(all, all);
        ofFuture(all, clock, clock.nowMs()); // what was stamped behind a fetch was not as early
    }

    private static void remake(Collection<PendingOp> restamped, Collection<PendingOp> all) {
        restamped.forEach(PendingOp::make);
        all.forEach(PendingOp::follow);
    }

    private static boolean isFuture(PendingOp op, long limitMs) {
        return !op.isSent()
                && op.stamp().ms() > limitMs
                && (op.taken == Taken.NO || MapKind.of(op.cell()) == MapKind.VALUES);
    }

    private static List<PendingOp> inOrder(Collection<PendingOp> all, Predicate<PendingOp> condition) {
        return all.stream()
                .filter(condition)
                .sorted(Comparator.comparing(PendingOp::stamp))
                .toList();
    }
}

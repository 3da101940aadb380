package io.topgun.node.partition;

import io.topgun.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Where the sessions of this node leave operations for a replica, and its siblings what they ask and ship; it takes all that is there in
 * one turn.
 *
 * <p>While a replica waits for its journal the operations of other connections gather here, so that its next event carries them
 * all: a journal call costs the same for one operation as for a hundred. Bounded; past the bound a session is told
 * {@code OVERLOADED} and its client sends again, and what comes from a sibling is dropped, which is asked again.
 */
public final class Inbox {
    private static final long BYTES_MAX = 64 << 20;
    /** One event is one change and is never split on its way to a reader. */
    private static final long DRAIN_BYTES = 1 << 20;
    /** A sibling has a question and an answer on their way, and some again when this replica was late. */
    private static final int EXCHANGES_MAX = 256;

    private final Queue<Apply> queue = new ConcurrentLinkedQueue<>();
    private final Queue<Replication.Exchange> exchanges = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedExchanges = new AtomicInteger();
    private final AtomicInteger queuedOps = new AtomicInteger();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private final AtomicBoolean isWrittenTo = new AtomicBoolean();
    private final int opsMax;
    private final Consumer<Runnable> whenFree;
    private final Runnable signal;
    private volatile boolean closed;

    /**
     * An inbox.
     *
     * @param whenFree runs something once it is worth while to write to the journal; siblings do not wait for that
     * @param signal wakes the replica, which then calls {@link #exchanges} and {@link #drain}
     */
    Inbox(int opsMax, Consumer<Runnable> whenFree, Runnable signal) {
        this.opsMax = opsMax;
        this.whenFree = whenFree;
        this.signal = signal;
    }

    /** Leaves operations; they are completed through their submission, refused if this replica is overloaded or gone. */
    public void submit(Apply apply) {
        boolean tooMany = queuedOps.addAndGet(apply.ops().size()) > opsMax;
        boolean tooLarge = queuedBytes.addAndGet(apply.bytes()) > BYTES_MAX;
        if (tooMany || tooLarge) {
            taken(apply);
            apply.refuse(ErrorCode.OVERLOADED, "the partition has too many operations waiting");
            return;
        }
        queue.add(apply);
        if (closed) {
            refuseAll();
        } else {
            wake();
        }
    }

    /** Leaves what a sibling asks or ships. */
    void exchange(Replication.Exchange exchange) {
        if (queuedExchanges.incrementAndGet() > EXCHANGES_MAX) {
            queuedExchanges.decrementAndGet();
            return;
        }
        exchanges.add(exchange);
        signalOnce();
    }

    /**
     * A turn takes both kinds. With a signal for each, one more would be left behind every turn of a busy replica, and its other commands
     * would wait for as many calls of the journal.
     */
    private void signalOnce() {
        if (isSignalled.compareAndSet(false, true)) {
            signal.run();
        }
    }

    private void wake() {
        if (isWrittenTo.compareAndSet(false, true)) {
            whenFree.accept(this::signalOnce);
        }
    }

    /** Begins a turn: takes what siblings asked and shipped, in its order. */
    List<Replication.Exchange> exchanges() {
        isSignalled.set(false);
        List<Replication.Exchange> taken = new ArrayList<>();
        for (Replication.Exchange one = exchanges.poll(); one != null; one = exchanges.poll()) {
            queuedExchanges.decrementAndGet();
            taken.add(one);
        }
        return taken;
    }

    /** Takes the operations that wait, up to about {@code drainOpsMax} operations and a MiB; signals again if something is left. */
    List<Apply> drain(int drainOpsMax) {
        isWrittenTo.set(false);
        List<Apply> taken = new ArrayList<>();
        int ops = 0;
        long bytes = 0;
        while (ops < drainOpsMax && bytes < DRAIN_BYTES) {
            Apply apply = queue.poll();
            if (apply == null) {
                return taken;
            }
            ops += apply.ops().size();
            bytes += apply.bytes();
            taken(apply);
            taken.add(apply);
        }
        if (!queue.isEmpty()) {
            wake();
        }
        return taken;
    }

    /** Refuses what waits and what still comes. */
    void close() {
        closed = true;
        refuseAll();
    }

    boolean isClosed() {
        return closed;
    }

    private void taken(Apply apply) {
        queuedOps.addAndGet(-apply.ops().size());
        queuedBytes.addAndGet(-apply.bytes());
    }

    private void refuseAll() {
        for (Apply apply = queue.poll(); apply != null; apply = queue.poll()) {
            taken(apply);
            apply.refuse(ErrorCode.NOT_PERSISTED, "the replica stopped before it was done");
        }
    }
}

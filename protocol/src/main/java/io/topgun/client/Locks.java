package io.topgun.client;

import io.topgun.crdt.TextOrder;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The locks that a client holds or waits for. */
final class Locks implements AutoCloseable {
    /** How long who closes something waits for the nodes to hear of it. */
    static final long CLOSE_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int NAME_BYTES_MAX = 200;

    private final Supplier<List<URI>> nodes;
    private final Optional<Supplier<String>> token;
    private final Executor application;
    private final long leaseMs;
    private final Set<FencedLock.Hold> holds = ConcurrentHashMap.newKeySet();
    /** Those whom nodes may have in a queue, or give a lock that nobody takes. */
    private final Set<LockOwner> waiting = ConcurrentHashMap.newKeySet();

    private final SilentNodes silent = new SilentNodes();
    private volatile boolean closed;

    /** {@code nodes} gives their addresses of {@code /sync}, the best first; {@code application} runs what that has hung on a future. */
    Locks(Supplier<List<URI>> nodes, Optional<Supplier<String>> token, Executor application, long leaseMs) {
        this.nodes = nodes;
        this.token = token;
        this.application = application;
        this.leaseMs = leaseMs;
    }

    FencedLock get(String name) {
        int bytes = TextOrder.utf8Length(name);
        if (bytes == 0 || bytes > NAME_BYTES_MAX) {
            throw new ProtocolException(ErrorCode.INVALID_KEY, "Name of a lock of " + bytes + " bytes");
        }
        String segment = NodeHttp.encoded(name); // throws if it is no text
        if (segment.matches("\\.\\.?")) { // it would be resolved, however it is encoded
            throw new ProtocolException(ErrorCode.INVALID_KEY, "No name of a lock: " + name);
        }
        return new FencedLock(name, this);
    }

    static Thread thread(Runnable task) {
        return Thread.ofPlatform()
                .name("topgun-lock")
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
    }

    long leaseMs() {
        return leaseMs;
    }

    boolean isClosed() {
        return closed;
    }

    boolean isAnyHeld() {
        return holds.stream().anyMatch(FencedLock.Hold::isHeld);
    }

    /** One who is about to wait for a lock, until it {@linkplain #endWait ends that}. */
    LockOwner beginWait(String lock) {
        LockOwner owner = new LockOwner(LockOwner.resource(lock), nodes, silent, token, leaseMs);
        waiting.add(owner);
        return owner;
    }

    /** Unless a hold has come of it, nodes are told so in the background. */
    void endWait(LockOwner owner, boolean isHeld) {
        if (isHeld || !owner.mayHaveAClaim()) {
            waiting.remove(owner);
            return;
        }
        thread(() -> {
                    owner.release();
                    waiting.remove(owner);
                })
                .start();
    }

    void add(FencedLock.Hold hold) {
        holds.add(hold);
        if (closed) {
            hold.revoke();
        }
    }

    void remove(FencedLock.Hold hold) {
        holds.remove(hold);
    }

    void tell(Runnable listeners) {
        application.execute(listeners);
    }

    /** Releases all and withdraws who waits, at once. The process may end next, and a node would give a lock to one who is gone. */
    @Override
    public void close() {
        closed = true;
        List<LockOwner> waiters = List.copyOf(waiting); // first, as one may become a hold meanwhile
        List<FencedLock.Hold> last = List.copyOf(holds);
        last.forEach(FencedLock.Hold::revoke);
        long startNanos = System.nanoTime();
        // Behind the holds: one of these may have become one, which must not say that it is held once it is released.
        List<Thread> withdrawals =
                waiters.stream().map(owner -> thread(owner.twin()::release)).toList();
        withdrawals.forEach(Thread::start);
        last.forEach(hold -> hold.awaitRelease(startNanos));
        try {
            for (Thread withdrawal : withdrawals) {
                TimeUnit.NANOSECONDS.timedJoin(withdrawal, CLOSE_WITHIN_NANOS - (System.nanoTime() - startNanos));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // withdrawn all the same
        }
    }
}

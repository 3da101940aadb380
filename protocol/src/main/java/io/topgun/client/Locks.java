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
import java.util.function.Supplier;

/** The locks that a client holds. */
final class Locks implements AutoCloseable {
    private static final int NAME_BYTES_MAX = 200;

    private final Supplier<List<URI>> nodes;
    private final Optional<Supplier<String>> token;
    private final Executor application;
    private final long leaseMs;
    private final Set<FencedLock.Hold> holds = ConcurrentHashMap.newKeySet();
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

    LockOwner owner(String lock) {
        return new LockOwner(lock, nodes, silent, token, leaseMs);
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

    /** Releases all, at once. */
    @Override
    public void close() {
        closed = true;
        List<FencedLock.Hold> last = List.copyOf(holds);
        last.forEach(FencedLock.Hold::revoke);
        long startNanos = System.nanoTime();
        last.forEach(hold -> hold.awaitRelease(startNanos));
    }
}

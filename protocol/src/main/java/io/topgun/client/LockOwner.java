package io.topgun.client;

import io.topgun.client.LockAnswer.Kind;
import java.net.ConnectException;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One who wants a lock, has it, and releases it: asks a node, and the next one if that does not know. For one thread at a time. */
final class LockOwner {
    /** Of a node that need not wait for the lock. */
    private static final long ANSWER_WITHIN_MS = 2_000;
    /** As many nodes are asked at once, one after another; then they are given time. */
    private static final int TRIES = 3;

    private static final long PAUSE_MS = 200;
    private static final long FIRST_TOKEN_WITHIN_MS = 3_000;
    private static final long TOKEN_WITHIN_MS = 500;

    private final Supplier<List<URI>> nodes;
    private final SilentNodes silent;
    private final Optional<Supplier<String>> tokens;
    private final String resource;
    private final long leaseMs;
    /** In this round. */
    private final Set<URI> asked = new HashSet<>();

    private URI node;
    /** The last that has told it that it holds the lock. */
    private @Nullable URI grantor;

    private volatile Optional<String> token = Optional.empty();
    private CompletableFuture<?> fetching = CompletableFuture.completedFuture(null);
    /** Since the last answer. */
    private int failures;
    /** Of these, as many found a port closed: that takes no time, and tells nothing of the other nodes. */
    private int closedPorts;

    private int nodeCount;
    /** Requests for the lock that have not found a port closed. */
    private int claims;

    /** The path and query by which nodes know a new owner of a lock. */
    static String resource(String lock) {
        return "locks/" + NodeHttp.encoded(lock) + "?owner=" + UUID.randomUUID();
    }

    /** {@code nodes} gives their addresses of {@code /sync}, the best first. */
    LockOwner(
            String resource,
            Supplier<List<URI>> nodes,
            SilentNodes silent,
            Optional<Supplier<String>> tokens,
            long leaseMs) {
        this.nodes = nodes;
        this.silent = silent;
        this.tokens = tokens;
        this.leaseMs = leaseMs;
        this.resource = resource;
        // Only at first: a balancer that was silent once must not come behind all addresses that cannot be reached.
        this.node = next(silent.last(nodes.get()));
    }

    /** The same owner to the nodes, for another thread. */
    LockOwner twin() {
        LockOwner twin = new LockOwner(resource, nodes, silent, tokens, leaseMs);
        twin.token = token; // an application that ends may give no other
        return twin;
    }

    /** Of those that there are now: a lock may be held while all nodes are replaced. */
    private URI next(List<URI> all) {
        nodeCount = all.size();
        if (asked.containsAll(all)) {
            asked.clear();
        }
        // It may be the only one that can be reached, and the lease over before all others have been waited for.
        URI next = failures % TRIES == 0 && grantor != null && !grantor.equals(node) && all.contains(grantor)
                ? grantor
                : all.stream().filter(one -> !asked.contains(one)).findFirst().orElseThrow();
        asked.add(next);
        return next;
    }

    /** Whether it is time to give up: several requests in a row have brought no answer, or as many as there are nodes a closed port. */
    boolean isStranded() {
        return failures - closedPorts >= TRIES || closedPorts >= Math.max(TRIES, nodeCount);
    }

    LockAnswer acquire(long waitMs) throws InterruptedException {
        token = Optional.empty(); // no lease runs: rather wait for the next than be refused for one that has expired
        int closedBefore = closedPorts;
        claims++;
        LockAnswer answer = ask("PUT", "&leaseMs=" + leaseMs + "&waitMs=" + waitMs, waitMs + ANSWER_WITHIN_MS);
        claims -= closedPorts > closedBefore ? 1 : 0;
        return answer;
    }

    /** Whether there may be something to release. Also where the lock was taken: a node may have asked its leader twice. */
    boolean mayHaveAClaim() {
        return claims > 0;
    }

    LockAnswer renew(long fence, long withinMs) throws InterruptedException {
        return ask("PUT", "&leaseMs=" + leaseMs + "&fence=" + fence, Math.min(withinMs, ANSWER_WITHIN_MS));
    }

    /** Gives up the lock, or the wish for it. What no node is told ends with the lease. */
    void release() {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(leaseMs)) {
            try {
                if (ask("DELETE", "", ANSWER_WITHIN_MS).kind() != Kind.UNKNOWN) {
                    return;
                }
            } catch (InterruptedException e) {
                // By who closes a hold that was lost just now: it is still to be released.
            }
        }
    }

    private LockAnswer ask(String method, String parameters, long withinMs) throws InterruptedException {
        if (failures > 0 && failures % TRIES == 0) {
            Thread.sleep(PAUSE_MS);
        }
        LockAnswer answer = send(method, parameters, withinMs);
        if (answer.kind() == Kind.UNKNOWN
                || answer.kind() == Kind.REFUSED) { // others may have other settings for a while
            failures++;
            node = next(nodes.get());
        } else {
            grantor = answer.kind() == Kind.HELD ? node : grantor;
            failures = 0;
            closedPorts = 0;
        }
        return answer;
    }

    private LockAnswer send(String method, String parameters, long withinMs) throws InterruptedException {
        long startNanos = System.nanoTime();
        CompletableFuture<NodeHttp.Answer> response;
        try {
            boolean isFirst = token.isEmpty();
            fetchToken(Math.min(TOKEN_WITHIN_MS, withinMs / 2));
            startNanos = isFirst ? System.nanoTime() : startNanos;
            response = NodeHttp.send(node, method, resource + parameters, token);
        } catch (ExecutionException
                | TimeoutException
                | IllegalArgumentException e) { // whatever the application's throws, or gives
            return LockAnswer.unknown(
                    "There is no token: " + (e instanceof TimeoutException ? "it is late" : e.getMessage()));
        }
        try {
            long leftMs = withinMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            NodeHttp.Answer arrived = response.get(leftMs, TimeUnit.MILLISECONDS);
            silent.remove(node);
            return LockAnswer.of(arrived.status(), arrived.text());
        } catch (ExecutionException e) {
            closedPorts += e.getCause() instanceof ConnectException ? 1 : 0;
            return LockAnswer.unknown(node.getAuthority() + ": " + e.getCause());
        } catch (TimeoutException e) {
            response.completeExceptionally(e); // so that the next request takes a new connection
            silent.add(node);
            return LockAnswer.unknown(node.getAuthority() + " has not answered within " + withinMs + " ms");
        } finally {
            response.cancel(true);
        }
    }

    /**
     * One to acquire with is waited for longer, but the lease counts from before that. A later one only so long, as the one before may
     * still be good. One that is late is for the next request.
     */
    private void fetchToken(long withinMs) throws InterruptedException, ExecutionException, TimeoutException {
        if (tokens.isEmpty()) {
            return;
        }
        if (fetching.isDone()) {
            try {
                fetching = CompletableFuture.runAsync(
                        () -> token = tokens.map(Supplier::get),
                        task -> Locks.thread(task).start());
            } catch (OutOfMemoryError e) { // the process may have no more threads, which is not to end that of the hold
                fetching = CompletableFuture.failedFuture(e);
            }
        }
        try {
            fetching.get(token.isEmpty() ? FIRST_TOKEN_WITHIN_MS : withinMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (token.isEmpty()) {
                throw e;
            }
        }
    }
}

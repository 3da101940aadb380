package io.topgun.node.cluster;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells nodes that are slow from those that are not there, which to Pekko are both silent. A kernel takes connections for a process that
 * is paused or starved, and makes them for one whose remoting is still being loaded.
 */
final class SlowSeeds {
    private static final Logger LOG = LoggerFactory.getLogger(SlowSeeds.class);
    private static final int CALL_MS = 1_000;

    private final ActorSystem<?> system;
    private final Duration limit;
    /** By sockets: a node that is known under two spellings, as this one may be, answers to one of them only. */
    private final Map<InetSocketAddress, CountDownLatch> answers = new ConcurrentHashMap<>();

    private SlowSeeds(ActorSystem<?> system, Duration limit) {
        this.system = system;
        this.limit = limit;
        answers.put(socket(system.address()), new CountDownLatch(0));
    }

    /** Completes once each of the nodes has answered or takes no connection, or when the time is over. May block: it looks up a name. */
    static CompletionStage<Void> whenHeard(ActorSystem<?> system, List<Address> nodes, Duration limit) {
        SlowSeeds seeds = new SlowSeeds(system, limit);
        return CompletableFuture.allOf(nodes.stream()
                .map(node -> CompletableFuture.runAsync(() -> seeds.call(node), Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new));
    }

    private void call(Address node) {
        InetSocketAddress socket = socket(node);
        CountDownLatch answer = answers.computeIfAbsent(socket, none -> new CountDownLatch(1));
        ActorSelection guardian = system.classicSystem().actorSelection(node + "/system");
        try {
            // Counted, not timed: while this node is paused itself, the others have had no chance.
            for (int calls = 0; calls < Math.ceilDiv(limit.toMillis(), CALL_MS); calls++) {
                long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CALL_MS);
                if (answer.getCount() == 0 || !isThere(socket, calls > 0)) {
                    return;
                }
                guardian.resolveOne(limit).thenRun(answer::countDown);
                if (answer.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    return;
                }
            }
            LOG.warn(
                    "{} takes connections but does not answer: it hangs, or has another host, cluster name or certificate",
                    Membership.hostPort(node));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static InetSocketAddress socket(Address node) {
        return new InetSocketAddress(
                node.getHost().orElseThrow(), node.getPort().orElseThrow());
    }

    /** @param wasThere whether it took a connection before: then only a refusal says that it is gone, not a lost packet */
    private static boolean isThere(InetSocketAddress address, boolean wasThere) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CALL_MS);
            return true;
        } catch (IOException e) {
            return wasThere && !(e instanceof ConnectException);
        }
    }
}

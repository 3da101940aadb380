package io.topgun.node.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
final class RollCall {
    private static final Logger LOG = LoggerFactory.getLogger(RollCall.class);

    private static final int CALL_MS = 1_000;

    /** With {@code seed-node-timeout} they end before a node that is not the first seed would begin a cluster: see {@link Joining}. */
    private static final int CALLS_MAX = 20;

    private RollCall() {}

    /** Completes once each of the nodes has answered, takes no connection, or was called often enough. */
    static CompletableFuture<Void> of(ActorSystem<?> system, List<Address> nodes) {
        return CompletableFuture.allOf(nodes.stream()
                .map(node -> CompletableFuture.runAsync(() -> call(system, node), Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static void call(ActorSystem<?> system, Address node) {
        ActorSelection guardian = system.classicSystem().actorSelection(node + "/system");
        CountDownLatch answer = new CountDownLatch(1);
        try {
            for (int calls = 0; calls < CALLS_MAX; calls++) {
                if (!takesConnections(node)) {
                    return;
                }
                guardian.resolveOne(Duration.ofMillis(CALL_MS * CALLS_MAX)).thenRun(answer::countDown);
                if (answer.await(CALL_MS, TimeUnit.MILLISECONDS)) {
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

    private static boolean takesConnections(Address node) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            node.getHost().orElseThrow(), node.getPort().orElseThrow()),
                    CALL_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}

package io.topgun.node.gateway;

import io.topgun.node.clock.NodeClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections of this node, so that each can be told what concerns them all. Those of plain HTTP only hear that the node stops. */
final class OpenConnections {
    private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);
    private static final Executor SOON = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

    /** One that is open; called on any thread. */
    interface Connection {
        /** The node stops. */
        void close();

        /** Whether its client has to begin anew elsewhere. */
        default boolean isSession() {
            return true;
        }

        /** The cluster's nodes are others now. */
        default void onNodes(List<String> urls) {}

        /** Its client is to go on at another node. */
        default void moveOn(String why) {}
    }

    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> allGone = new CompletableFuture<>();
    private volatile boolean stopping;

    void add(Connection connection) {
        connections.add(connection);
        if (stopping) {
            connection.close();
        }
    }

    void remove(Connection connection) {
        connections.remove(connection);
        completeIfGone();
    }

    /** Tells all of them which nodes the cluster has. */
    void onNodes(List<String> urls) {
        connections.forEach(connection -> connection.onNodes(urls));
    }

    /** Has all clients go on at other nodes. */
    void moveOn(String why) {
        connections.forEach(connection -> connection.moveOn(why));
    }

    /** Closes sessions by and by, and at once all others and those that still come; done when none is left, or some do not read. */
    CompletionStage<Void> close(Draining draining) {
        stopping = true;
        Queue<Connection> sessions = new ArrayDeque<>();
        for (Connection connection : connections) {
            if (connection.isSession()) {
                sessions.add(connection);
            } else {
                connection.close();
            }
        }
        int clients = sessions.size();
        if (draining.staying(clients, 0) > 0) {
            LOG.info("This node lets its {} clients go by and by", clients);
        }
        long startMs = NodeClock.awakeMs();
        drain(sessions, () -> draining.staying(clients, NodeClock.awakeMs() - startMs));
        completeIfGone();
        return allGone.minimalCompletionStage();
    }

    private void drain(Queue<Connection> sessions, IntSupplier staying) {
        for (int going = sessions.size() - staying.getAsInt(); going > 0; going--) {
            sessions.remove().close();
        }
        if (sessions.isEmpty()) {
            var unused = allGone.completeOnTimeout(null, 2, TimeUnit.SECONDS);
        } else if (!allGone.isDone()) {
            SOON.execute(() -> drain(sessions, staying));
        }
    }

    private void completeIfGone() {
        if (stopping && connections.isEmpty()) {
            allGone.complete(null);
        }
    }
}

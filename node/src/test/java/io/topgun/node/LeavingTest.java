package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.topgun.node.cluster.Awaited;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.DistributedDirectory;
import io.topgun.node.cluster.GivenDirectory;
import io.topgun.node.cluster.Membership;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Readiness;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Roster;
import io.topgun.node.locks.Locks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The last words of a node that runs no replicas, beside another that never hears that it leaves. */
class LeavingTest {
    private static final String SETTINGS = """
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            pekko.coordinated-shutdown.phases.before-service-unbind.timeout = 50ms
            """;
    private static final String KEEP_THE_DISK =
            "[WARN] This node has not handed over its vote on locks: keep its disk, and start it again";

    @TempDir
    Path dir;

    private final Logger logger = (Logger) LoggerFactory.getLogger(Leaving.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Replicas own = Replicas.NONE;

    private static NodeInfo node(NodeId id) {
        return new NodeInfo(id, id.uid(), 1, "", true, false, Replicas.NONE);
    }

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
    }

    @Test
    void shouldSayThatItHasHandedOverAll() throws Exception {
        assertEquals(List.of("[INFO] This node has handed over all that it had"), lastWords("", system -> {}));
    }

    @Test
    void shouldSayThatItsDiskIsNeededWhenTheShutdownHasNotWaitedForItsVote() throws Exception {
        String withoutRetiring = "pekko.coordinated-shutdown.phases.before-cluster-shutdown.enabled = off";
        assertEquals(List.of(KEEP_THE_DISK), lastWords(withoutRetiring, system -> {}));
    }

    @Test
    void shouldSayThatItsDiskIsNeededWhenItIsDownedWhileItsClientsGo() throws Exception {
        assertEquals(List.of(KEEP_THE_DISK), lastWords("", LeavingTest::down));
    }

    @Test
    void shouldSayThatItsDiskIsNeededForWhatItHasNotHandedOver() throws Exception {
        own = Replicas.NONE.with(7, ReplicaState.STORED);
        assertEquals(
                List.of("[WARN] This node has not handed over 1 partitions: keep its disk, and start it again"),
                lastWords("", system -> {}));
    }

    private static void down(ActorSystem<?> system) {
        Cluster cluster = Cluster.get(system);
        CompletableFuture<Boolean> removed = new CompletableFuture<>();
        cluster.registerOnMemberRemoved(() -> {
            removed.complete(true);
        });
        cluster.join(cluster.selfAddress());
        cluster.down(cluster.selfAddress());
        removed.join();
    }

    private List<String> lastWords(String settings, Consumer<ActorSystem<?>> whileClientsGo) throws Exception {
        ActorSystem<Object> system = ActorSystem.create(
                Behaviors.empty(),
                "topgun",
                ConfigFactory.parseString(SETTINGS + settings)
                        .withFallback(ConfigFactory.parseResources("topgun.conf"))
                        .withFallback(ConfigFactory.load())
                        .resolve());
        try {
            CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
            leaving(system).addTo(shutdown, Duration.ofHours(1));
            shutdown.addTask(
                    CoordinatedShutdown.PhaseServiceRequestsDone(),
                    "drain",
                    () -> CompletableFuture.runAsync(() -> whileClientsGo.accept(system))
                            .thenApply(done -> Done.getInstance()));
            shutdown.runAll(CoordinatedShutdown.unknownReason())
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS);
            return log.list.stream().map(Object::toString).toList();
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private Leaving leaving(ActorSystem<Object> system) {
        Membership membership = new Membership(system);
        NodeInfo self = node(membership.self()).with(own);
        ClusterView view = new ClusterView(self.id(), List.of(self, node(new NodeId("pekko://other", 2))));
        Readiness readiness = new Readiness(new GivenDirectory(() -> view), 3, () -> Awaited.NOBODY);
        // It says nothing before it has seen that the other stays, which takes longer than this shutdown waits.
        readiness.whenDispensable(1).toCompletableFuture().join();
        DistributedDirectory directory = DistributedDirectory.start(system, self, Roster.NONE);
        Locks locks = Locks.of(system, directory, dir, self.storeId(), () -> true);
        return new Leaving(directory, membership, readiness, locks);
    }
}

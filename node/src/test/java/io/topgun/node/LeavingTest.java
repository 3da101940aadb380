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
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Roster;
import io.topgun.node.locks.Locks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The last words of a node without replicas, beside another that never hears that it leaves. */
class LeavingTest {
    private static final String SETTINGS = """
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            pekko.coordinated-shutdown.phases.before-service-unbind.timeout = 50ms
            pekko.coordinated-shutdown.phases.before-cluster-shutdown.enabled = off
            """;

    private final ActorSystem<Object> system = ActorSystem.create(
            Behaviors.empty(),
            "topgun",
            ConfigFactory.parseString(SETTINGS)
                    .withFallback(ConfigFactory.parseResources("topgun.conf"))
                    .withFallback(ConfigFactory.load())
                    .resolve());
    private final Logger logger = (Logger) LoggerFactory.getLogger(Leaving.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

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
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    @Test
    void shouldSayThatItsDiskIsNeededWhenTheShutdownHasNotWaitedForItsVote(@TempDir Path dir) throws Exception {
        Membership membership = new Membership(system);
        NodeInfo self = node(membership.self());
        ClusterView view = new ClusterView(self.id(), List.of(self, node(new NodeId("pekko://other", 2))));
        Readiness readiness = new Readiness(new GivenDirectory(() -> view), 3, () -> Awaited.NOBODY);
        // It says nothing before it has seen that the other stays, which takes longer than this shutdown waits.
        readiness.whenDispensable(1).toCompletableFuture().join();
        DistributedDirectory directory = DistributedDirectory.start(system, self, Roster.NONE);
        Locks locks = Locks.of(system, directory, dir, self.storeId());
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
        new Leaving(directory, membership, readiness, locks).addTo(shutdown, Duration.ofHours(1));

        var ended = shutdown.runAll(CoordinatedShutdown.unknownReason());
        ended.toCompletableFuture().get(60, TimeUnit.SECONDS);

        assertEquals(
                List.of("[WARN] This node has not handed over its vote on locks: keep its disk, and start it again"),
                log.list.stream().map(Object::toString).toList());
    }
}

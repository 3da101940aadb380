package io.topgun.node.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import scala.Option;

/** Members with a node's settings and its rules of who stays, and nothing else of it; the first has the lowest address. */
final class BareCluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final String SETTINGS = """
            # To terminate a system is then what a kill is to the others.
            pekko.coordinated-shutdown.run-by-actor-system-terminate = off
            # Only its condition ends the wait.
            pekko.coordinated-shutdown.phases.last-vote.timeout = 1h
            # As in a large cluster, where each sends heartbeats to some of the others.
            pekko.cluster.failure-detector.monitored-by-nr-of-members = 4
            pekko.remote.artery.advanced.test-mode = on
            """;

    private final List<ActorSystem<Object>> nodes = new ArrayList<>();

    /** Returns when all are up. */
    void start(int count) {
        for (int number = 1; number <= count; number++) {
            join(add());
        }
        awaitOnly(0, count);
    }

    /** The index of one more node, which is no member yet. */
    int add() {
        ActorSystem<Object> node = IslandsTest.system(nodes.size() + 1, 0, SETTINGS);
        nodes.add(node);
        Downing.start(node);
        LastVote.keep(node);
        return nodes.size() - 1;
    }

    void join(int index) {
        Cluster.get(nodes.get(index))
                .manager()
                .tell(Join.create(nodes.getFirst().address()));
    }

    /** Drops what one node sends to another, or no longer. */
    @SuppressWarnings("deprecation") // the test mode of Artery still takes the commands of classic remoting
    void drop(int from, int to, boolean drops) {
        transport(from)
                .managementCommand(new ThrottlerTransportAdapter.SetThrottle(
                        nodes.get(to).address(),
                        ThrottlerTransportAdapter.sendDirection(),
                        drops
                                ? ThrottlerTransportAdapter.blackholeThrottleMode()
                                : ThrottlerTransportAdapter.unthrottledThrottleMode()));
    }

    /** Has a node take another for gone in order, as one that is ending does with all others after some seconds. */
    void forget(int by, int other) {
        UniqueAddress gone = Cluster.get(nodes.get(other)).selfMember().uniqueAddress();
        // They may know each other by gossip only, and without a handshake a quarantine is ignored.
        await().atMost(PATIENCE)
                .until(() -> transport(by)
                        .association(gone.address())
                        .associationState()
                        .uniqueRemoteAddress()
                        .isDefined());
        transport(by).quarantine(gone.address(), Option.apply(gone.longUid()), "member removed", true);
    }

    private ArteryTransport transport(int index) {
        ExtendedActorSystem system = (ExtendedActorSystem) nodes.get(index).classicSystem();
        return (ArteryTransport) ((RemoteActorRefProvider) system.provider()).transport();
    }

    /** Waits until the nodes from one index up to another are up, and know of no other. */
    void awaitOnly(int from, int to) {
        for (ActorSystem<Object> node : nodes.subList(from, to)) {
            await().atMost(PATIENCE).untilAsserted(() -> {
                List<MemberStatus> members = new ArrayList<>();
                Cluster.get(node).state().getMembers().forEach(member -> members.add(member.status()));
                assertEquals(Collections.nCopies(to - from, MemberStatus.up()), members);
            });
        }
    }

    void kill(int index) {
        nodes.get(index).terminate();
        nodes.get(index).getWhenTerminated().toCompletableFuture().join();
    }

    void leave(int index) throws Exception {
        CoordinatedShutdown.get(nodes.get(index))
                .runAll(CoordinatedShutdown.unknownReason())
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        for (int index = 0; index < nodes.size(); index++) {
            kill(index);
        }
    }
}

package io.topgun.node.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoiningTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** So that Pekko does not ask again within that time. */
    private static final String NO_TIMEOUT = "2 minutes";
    /** Well below the time for which a silent node is waited for. */
    private static final Duration SOON = Duration.ofSeconds(15);

    private final List<ActorSystem<Object>> systems = new ArrayList<>();

    @TempDir
    private Path directory;

    private Cluster start(String seedTimeout) {
        systems.add(IslandsTest.system(systems.size() + 1, 0, "pekko.cluster.seed-node-timeout = " + seedTimeout));
        return Cluster.get(systems.getLast());
    }

    /** Has the last that was started ask these seeds. */
    private void ask(String... seeds) {
        Joining.start(systems.getLast(), List.of(seeds), new Seeds(directory.resolve("members")), false, asked -> {});
    }

    private static String address(Cluster node) {
        return Membership.hostPort(node.selfMember().address());
    }

    private static boolean is(MemberStatus status, Cluster node) {
        return node.selfMember().status().equals(status);
    }

    @AfterEach
    void stop() {
        for (ActorSystem<Object> system : systems.reversed()) {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void shouldFindAClusterThatBeganJustAfterItAsked() {
        Cluster begun = start(NO_TIMEOUT);
        Cluster asking = start(NO_TIMEOUT);
        ask(address(begun));
        // Meanwhile it is told that there is none.
        await().during(Duration.ofMillis(500)).until(() -> is(MemberStatus.removed(), asking));
        begun.manager().tell(Join.create(begun.selfMember().address()));
        await().atMost(PATIENCE).until(() -> is(MemberStatus.up(), asking));
        assertEquals(MemberStatus.up(), begun.selfMember().status());
    }

    /** Pekko joins whoever answers first. */
    @Test
    void shouldAskTheSeedsThatItHasLeftOnlyWhenTheClusterThatItHasGivenWayToHadItsTime() {
        Cluster left = start(NO_TIMEOUT);
        left.manager().tell(Join.create(left.selfMember().address()));
        await().atMost(PATIENCE).until(() -> is(MemberStatus.up(), left));
        Cluster greater = start(NO_TIMEOUT);
        Cluster asking = start(NO_TIMEOUT);
        new Seeds(directory.resolve("members")).keepAtLast(Set.of(address(greater)));
        long sinceNanos = System.nanoTime();
        ask(address(left));
        await("as the greater is none any more").atMost(PATIENCE).until(() -> is(MemberStatus.up(), asking));
        assertTrue(System.nanoTime() - sinceNanos >= Joining.LISTEN.toNanos());
        assertEquals(left.selfMember().address(), asking.state().getLeader());
    }

    /** Each of the two has a second spelling here, at which it takes connections and does not answer. */
    @Test
    void shouldBeginAClusterWhenTheOtherSeedIsInNone() {
        Cluster other = start(NO_TIMEOUT);
        Cluster first = start("100ms");
        ask(address(first), mapped(first), address(other), mapped(other));
        await().atMost(SOON).until(() -> is(MemberStatus.up(), first));
    }

    /** As RFC 4291 writes an address of IPv4 in IPv6. */
    private static String mapped(Cluster node) {
        return "[::ffff:" + address(node).replace(":", "]:");
    }

    @Test
    void shouldBeginNoClusterWhileASilentSeedTakesConnections() throws IOException {
        Cluster first = start("100ms");
        try (ServerSocket paused = new ServerSocket(0)) {
            ask(address(first), "127.0.0.1:" + paused.getLocalPort());
            // Pekko looks at its time limit once a second.
            await().during(Duration.ofSeconds(2)).until(() -> is(MemberStatus.removed(), first));
        }
        await().atMost(SOON).until(() -> is(MemberStatus.up(), first));
    }
}

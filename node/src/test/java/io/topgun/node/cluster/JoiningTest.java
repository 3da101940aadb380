package io.topgun.node.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
    private static final String SETTINGS = "pekko.cluster.seed-node-timeout = 2 minutes";

    private final ActorSystem<Object> first = IslandsTest.system(1, 0, SETTINGS);
    private final ActorSystem<Object> second = IslandsTest.system(2, 0, SETTINGS);

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        for (ActorSystem<Object> system : List.of(second, first)) {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void shouldFindAClusterThatBeganJustAfterItAsked() {
        Cluster begun = Cluster.get(first);
        String address = Membership.hostPort(begun.selfMember().address());
        Joining.start(second, List.of(address), new Seeds(directory.resolve("members")), false, asked -> {});
        Cluster asking = Cluster.get(second);
        // Meanwhile it is told that there is none.
        await().during(Duration.ofMillis(500))
                .until(() -> asking.selfMember().status().equals(MemberStatus.removed()));
        begun.manager().tell(Join.create(begun.selfMember().address()));
        await().atMost(PATIENCE).until(() -> asking.selfMember().status().equals(MemberStatus.up()));
        assertEquals(MemberStatus.up(), begun.selfMember().status());
    }
}

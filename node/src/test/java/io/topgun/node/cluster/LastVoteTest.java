package io.topgun.node.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LastVoteTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** To terminate a system is then what a kill is to the others. And only its condition ends the wait, not its limit. */
    private static final String SETTINGS = """
            pekko.coordinated-shutdown {
              run-by-actor-system-terminate = off
              phases.last-vote.timeout = 1h
            }
            """;

    private final List<ActorSystem<Object>> nodes = new ArrayList<>();

    private void start(int count) {
        for (int number = 1; number <= count; number++) {
            ActorSystem<Object> node = IslandsTest.system(number, 0, SETTINGS);
            nodes.add(node);
            LastVote.keep(node);
            Cluster.get(node)
                    .manager()
                    .tell(Join.create(Cluster.get(nodes.getFirst()).selfMember().address()));
        }
        nodes.forEach(node -> await().atMost(PATIENCE).untilAsserted(() -> assertAllUp(count, node)));
    }

    private static void assertAllUp(int count, ActorSystem<Object> seenBy) {
        List<MemberStatus> members = new ArrayList<>();
        Cluster.get(seenBy).state().getMembers().forEach(member -> members.add(member.status()));
        assertEquals(Collections.nCopies(count, MemberStatus.up()), members);
    }

    private static void kill(ActorSystem<Object> node) {
        node.terminate();
        node.getWhenTerminated().toCompletableFuture().join();
    }

    private static void leave(ActorSystem<Object> node) throws Exception {
        CoordinatedShutdown.get(node)
                .runAll(CoordinatedShutdown.unknownReason())
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        nodes.forEach(LastVoteTest::kill);
    }

    /** Two against two, of which the side with the lowest address goes on, would leave nobody. */
    @Test
    void shouldKeepTheOthersUpWhenTheirLeaderDiesAsANodeLeaves() throws Exception {
        start(4);
        kill(nodes.get(0));
        leave(nodes.get(3));
        for (ActorSystem<Object> staying : nodes.subList(1, 3)) {
            await().atMost(PATIENCE).untilAsserted(() -> assertAllUp(2, staying));
        }
    }

    @Test
    void shouldGoWhenNobodyIsLeftWhoNeedsIt() throws Exception {
        start(2);
        kill(nodes.get(1));
        leave(nodes.get(0));
    }
}

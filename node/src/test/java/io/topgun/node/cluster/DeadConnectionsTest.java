package io.topgun.node.cluster;

import static io.topgun.node.cluster.Middlebox.Stream.CONTROL;
import static io.topgun.node.cluster.Middlebox.Stream.LARGE;
import static io.topgun.node.cluster.Middlebox.Stream.ORDINARY;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.LinksTest.Note;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two members that talk over real remoting, each behind a {@link Middlebox}. */
class DeadConnectionsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String LARGE_TEXT = "x".repeat(Link.PARCEL_BYTES_MAX);

    @AutoClose
    private final Middlebox toFirst;

    @AutoClose
    private final Middlebox toSecond;

    @AutoClose
    private final Member first;

    @AutoClose
    private final Member second;

    DeadConnectionsTest() throws IOException {
        toFirst = new Middlebox("127.0.0.1", "127.0.1.1");
        toSecond = new Middlebox("127.0.0.2", "127.0.1.2");
        first = new Member(1, toFirst);
        second = new Member(2, toSecond);
    }

    private static final class Member implements AutoCloseable {
        private final Set<Integer> arrived = ConcurrentHashMap.newKeySet();
        private final ActorSystem<Object> system;
        private final Cluster cluster;
        private final Links links;

        Member(int number, Middlebox box) {
            system = IslandsTest.system(number, box.port(), """
                    pekko.remote.artery.bind.hostname = "127.0.1.%d"
                    pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                    """.formatted(number));
            cluster = Cluster.get(system);
            links = Links.open(system, note -> arrived.add(((Note) note).number()));
        }

        NodeId id() {
            return NodeId.of(cluster.selfUniqueAddress());
        }

        void join(Member other) {
            cluster.join(other.system.address());
            await().atMost(PATIENCE).until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
        }

        /** Sends a note on either lane until both have come. */
        void reach(Member other) {
            other.arrived.clear();
            await().atMost(PATIENCE).until(() -> {
                links.send(other.id(), new Note(-1, "small"));
                links.send(other.id(), new Note(-2, LARGE_TEXT));
                return other.arrived.containsAll(Set.of(-1, -2));
            });
        }

        @Override
        public void close() {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @BeforeEach
    void meet() {
        first.join(first);
        second.join(first);
        first.reach(second);
        second.reach(first);
    }

    private static List<Integer> opened(Middlebox box) {
        return Stream.of(CONTROL, ORDINARY, LARGE).map(box::opened).toList();
    }

    /** No probe comes back on either lane, to either member. The buffers of the one connection are full, those of the other not. */
    @Test
    void shouldConnectAnewWhereNothingArrivesAndNowhereElse() {
        toSecond.forget(LARGE);
        toFirst.forget(ORDINARY);
        await().atMost(PATIENCE).until(() -> {
            first.links.send(second.id(), new Note(1, LARGE_TEXT));
            second.links.send(first.id(), new Note(1, "small"));
            return first.arrived.contains(1) && second.arrived.contains(1);
        });
        await().atMost(PATIENCE).until(() -> first.links.delay(second.id()).equals(Delay.NONE));
        assertEquals(List.of(1, 1, 2), opened(toSecond));
        assertEquals(List.of(1, 2, 1), opened(toFirst));
    }

    @Test
    @Tag("slow")
    void shouldKeepAConnectionThatIsOnlyFarBehind() {
        int count = 30;
        toSecond.narrow(LARGE_TEXT.length());
        for (int number = 1; number <= count; number++) {
            first.links.send(second.id(), new Note(number, LARGE_TEXT));
        }
        await().atMost(PATIENCE).until(() -> second.arrived.contains(count));
        assertEquals(List.of(1, 1, 1), opened(toSecond));
        assertEquals(List.of(1, 1, 1), opened(toFirst));
    }

    @Test
    @Tag("slow")
    void shouldKnowAtBothEndsWhenNoConnectionHelps() {
        assertFalse(first.links.isFailing(second.id()));
        toSecond.forgetFromNowOn(ORDINARY);
        await().atMost(PATIENCE).until(() -> toSecond.opened(ORDINARY) > 2 && second.links.isFailing(first.id()));
        toSecond.heal();
        await().atMost(PATIENCE).until(() -> first.links.delay(second.id()).equals(Delay.NONE));
        await().atMost(PATIENCE).until(() -> !second.links.isFailing(first.id()));
        assertTrue(first.links.isFailing(second.id()), "for some minutes yet");
    }

    @Test
    @Tag("slow")
    void shouldLetInTheNextRunOfANodeWhoseMachineHasClosedNothing() {
        Stream.of(Middlebox.Stream.values()).forEach(toSecond::forget);
        await().atMost(PATIENCE).until(() -> first.links.delay(second.id()).ms() > 0);
        second.close();
        try (Member next = new Member(2, toSecond)) {
            next.join(first);
            first.reach(next);
        }
    }

    @Test
    @Tag("slow")
    void shouldKeepTheConnectionsToANextRunThatAnswersAndIsNoMemberYet() {
        second.close();
        await().atMost(PATIENCE).until(() -> first.links.delay(second.id()).ms() > 0);
        first.cluster.down(second.system.address());
        await().atMost(PATIENCE).until(() -> first.cluster.state().members().size() == 1);
        try (Member next = new Member(2, toSecond)) {
            next.reach(first);
            first.reach(next);
            int before = toSecond.opened(ORDINARY);
            await().atMost(PATIENCE)
                    .during(Delays.PROBE_EVERY.multipliedBy(Stall.ROUNDS_MAX + 2))
                    .until(() -> {
                        first.links.send(next.id(), new Note(1, "would open another"));
                        return toSecond.opened(ORDINARY) == before;
                    });
        }
    }
}

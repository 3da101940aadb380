package io.topgun.node.locks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The locks of a real node, of whose cluster the test tells it. */
class LocksTest {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(30);

    private final ActorTestKit kit = ActorTestKit.create();
    private final NodeInfo self = node(kit.system().address().toString(), 1, false);
    private final Told directory = new Told();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Locks.class);
    private final Logger seatLogger = (Logger) LoggerFactory.getLogger(Seat.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private final class Told implements Directory {
        private volatile ClusterView view = new ClusterView(self.id(), List.of(self));
        private Consumer<ClusterView> listener = view -> {};

        void othersAre(NodeInfo... others) {
            view = new ClusterView(
                    self.id(), Stream.concat(Stream.of(self), Stream.of(others)).toList());
            listener.accept(view);
        }

        @Override
        public ClusterView view() {
            return view;
        }

        @Override
        public void listen(Consumer<ClusterView> listener) {
            this.listener = listener;
        }

        @Override
        public void report(int partition, ReplicaState state) {
            throw new AssertionError("locks have no replicas");
        }
    }

    static NodeInfo node(String address, long store, boolean isLeaving) {
        return new NodeInfo(new NodeId(address, store), store, 1, "", true, isLeaving, Replicas.NONE);
    }

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
        seatLogger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        seatLogger.detachAppender(log);
        kit.shutdownTestKit();
    }

    static CompletableFuture<LockAnswer> acquire(Locks locks, String lock) {
        return locks.ask(new LockRequest.Acquire(lock, "me", 1_000, false), 0).toCompletableFuture();
    }

    /** Its disk is not to be deleted then. */
    @Test
    void shouldSayThatItIsNeededWhenItLeavesAndNobodyHasTakenItsVote() {
        Group unasked = group(dir.resolve("none"));
        assertTrue(unasked.retire(0).toCompletableFuture().join());

        Locks locks = Locks.of(kit.system(), directory, dir.resolve("locks"), self.storeId(), () -> true);
        locks.start();
        assertInstanceOf(LockAnswer.Held.class, acquire(locks, "a").join());
        directory.view = new ClusterView(
                self.id(), List.of(node(self.id().address(), 1, true), node("pekko://silent@127.0.0.1:1", 2, false)));
        assertFalse(locks.retire().toCompletableFuture().join());

        Locks notStarted = Locks.of(kit.system(), directory, dir.resolve("locks"), self.storeId(), () -> true);
        assertFalse(notStarted.retire().toCompletableFuture().join());
    }

    @Test
    void shouldNotBeReadyUntilItTakesPartWhenItDidBefore() throws IOException {
        assertEquals(
                Optional.empty(),
                Locks.of(kit.system(), directory, dir, 1, () -> true).whyNotReady());
        Standing.found(Set.of(1L)).keep(dir.resolve("1"));
        Locks locks = Locks.of(kit.system(), directory, dir, 1, () -> true);
        assertTrue(locks.whyNotReady().isPresent());

        locks.start();

        assertEquals(Optional.empty(), locks.whyNotReady());
        assertInstanceOf(LockAnswer.Held.class, acquire(locks, "a").join());
    }

    @Test
    void shouldSendWhoAsksOnAtOnceBeforeItHasJoined() {
        directory.view = new ClusterView(self.id(), List.of(self), false);
        Locks locks = Locks.of(kit.system(), directory, dir, 1, () -> true);

        assertInstanceOf(LockAnswer.Unknown.class, acquire(locks, "a").getNow(new LockAnswer.Lost()));
    }

    /** That one is a member before it has told of itself, and may die just then. */
    @Test
    void shouldGoOnDecidingAloneWhileAnotherNodeJoins() {
        Locks locks = Locks.of(kit.system(), directory, dir, 1, () -> true);
        locks.start();
        assertInstanceOf(LockAnswer.Held.class, acquire(locks, "a").join());

        directory.view = new ClusterView(self.id(), List.of(self), false);

        assertInstanceOf(LockAnswer.Held.class, acquire(locks, "b").join());
    }

    /** The founder of that one was cut off before it gave a lock; once all whom it sees do, it gives what the other has given. */
    @Test
    void shouldNotLeaveAGroupThatHasDecidedForAnOlderOneThatHasNotThoughItHasNoVote() throws IOException {
        Standing abandoned = founded(1, 3).noted();
        Standing deciding = founded(2, 2).decided();
        Group group = group(dir.resolve("first"));
        assertEquals(deciding.id(), invite(group, deciding));

        assertEquals(deciding.id(), invite(group, abandoned));

        Group restarted = group(copy(dir.resolve("first"), dir.resolve("second")));
        assertEquals(deciding.id(), invite(restarted, abandoned));
    }

    @Test
    void shouldGiveUpFoundingAGroupForGoodWhenANodeWithoutAVoteKnowsOfOneThatHasDecided() throws IOException {
        LockPost post = new LockPost(kit.system(), directory);
        Group voteless = group(dir.resolve("voteless"));
        post.open(voteless::receive);
        invite(voteless, founded(2, 2).decided());
        founded(1, 4).keep(dir.resolve("inviting"));
        Group inviting = new Group(dir.resolve("inviting"), 3, directory, post, () -> true);
        directory.othersAre(node(self.id().address(), 3, false));

        assertInstanceOf(LockAnswer.Unknown.class, ask(inviting, "me"));

        assertEquals(
                new UUID(2, 2),
                Standing.kept(dir.resolve("inviting")).orElseThrow().id());
    }

    /** It has nothing of the first one that would be lost, and the others need its vote. */
    @Test
    void shouldFollowWhoDecidesWhenItHasNoVote() {
        Group group = group(dir);
        Standing earlier = founded(1, 2).decided();
        assertEquals(earlier.id(), invite(group, earlier));

        Standing later = founded(2, 3).decided();
        assertEquals(later.id(), invite(group, later));
    }

    /** Its leader may be cut off from then on. */
    @Test
    void shouldHaveANodeWithoutAVoteStayFromTheMomentThatTheFirstLockIsGiven() {
        Group voteless = group(dir.resolve("voteless"));
        Group leader = leaderOf(voteless);

        assertInstanceOf(LockAnswer.Held.class, decision(leader, "me"));

        Standing abandoned = founded(1, 4);
        assertNotEquals(abandoned.id(), invite(voteless, abandoned));
    }

    @Test
    void shouldGiveNoFirstLockWhileANodeCannotNoteItAndHaveThatSaySoOnce() throws IOException {
        Standing founded = Standing.found(Set.of(3L));
        founded.keep(dir.resolve("leader"));
        Path obstacle = founded.in(dir.resolve("voteless")).resolve("noted.new");
        Files.createDirectories(obstacle.resolve("full"));
        Group leader = leaderOf(group(dir.resolve("voteless")));

        await().atMost(ANSWER_WITHIN).until(() -> ask(leader, "me") instanceof LockAnswer.Held || warnings() > 0);

        assertInstanceOf(LockAnswer.Undecided.class, ask(leader, "me"));
        assertEquals(1, warnings());
        FileUtils.deleteFully(obstacle);
        assertInstanceOf(LockAnswer.Held.class, decision(leader, "me"));
    }

    /** It was cut off before it gave a lock, and the others have given one since. */
    @Test
    void shouldGiveWayToALaterGroupThatHasDecidedThoughAllHadComeToItsOwn() throws IOException {
        Group other = group(dir.resolve("other"));
        assertInstanceOf(LockAnswer.Held.class, decision(other, "me"));
        UUID later = Standing.kept(dir.resolve("other")).orElseThrow().id();
        founded(1, 3).keep(dir.resolve("leader"));
        founded(1, 3).noted().note(dir.resolve("leader"));
        Group returning = leaderOf(other);

        await().atMost(ANSWER_WITHIN).until(() -> {
            assertInstanceOf(LockAnswer.Undecided.class, ask(returning, "another"));
            return Standing.kept(dir.resolve("leader")).orElseThrow().id().equals(later);
        });

        assertInstanceOf(LockAnswer.Taken.class, decision(other, "another"));
    }

    /** The other voters may have gone to another group, from which nobody else would call them. */
    @Test
    void shouldInviteAsAVoterWhomNobodyElectsThoughAllHadCome() throws IOException {
        Standing leaderless = new Standing(new UUID(1, 1), Set.of(3L, 1L, 5L), true, false);
        leaderless.keep(dir.resolve("leader"));
        leaderless.note(dir.resolve("leader"));
        Group gone = group(dir.resolve("gone"));
        Standing later = founded(2, 2).noted();
        invite(gone, later);

        ask(leaderOf(gone), "me");

        await().atMost(ANSWER_WITHIN).until(() -> invite(gone, later).equals(leaderless.id()));
    }

    /** Else two leaders that invite each other at once would change places, and neither group have its voters. */
    @Test
    void shouldGoWithTheOlderOfTwoGroupsToWhichAllHadCome() {
        Group group = group(dir);
        assertEquals(founded(2, 2).id(), invite(group, founded(2, 2).noted()));

        assertEquals(founded(2, 2).id(), invite(group, founded(3, 3).noted()));
        assertEquals(founded(1, 4).id(), invite(group, founded(1, 4).noted()));
    }

    /** Where two groups have decided, both invite it until one has ended. */
    @Test
    void shouldKnowWhatItAgreedToWhenAGroupThatItLeftTakesItBack() throws IOException {
        Group voter = group(dir);
        assertInstanceOf(LockAnswer.Held.class, decision(voter, "me"));
        Standing own = Standing.kept(dir).orElseThrow();
        Standing older = founded(1, 2).decided();
        assertEquals(older.id(), invite(voter, older));
        assertEquals(older.id(), Standing.kept(dir).orElseThrow().id());

        assertEquals(own.id(), invite(voter, own.decided()));

        assertEquals(own.id(), Standing.kept(dir).orElseThrow().id());
        assertInstanceOf(LockAnswer.Taken.class, decision(voter, "another"));
    }

    /** The first of two nodes, which decides alone if it founds the group. */
    private Group leaderOf(Group other) {
        LockPost post = new LockPost(kit.system(), directory);
        post.open(other::receive);
        directory.view = new ClusterView(self.id(), List.of(node(self.id().address(), 3, false), self));
        return new Group(dir.resolve("leader"), 3, directory, post, () -> true);
    }

    private LockAnswer ask(Group group, String owner) {
        TestProbe<LockAnswer> answers = kit.createTestProbe();
        group.receive(new LockPost.Ask(new LockRequest.Acquire("a", owner, 300_000, false), 0, answers.ref()));
        return answers.receiveMessage(ANSWER_WITHIN);
    }

    private LockAnswer decision(Group group, String owner) {
        return await().atMost(ANSWER_WITHIN)
                .until(() -> ask(group, owner), answer -> !(answer instanceof LockAnswer.Undecided));
    }

    private long warnings() {
        synchronized (log) {
            return log.list.stream()
                    .filter(line -> line.getLevel() == Level.WARN)
                    .count();
        }
    }

    /** The earlier the time, the older the group. */
    static Standing founded(long time, long founder) {
        return new Standing(new UUID(time, time), Set.of(founder), false, false);
    }

    private Group group(Path own) {
        return new Group(own, self.storeId(), directory, new LockPost(kit.system(), directory), () -> true);
    }

    /** Gives the group in which it is then. */
    private UUID invite(Group group, Standing to) {
        TestProbe<LockPost.Part> answers = kit.createTestProbe();
        group.receive(new LockPost.Invite(to, false, answers.ref()));
        return answers.receiveMessage(ANSWER_WITHIN).group().id();
    }

    /** Ratis lets one server at a time have a directory. */
    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        return to;
    }

    /** Who was given up may be the other half, and found a group there. */
    @Test
    void shouldGiveNoLockAsHalfOfAClusterAndSaySoOnce() {
        Locks locks = Locks.of(kit.system(), directory, dir.resolve("locks"), self.storeId(), () -> true);
        locks.start();
        directory.othersAre(node("pekko://other", 2, false));
        directory.othersAre();
        for (CompletableFuture<LockAnswer> answer : List.of(acquire(locks, "a"), acquire(locks, "b"))) {
            assertInstanceOf(LockAnswer.Elsewhere.class, answer.join());
        }
        assertFalse(Files.exists(dir.resolve("locks")));

        directory.othersAre(node("pekko://other", 2, true));
        directory.othersAre();
        assertInstanceOf(LockAnswer.Held.class, acquire(locks, "a").join());
        assertInstanceOf(LockAnswer.Held.class, acquire(locks, "b").join());
        assertEquals(2, locks.undecided());
        assertEquals(
                List.of(
                        "[WARN] No lock is given: no majority of the nodes that decide about locks. See Locks in docs/operations.md",
                        "[INFO] Locks are given again"),
                log.list.stream().map(Object::toString).toList());
    }
}

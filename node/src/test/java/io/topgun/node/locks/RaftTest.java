package io.topgun.node.locks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** Locks are given once, whoever leads, stops or is cut off. */
class RaftTest extends RaftServers {
    @Test
    void shouldKnowWhoHasALockWhoeverLeadsAndWhateverStops() throws Exception {
        startAll();
        long fence = acquire("a", "ada");

        for (long store = 1; store <= 2; store++) {
            stop(store);
            assertEquals(fence, acquire("a", "ada"));
            assertInstanceOf(LockAnswer.Taken.class, ask(new LockRequest.Acquire("a", "bob", 1_000, false)));
            start(store);
        }
        stop();
        start(2);
        start(3);
        assertEquals(fence, acquire("a", "ada"));
    }

    @Test
    void shouldLeadAgainSoonWhenItHadLostItsMajorityAndOneIsBackThatKnowsLess() throws Exception {
        startAll();
        Raft leader = leader();
        long behind = storeOf(leader) % 3 + 1;
        stop(behind);
        long fence = acquire("a", "ada");
        stop(behind % 3 + 1);
        patiently().until(() -> !leads(leader));

        start(behind);

        // The other one can lead only once it has learned from this one.
        patiently().atMost(Duration.ofSeconds(8)).until(this::leaderNow, Optional::isPresent);
        assertEquals(fence, acquire("a", "ada"));
    }

    /** As on a disk that has room for its vote, and none for another file of the log. */
    @Test
    void shouldHaveOthersLeadWhenItCannotWriteTheFirstEntryOfItsTerm() throws Exception {
        mute.addAll(voters);
        startAll();
        Files.createSymbolicLink(file(1, "current/log_inprogress_0"), Path.of("nowhere/log"));
        mute.remove(1L);
        patiently().until(() -> server(1).machine().hasLogFailed());
        mute.clear();

        patiently().until(() -> {
            if (server(1).hindrance().isPresent()) {
                server(1).stepDown();
            }
            return leaderNow().isPresent();
        });

        acquire("a", "ada");
    }

    /** The first leader loses its disk while only one of the others has what was decided. */
    @Test
    void shouldCountTheVoteOfOneThatWasNotSentAnythingYet() throws Exception {
        mute.add(3L);
        deaf.add(3L);
        startAll();
        long fence = acquire("a", "ada");
        stop(storeOf(leader()));
        mute.clear();
        deaf.clear();
        assertEquals(fence, acquire("a", "ada"));
    }

    /** Who was there all the time may have seen more of it pass than who gave the lease. */
    @Test
    void shouldNotEndALeaseBeforeItIsOverWhoeverCountsItsTime() throws Exception {
        startAll();
        acquire("a", "ada");
        for (long store = 1; store <= 2; store++) {
            passedNanos.addAndGet(TimeUnit.MINUTES.toNanos(10));
            stop(store);
            start(store);
            LockRequest request = new LockRequest.Acquire("lock " + store, "ada", 30_000, false);
            lead(store);
            assertInstanceOf(LockAnswer.Held.class, ask(request));
            lead(store + 1);
            assertInstanceOf(
                    LockAnswer.Taken.class, ask(new LockRequest.Acquire("lock " + store, "bob", 30_000, false)));
        }
        long term;
        LockAnswer answer;
        do { // another leader does not count what has passed before its term
            term = term();
            passedNanos.addAndGet(TimeUnit.SECONDS.toNanos(30));
            answer = ask(new LockRequest.Acquire("lock 2", "bob", 30_000, false));
        } while (term() != term);
        assertInstanceOf(LockAnswer.Held.class, answer);
    }

    private long term() throws IOException {
        return division(storeOf(leader())).getInfo().getCurrentTerm();
    }

    /** Elected before Ratis looks at the request, it would end leases by all the time in which nothing was asked. */
    @Test
    void shouldGiveARequestNoTimeWhileItDoesNotLead() throws Exception {
        start(1);
        clockReaders.clear();

        LockAnswer answer = askOnce(server(1), new LockRequest.Release("a", "ada"));

        assertEquals(new LockAnswer.Elsewhere(0), answer);
        assertFalse(clockReaders.contains(Thread.currentThread()));
    }

    /** If that fails at once, Ratis has the leader take no request any more. */
    @Test
    void shouldTakeItForANoWhenOneThatHasEndedIsToLead() throws Exception {
        start(1);
        RaftRpcRequestProto toTwo = RaftRpcRequestProto.newBuilder()
                .setReplyId(ByteString.copyFromUtf8("2"))
                .build();
        StartLeaderElectionReplyProto reply = server(1)
                .server()
                .getServerRpc()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(toTwo)
                        .build());
        assertFalse(reply.getServerReply().getSuccess());
    }

    @Test
    void shouldBringOneUpToDateThatWasAwayForLongerThanTheLogReaches() throws Exception {
        startAll();
        stop(3);
        long fence = acquire("a", "ada");
        lead(3 - storeOf(leader())); // another leader begins another file of the log, and old files go
        askOften(leader());
        long before = unheard.get();
        patiently().during(Duration.ofSeconds(1)).until(() -> unheard.get() - before < 20);
        start(3);
        patiently().until(() -> !server(3).machine().isNew());
        stop(1); // of the two that are left both have to agree

        assertEquals(fence, acquire("a", "ada"));
        stop(2);
        start(1);
        assertEquals(fence, acquire("a", "ada"));
    }

    /** It has all up to where the log of the next leader begins, once the older part of that is gone. */
    @Test
    void shouldBringALeaderUpToDateThatWasAwayForLongerThanTheLogReaches() throws Exception {
        startAll();
        long fence = acquire("a", "ada");
        long first = storeOf(leader());
        stop(first);
        Raft next = leader();
        askOften(next);
        start(first);
        stop(6 - first - storeOf(next));
        assertEquals(fence, acquire("a", "ada"));
    }

    /** Its log is longer than that of the next leader, and says something else from where they parted. */
    @Test
    void shouldNotTakeWhatALeaderHadThatNobodyHeardForWhatOthersAgreeOn() throws Exception {
        startAll();
        acquire("a", "ada");
        Raft alone = leader();
        long first = storeOf(alone);
        mute.add(first);
        for (int i = 0; i < 20; i++) {
            var unused = alone.submit(new LockRequest.Acquire("b", "ada", 300_000, false));
        }
        long next = storeOf(leaderBut(alone));
        long third = 6 - first - next;
        stop(third);
        mute.clear();

        acquire("b", "bob");
        stop(next);
        start(third);
        assertInstanceOf(LockAnswer.Taken.class, ask(new LockRequest.Acquire("b", "cid", 300_000, false)));
    }

    private Raft leaderBut(Raft former) {
        return patiently()
                .until(
                        () -> running.values().stream()
                                .filter(raft -> raft != former && leads(raft))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** The snapshot that it is sent ends among the entries that it alone has. */
    @Test
    void shouldNotPassOnWhatALeaderHadThatNobodyHeard() throws Exception {
        electionMs = 1_000; // it has to lead for a while without the others
        voters = Set.of(1L, 2L, 3L, 4L, 5L);
        startAll();
        acquire("a", "ada");
        Raft alone = leader();
        long first = storeOf(alone);
        long away = first % 5 + 1;
        stop(away);
        mute.add(first);
        deaf.add(first);
        for (int i = 0; i < 12 * SNAPSHOT_EVERY; i++) {
            var unused = alone.submit(new LockRequest.Acquire("b", "ada", 300_000, false));
        }
        LockRequest request = new LockRequest.Acquire("b", "bob", 300_000, false);
        assertInstanceOf(
                LockAnswer.Held.class,
                patiently().until(() -> askOnce(leaderBut(alone), request), RaftServers::isDecided));
        askOften(leaderBut(alone));
        mute.clear();
        deaf.clear();
        askUntilItEnds(alone);

        lead(first);
        start(away);
        lead(away);
        assertInstanceOf(LockAnswer.Held.class, ask(request));
    }

    /** It does so at the first entry behind the snapshot, which may have been taken at the very end of the log. */
    private void askUntilItEnds(Raft former) {
        patiently().until(() -> {
            var unused = leaderBut(former).submit(new LockRequest.Release("b", "nobody"));
            return former.isToBeginAgain();
        });
    }

    /** Ratis takes the voters from all files of the log, also from those that it then drops for a snapshot. */
    @Test
    void shouldNotGoBackToVotersThatNobodyHeardOf() throws Exception {
        electionMs = 1_000; // it has to lead for a while without the others
        startAll();
        acquire("a", "ada");
        Raft alone = leader();
        long first = storeOf(alone);
        mute.add(first);
        deaf.add(first);
        for (int i = 0; i < 12 * SNAPSHOT_EVERY; i++) {
            var unused = alone.submit(new LockRequest.Acquire("b", "ada", 300_000, false));
            if (i == 10) {
                Thread.ofPlatform().start(() -> assertDoesNotThrow(() -> alone.change(Set.of(first, first % 3 + 1))));
                patiently()
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> alone.voters().size() == 2);
            }
        }
        askOften(leaderBut(alone));
        // As if it were killed: having applied more it would take a snapshot as it ends, and drop those files.
        way = (there, kind, request) -> there.answer(
                kind, there.equals(alone) && kind == RaftPost.Kind.APPEND ? withoutCommit(request) : request);
        mute.clear();
        deaf.clear();
        askUntilItEnds(alone);
        stop(first);
        deaf.add(first);

        start(first);

        assertEquals(voters, server(first).voters());
    }

    private static byte[] withoutCommit(byte[] append) throws IOException {
        return AppendEntriesRequestProto.parseFrom(append).toBuilder()
                .setLeaderCommit(-1)
                .build()
                .toByteArray();
    }

    @Test
    void shouldNotStartWhenItsSnapshotIsDamaged() throws Exception {
        voters = Set.of(1L);
        startAll();
        acquire("a", "ada");
        Path snapshot = stopWithSnapshot(1);
        Files.writeString(snapshot, Files.readString(snapshot, ISO_8859_1).replace("ada", "adb"), ISO_8859_1);

        Exception refusal = assertThrows(Exception.class, () -> start(1));

        assertTrue(refusal.toString().contains("MD5"), refusal::toString);
    }

    @Test
    void shouldGoOnWhenItWasKilledBetweenASnapshotAndTheEndOfItsLog() throws Exception {
        startAll();
        long fence = acquire("a", "ada");
        lead(3);
        stop(3);
        lead(1);
        askOften(leader());
        Path snapshot = stopWithSnapshot(1);
        for (Path file : List.of(snapshot, Path.of(snapshot + ".md5"))) {
            Files.copy(file, disk(3).resolve(disk(1).relativize(file)));
        }

        for (int starts = 0; starts < 2; starts++) {
            start(3);
            lead(3);
            assertEquals(fence, acquire("a", "ada"));
            stop(3);
        }
    }

    /** As long as there are requests, Ratis does not look how it is. */
    @Test
    void shouldGoOnWithoutANewVoterThatNeverCame() throws Exception {
        startAll();
        acquire("a", "ada");
        Raft first = leader();
        assertFalse(whileAsked(() -> first.change(Set.of(1L, 2L, 3L, 4L))));
        lead(storeOf(leader()) % 3 + 1);
        acquire("b", "ada");
    }

    @Test
    void shouldTakeAVoterBackWhileItIsAsked() throws Exception {
        electionMs = 1_000; // one of two voters that is slow for longer has the leader step down
        startAll();
        acquire("a", "ada");
        Raft first = leader();
        long away = storeOf(first) % 3 + 1;
        assertTrue(whileAsked(() -> first.change(Set.of(storeOf(first), 6 - storeOf(first) - away))));
        stop(away);
        start(away);
        assertTrue(whileAsked(() -> first.change(voters)));
    }

    private boolean whileAsked(Callable<Boolean> change) throws Exception {
        Raft first = leader();
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> asking = CompletableFuture.runAsync(() -> {
            while (!isOver.get()) {
                first.submit(new LockRequest.Release("b", "nobody"))
                        .toCompletableFuture()
                        .join();
            }
        });
        try {
            return change.call();
        } finally {
            isOver.set(true);
            asking.join();
        }
    }
}

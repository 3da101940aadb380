package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that are stopped, or asked, at the worst moment. */
@Tag("slow")
class RaftAnswersTest extends RaftServers {

    /** Whether a question brings an entry with so many voters, and so many from before. */
    private static boolean brings(RaftPost.Kind kind, byte[] request, int voters, int before) throws IOException {
        return kind == RaftPost.Kind.APPEND
                && AppendEntriesRequestProto.parseFrom(request).getEntriesList().stream()
                        .map(LogEntryProto::getConfigurationEntry)
                        .anyMatch(entry -> entry.getPeersCount() == voters && entry.getOldPeersCount() == before);
    }

    private void awaitEnd(long store) {
        patiently().until(() -> division(store).getInfo().getLifeCycleState() == LifeCycle.State.CLOSED);
    }

    @Test
    void shouldVoteWhenItWasStoppedWhileItGotItsVote() throws Exception {
        voters = Set.of(1L);
        start(1);
        start(2);
        long fence = acquire("a", "ada");
        way = (there, kind, request) -> {
            if (brings(kind, request, 2, 0)) {
                deaf.add(2L);
                throw new IOException("lost");
            }
            return there.answer(kind, request);
        };
        patiently().until(() -> !server(1).change(Set.of(1L, 2L)) && deaf.contains(2L));
        stop();
        way = Raft::answer;
        deaf.clear();

        start(1);
        start(2);

        assertEquals(fence, acquire("a", "ada"));
    }

    @Test
    void shouldVoteWhenTheLeaderWasStoppedWhileItTookThatVote() throws Exception {
        voters = Set.of(1L, 2L);
        startAll();
        long fence = acquire("a", "ada");
        long first = storeOf(leader());
        way = (there, kind, request) -> {
            if (brings(kind, request, 1, 2)) {
                mute.add(first);
                there.answer(kind, request);
                throw new IOException("lost");
            }
            return there.answer(kind, request);
        };
        while (mute.isEmpty()) {
            lead(first);
            assertFalse(server(first).change(Set.of(first)));
        }
        stop(first);
        awaitEnd(3 - first);
        way = Raft::answer;
        mute.clear();

        start(first);

        reviveUntil(() -> leads(server(first)));
        assertEquals(fence, acquire("a", "ada"));
    }

    @Test
    void shouldBeginAgainForALeaderAndForNoCandidateWhenItWasToldToEnd() throws Exception {
        startAll();
        stop(3);
        acquire("a", "ada");
        patiently().until(() -> leader().change(Set.of(1L, 2L)));
        start(3);
        awaitEnd(3);
        assertThrows(IOException.class, () -> server(3).answer(RaftPost.Kind.VOTE, new byte[0]));
        assertFalse(server(3).isToBeginAgain());

        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> change = thread.submit(() -> patiently().until(() -> leader().change(voters)));
            reviveUntil(change::isDone);
            change.get();
        }
    }

    @Test
    void shouldCatchUpWhenNobodyHeardItsFirstEntry() throws Exception {
        way = (there, kind, request) -> {
            if (kind == RaftPost.Kind.APPEND) {
                throw new IOException("lost");
            }
            return there.answer(kind, request);
        };
        mute.addAll(Set.of(2L, 3L));
        startAll();
        patiently().until(() -> division(1).getRaftLog().getFlushIndex() >= 0);
        stop(1);
        way = Raft::answer;
        mute.clear();
        long fence = acquire("a", "ada");

        start(1);

        patiently().until(() -> !server(1).machine().isNew());
        lead(1);
        assertEquals(fence, acquire("a", "ada"));
    }

    @Test
    void shouldKeepItsVotersWhenTheSnapshotOfAFormerLeaderComesLate() throws Exception {
        startAll();
        stop(3);
        lead(3 - storeOf(leader())); // another leader begins another file of the log, and old files go
        askOften(leader());
        CompletableFuture<byte[]> snapshot = new CompletableFuture<>();
        way = (there, kind, request) -> {
            if (kind == RaftPost.Kind.SNAPSHOT) {
                snapshot.complete(request);
            }
            return there.answer(kind, request);
        };
        start(3);
        do {
            lead(3);
        } while (!server(3).change(Set.of(2L, 3L)));

        server(3).answer(RaftPost.Kind.SNAPSHOT, snapshot.get(30, TimeUnit.SECONDS));

        assertEquals(Set.of(2L, 3L), server(3).voters());
    }

    /** As where its disk is slow, and a leader asks again, or the next one does. */
    @Test
    void shouldHaveWhatItAcknowledgesWhenItIsSentEntriesTwiceAtOnce() throws Exception {
        start(1);
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            for (long next = 0; next < 100; next += 2) {
                for (Future<byte[]> reply : threads.invokeAll(List.of(append(next, 1), append(next, 2)))) {
                    long acknowledged =
                            AppendEntriesReplyProto.parseFrom(reply.get()).getMatchIndex();
                    assertTrue(acknowledged >= next);
                    assertTrue(acknowledged < division(1).getRaftLog().getNextIndex(), "lacks " + acknowledged);
                }
            }
        }
    }

    @Test
    void shouldNotVoteForOneThatLacksAnEntryWhenItIsAboutToAcknowledgeThat() throws Exception {
        byte[] candidacy = RequestVoteRequestProto.newBuilder()
                .setServerRequest(from(3))
                .setCandidateTerm(2)
                .build()
                .toByteArray();

        byte[] vote = whileAnEntryIsOnItsWay(() -> server(1).answer(RaftPost.Kind.VOTE, candidacy));

        assertFalse(RequestVoteReplyProto.parseFrom(vote).getServerReply().getSuccess());
    }

    /** It might be elected without the entry, which would then replace its own first one. */
    @Test
    void shouldNotStandAsASuccessorBeforeItHasTheEntryThatItIsAboutToAcknowledge() throws Exception {
        byte[] word = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(from(2))
                .build()
                .toByteArray();

        long entries = whileAnEntryIsOnItsWay(() -> {
            server(1).answer(RaftPost.Kind.ELECTION, word);
            return division(1).getRaftLog().getNextIndex();
        });

        assertEquals(1, entries);
    }

    /** The first server stands itself, and Ratis writes no entry until that election is over. */
    private <T> T whileAnEntryIsOnItsWay(Callable<T> question) throws Exception {
        CompletableFuture<Void> stands = new CompletableFuture<>();
        CompletableFuture<Void> isOver = new CompletableFuture<>();
        way = (there, kind, request) -> {
            stands.complete(null);
            isOver.completeOnTimeout(null, 2, TimeUnit.SECONDS).join();
            throw new IOException("lost");
        };
        mute.add(2L);
        start(2);
        start(1);
        Callable<byte[]> append = append(0, 1);
        stands.get(30, TimeUnit.SECONDS);
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<byte[]> appended = thread.submit(append);
            patiently()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> division(1).getInfo().getCurrentTerm() == 1);
            T answer = question.call();
            isOver.complete(null);

            assertEquals(0, AppendEntriesReplyProto.parseFrom(appended.get()).getMatchIndex());
            return answer;
        }
    }

    @Test
    void shouldKeepTheVotersOfASnapshotWhenItHasOnlySomeOfTheEntriesBehindIt() throws Exception {
        Set<Long> more = Set.of(1L, 2L, 3L, 4L);
        startAll();
        stop(3);
        start(4);
        patiently().until(() -> leader().change(more));
        lead(4);
        askOften(leader());
        lead(1);
        acquire("a", "ada");
        lead(2);
        startUntilItHasASnapshotTwice(3);
        CompletableFuture<Set<Long>> known = new CompletableFuture<>();
        way = (there, kind, request) -> {
            if (storeOf(there) == 3 && kind == RaftPost.Kind.APPEND && !known.isDone()) {
                AppendEntriesRequestProto all = AppendEntriesRequestProto.parseFrom(request);
                if (all.getEntriesCount() > 0) {
                    byte[] first = all.toBuilder()
                            .clearEntries()
                            .addEntries(all.getEntries(0))
                            .build()
                            .toByteArray();
                    if (AppendEntriesReplyProto.parseFrom(there.answer(kind, first))
                                    .getMatchIndex()
                            >= 0) {
                        known.complete(there.voters());
                    }
                }
            }
            return there.answer(kind, request);
        };

        deaf.clear();
        start(3);

        assertEquals(more, known.get(30, TimeUnit.SECONDS));
    }

    /** As where the first answer is lost. */
    private void startUntilItHasASnapshotTwice(long store) throws Exception {
        CompletableFuture<byte[]> snapshot = new CompletableFuture<>();
        way = (there, kind, request) -> {
            if (storeOf(there) == store && kind == RaftPost.Kind.SNAPSHOT) {
                deaf.add(store);
                snapshot.complete(request);
                throw new IOException("lost");
            }
            return there.answer(kind, request);
        };
        start(store);
        server(store).answer(RaftPost.Kind.SNAPSHOT, snapshot.get(30, TimeUnit.SECONDS));
        patiently().until(() -> !server(store).machine().isNew());
        server(store).answer(RaftPost.Kind.SNAPSHOT, snapshot.get());
        stop(store);
    }

    @Test
    void shouldHaveEveryLockWhenASnapshotHasComeInParts() throws Exception {
        startAll();
        stop(3);
        Map<String, Long> fences = new HashMap<>();
        for (int i = 0; i < 5; i++) {
            String lock = Integer.toString(i).repeat(30_000);
            fences.put(lock, acquire(lock, "ada"));
        }
        lead(3 - storeOf(leader())); // another leader begins another file of the log, and old files go
        askOften(leader());
        Set<Integer> parts = ConcurrentHashMap.newKeySet();
        way = (there, kind, request) -> {
            byte[] reply = there.answer(kind, request);
            if (kind == RaftPost.Kind.SNAPSHOT
                    && parts.add(InstallSnapshotRequestProto.parseFrom(request)
                            .getSnapshotChunk()
                            .getRequestIndex())) {
                throw new IOException("lost"); // the first answer to each
            }
            return reply;
        };

        start(3);
        lead(3);

        assertEquals(Set.of(0, 1, 2), parts);
        do {
            lead(3);
            fences.forEach((lock, fence) -> assertEquals(fence, acquire(lock, "ada")));
        } while (!leads(server(3))); // else another one may have answered
    }

    /** As one does that is told by an answer to its candidacy that it has no vote. */
    @Test
    void shouldBeginAgainWhenItIsStillEndingItself() throws Exception {
        voters = Set.of(1L);
        start(1);
        for (int i = 0; i < 3; i++) {
            acquire("a", "ada");
            RaftServer.Division ending = division(1);
            Thread.ofPlatform().start(ending::close);
            while (server(1).isAlive()) {
                Thread.onSpinWait();
            }
            stop(1);
            assertEquals(LifeCycle.State.CLOSED, ending.getInfo().getLifeCycleState());
            start(1);
        }
    }

    @Test
    void shouldStillStandWhenAPartOfASnapshotHasComeOutOfOrder() throws Exception {
        start(1);
        InstallSnapshotRequestProto.Builder part = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(from(2))
                .setLeaderTerm(1);
        part.getSnapshotChunkBuilder().setRequestIndex(1);
        assertThrows(
                IOException.class,
                () -> server(1).answer(RaftPost.Kind.SNAPSHOT, part.build().toByteArray()));

        mute.add(2L);
        start(2);

        assertEquals(1, storeOf(leader()));
    }

    private Callable<byte[]> append(long first, int count) {
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().setLeaderTerm(1).setLeaderCommit(-1);
        request.setServerRequest(from(2));
        if (first > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(first - 1));
        }
        for (long index = first; index < first + count; index++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(1)
                    .setIndex(index)
                    .setMetadataEntry(MetadataProto.getDefaultInstance()));
        }
        return () -> server(1).answer(RaftPost.Kind.APPEND, request.build().toByteArray());
    }
}

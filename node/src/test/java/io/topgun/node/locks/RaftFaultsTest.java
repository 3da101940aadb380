package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters change all the time, while servers are cut off behind any message and then restarted. The threads' timing is not the seed's. */
@Tag("slow")
class RaftFaultsTest extends RaftServers {
    private static final int SERVERS = 4;
    private static final int ROUNDS = 10;

    private final Map<String, Long> fences = new ConcurrentHashMap<>();
    private int locks;
    private int questionsLeft;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldDecideAgainAndKeepEveryLockWhenAChangeOfVotersIsBrokenOffAnywhere(long seed) throws Exception {
        Random random = new Random(seed);
        for (long store = 1; store <= SERVERS; store++) {
            start(store);
        }
        for (int round = 0; round < ROUNDS; round++) {
            Raft leader = awaitLeader();
            cutOffBehind(random.nextInt(16), random.nextLong(SERVERS) + 1);
            changeWhileAsked(leader, random.nextLong(SERVERS) + 1);
            cutOffNobody();
            for (long store : List.copyOf(deaf)) {
                stop(store);
                start(store);
            }
            mute.clear();
            deaf.clear();
        }
        assertFalse(fences.isEmpty());
        for (String lock : Set.copyOf(fences.keySet())) {
            reviveUntil(() -> confirms(lock));
        }
    }

    private Raft awaitLeader() {
        reviveUntil(() -> leaderNow().isPresent());
        return leaderNow().orElseGet(this::awaitLeader);
    }

    /** Behind so many more questions a server is cut off, and the answer to the last one is lost. */
    private synchronized void cutOffBehind(int questions, long store) {
        questionsLeft = questions;
        way = (there, kind, request) -> {
            byte[] reply = there.answer(kind, request);
            cutOffIfDue(store);
            return reply;
        };
    }

    private synchronized void cutOffIfDue(long store) throws IOException {
        if (questionsLeft-- == 0) {
            mute.add(store);
            deaf.add(store);
            throw new IOException("lost");
        }
    }

    /** Nor by a question that is on its way. */
    private synchronized void cutOffNobody() {
        questionsLeft = -1;
    }

    /** Has a server vote that does not, or no longer that does. */
    private void changeWhileAsked(Raft leader, long store) throws IOException {
        Set<Long> next = new HashSet<>(leader.voters());
        if (!next.add(store) && store != storeOf(leader)) {
            next.remove(store);
        }
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<Boolean> change = thread.submit(() -> leader.change(next));
            String lock = "lock " + locks++;
            leader.submit(request(lock)).thenAccept(answer -> {
                if (answer instanceof LockAnswer.Held held) {
                    fences.put(lock, held.fence());
                }
            });
            reviveUntil(change::isDone);
        }
    }

    /** Whether there is an answer; a lock that was forgotten would be given with another fence. */
    private boolean confirms(String lock) throws Exception {
        Optional<Raft> leader = leaderNow();
        if (leader.isPresent() && askOnce(leader.get(), request(lock)) instanceof LockAnswer.Held held) {
            assertEquals(fences.get(lock), held.fence(), lock);
            return true;
        }
        return false;
    }

    private static LockRequest request(String lock) {
        return new LockRequest.Acquire(lock, "ada", 300_000, false);
    }
}

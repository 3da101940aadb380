package io.topgun.node.locks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real servers with real logs, which reach each other by calls. */
@Timeout(120)
abstract class RaftServers {
    static final UUID GROUP = new UUID(1, 1);
    static final Duration PATIENCE = Duration.ofSeconds(30);
    static final long SNAPSHOT_EVERY = 50;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    /** What has passed beyond what the test takes. */
    final AtomicLong passedNanos = new AtomicLong();

    /** Those that have asked a server for the time. */
    final Set<Thread> clockReaders = ConcurrentHashMap.newKeySet();

    Set<Long> voters = Set.of(1L, 2L, 3L);
    /** Of those that are started from now on. */
    int electionMs = 200;

    final Map<Long, Raft> running = new ConcurrentHashMap<>();
    /** Questions to one that is not there. */
    final AtomicLong unheard = new AtomicLong();
    /** Those who hear the others and do not reach them. */
    final Set<Long> mute = ConcurrentHashMap.newKeySet();
    /** Those whom nobody reaches. */
    final Set<Long> deaf = ConcurrentHashMap.newKeySet();

    volatile Way way = Raft::answer;

    private final ExecutorService answering = Executors.newCachedThreadPool();

    /** What becomes of a question to one who is reached. */
    @FunctionalInterface
    interface Way {
        byte[] ask(Raft there, RaftPost.Kind kind, byte[] request) throws IOException;
    }

    /** Whatever other threads throw meanwhile, as those of Ratis may when their server is closed under them. */
    static ConditionFactory patiently() {
        return await().atMost(PATIENCE).dontCatchUncaughtExceptions();
    }

    Path disk(long store) {
        return dir.resolve("" + store);
    }

    /** One of those that Ratis keeps. */
    Path file(long store, String name) {
        return disk(store).resolve(GROUP + "/" + GROUP + "/" + name);
    }

    void remove(long store, String dir, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(file(store, dir), glob)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    Raft server(long store) {
        return Objects.requireNonNull(running.get(store));
    }

    RaftServer.Division division(long store) throws IOException {
        return server(store).server().getDivision(RaftGroupId.valueOf(GROUP));
    }

    static RaftRpcRequestProto.Builder from(long store) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(Long.toHexString(store)))
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(RaftGroupId.valueOf(GROUP).toByteString()));
    }

    void start(long store) throws IOException {
        RaftPost.Peers peers = (peer, kind, request) -> {
            Raft there = running.get(Raft.storeId(peer));
            if (there == null) {
                unheard.incrementAndGet();
            }
            if (there == null || mute.contains(store) || deaf.contains(Raft.storeId(peer))) {
                throw new IOException(peer + " does not answer");
            }
            return remotely(() -> way.ask(there, kind, request));
        };
        RaftPace pace = new RaftPace(this::elapsedNanos, electionMs, SNAPSHOT_EVERY);
        Standing group = new Standing(GROUP, voters, false, false);
        running.put(store, Raft.start(disk(store), store, group, peers, pace));
    }

    private long elapsedNanos() {
        clockReaders.add(Thread.currentThread());
        return System.nanoTime() + passedNanos.get();
    }

    /** As between nodes: who asks can be interrupted, and who answers notices nothing of that. */
    private byte[] remotely(Callable<byte[]> answer) throws IOException {
        try {
            return answering.submit(answer).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause()); // a node does not answer then, whatever has failed
        }
    }

    void stop(long store) throws IOException {
        Objects.requireNonNull(running.remove(store)).close();
    }

    /** Ratis takes one as it ends, but not if it is told to just after it has looked whether one is due. Gives its file. */
    Path stopWithSnapshot(long store) throws IOException {
        LockMachine machine = server(store).machine();
        stop(store);
        machine.takeSnapshot();
        return machine.getLatestSnapshot().getFiles().getFirst().getPath();
    }

    @AfterEach
    void end() throws IOException, InterruptedException {
        stop();
        answering.shutdown();
        assertTrue(answering.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS), "A question is never answered");
    }

    void stop() throws IOException {
        for (long store : running.keySet()) {
            stop(store);
        }
    }

    Raft leader() {
        return patiently().until(this::leaderNow, Optional::isPresent).orElseThrow();
    }

    Optional<Raft> leaderNow() {
        return running.values().stream().filter(RaftServers::leads).findFirst();
    }

    static boolean leads(Raft raft) {
        try {
            return raft.isLeader();
        } catch (IOException e) {
            return false;
        }
    }

    /** Until it is decided, as a node asks: one slow sync has a leader with a bare majority step down. */
    LockAnswer ask(LockRequest request) {
        return patiently()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(() -> askOnce(leader(), request), RaftServers::isDecided);
    }

    static LockAnswer askOnce(Raft raft, LockRequest request) throws Exception {
        return raft.submit(request).toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    static boolean isDecided(LockAnswer answer) {
        return !(answer instanceof LockAnswer.Elsewhere || answer instanceof LockAnswer.Unknown);
    }

    long acquire(String lock, String owner) {
        LockRequest request = new LockRequest.Acquire(lock, owner, 300_000, false);
        return assertInstanceOf(LockAnswer.Held.class, ask(request)).fence();
    }

    void startAll() throws IOException {
        for (long store : voters) {
            start(store);
        }
    }

    /** Meanwhile those begin again who are to, as a seat has it done. */
    void reviveUntil(Callable<Boolean> condition) {
        patiently().until(() -> {
            for (long store : Set.copyOf(running.keySet())) {
                if (server(store).isToBeginAgain()) {
                    stop(store);
                    start(store);
                }
            }
            return condition.call();
        });
    }

    void lead(long store) {
        patiently().ignoreExceptions().until(() -> {
            if (!server(store).isAlive()) {
                stop(store);
                start(store); // as the leader has it done
            }
            leader().handOn(store);
            return leads(server(store));
        });
    }

    void askOften(Raft leader) throws Exception {
        LockRequest request = new LockRequest.Release("b", "nobody");
        for (int decided = 0; decided < 4 * SNAPSHOT_EVERY; decided++) {
            while (!isDecided(askOnce(leader, request))) {
                leader = leader();
            }
        }
    }

    long storeOf(Raft raft) {
        return Raft.storeId(raft.server().getId());
    }
}

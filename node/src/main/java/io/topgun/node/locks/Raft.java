package io.topgun.node.locks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** This node's part in the group whose voters agree on one order of requests: a server of Apache Ratis with a {@link LockMachine}. */
final class Raft implements AutoCloseable {
    private static final long HAND_ON_WITHIN_MS = 2_000;
    private static final long END_WITHIN_MS = 10_000;

    private final RaftServer server;
    private final Standing group;
    private final LockMachine machine;
    private final ClientId client = ClientId.randomId();
    private final RaftAnswers answers;
    private final Appenders appenders;
    private final Unflushed unflushed = new Unflushed();
    private volatile boolean isToBeginAgain;

    private Raft(RaftServer server, Standing group, LockMachine machine, RaftMemory memory, Appenders appenders) {
        this.server = server;
        this.answers = new RaftAnswers(server, memory, machine);
        this.appenders = appenders;
        this.group = group;
        this.machine = machine;
    }

    /**
     * Takes part from now on, as it was when it ended if it did before.
     *
     * @param dir below which each group has a directory of its own
     */
    static Raft start(Path dir, long storeId, Standing group, RaftPost.Peers peers) throws IOException {
        return start(dir, storeId, group, peers, RaftPace.USUAL);
    }

    static Raft start(Path dir, long storeId, Standing group, RaftPost.Peers peers, RaftPace pace) throws IOException {
        Path own = group.in(dir);
        RaftMemory memory = new RaftMemory(own, group.id());
        memory.mend(peerId(storeId));
        LockMachine machine = new LockMachine(pace.elapsedNanos(), memory);
        // Others learn from those who vote who does. So does a founder whose log may no longer tell of each change.
        boolean isFounding = group.founders().contains(storeId) && !memory.hasSnapshot();
        List<RaftPeer> voters = isFounding ? peers(group.founders()) : List.of();
        Appenders appenders = new Appenders();
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peerId(storeId))
                .setGroup(RaftGroup.valueOf(RaftGroupId.valueOf(group.id()), voters))
                .setOption(memory.isNew() ? RaftStorage.StartupOption.FORMAT : RaftStorage.StartupOption.RECOVER)
                .setStateMachine(machine)
                .setProperties(pace.properties(own))
                .setParameters(RaftPost.with(guarded(peers, machine, memory), appenders))
                .build();
        Raft raft = new Raft(server, group, machine, memory, appenders);
        try {
            server.start();
            RaftLog log = raft.division().getRaftLog();
            log.purge(log.getSnapshotIndex()).join(); // see hasForeign()
            TermIndex last = log.getLastEntryTermIndex();
            if (last == null || last.getIndex() >= log.getSnapshotIndex()) {
                return raft;
            }
            raft.endWithoutLog();
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        return start(dir, storeId, group, peers, pace);
    }

    /** The others, who hear of a candidacy only once its term is kept, and of none that could not write as a leader. */
    private static RaftPost.Peers guarded(RaftPost.Peers peers, LockMachine machine, RaftMemory memory) {
        return (peer, kind, request) -> {
            if (kind == RaftPost.Kind.VOTE) {
                if (machine.hasLogFailed()) {
                    throw new IOException("The log of locks cannot be written");
                }
                memory.keepTerm(RequestVoteRequestProto.parseFrom(request).getCandidateTerm());
            }
            return peers.ask(peer, kind, request);
        };
    }

    /** Killed just as it got a snapshot, it has a log that ends before that. Ratis would go on in the same file, and never read it again. */
    private void endWithoutLog() throws IOException {
        Path current =
                division().getRaftStorage().getStorageDir().getCurrentDir().toPath();
        close();
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(current, "log_*")) {
            for (Path segment : segments) {
                Files.delete(segment);
            }
        }
    }

    private static RaftPeerId peerId(long storeId) {
        return RaftPeerId.valueOf(Long.toHexString(storeId));
    }

    static long storeId(RaftPeerId peer) {
        return Long.parseUnsignedLong(peer.toString(), 16);
    }

    private static List<RaftPeer> peers(Set<Long> stores) {
        return stores.stream()
                .map(store -> RaftPeer.newBuilder().setId(peerId(store)).build())
                .toList();
    }

    UUID id() {
        return group.id();
    }

    private RaftGroupId groupId() {
        return RaftGroupId.valueOf(group.id());
    }

    /** As far as the log tells. */
    Standing standing() throws IOException {
        Standing founded = new Standing(group.id(), group.founders(), false, false);
        return !machine.isNew() || hasLogged() ? founded.decided() : founded;
    }

    /** Behind a start the end of the log is applied only once there is a leader. */
    private boolean hasLogged() throws IOException {
        RaftLog log = division().getRaftLog();
        for (long index = log.getStartIndex(); index < log.getNextIndex(); index++) {
            LogEntryProto entry = log.get(index);
            if (entry != null && entry.hasStateMachineLogEntry()) {
                return true;
            }
        }
        return false;
    }

    LockMachine machine() {
        return machine;
    }

    RaftServer server() {
        return server;
    }

    /** What this server answers to another one. */
    byte[] answer(RaftPost.Kind kind, byte[] request) throws IOException {
        if (!isAlive()) {
            beginAgainFor(kind);
            throw new IOException("This node's part in locks has ended");
        }
        byte[] reply = answers.to(kind, request);
        if (hasForeign()) {
            endDivision();
        }
        return reply;
    }

    /**
     * Who is asked has ended too early: it is to vote again, or the change that takes its vote is not through. No candidate brings back one
     * that would stand itself, as two who have missed that they are no voters would do that for each other for ever.
     */
    private void beginAgainFor(RaftPost.Kind question) throws IOException {
        boolean isWanted = question != RaftPost.Kind.VOTE || !voters().contains(storeId(server.getId()));
        if (isWanted && state() == LifeCycle.State.CLOSED) {
            isToBeginAgain = true;
        }
    }

    /** Nobody may open its files again before it is done. */
    private synchronized void endDivision() throws IOException {
        isToBeginAgain = true;
        division().close();
    }

    /**
     * Whether the log says something else than the snapshot about the same requests. A leader that was cut off keeps what it alone had, up to
     * the end of the snapshot that it is sent, and would pass it on once it leads again. What comes behind the snapshot begins a new file, and
     * then a start leaves out the older ones.
     */
    private boolean hasForeign() throws IOException {
        SnapshotInfo snapshot = machine.getLatestSnapshot();
        RaftLog log = division().getRaftLog();
        if (snapshot == null || !log.isOpened()) {
            return false;
        }
        TermIndex same = log.getTermIndex(snapshot.getIndex());
        TermIndex last = log.getLastEntryTermIndex();
        return same != null && same.getTerm() != snapshot.getTerm() && last.getTerm() >= snapshot.getTerm();
    }

    private RaftServer.Division division() throws IOException {
        return server.getDivision(groupId());
    }

    private LifeCycle.State state() throws IOException {
        return division().getInfo().getLifeCycleState();
    }

    /** Whether this node decides, and knows all that was decided before. */
    boolean isLeader() throws IOException {
        return division().getInfo().isLeaderReady();
    }

    /** Whether it has ended and is to be started again, though nobody invites it. */
    boolean isToBeginAgain() {
        return isToBeginAgain;
    }

    /** Whether it takes part: those who voted are told to end when their vote is not wanted any more. */
    boolean isAlive() throws IOException {
        return division().getInfo().isAlive();
    }

    /** The store of the node that decides; 0 if it is not known. */
    long leader() throws IOException {
        DivisionInfo info = division().getInfo();
        RaftPeerId leader = info.getLeaderId();
        return leader == null || answers.isLeaderMadeUp(info.getCurrentTerm()) ? 0 : storeId(leader);
    }

    /** By the ids of their stores; those of this node's last knowledge. */
    Set<Long> voters() throws IOException {
        return division().getRaftConf().getCurrentPeers().stream()
                .map(peer -> storeId(peer.getId()))
                .collect(Collectors.toSet());
    }

    long nextIndex() throws IOException {
        return division().getRaftLog().getNextIndex();
    }

    /** Who has the log up to an index on its disk, as far as a leader knows. Nobody before it has, as Ratis counts nobody till then. */
    Set<Long> having(long index) throws IOException {
        return division().getRaftLog().getFlushIndex() < index
                ? Set.of()
                : Stream.concat(appenders.having(index), Stream.of(storeId(server.getId())))
                        .collect(Collectors.toSet());
    }

    /** How far each voter has said that the log is agreed on, by its store. */
    Map<Long, Long> commitIndexes() throws IOException {
        return division().getCommitInfos().stream()
                .collect(Collectors.toMap(
                        info -> storeId(RaftPeerId.valueOf(info.getServer().getId())),
                        CommitInfoProto::getCommitIndex,
                        Math::max));
    }

    /**
     * Has others vote from now on, if this node is the leader; returns whether they do. Ratis may wait for a new one for good, if that is lost
     * while it learns or if this leader was elected amid another change. Only the next leader is rid of that.
     */
    boolean change(Set<Long> voters) throws IOException {
        SetConfigurationRequest request =
                new SetConfigurationRequest(client, server.getId(), groupId(), CallId.getAndIncrement(), peers(voters));
        try {
            return server.setConfigurationAsync(request)
                    .orTimeout(RaftPace.changeWithinMs(server.getProperties()), TimeUnit.MILLISECONDS)
                    .join()
                    .isSuccess();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException
                    || e.getCause() instanceof ReconfigurationInProgressException) {
                stepDown();
            }
            return false;
        }
    }

    /** Why another one should lead, if this node does; to be asked about once a second. */
    Optional<String> hindrance() throws IOException {
        if (isStuck()) {
            return Optional.of("the disk does not answer in time");
        }
        // Asked twice, as all appenders end with the lead.
        boolean isUnheard = isLeader() && appenders.hasEnded(voters()) && isLeader();
        return isUnheard ? Optional.of("it sends nothing to a voter any more") : Optional.empty();
    }

    /**
     * Whether this node leads, its log does not get to the disk, and others could do without it. Ratis decides nothing that its leader has not
     * flushed, and the heartbeats go on.
     */
    private boolean isStuck() throws IOException {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        RaftLog log = division().getRaftLog();
        boolean isElected = division().getInfo().isLeader(); // not ready while its first entry waits
        return isElected && unflushed.isStuck(log.getFlushIndex(), log.getNextIndex(), nowMs) && voters().size() > 2;
    }

    /** Has the others find another leader, if this node is it. */
    void stepDown() throws IOException {
        transferTo(null);
    }

    private void transferTo(@Nullable RaftPeerId next) throws IOException {
        server.transferLeadership(new TransferLeadershipRequest(
                client, server.getId(), groupId(), CallId.getAndIncrement(), next, HAND_ON_WITHIN_MS));
    }

    /** Has another voter lead, if this node does; otherwise they would look for one only once they miss its word. */
    void handOn(long next) throws IOException {
        if (isLeader()) {
            transferTo(peerId(next));
        }
    }

    /** Has a request take its place among all others, if this node is the leader. */
    CompletionStage<LockAnswer> submit(LockRequest request) {
        try {
            // Ratis looks only later, when this node may have come to lead: by then the time is one from before its
            // term, and ahead of it.
            return isLeader() ? append(request) : CompletableFuture.completedFuture(new LockAnswer.Elsewhere(leader()));
        } catch (IOException e) {
            return CompletableFuture.completedFuture(new LockAnswer.Unknown(String.valueOf(e.getMessage())));
        }
    }

    private CompletionStage<LockAnswer> append(LockRequest request) throws IOException {
        byte[] entry = new LockEntry(request, machine.nowMs(), System.currentTimeMillis()).toBytes();
        ByteString bytes = UnsafeByteOperations.unsafeWrap(entry);
        RaftClientRequest raft = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(groupId())
                .setCallId(CallId.getAndIncrement())
                .setMessage(Message.valueOf(bytes))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        return server.submitClientRequestAsync(raft)
                .thenApply(Raft::answer)
                .exceptionally(failure -> new LockAnswer.Unknown(String.valueOf(failure.getMessage())));
    }

    private static LockAnswer answer(RaftClientReply reply) {
        if (reply.isSuccess() && reply.getMessage() instanceof LockMachine.Answered answered) {
            return answered.answer();
        }
        NotLeaderException elsewhere = reply.getNotLeaderException();
        if (elsewhere == null) {
            return new LockAnswer.Unknown(String.valueOf(reply.getException()));
        }
        RaftPeer leader = elsewhere.getSuggestedLeader();
        return new LockAnswer.Elsewhere(leader == null ? 0 : storeId(leader.getId()));
    }

    /** Ratis waits neither for a server that is ending itself nor for an answer that is begun, and both have its files till then. */
    @Override
    public synchronized void close() throws IOException {
        isToBeginAgain = true;
        server.close();
        long begun = System.nanoTime();
        while (state() == LifeCycle.State.CLOSING || answers.isBusy()) {
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) > END_WITHIN_MS) {
                throw new IOException("the log of locks has not closed within " + END_WITHIN_MS + " ms");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}

package io.topgun.node.locks;

import io.topgun.node.files.WholeFile;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/**
 * What a server of Ratis answers to the others, put right where that is not as Raft has it.
 *
 * <p>Requests are taken one at a time. While entries are on their way to its log Ratis would vote for one that lacks them, or stand
 * without them, and acknowledge others from the same index on without writing those; and two snapshots would write the same file.
 */
final class RaftAnswers {
    /** Each takes a thread, and a leader asks again and again while the disk here hangs. */
    private static final int ANSWERING_MAX = 16;

    private static final long NO_TERM = -1;
    private static final long LOOK_AGAIN_MS = 1_000;

    private final RaftServer server;
    private final RaftMemory memory;
    private final LockMachine machine;
    private final Semaphore answering = new Semaphore(ANSWERING_MAX);
    private volatile long wokenTerm = NO_TERM;
    private Chunk expected = new Chunk("", 0);

    /** A part of a snapshot, as one attempt to send it numbers them. */
    private record Chunk(String attempt, int index) {}

    RaftAnswers(RaftServer server, RaftMemory memory, LockMachine machine) {
        this.server = server;
        this.memory = memory;
        this.machine = machine;
    }

    byte[] to(RaftPost.Kind kind, byte[] request) throws IOException {
        if (!answering.tryAcquire()) {
            throw new IOException("Earlier questions still wait for the disk");
        }
        try {
            return switch (kind) {
                case VOTE -> vote(RequestVoteRequestProto.parseFrom(request)).toByteArray();
                case APPEND ->
                    append(AppendEntriesRequestProto.parseFrom(request)).toByteArray();
                case SNAPSHOT ->
                    install(InstallSnapshotRequestProto.parseFrom(request)).toByteArray();
                case ELECTION ->
                    stand(StartLeaderElectionRequestProto.parseFrom(request)).toByteArray();
            };
        } finally {
            answering.release();
        }
    }

    /** Whether a question is being answered, which may write files. */
    boolean isBusy() {
        return answering.availablePermits() < ANSWERING_MAX;
    }

    private synchronized StartLeaderElectionReplyProto stand(StartLeaderElectionRequestProto request)
            throws IOException {
        return server.startLeaderElection(request);
    }

    private synchronized RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        RaftRpcRequestProto head = request.getServerRequest();
        RaftServer.Division division = aliveDivision(head);
        boolean isOfVoter = division.getRaftConf().getPeer(RaftPeerId.valueOf(head.getRequestorId())) != null;
        if (isOfVoter && division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
            wake(division.getInfo(), head);
        }
        RequestVoteReplyProto reply = server.requestVote(request);
        memory.keepTerm(reply.getTerm());
        return reply;
    }

    /**
     * One that is just getting its vote, or losing it, gives none before it has heard a leader, and there may be none without that vote
     * (Ongaro's thesis, 4.1). So it is given a heartbeat that changes neither its term nor its log.
     */
    private void wake(DivisionInfo here, RaftRpcRequestProto ofCandidate) throws IOException {
        long term = here.getCurrentTerm();
        RaftPeerId known = here.getLeaderId(); // in its term it would hear no other
        wokenTerm = term;
        server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(ofCandidate.toBuilder()
                        .setRequestorId(known == null ? ofCandidate.getRequestorId() : known.toByteString()))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .build());
    }

    /** Whether the last that the server has heard of a leader in a term is what it was woken with. */
    boolean isLeaderMadeUp(long term) {
        return term == wokenTerm;
    }

    private synchronized AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
        AppendEntriesRequestProto.Builder mended = request.toBuilder();
        if (!request.hasPreviousLog()) {
            // Ratis takes one entry more for agreed on than it has compared, which nobody else may have.
            mended.setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
        }
        if (machine.hasLogFailed()) {
            // It still learns who leads, for those who ask this node. Ratis would apply entries that only its cache
            // has.
            mended.clearEntries().setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
        }
        AppendEntriesReplyProto reply = write(mended.build());
        if (reply.getResult() != AppendResult.NOT_LEADER) {
            wokenTerm = NO_TERM;
        }
        memory.keepTerm(request.getLeaderTerm()); // the reply may have the one before
        return reply;
    }

    /**
     * Fails if the server ends or its log has failed. Ratis never answers for entries that still waited for the disk then, and acknowledges
     * those that replace earlier ones without writing them.
     */
    private AppendEntriesReplyProto write(AppendEntriesRequestProto request) throws IOException {
        DivisionInfo here = aliveDivision(request.getServerRequest()).getInfo();
        CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request);
        while (!reply.isDone() && here.isAlive() && !machine.hasLogFailed()) {
            // No interrupt ends this: the next question would be taken while entries are on their way.
            reply.exceptionally(failure -> null)
                    .completeOnTimeout(null, LOOK_AGAIN_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
        if (here.isAlive()) {
            machine.checkTruncation();
        }
        if (!reply.isDone() || machine.hasLogFailed()) {
            throw new IOException("The log of locks has ended, or cannot be written");
        }
        try {
            return reply.join();
        } catch (CompletionException e) {
            throw new IOException("The entries are not written", e.getCause());
        }
    }

    private synchronized InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        RaftServer.Division division = aliveDivision(request.getServerRequest());
        if (machine.hasLogFailed()) {
            throw new IOException("The log of locks cannot be written");
        }
        SnapshotChunkProto sent = request.getSnapshotChunk();
        Chunk chunk = new Chunk(sent.getRequestId(), sent.getRequestIndex());
        if (chunk.index() > 0 && !chunk.equals(expected)) {
            // Ratis refuses it too, but takes itself for busy with it from then on, and does not stand.
            throw new IOException("Out of order: " + chunk);
        }
        InstallSnapshotRequestProto mended = withLastingVoters(request, division);
        memory.keepVoters(mended.getLastRaftConfigurationLogEntryProto());
        InstallSnapshotReplyProto reply = server.installSnapshot(mended);
        if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
            return reply;
        }
        expected = new Chunk(chunk.attempt(), chunk.index() + 1);
        if (sent.getDone()) {
            syncSnapshot(division);
        }
        memory.keepVoters(mended.getLastRaftConfigurationLogEntryProto()); // Ratis has written them again, or tried to
        memory.keepTerm(request.getLeaderTerm());
        return reply;
    }

    /**
     * A snapshot comes with the voters that its sender has now. Ratis takes them from a former leader, too; and where they are of an entry
     * behind the snapshot it drops them with the next entries, for those from before this node was away.
     */
    private static InstallSnapshotRequestProto withLastingVoters(
            InstallSnapshotRequestProto request, RaftServer.Division here) {
        InstallSnapshotRequestProto.Builder mended = request.toBuilder();
        long end = request.getSnapshotChunk().getTermIndex().getIndex();
        if (isOfFormerLeader(request, here.getInfo()) || hasAgreedOn(here.getRaftLog(), end)) {
            mended.clearLastRaftConfigurationLogEntryProto();
        } else if (end < request.getLastRaftConfigurationLogEntryProto().getIndex()) {
            mended.getLastRaftConfigurationLogEntryProtoBuilder().setIndex(end);
        }
        return mended.build();
    }

    /** One that has just learned of a later term may send under that. */
    private static boolean isOfFormerLeader(InstallSnapshotRequestProto request, DivisionInfo here) {
        RaftPeerId known = here.getLeaderId();
        boolean isOfAnother = known != null
                && !known.toByteString().equals(request.getServerRequest().getRequestorId());
        return request.getLeaderTerm() < here.getCurrentTerm()
                || (request.getLeaderTerm() == here.getCurrentTerm() && isOfAnother);
    }

    /** Whether entries, and not only a snapshot, reach so far: they tell who votes then. */
    private static boolean hasAgreedOn(RaftLog log, long index) {
        TermIndex last = log.getLastEntryTermIndex();
        return last != null && Math.min(last.getIndex(), log.getLastCommittedIndex()) >= index;
    }

    /** Takes the log for failed if the snapshot cannot be synced: entries that follow would be acknowledged, and lost with it. */
    private void syncSnapshot(RaftServer.Division here) throws IOException {
        try {
            RaftSegments.syncSnapshot(here.getRaftStorage(), WholeFile::sync);
        } catch (IOException e) {
            machine.notifyLogFailed(e, null);
            throw e;
        }
    }

    /** It may have ended while a question waited, and another server have its files by now. */
    private RaftServer.Division aliveDivision(RaftRpcRequestProto head) throws IOException {
        RaftServer.Division division = server.getDivision(ProtoUtils.toRaftGroupId(head.getRaftGroupId()));
        if (!division.getInfo().isAlive()) {
            throw new IOException("This node's part in locks has ended meanwhile");
        }
        return division;
    }
}

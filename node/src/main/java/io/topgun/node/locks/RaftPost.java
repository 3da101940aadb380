package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The way between the voters: the cluster's own, so there is one port, one certificate and one list of nodes. Ratis makes it by its name. */
public final class RaftPost implements RpcType {
    /** What a server of Ratis asks another one. */
    enum Kind {
        VOTE,
        APPEND,
        SNAPSHOT,
        ELECTION
    }

    /**
     * A question in the form of Ratis, answered by a {@link Reply}.
     *
     * @param to the store of the node that is meant: another one may have its address by now
     */
    @SuppressWarnings("ArrayRecordComponent") // written once, read once, never compared
    record Question(long to, Kind kind, byte[] request, ActorRef<Reply> replyTo) implements ClusterMessage {}

    @SuppressWarnings("ArrayRecordComponent") // written once, read once, never compared
    record Reply(byte[] reply) implements ClusterMessage {}

    /** Asks the server of a peer, and waits for its answer. */
    @FunctionalInterface
    interface Peers {
        byte[] ask(RaftPeerId peer, Kind kind, byte[] request) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(RaftPost.class);

    private static final String PEERS = "topgun.peers";
    private static final String APPENDERS = "topgun.appenders";

    static Parameters with(Peers peers, Appenders appenders) {
        Parameters parameters = new Parameters();
        parameters.put(APPENDERS, appenders, Appenders.class);
        parameters.put(PEERS, peers, Peers.class);
        return parameters;
    }

    /**
     * Says of a follower's log no more than was compared, as the appender of Ratis believes it.
     *
     * <p>A follower answers a heartbeat with the end of its log, and all before that end would be taken for equal to the leader's: also what
     * it had from an earlier leader and nobody else heard, which would then count as agreed on.
     *
     * <p>Where the entry before the first that is to be sent was purged nothing can be compared, and the appender ends. So it is with one
     * whose log ends where the leader's begins, as that of a killed leader does. One step back, and it is sent a snapshot.
     *
     * @param start where the leader's log begins
     */
    static AppendEntriesReplyProto proven(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply, long start) {
        boolean isHeartbeatTaken = reply.getResult() == AppendResult.SUCCESS && request.getEntriesCount() == 0;
        if (isHeartbeatTaken && (request.hasPreviousLog() || start <= 0)) {
            long next = request.hasPreviousLog() ? request.getPreviousLog().getIndex() + 1 : 0;
            return reply.toBuilder().setNextIndex(next).build();
        }
        boolean endsAtStart =
                reply.getResult() == AppendResult.INCONSISTENCY && start > 0 && reply.getNextIndex() == start;
        return isHeartbeatTaken || endsAtStart
                ? reply.toBuilder()
                        .setResult(AppendResult.INCONSISTENCY)
                        .setNextIndex(start - 1)
                        .build()
                : reply;
    }

    /**
     * Has a vote count that comes from a voter without a log. Ratis takes that for one that has lost its disk; here such a one is another
     * voter, and this one only has not been sent anything yet. Where the first leader is lost, nobody else could be elected.
     */
    static RequestVoteReplyProto counting(RequestVoteReplyProto reply) {
        return reply.getLastEntry().getTerm() == 0
                ? reply.toBuilder().clearLastEntry().build()
                : reply;
    }

    @Override
    public String name() {
        return RaftPost.class.getName();
    }

    @Override
    public ServerFactory newFactory(Parameters parameters) {
        Peers peers = parameters.getNonNull(PEERS, Peers.class);
        Appenders appenders = parameters.getNonNull(APPENDERS, Appenders.class);
        return new ServerFactory() {
            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
                return appenders.make(server, state, follower);
            }

            @Override
            public RaftServerRpc newRaftServerRpc(RaftServer server) {
                return new Rpc(server, peers);
            }

            @Override
            public RpcType getRpcType() {
                return RaftPost.this;
            }
        };
    }

    private final class Rpc implements RaftServerRpc {
        private final RaftServer server;
        private final Peers peers;

        Rpc(RaftServer server, Peers peers) {
            this.server = server;
            this.peers = peers;
        }

        private byte[] ask(RaftRpcRequestProto head, Kind kind, byte[] request) throws IOException {
            return peers.ask(RaftPeerId.valueOf(head.getReplyId()), kind, request);
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            return counting(
                    RequestVoteReplyProto.parseFrom(ask(request.getServerRequest(), Kind.VOTE, request.toByteArray())));
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            byte[] reply = ask(request.getServerRequest(), Kind.APPEND, request.toByteArray());
            return proven(request, AppendEntriesReplyProto.parseFrom(reply), startIndex(request));
        }

        private long startIndex(AppendEntriesRequestProto request) throws IOException {
            RaftGroupId group =
                    ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
            return server.getDivision(group).getRaftLog().getStartIndex();
        }

        /** Where that fails at once, as the node is gone, it would be tried again without a pause. */
        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            try {
                return InstallSnapshotReplyProto.parseFrom(
                        ask(request.getServerRequest(), Kind.SNAPSHOT, request.toByteArray()));
            } catch (IOException e) {
                LockSupport.parkNanos(RaftPace.ASK_AGAIN.toLong(TimeUnit.NANOSECONDS));
                throw e;
            }
        }

        /** Does not fail: a leader that is told at once that it cannot hand on would take no request any more. */
        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) {
            try {
                return StartLeaderElectionReplyProto.parseFrom(
                        ask(request.getServerRequest(), Kind.ELECTION, request.toByteArray()));
            } catch (IOException e) {
                LOG.debug("Not handed on", e);
                return StartLeaderElectionReplyProto.getDefaultInstance();
            }
        }

        @Override
        public RpcType getRpcType() {
            return RaftPost.this;
        }

        /** Where a peer is the cluster knows. */
        @Override
        public void addRaftPeers(Collection<RaftPeer> more) {}

        @Override
        public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {}

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return InetSocketAddress.createUnresolved("cluster", 0);
        }

        @Override
        public void start() {}

        @Override
        public void close() {}
    }
}

package io.topgun.node.locks;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The threads by which a leader sends its log, the latest for each follower. Ratis does not replace one that has failed, as when a file was
 * purged under it (RATIS-2499): its follower would hear nothing until another one leads.
 */
final class Appenders {
    private final Map<Long, LogAppender> byStore = new ConcurrentHashMap<>();

    LogAppender make(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        LogAppender appender = LogAppender.newLogAppenderDefault(server, state, follower);
        byStore.put(Raft.storeId(follower.getId()), appender);
        return appender;
    }

    /** The followers that have acknowledged the log up to an index. */
    Stream<Long> having(long index) {
        return byStore.entrySet().stream()
                .filter(appender -> appender.getValue().getFollower().getMatchIndex() >= index)
                .map(Map.Entry::getKey);
    }

    /** Whether that of some voter has ended, as all do with the lead. */
    boolean hasEnded(Set<Long> voters) {
        return voters.stream().map(byStore::get).anyMatch(appender -> appender != null && !appender.isRunning());
    }
}

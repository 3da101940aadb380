package io.topgun.node.locks;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * How a server of Ratis counts time, and how much it keeps and sends at once.
 *
 * @param elapsedNanos a clock that nobody sets
 * @param electionMs a voter stands when it has had no word of a leader for all of a time that is this long or up to twice as long; so
 *     up to four times as long after the last one
 * @param snapshotEvery so many requests
 */
record RaftPace(LongSupplier elapsedNanos, int electionMs, long snapshotEvery) {
    /**
     * One that is away is asked again so often: later than a quarter of the time without a word, or Ratis sends it entries at once, and its
     * appender ends where what lies before them is gone ({@link RaftPost#proven}).
     */
    static final TimeDuration ASK_AGAIN = TimeDuration.valueOf(300, TimeUnit.MILLISECONDS);

    /**
     * For so long a leader that has lost its majority does not stand, though its log may be the only one that can win; 10 s by default.
     * Behind as long a pause of the JVM it steps down.
     */
    private static final TimeDuration STAND_AGAIN = TimeDuration.valueOf(3, TimeUnit.SECONDS);

    /** A remote message has to hold it. */
    static final SizeInBytes MESSAGE = SizeInBytes.valueOf("64KB");

    /** A second without a word of the leader: a pause of a JVM is no reason to elect another one. */
    static final RaftPace USUAL = new RaftPace(System::nanoTime, 1_000, 20_000);

    /** How long a change of voters may take. */
    static long changeWithinMs(RaftProperties properties) {
        return 10 * RaftServerConfigKeys.Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS);
    }

    private TimeDuration election(int times) {
        return TimeDuration.valueOf((long) times * electionMs, TimeUnit.MILLISECONDS);
    }

    /** Of a server that keeps its files in a directory. */
    RaftProperties properties(Path dir) {
        RaftProperties properties = new StoredIn(dir);
        RaftConfigKeys.Rpc.setType(properties, new RaftPost());
        // A process that was stopped goes on: what it missed the others tell.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(365, TimeUnit.DAYS));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, election(1));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, election(2));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, STAND_AGAIN);
        RaftServerConfigKeys.Rpc.setSleepTime(properties, ASK_AGAIN);
        // A second entry for each request, but by these alone a killed voter knows what was agreed on (adr 16).
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, true);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("64KB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("128KB"));
        // Files go with each snapshot. A log that is closed while it evicts one from its cache waits for good.
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, Integer.MAX_VALUE);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1); // with each snapshot, also where a test has many
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MESSAGE);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, MESSAGE);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, snapshotEvery);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 1);
        return properties;
    }

    /** Ratis keeps its directories as one text: of a path with a comma it would make two, both outside the node's own. */
    private static final class StoredIn extends RaftProperties {
        private final Path dir;

        StoredIn(Path dir) {
            this.dir = dir;
        }

        @Override
        public List<File> getFiles(String name, List<File> otherwise) {
            return name.equals(RaftServerConfigKeys.STORAGE_DIR_KEY)
                    ? List.of(dir.toFile().getAbsoluteFile())
                    : super.getFiles(name, otherwise);
        }
    }
}

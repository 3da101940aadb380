package io.topgun.node.cluster;

import io.topgun.node.files.TextFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Memory} of a node, from run to run. Behind a stop of all, replicas are placed before any has been read and weighed; and a node
 * that was restarted is to get back as many as it had.
 */
public final class KeptMemory {
    private static final Logger LOG = LoggerFactory.getLogger(KeptMemory.class);

    private final Path file;
    private final long usableBytes;
    private final Memory last;
    private Memory kept;

    /** That in a file, which need not exist, of a node that may use so much of its heap now. */
    public KeptMemory(Path file, long usableBytes) {
        this.file = file;
        this.usableBytes = usableBytes;
        this.last = read(file);
        this.kept = last;
    }

    private static Memory read(Path file) {
        try {
            List<String> lines = TextFile.read(file);
            return lines.size() < 3
                    ? Memory.UNKNOWN
                    : new Memory(
                            Long.parseLong(lines.get(0)), Long.parseLong(lines.get(1)), Integer.parseInt(lines.get(2)));
        } catch (UncheckedIOException | NumberFormatException e) {
            LOG.warn("This node does without {}: {}", file, e.getMessage());
            return Memory.UNKNOWN;
        }
    }

    /**
     * What the node is to tell.
     *
     * @param live the bytes of its live replicas
     * @param isSettled whether it has got its share
     */
    public Memory of(LongSummaryStatistics live, boolean isSettled) {
        long replicaBytes = Math.round(live.getAverage());
        if (isSettled) {
            return new Memory(usableBytes, replicaBytes, 0);
        }
        int held = Room.isNoMore(last.usableBytes(), usableBytes) ? last.held() : 0;
        return new Memory(usableBytes, Math.max(replicaBytes, last.replicaBytes()), held);
    }

    /** Notes what a node has that has its share and stays, if the disk takes it. */
    public void keep(LongSummaryStatistics live) {
        Memory now = new Memory(usableBytes, Math.round(live.getAverage()), (int) live.getCount());
        if (!now.isNewsAfter(kept)) {
            return;
        }
        kept = now;
        try {
            TextFile.replace(file, List.of("" + now.usableBytes(), "" + now.replicaBytes(), "" + now.held()));
        } catch (UncheckedIOException e) {
            LOG.debug("What replicas take is not kept for the next start", e); // the store tells of such a disk
        }
    }
}

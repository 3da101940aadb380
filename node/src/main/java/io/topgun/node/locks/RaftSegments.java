package io.topgun.node.locks;

import static org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION;

import io.topgun.node.files.WholeFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.apache.ratis.util.function.CheckedConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a voter's log. Ratis syncs the one that it begins, but not that it has renamed, cut or deleted those before. Behind a power
 * cut btrfs has the one without the other, and on that Ratis never starts again.
 */
final class RaftSegments {
    private static final Logger LOG = LoggerFactory.getLogger(RaftSegments.class);
    private static final String OPEN = "log_inprogress_";
    /** With their digests; not drafts, nor what others have put there. */
    private static final String SNAPSHOTS = "snapshot.*_*[0-9]{,.md5}";
    /** What a disk writes as a whole, at least. */
    private static final int SECTOR_BYTES = 512;

    private static final int CHECKSUM_BYTES = 4;

    private final Path dir;

    /** A file that has entries, by the indexes of its first and its last. */
    private record Segment(Path file, long first, long last) {
        long countBehind(long index) {
            return Math.max(0, last - Math.max(first - 1, index));
        }

        /** As Ratis names it when it has cut it, or begins the next one. */
        Path closed() {
            return file.resolveSibling("log_" + first + "-" + last);
        }
    }

    RaftSegments(Path dir) {
        this.dir = dir;
    }

    /**
     * Does again what a power cut has undone, and drops an entry that it has torn, before Ratis reads the log.
     *
     * @throws IOException if the log does not go on from its snapshot to all that was applied, or has an entry twice; nothing is changed then
     */
    void recover(RaftStorage storage, long snapshotIndex, long appliedIndex) throws IOException {
        Map<Path, Integer> tornAt = new HashMap<>();
        List<Segment> segments = read(storage, tornAt);
        refuseOverlap(segments);
        long endWithoutGap = snapshotIndex
                + segments.stream()
                        .mapToLong(one -> one.countBehind(snapshotIndex))
                        .sum();
        if (endWithoutGap < appliedIndex || segments.stream().anyMatch(one -> one.last() > endWithoutGap)) {
            throw new IOException(dir + " lacks what was decided: a file is missing, damaged or cut short");
        }
        for (Map.Entry<Path, Integer> torn : tornAt.entrySet()) {
            LOG.info("Dropping the last entry of {}, which was not written to its end", torn.getKey());
            try (FileChannel file = FileChannel.open(torn.getKey(), StandardOpenOption.WRITE)) {
                file.truncate(torn.getValue());
            }
        }
        syncSnapshot(storage, WholeFile::syncAnew);
        for (LogSegmentPath found : LogSegmentPath.getLogSegmentPaths(storage)) {
            WholeFile.syncAnew(found.getPath()); // Ratis takes all that it finds for synced, and acknowledges it
        }
        int keptFrom = firstNeeded(segments, snapshotIndex);
        for (Segment replaced : segments.subList(0, keptFrom)) {
            Files.delete(replaced.file());
        }
        for (int i = keptFrom; i < segments.size(); i++) {
            Segment kept = segments.get(i);
            boolean isFollowed = i + 1 < segments.size() && segments.get(i + 1).first() == kept.last() + 1;
            if (isFollowed || !isOpen(kept.file())) {
                Files.move(kept.file(), kept.closed());
            }
        }
        WholeFile.sync(dir);
    }

    /** Ratis does not sync one that it was sent, though that takes the place of its log. */
    static void syncSnapshot(RaftStorage storage, CheckedConsumer<Path, IOException> sync) throws IOException {
        Path snapshots = storage.getStorageDir().getStateMachineDir().toPath();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshots, SNAPSHOTS)) {
            for (Path file : files) {
                try {
                    sync.accept(file);
                } catch (NoSuchFileException e) {
                    // a later one of its own has replaced it meanwhile
                }
            }
        }
        WholeFile.sync(snapshots);
        WholeFile.sync(snapshots.resolve(".."));
    }

    /** Nothing tells which is the later one, and Ratis would read from both. */
    private static void refuseOverlap(List<Segment> segments) throws IOException {
        for (int i = 1; i < segments.size(); i++) {
            if (segments.get(i - 1).last() >= segments.get(i).first()) {
                throw new IOException(segments.get(i).file() + " overlaps the file before it");
            }
        }
    }

    /**
     * The first that a snapshot has not replaced, or the last. Those before may have a gap behind them, or name voters that nobody agreed on,
     * whom Ratis would take for the latest.
     */
    private static int firstNeeded(List<Segment> segments, long snapshotIndex) {
        int first = 0;
        while (first < segments.size() - 1 && segments.get(first).last() <= snapshotIndex) {
            first++;
        }
        return first;
    }

    private static boolean isOpen(Path file) {
        return String.valueOf(file.getFileName()).startsWith(OPEN);
    }

    /** Notes where the torn entry begins of each file that has one. */
    private static List<Segment> read(RaftStorage storage, Map<Path, Integer> tornAt) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (LogSegmentPath found : LogSegmentPath.getLogSegmentPaths(storage)) {
            Path file = found.getPath();
            List<LogEntryProto> entries = soundEntries(found);
            if (!entries.isEmpty()) { // Ratis deletes the others
                segments.add(new Segment(
                        file, entries.getFirst().getIndex(), entries.getLast().getIndex()));
                if (segments.getLast().closed().equals(file)) {
                    continue; // what is behind them was to be cut off
                }
            }
            byte[] bytes = Files.readAllBytes(file);
            int end = SegmentedRaftLogFormat.getHeaderLength();
            for (LogEntryProto entry : entries) {
                end += CodedOutputStream.computeMessageSizeNoTag(entry) + CHECKSUM_BYTES;
            }
            if (written(bytes) > end) {
                if (!isOpen(file) || !isTorn(bytes, end)) {
                    throw new IOException(file + " is damaged at byte " + end);
                }
                tornAt.put(file, end);
            }
        }
        return segments;
    }

    /** Those before the first that is not whole. Ratis takes one that reaches past the file for torn, however many sound ones it covers. */
    private static List<LogEntryProto> soundEntries(LogSegmentPath of) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        try {
            LogSegment.readSegmentFile(
                    of.getPath().toFile(), of.getStartEnd(), RaftPace.MESSAGE, EXCEPTION, null, entries::add);
        } catch (ChecksumException | InvalidProtocolBufferException e) {
            LOG.debug("{} has an entry that is not whole", of.getPath(), e);
        }
        return entries;
    }

    /** How many bytes there are before the zeros that Ratis writes over. */
    private static int written(byte[] file) {
        int written = file.length;
        while (written > 0 && file[written - 1] == 0) {
            written--;
        }
        return written;
    }

    /**
     * Whether the file ends amid this entry, or nothing was written from a sector of it on, so that it was never synced. Ratis forgives only the
     * former. A kill may end a write between two pages, too.
     */
    private static boolean isTorn(byte[] file, int at) throws IOException {
        int written = written(file);
        CodedInputStream entry = CodedInputStream.newInstance(file, at, written - at);
        try {
            int length = entry.readRawVarint32() + entry.getTotalBytesRead();
            while (WireFormat.getTagWireType(entry.readTag()) == WireFormat.WIRETYPE_VARINT) {
                entry.readRawVarint64(); // term and index
            }
            // Its body tells its end, too: a damaged length could reach over sound entries.
            boolean isLengthSound = entry.readRawVarint32() + entry.getTotalBytesRead() == length;
            int lastByte = at + length + CHECKSUM_BYTES - 1;
            return isLengthSound && (file.length <= lastByte || written <= lastByte / SECTOR_BYTES * SECTOR_BYTES);
        } catch (InvalidProtocolBufferException noBody) {
            return entry.isAtEnd();
        }
    }

    /**
     * For Ratis to wait for when it has dropped entries that a leader replaces: no start could tell these from the new ones. It calls {@code
     * get} between the two, on the thread that writes, and has no other hook there.
     */
    CompletableFuture<Void> truncation() {
        return new CompletableFuture<>() {
            @Override
            public Void get() throws InterruptedException, ExecutionException {
                try {
                    WholeFile.sync(dir);
                    complete(null);
                } catch (IOException e) {
                    completeExceptionally(e);
                }
                return super.get();
            }
        };
    }
}

package io.topgun.node.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.ratis.statemachine.impl.SimpleStateMachineStorage.SNAPSHOT_REGEX;

import io.topgun.node.files.WholeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a voter must not forget, in two marks beside the files of Ratis: the last term in which it has said something, and how far it knows
 * the log to be decided. Ratis empties its note of the term on a full disk, does not sync the name of that, and takes a log that was cut
 * or removed for one that never was longer. The marks are written in place, which on most file systems takes no space.
 */
final class RaftMemory {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMemory.class);
    private static final long UNKNOWN = -1;
    private static final String TERM = "term";
    private static final String APPLIED = "applied";
    private static final Pattern NOTED_TERM = Pattern.compile("(?m)^term=(\\d{1,18})$");

    private final Path dir;
    private final Path ofRatis;
    private final RaftSegments segments;
    private volatile long term;
    private volatile long applied;

    /** Of the group that has this directory. */
    RaftMemory(Path dir, UUID group) throws IOException {
        this.dir = Files.createDirectories(dir);
        this.ofRatis = dir.resolve(group.toString());
        this.segments = new RaftSegments(ofRatis.resolve("current"));
        this.term = read(TERM, isNew() ? 0 : UNKNOWN);
        this.applied = read(APPLIED, UNKNOWN);
    }

    boolean isNew() {
        return !Files.exists(ofRatis);
    }

    boolean hasSnapshot() {
        String[] files = ofRatis.resolve("sm")
                .toFile()
                .list((parent, name) -> SNAPSHOT_REGEX.matcher(name).matches());
        return files != null && files.length > 0;
    }

    /** Before Ratis reads its files. */
    void mend(RaftPeerId self) throws IOException {
        if (!isNew() || term > 0) {
            mendVote(self);
            mendSnapshot();
            removeDrafts();
        }
    }

    /** Who has forgotten whom it voted for in a term has voted for itself, and so for no other. */
    private void mendVote(RaftPeerId self) throws IOException {
        Path file = Files.createDirectories(ofRatis.resolve("current")).resolve("raft-meta");
        Matcher found = NOTED_TERM.matcher(new String(bytesOf(file), UTF_8));
        long noted = found.find() ? Long.parseLong(found.group(1)) : UNKNOWN;
        if (noted < term) {
            WholeFile.replace(file, ("term=" + term + "\nvotedFor=" + self + "\n").getBytes(UTF_8));
        }
        keepTerm(noted);
    }

    /** Ratis puts its snapshot aside, under a name that ends with the time, before another one takes its place. */
    private void mendSnapshot() throws IOException {
        Path snapshots = ofRatis.resolve("sm");
        String[] aside = ofRatis.toFile().list((parent, name) -> name.startsWith("sm.tmp"));
        if (!Files.exists(snapshots) && aside != null && aside.length > 0) {
            Files.move(ofRatis.resolve(Collections.max(List.of(aside))), snapshots);
        }
        Files.createDirectories(snapshots);
    }

    /** What is left of snapshots whose receiving or writing broke off: each has another name, and Ratis removes none. */
    private void removeDrafts() throws IOException {
        Path received = ofRatis.resolve("tmp");
        if (Files.isDirectory(received)) {
            FileUtils.deleteFully(received);
        }
        WholeFile.removeDrafts(ofRatis.resolve("sm"));
    }

    /** Before a snapshot takes the place of this entry. Ratis notes it too late for that, and goes on if it cannot. */
    synchronized void keepVoters(LogEntryProto voters) throws IOException {
        Path file = ofRatis.resolve("current/raft-meta.conf");
        if (voters.hasConfigurationEntry() && indexOfVoters(bytesOf(file)) < voters.getIndex()) {
            WholeFile.replace(file, voters.toByteArray());
        }
    }

    private static long indexOfVoters(byte[] note) {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(note);
            return entry.hasConfigurationEntry() ? entry.getIndex() : UNKNOWN;
        } catch (InvalidProtocolBufferException e) {
            return UNKNOWN;
        }
    }

    private static byte[] bytesOf(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }

    /** Mends the names of the log's files; refuses a log that does not go on from its snapshot to all that was applied here. */
    void recoverLog(RaftStorage storage, long snapshotIndex) throws IOException {
        segments.recover(storage, snapshotIndex, applied);
    }

    /** As {@link RaftSegments#truncation}. */
    CompletableFuture<Void> truncation() {
        return segments.truncation();
    }

    /** To be called before anybody hears of what was done in a term; waits for the disk only if that is a new one. */
    void keepTerm(long present) throws IOException {
        if (present > term) {
            syncTerm(present);
        }
    }

    private synchronized void syncTerm(long present) throws IOException {
        if (present > term) {
            Files.write(dir.resolve(TERM), mark(present), StandardOpenOption.DSYNC);
            term = present;
        }
    }

    /** The index is not synced: it may be behind, and is never ahead. The term is for who decides alone, and so tells nobody. */
    void noteApplied(TermIndex entry) {
        try {
            keepTerm(entry.getTerm());
            if (entry.getIndex() > applied) {
                Files.write(dir.resolve(APPLIED), mark(entry.getIndex()), StandardOpenOption.WRITE);
                applied = entry.getIndex();
            }
        } catch (IOException e) {
            LOG.debug("The marks stay behind", e); // the log meets what is wrong with the disk
        }
    }

    /** One that is not there, or damaged itself, begins anew. */
    private long read(String name, long first) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(bytesOf(dir.resolve(name)));
        if (bytes.limit() == 2 * Long.BYTES && bytes.getLong(0) == ~bytes.getLong(Long.BYTES)) {
            WholeFile.syncAnew(dir.resolve(name));
            return bytes.getLong(0);
        }
        WholeFile.replace(dir.resolve(name), mark(first));
        return first;
    }

    private static byte[] mark(long number) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(number)
                .putLong(~number)
                .array();
    }
}

package io.topgun.node.locks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.files.FileEvents;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a log behind a power cut: the newest is there, maybe torn, and on btrfs what was done to those before is undone. */
@Tag("slow")
class RaftSegmentsTest extends RaftServers {
    /** Its entry has several sectors. */
    private static final String LONG = "x".repeat(2_000);

    private final List<Long> fences = new ArrayList<>();
    private int startOfLong;

    /** Each start begins another file of the log; gives a copy of it. */
    private Path runAlone() throws IOException {
        voters = Set.of(1L);
        start(1);
        fences.add(acquire("lock" + fences.size(), "ada"));
        stopWithSnapshot(1);
        try (DirectoryStream<Path> open = Files.newDirectoryStream(file(1, "current"), "log_inprogress_*")) {
            Path segment = open.iterator().next();
            return Files.copy(segment, disk(1).resolve(segment.getFileName()));
        }
    }

    private void leaveOnly(Path... segments) throws IOException {
        remove(1, "current", "log_*");
        for (Path segment : segments) {
            Files.copy(segment, file(1, "current").resolve(segment.getFileName()));
        }
    }

    private void assertAllLocksAreKnown() throws IOException {
        start(1);
        for (int i = 0; i < fences.size(); i++) {
            assertEquals(fences.get(i), acquire("lock" + i, "ada"));
        }
    }

    @Test
    void shouldKnowAllLocksWhenEarlierFilesAreOpenAgain() throws IOException {
        leaveOnly(runAlone(), runAlone(), runAlone());
        remove(1, "sm", "*"); // one that is killed takes no snapshot
        assertAllLocksAreKnown();
    }

    @Test
    void shouldKnowAllLocksWhenAFileIsBackThatASnapshotHasReplaced() throws IOException {
        Path first = runAlone();
        runAlone();
        leaveOnly(first, runAlone());
        assertAllLocksAreKnown();
    }

    @Test
    void shouldHaveNoPartAndKeepItsFilesWhenOneIsMissingThatNoSnapshotHasReplaced() throws IOException {
        Path first = runAlone();
        runAlone();
        leaveOnly(first, runAlone());
        remove(1, "sm", "*");
        assertThrows(Exception.class, () -> start(1));
        assertTrue(Files.exists(file(1, "current").resolve(first.getFileName())));
    }

    @Test
    void shouldHaveNoPartWhenTwoFilesHaveTheSameEntries() throws IOException {
        Path first = runAlone();
        runAlone();
        leaveOnly(first);
        Files.copy(first, file(1, "current/log_0-0"));
        Exception refusal = assertThrows(Exception.class, () -> start(1));
        assertTrue(refusal.toString().contains("overlaps"), refusal::toString);
    }

    /** The log as a kill leaves it, changed from the sector on that begins amid the entry of {@link #LONG}. */
    private Path damaged(boolean wasApplied, ObjIntConsumer<byte[]> damage) throws IOException {
        voters = Set.of(1L);
        start(1);
        fences.add(acquire("lock0", "ada"));
        Path mark = disk(1).resolve(GROUP + "/applied");
        byte[] before = Files.readAllBytes(mark);
        acquire(LONG, "ada");
        Path segment = file(1, "current/log_inprogress_0");
        byte[] log = Files.readAllBytes(segment); // with the zeros that it was to write over
        stop(1);
        remove(1, "sm", "*");
        if (!wasApplied) {
            Files.write(mark, before);
        }
        int amid = (new String(log, ISO_8859_1).indexOf(LONG) + LONG.length() / 2) / 512 * 512;
        startOfLong = startOfEntry(log, amid);
        damage.accept(log, amid);
        return Files.write(segment, log);
    }

    private static void tear(byte[] log, int from) {
        Arrays.fill(log, from, log.length, (byte) 0);
    }

    @Test
    void shouldGoOnWithoutAnEntryThatIsTorn() throws IOException {
        damaged(false, RaftSegmentsTest::tear);
        assertAllLocksAreKnown();
        assertTrue(acquire(LONG, "bob") > fences.getLast());
    }

    @Test
    void shouldHaveNoPartWhenAnEntryLooksTornThatItHadApplied() throws IOException {
        assertRefusedAndKept(damaged(true, RaftSegmentsTest::tear), "lacks what was decided");
    }

    /** That one may have been acknowledged. */
    @Test
    void shouldHaveNoPartWhenAnEntryIsDamagedThatWasWrittenToItsEnd() throws IOException {
        assertRefusedAndKept(damaged(false, (log, at) -> Arrays.fill(log, at, at + 512, (byte) 0)), "damaged at byte");
    }

    @Test
    void shouldGoOnWithoutAnEntryThatIsTornBeforeItsBody() throws IOException {
        damaged(false, (log, at) -> tear(log, startOfEntry(log, at) + 3));
        assertAllLocksAreKnown();
    }

    @Test
    void shouldHaveNoPartWhenADamagedLengthReachesIntoTheZeros() throws IOException {
        assertRefusedAndKept(damaged(false, RaftSegmentsTest::lengthen), "damaged at byte");
    }

    /** Ratis would take that entry for one that was not written to its end, and drop those behind it, too. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldHaveNoPartWhenADamagedLengthReachesPastTheFile(boolean isOpen) throws IOException {
        Path segment = damaged(false, RaftSegmentsTest::lengthen);
        cut(segment, startOfLong + 4_096);
        assertRefusedAndKept(
                isOpen ? segment : Files.move(segment, segment.resolveSibling("log_0-4")), "damaged at byte");
    }

    private static void lengthen(byte[] log, int within) {
        log[startOfEntry(log, within) + 1] |= 0x40;
    }

    /** Amid its length, its head and its body. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 1_000})
    void shouldGoOnWithoutAnEntryAmidWhichTheFileEnds(int bytes) throws IOException {
        cut(damaged(false, (log, at) -> {}), startOfLong + bytes);
        assertAllLocksAreKnown();
    }

    /** Ratis renames a file once it has cut it, and looks for it by the entries that it has. */
    @Test
    void shouldNameAFileByItsEntriesThatWasCutJustBeforeAKill() throws IOException {
        Path segment = damaged(false, (log, at) -> {});
        cut(segment, startOfLong);
        Path misnamed = Files.move(segment, segment.resolveSibling("log_0-9"));
        assertAllLocksAreKnown();
        server(1).machine().takeSnapshot();
        RaftLog log = division(1).getRaftLog();
        log.purge(log.getSnapshotIndex()).join();
        assertFalse(Files.exists(misnamed));
    }

    private static void cut(Path segment, int bytes) throws IOException {
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), bytes));
    }

    /** Behind the file's header each is a length, so many bytes, and a checksum. */
    private static int startOfEntry(byte[] log, int within) {
        int start = 0;
        for (int next = SegmentedRaftLogFormat.getHeaderLength(); next <= within; ) {
            start = next;
            CodedInputStream entry = CodedInputStream.newInstance(log, start, log.length - start);
            next += assertDoesNotThrow(() -> entry.readRawVarint32()) + entry.getTotalBytesRead() + Integer.BYTES;
        }
        return start;
    }

    private void assertRefusedAndKept(Path segment, String why) throws IOException {
        byte[] before = Files.readAllBytes(segment);
        Exception refusal = assertThrows(Exception.class, () -> start(1));
        assertTrue(refusal.toString().contains(why), refusal::toString);
        assertArrayEquals(before, Files.readAllBytes(segment));
    }

    @Test
    void shouldSyncThatEntriesAreDroppedBeforeItWritesThoseThatReplaceThem() throws Exception {
        electionMs = 500; // it has to lead for a moment without the others
        startAll();
        acquire("a", "ada");
        Raft former = leader();
        long store = storeOf(former);
        RaftLog log = division(store).getRaftLog();
        mute.add(store);
        deaf.add(store);
        long unheardFrom = log.getNextIndex();
        var unused = former.submit(new LockRequest.Acquire("b", "unheard", 300_000, false));
        patiently().until(() -> log.getFlushIndex() >= unheardFrom && !leads(former));
        acquire("b", "bob");

        List<Path> synced = FileEvents.synced(disk(store), () -> {
            deaf.clear();
            patiently().until(() -> log.getLastCommittedIndex() >= unheardFrom);
        });

        Path names = file(store, "current");
        assertEquals(
                Optional.of(names),
                synced.stream()
                        .filter(path -> path.equals(names) || path.toString().startsWith(names + "/log_"))
                        .findFirst());
    }

    /** It may have been killed just as it was sent that. */
    @Test
    void shouldSyncTheSnapshotThatItFindsAndNothingBesideIt() throws Exception {
        runAlone();
        Files.createDirectory(file(1, "sm/backup"));

        List<Path> synced = FileEvents.synced(disk(1), () -> assertDoesNotThrow(() -> start(1)));

        assertTrue(synced.subList(0, synced.indexOf(file(1, "current"))).contains(snapshot()), synced::toString);
    }

    /** Behind a sync that has failed, another one writes nothing. */
    @Test
    void shouldWriteWhatItFindsAgain() throws Exception {
        runAlone();

        List<Path> written = FileEvents.written(disk(1), () -> assertDoesNotThrow(() -> start(1)));

        List<Path> found = List.of(file(1, "current/log_inprogress_0"), snapshot(), Path.of(snapshot() + ".md5"));
        assertTrue(written.containsAll(found), written::toString);
    }

    private Path snapshot() {
        return server(1).machine().getLatestSnapshot().getFiles().getFirst().getPath();
    }
}

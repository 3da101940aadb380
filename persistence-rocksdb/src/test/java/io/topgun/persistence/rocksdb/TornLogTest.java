package io.topgun.persistence.rocksdb;

import static io.topgun.persistence.rocksdb.TestStore.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The write-ahead log as a crash may leave it: cut anywhere in what was not yet synced, or with
 * something else there. All that was confirmed before must be found, and the store go on.
 */
class TornLogTest {
    private static final int CONFIRMED = 3;
    /** Of a record of RocksDB's log: checksum, length, type. */
    private static final int HEADER_BYTES = 7;

    @TempDir
    Path dir;

    private Path crashed;
    private Path log;
    /** The log's length after each of the events 1, 2, ... */
    private final List<Long> lengths = new ArrayList<>();

    @BeforeEach
    void writeAndCrash() throws IOException {
        Path running = dir.resolve("running");
        crashed = dir.resolve("crashed");
        try (TestStore store = new TestStore(running)) {
            for (int n = 1; n <= CONFIRMED + 2; n++) {
                long syncs = store.store().logSyncs();
                await(store.append("p", n, "e" + n));
                assertTrue(store.store().logSyncs() > syncs, "confirmed, and not synced");
                lengths.add(Files.size(StoreFiles.log(running)));
            }
            StoreFiles.copyDatabase(running, crashed);
        }
        log = crashed.relativize(StoreFiles.log(crashed));
    }

    private static List<String> texts(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(n -> "e" + n).toList();
    }

    /** Opens a copy with the log changed, finds so many events, goes on, and finds those too. */
    private void assertRecovers(String name, int events, LogChange change) throws IOException {
        Path copy = dir.resolve(name);
        StoreFiles.copyDatabase(crashed, copy);
        try (FileChannel channel = FileChannel.open(copy.resolve(log), StandardOpenOption.WRITE)) {
            change.apply(channel);
        }
        try (TestStore store = new TestStore(copy)) {
            assertEquals(texts(events), store.texts("p"), name);
            assertEquals(events, store.events().highestSequenceNr("p"), name);
            await(store.append("p", events + 1, "e" + (events + 1)));
            assertTrue(store.store().health().isWritable());
            StoreFiles.copyDatabase(copy, dir.resolve(name + "-again"));
        }
        try (TestStore again = new TestStore(dir.resolve(name + "-again"))) {
            assertEquals(texts(events + 1), again.texts("p"), name);
        }
    }

    private interface LogChange {
        void apply(FileChannel log) throws IOException;
    }

    private void assertRecoversWhenCutAt(long length) throws IOException {
        int whole = (int) lengths.stream().filter(end -> end <= length).count();
        assertRecovers("cut-" + length, whole, channel -> channel.truncate(length));
    }

    /** Behind a record, in the header of the next one, behind that header, and a byte before its end. */
    @Test
    void shouldFindAllThatWasConfirmedWhereverTheLogIsCut() throws IOException {
        for (int n = CONFIRMED; n < lengths.size(); n++) {
            long start = lengths.get(n - 1);
            for (long cut : new long[] {start, start + 1, start + HEADER_BYTES, lengths.get(n) - 1}) {
                assertRecoversWhenCutAt(cut);
            }
        }
        assertRecoversWhenCutAt(lengths.getLast());
    }

    @Test
    @Tag("slow")
    void soItIsAtEveryByte() throws IOException {
        long start = lengths.get(CONFIRMED - 1);
        assertTrue(lengths.getLast() > start);
        for (long cut = start; cut <= lengths.getLast(); cut++) {
            assertRecoversWhenCutAt(cut);
        }
    }

    /** What a restart read from the log may have been in the page cache only: it counts with it, and goes on in another log. */
    @Test
    void shouldFindAllThatWasConfirmedBehindARestartWhenTheTailBeforeItIsLostAfterAll() throws IOException {
        Path restarted = dir.resolve("restarted");
        Path cut = dir.resolve("cut");
        StoreFiles.copyDatabase(crashed, restarted);
        try (TestStore store = new TestStore(restarted)) {
            await(store.append("p", CONFIRMED + 3, "e" + (CONFIRMED + 3)));
            StoreFiles.copyDatabase(restarted, cut);
        }
        if (Files.exists(cut.resolve(log))) {
            try (FileChannel channel = FileChannel.open(cut.resolve(log), StandardOpenOption.WRITE)) {
                channel.truncate(lengths.get(CONFIRMED - 1) + 3);
            }
        }
        try (TestStore store = new TestStore(cut)) {
            assertEquals(texts(CONFIRMED + 3), store.texts("p"));
        }
    }

    @Test
    void shouldFindAllThatWasConfirmedWhenTheTailHasHoles() throws IOException {
        long start = lengths.get(CONFIRMED - 1);
        int tail = (int) (lengths.getLast() - start);
        byte[] junk = new byte[4096];
        Arrays.fill(junk, (byte) 0x5A);
        assertRecovers("zeros", CONFIRMED, log -> log.write(java.nio.ByteBuffer.allocate(tail), start));
        assertRecovers("junk", CONFIRMED, log -> log.write(java.nio.ByteBuffer.wrap(junk), start));
        assertRecovers("hole", CONFIRMED, log -> log.write(java.nio.ByteBuffer.allocate(9), start + 3));
        assertRecovers(
                "zeros-behind", CONFIRMED + 2, log -> log.write(java.nio.ByteBuffer.allocate(4096), lengths.getLast()));
    }
}

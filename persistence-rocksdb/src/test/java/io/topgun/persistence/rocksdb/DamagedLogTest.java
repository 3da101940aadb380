package io.topgun.persistence.rocksdb;

import static io.topgun.persistence.rocksdb.TestStore.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.topgun.persistence.rocksdb.RocksStoreException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** The write-ahead log as a disk or a person may leave it: without something that was confirmed. Nobody may go on as if it were whole. */
class DamagedLogTest {
    private static final List<String> EVENTS = List.of("a", "b", "c");

    @TempDir
    Path dir;

    private Path crashed;
    private long storeId;
    /** The log's length before each of the events, and behind the last. */
    private final List<Integer> lengths = new ArrayList<>();

    @BeforeEach
    void writeAndCrash() throws IOException {
        Path running = dir.resolve("running");
        crashed = dir.resolve("crashed");
        try (TestStore store = new TestStore(running)) {
            storeId = store.store().identity().storeId();
            lengths.add(Files.readAllBytes(StoreFiles.log(running)).length);
            for (String event : EVENTS) {
                await(store.append("p", lengths.size(), event));
                lengths.add(Files.readAllBytes(StoreFiles.log(running)).length);
            }
            StoreFiles.copy(running, crashed);
        }
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    private static void cut(Path file, int length) throws IOException {
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));
    }

    private static void assertRefused(Path store) {
        RocksStoreException refused = assertThrows(RocksStoreException.class, () -> new TestStore(store).close());
        assertEquals(Reason.CORRUPT, refused.reason(), refused.getMessage());
    }

    private static void assertHas(List<String> events, Path dir) {
        try (TestStore store = new TestStore(dir)) {
            assertEquals(events, store.texts("p"));
        }
    }

    @Test
    void shouldNotOpenWhereverABitOfTheLogHasFlipped() throws IOException {
        for (int at = 0; at < lengths.getLast(); at += 5) {
            Path copy = dir.resolve("flipped-" + at);
            StoreFiles.copy(crashed, copy);
            flip(StoreFiles.log(copy), at);
            assertRefused(copy);
        }
    }

    @Test
    void shouldNotOpenWhenTheLogLacksAWholeCommitHoweverOftenItIsTried() throws IOException {
        cut(StoreFiles.log(crashed), lengths.get(2));
        assertRefused(crashed);
        assertRefused(crashed);
    }

    /** As who makes room on a full disk, and takes the log for one that people read. */
    @Test
    void shouldHaveAllAgainWhenALogThatWasMovedAwayIsBroughtBack() throws IOException {
        Path log = StoreFiles.log(crashed);
        Path away = Files.move(log, dir.resolve("away"));
        assertRefused(crashed);
        Files.move(away, log);
        assertHas(EVENTS, crashed);
    }

    @Test
    void shouldHaveAllAgainWhenADamagedLogIsMended() throws IOException {
        Path log = StoreFiles.log(crashed);
        flip(log, lengths.get(1));
        assertRefused(crashed);
        flip(log, lengths.get(1));
        assertHas(EVENTS, crashed);
    }

    @Test
    void shouldOpenWithoutTheLogOfOneThatWasClosed() throws IOException {
        assertHas(EVENTS, crashed);
        Files.delete(StoreFiles.log(crashed));
        assertHas(EVENTS, crashed);
    }

    /** The events fill their memory and go into tables; the snapshot that stands for the deleted ones has to go with them. */
    @Test
    void shouldGoOnWithAStateThatThereOnceWasWhenAllLogsAreLost() throws IOException {
        AtomicBoolean isBroken = new AtomicBoolean();
        StoreSettings little = TestStore.settings(crashed, RocksPersistence.CONFIG + ".write-buffer = 256 KiB");
        try (TestStore store = new TestStore(little, log -> rows -> {
            if (isBroken.get()) throw new RocksDBException("so that it is closed without a flush");
            log.write(rows);
        })) {
            await(store.save("p", 3, "abc"));
            await(store.deleteTo("p", 3));
            // Writes wait where two memories are full, so the first of these are in tables.
            for (int n = 1; n <= 12; n++) await(store.append("q", n, "-".repeat(100_000)));
            isBroken.set(true);
            assertThrows(RuntimeException.class, () -> await(store.append("q", 13, "-")));
        }
        for (Path log : StoreFiles.logs(crashed)) Files.delete(log);
        Files.createFile(crashed.resolve(RocksStore.RESTORED));
        try (TestStore store = new TestStore(crashed)) {
            assertEquals(List.of(), store.texts("p"));
            assertEquals(
                    Optional.of("abc"),
                    store.snapshots()
                            .load("p", SnapshotSelectionCriteria.latest())
                            .map(SelectedSnapshot::snapshot));
        }
    }

    /** The tables of a flush that it no longer tells of would be deleted as nobody's, and the log goes on behind them. */
    @Test
    void shouldHaveAllOrNotOpenWhereverTheManifestIsCutOff() throws IOException {
        Path flushed = dir.resolve("flushed");
        try (TestStore store = new TestStore(crashed)) {
            await(store.append("p", 4, "d"));
            store.store().copyTo(dir.resolve("backup"));
            await(store.append("p", 5, "e"));
            StoreFiles.copy(crashed, flushed);
        }
        assertHasAllOrIsRefusedWhereverTheManifestIsCutOff(List.of("a", "b", "c", "d", "e"), flushed);
    }

    /** That one is noted family by family, and the first of them has the latest row here. */
    @Test
    void shouldHaveAllOrNotOpenWhenTheManifestLacksTheFlushOfAStart() throws IOException {
        Path again = dir.resolve("again");
        Path started = dir.resolve("started");
        try (TestStore store = new TestStore(crashed)) {
            await(store.append("p", 4, "d"));
            await(store.deleteTo("p", 1));
            StoreFiles.copy(crashed, again);
        }
        try (TestStore store = new TestStore(again)) {
            await(store.append("p", 5, "e"));
            StoreFiles.copy(again, started);
        }
        assertHasAllOrIsRefusedWhereverTheManifestIsCutOff(List.of("b", "c", "d", "e"), started);
    }

    /** As a kill in the midst of a flush leaves them: the next log is begun, and no table has what is in the one before. */
    @Test
    void shouldNotOpenWithoutTheOlderOfTwoLogs() throws IOException {
        Path flushing = dir.resolve("flushing");
        Path older;
        try (TestStore store = new TestStore(crashed)) {
            await(store.append("p", 4, "d"));
            StoreFiles.copyDatabase(crashed, flushing);
            older = StoreFiles.log(flushing);
            store.store().copyTo(dir.resolve("backup"));
            await(store.append("p", 5, "e"));
            Path newer = StoreFiles.log(crashed);
            Files.copy(newer, older.resolveSibling(newer.getFileName()));
            Files.copy(crashed.resolve(RocksStore.SYNCED), flushing.resolve(RocksStore.SYNCED));
        }
        Path away = Files.move(older, dir.resolve("away"));
        assertRefused(flushing);
        Files.move(away, older);
        assertHas(List.of("a", "b", "c", "d", "e"), flushing);
    }

    private void assertHasAllOrIsRefusedWhereverTheManifestIsCutOff(List<String> events, Path store)
            throws IOException {
        for (int length = 0; length < Files.size(StoreFiles.manifest(store)); length += 20) {
            Path copy = dir.resolve("cut-" + length);
            StoreFiles.copy(store, copy);
            cut(StoreFiles.manifest(copy), length);
            try (TestStore opened = new TestStore(copy)) {
                assertEquals(events, opened.texts("p"), "cut at " + length);
            } catch (RocksStoreException refused) {
                assertEquals(Reason.CORRUPT, refused.reason(), "cut at " + length + ": " + refused.getCause());
            }
        }
        assertHas(events, store);
    }

    @Test
    void shouldGoOnAsAnotherStoreWithWhatIsLeftWhenToldSo() throws IOException {
        flip(StoreFiles.log(crashed), lengths.get(1));
        assertRefused(crashed);
        Files.createFile(crashed.resolve(RocksStore.RESTORED));
        try (TestStore store = new TestStore(crashed)) {
            assertNotEquals(storeId, store.store().identity().storeId());
        }
        assertHas(List.of("a"), crashed);
    }

    @Test
    void shouldOpenWhenOnlyTheMarkIsDamaged() throws IOException {
        flip(crashed.resolve(RocksStore.SYNCED), 0);
        assertHas(EVENTS, crashed);
        cut(crashed.resolve(RocksStore.SYNCED), 3);
        assertHas(EVENTS, crashed);
    }

    @Test
    void shouldOpenWhenACrashHasTakenWhatWasNotToBeSynced() throws IOException {
        Path running = dir.resolve("unsynced");
        Path copy = dir.resolve("unsynced-crashed");
        try (TestStore store = new TestStore(
                TestStore.settings(running, RocksPersistence.CONFIG + ".sync = off"), UnaryOperator.identity())) {
            await(store.append("p", 1, "a"));
            StoreFiles.copy(running, copy);
        }
        cut(StoreFiles.log(copy), lengths.getFirst());
        assertHas(List.of(), copy);
    }

    /** Behind a flush the database knows its number from the rows that went into tables, so the last write has to leave one. */
    @Test
    void shouldOpenWhenTheLastCommitHasOnlyDeleted() {
        try (TestStore store = new TestStore(crashed)) {
            await(store.save("p", 3, "snapshot"));
            await(store.deleteSnapshots("p"));
        }
        assertHas(EVENTS, crashed);
    }
}

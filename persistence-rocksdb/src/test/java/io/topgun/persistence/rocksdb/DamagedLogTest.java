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

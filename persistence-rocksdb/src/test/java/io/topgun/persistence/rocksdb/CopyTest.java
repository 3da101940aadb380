package io.topgun.persistence.rocksdb;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.persistence.rocksdb.RocksStoreException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class CopyTest {
    private static final int WRITERS = 4;

    @TempDir
    Path dir;

    /** Writes one event after the other and counts those that are confirmed. */
    private static final class EventWriter {
        private final AtomicLong confirmed = new AtomicLong();
        private final CompletableFuture<Void> writing;

        EventWriter(TestStore store, String id, AtomicBoolean isStopped) {
            writing = CompletableFuture.runAsync(
                    () -> {
                        while (!isStopped.get()) {
                            TestStore.await(store.append(id, confirmed.get() + 1, text(confirmed.get() + 1)));
                            confirmed.incrementAndGet();
                        }
                    },
                    task -> Thread.ofPlatform().start(task));
        }
    }

    private static String text(long number) {
        return number + "-".repeat(1_000);
    }

    @Test
    void shouldHaveInACopyAllThatWasConfirmedBefore() {
        Path copy = dir.resolve("copy");
        AtomicBoolean isStopped = new AtomicBoolean();
        List<Long> before;
        try (TestStore store = new TestStore(dir.resolve("store"))) {
            List<EventWriter> writers = IntStream.range(0, WRITERS)
                    .mapToObj(n -> new EventWriter(store, "p" + n, isStopped))
                    .toList();
            try {
                await().until(() -> writers.stream().allMatch(writer -> writer.confirmed.get() > 50));
                before = writers.stream().map(writer -> writer.confirmed.get()).toList();
                store.store().copyTo(copy);
                long behind = writers.getFirst().confirmed.get();
                await().until(() -> writers.getFirst().confirmed.get() > behind);
            } finally {
                isStopped.set(true);
                writers.forEach(writer -> writer.writing.join());
            }
        }
        try (TestStore store = new TestStore(copy)) {
            for (int n = 0; n < WRITERS; n++) assertGoesOn(store, "p" + n, before.get(n));
        }
    }

    /** The events are those up to some number, and the store knows which comes next. */
    private static void assertGoesOn(TestStore store, String id, long confirmed) {
        List<String> texts = store.texts(id);
        assertTrue(texts.size() >= confirmed, texts.size() + " of " + confirmed);
        assertEquals(
                LongStream.rangeClosed(1, texts.size()).mapToObj(CopyTest::text).toList(), texts);
        assertThrows(RuntimeException.class, () -> TestStore.await(store.append(id, texts.size(), "taken")));
        TestStore.await(store.append(id, texts.size() + 1, "next"));
    }

    @Test
    void shouldLeaveACopyAsItIsWhenItWasBrokenOff() throws IOException {
        Path copy = dir.resolve("copy");
        try (TestStore store = new TestStore(dir.resolve("store"))) {
            TestStore.await(store.append("p", 1, "a"));
            store.store().copyTo(copy);
        }
        Path current = copy.resolve("db/CURRENT");
        Path notCopied = Files.move(current, dir.resolve("CURRENT"));
        for (int start = 0; start < 2; start++)
            assertThrows(RocksStoreException.class, () -> new TestStore(copy).close());

        Files.move(notCopied, current);
        try (TestStore store = new TestStore(copy)) {
            assertEquals(List.of("a"), store.texts("p"));
        }
    }

    /** Of so many RocksDB opens some only when it starts. */
    @Test
    void shouldNotOpenACopyThatLacksAnyOfManyTablesOrAPartOfOne() throws IOException {
        Path copy = dir.resolve("copy");
        int rounds = 10;
        try (TestStore store = new TestStore(dir.resolve("store"))) {
            for (int n = 1; n <= rounds; n++) {
                TestStore.await(store.append("p", n, text(n)));
                TestStore.await(store.save("p", n, text(n)));
                store.store().copyTo(n < rounds ? dir.resolve("flushed-" + n) : copy);
            }
        }
        List<Path> tables = StoreFiles.tables(copy);
        assertTrue(tables.size() >= 2 * rounds, tables.toString());
        for (Path table : tables) {
            byte[] whole = Files.readAllBytes(table);
            Files.delete(table);
            assertRefusedFor(copy, table);
            Files.write(table, Arrays.copyOf(whole, whole.length / 2));
            assertRefusedFor(copy, table);
            Files.write(table, whole);
        }
        try (TestStore store = new TestStore(copy)) {
            assertGoesOn(store, "p", rounds);
        }
    }

    private static void assertRefusedFor(Path copy, Path table) {
        RocksStoreException refused = assertThrows(RocksStoreException.class, () -> new TestStore(copy).close());
        assertEquals(Reason.CORRUPT, refused.reason());
        String told = refused + ": " + refused.getCause();
        assertTrue(told.contains(table.getFileName().toString()), told);
    }

    /** A copy has no log that goes on behind it: it would pass for an earlier one, and lose its later tables. */
    @Test
    void shouldNotOpenACopyWhoseManifestIsCutOffUntilToldSo() throws IOException {
        Path earlier = dir.resolve("earlier");
        Path copy = dir.resolve("copy");
        try (TestStore store = new TestStore(dir.resolve("store"))) {
            TestStore.await(store.append("p", 1, "a"));
            store.store().copyTo(earlier);
            TestStore.await(store.append("p", 2, "b"));
            store.store().copyTo(copy);
        }
        Files.write(StoreFiles.manifest(copy), Files.readAllBytes(StoreFiles.manifest(earlier)));
        RocksStoreException refused = assertThrows(RocksStoreException.class, () -> new TestStore(copy).close());
        assertEquals(Reason.CORRUPT, refused.reason());

        Files.write(copy.resolve(RocksStore.RESTORED), new byte[0]);
        try (TestStore store = new TestStore(copy)) {
            assertEquals(List.of("a"), store.texts("p"));
        }
    }

    /** It is copied as it is, and else read by a start only. */
    @Test
    void shouldGiveNoCopyOfAManifestThatIsDamaged() throws IOException {
        try (TestStore store = new TestStore(dir.resolve("store"))) {
            TestStore.await(store.append("p", 1, "a"));
            store.store().copyTo(dir.resolve("good"));
            Path manifest = StoreFiles.manifest(dir.resolve("store"));
            byte[] bytes = Files.readAllBytes(manifest);
            bytes[bytes.length / 2] ^= 1;
            Files.write(manifest, bytes, StandardOpenOption.WRITE);
            TestStore.await(store.append("p", 2, "b"));
            RocksStoreException refused =
                    assertThrows(RocksStoreException.class, () -> store.store().copyTo(dir.resolve("bad")));
            assertEquals(Reason.CORRUPT, refused.reason());
            assertEquals(List.of("a", "b"), store.texts("p"));
        }
    }

    @Test
    void shouldBeAnotherStoreThanTheOneThatWasCopied() {
        Path copy = dir.resolve("copy");
        try (TestStore store = new TestStore(dir.resolve("store"))) {
            TestStore.await(store.append("p", 1, "a"));
            store.store().copyTo(copy);
            TestStore.await(store.append("p", 2, "b"));
            try (TestStore other = new TestStore(copy)) {
                assertNotEquals(
                        store.store().identity().storeId(),
                        other.store().identity().storeId());
                TestStore.await(other.append("p", 2, "c"));
                assertEquals(List.of("a", "c"), other.texts("p"));
            }
            assertEquals(List.of("a", "b"), store.texts("p"));
        }
    }

    @Test
    void shouldGiveNoCopyOfAStoreThatHasFailedOrIsClosed() {
        Path copy = dir.resolve("copy");
        TestStore store = new TestStore(TestStore.settings(dir.resolve("store")), log -> rows -> {
            throw new RocksDBException("the disk is on fire");
        });
        try (store) {
            assertThrows(RuntimeException.class, () -> TestStore.await(store.append("p", 1, "a")));
            RocksStoreException failed =
                    assertThrows(RocksStoreException.class, () -> store.store().copyTo(copy));
            assertEquals(Reason.READ_ONLY, failed.reason());
            assertTrue(String.valueOf(failed.getMessage()).contains("the disk is on fire"), failed.getMessage());
        }
        assertThrows(RocksStoreException.class, () -> store.store().copyTo(copy));
        assertFalse(Files.exists(copy));
    }
}

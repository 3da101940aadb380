package io.topgun.persistence.rocksdb;

import static io.topgun.persistence.rocksdb.StoreTest.assertFails;
import static io.topgun.persistence.rocksdb.StoreTest.assertReason;
import static io.topgun.persistence.rocksdb.TestStore.await;

import io.topgun.persistence.rocksdb.RocksStoreException.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A store whose tables are damaged, or cannot be read. */
class DamagedTableTest {
    @TempDir
    Path dir;

    @Test
    void shouldGoReadOnlyWhenARowIsDamaged() throws IOException {
        writeDamagedRow();
        try (TestStore store = new TestStore(dir)) {
            assertReason(Reason.IO, () -> store.texts("p"));
            assertFails(Reason.READ_ONLY, store.append("q", 1, "a"));
        }
    }

    @Test
    void shouldGiveNoCopyWhenARowIsDamagedThatNobodyHasRead(@TempDir Path copy) throws IOException {
        writeDamagedRow();
        try (TestStore store = new TestStore(dir)) {
            await(store.append("q", 1, "a"));
            assertReason(Reason.IO, () -> store.store().copyTo(copy));
            assertFails(Reason.READ_ONLY, store.append("q", 2, "b"));
        }
    }

    @Test
    void shouldGoReadOnlyWhenTheDiskCannotBeRead() {
        try (TestStore store = new TestStore(dir)) {
            Status badSector = new Status(Status.Code.IOError, Status.SubCode.None, "Input/output error");
            assertReason(
                    Reason.IO,
                    () -> store.store().read(reader -> {
                        throw new RocksDBException(badSector);
                    }));
            assertFails(Reason.READ_ONLY, store.append("q", 1, "a"));
        }
    }

    private void writeDamagedRow() throws IOException {
        String text = "0123456789abcdefghijklmnopqrstuvwxyz";
        try (TestStore store = new TestStore(dir)) {
            await(store.append("p", 1, text));
        }
        for (Path table : StoreFiles.tables(dir)) {
            String bytes = Files.readString(table, StandardCharsets.ISO_8859_1);
            Files.writeString(table, bytes.replace(text, text.toUpperCase(Locale.ROOT)), StandardCharsets.ISO_8859_1);
        }
    }
}

package io.topgun.persistence.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.topgun.persistence.rocksdb.RocksStoreException.Reason;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;

/** The open RocksDB with its families and options, closed in the order that native memory needs. */
final class Database implements AutoCloseable {
    /** Tables of one memtable each that gather before they are merged into the level below. */
    private static final int LEVEL0_TABLES = 12;

    /** Of an event's key: the length of the id and 14 bytes of it, or of a shorter one and the zeros that its number begins with. */
    private static final int HINTED_KEY_BYTES = 16;

    /** At which the MANIFEST is begun anew. It tells of each flush since then, by default up to 1 GiB, and a start reads it three times. */
    private static final long MANIFEST_BYTES = 4 << 20;

    private final Deque<AbstractNativeReference> opened = new ArrayDeque<>();
    private final RocksDB db;
    private final Map<Column, ColumnFamilyHandle> families = new EnumMap<>(Column.class);

    private interface Opener {
        RocksDB open(
                DBOptions options, String dir, List<ColumnFamilyDescriptor> families, List<ColumnFamilyHandle> handles)
                throws RocksDBException;
    }

    private Database(StoreSettings settings, Path dir, Opener opener) throws RocksDBException {
        LRUCache cache = own(new LRUCache(settings.blockCacheBytes()));
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (Column column : Column.values())
            descriptors.add(new ColumnFamilyDescriptor(column.family(), own(familyOptions(column, settings, cache))));
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            db = opener.open(own(options(settings, own(new StaysFailed()))), dir.toString(), descriptors, handles);
        } catch (RocksDBException e) {
            closeOptions();
            throw e;
        }
        for (Column column : Column.values()) families.put(column, handles.get(families.size()));
    }

    /** Opens or creates it, unless it lacks something of what was synced up to a sequence number. */
    static Database open(StoreSettings settings, Path dir, long syncedTo) throws RocksDBException {
        refuseRemains(dir);
        refuseUnknownFamilies(dir);
        if (syncedTo > 0 && wholeUpTo(settings, dir) < syncedTo)
            throw new RocksStoreException(
                    Reason.CORRUPT,
                    "the store lacks writes that were synced, as a log (%s/*.log) or the MANIFEST there is missing, damaged or cut short."
                                    .formatted(dir)
                            + " To go on without them: cp /dev/null " + dir.resolveSibling(RocksStore.RESTORED));
        return new Database(settings, dir, RocksDB::open);
    }

    /** Throws unless a copy would be opened, and has all up to a sequence number. Of the files that it was made of nobody reads the MANIFEST. */
    static void checkCopy(StoreSettings settings, Path copy, long committed) {
        String why = "the copy cannot be restored; if the store's MANIFEST is damaged, it will not start again either";
        try {
            if (wholeUpTo(settings, copy) < committed) throw new RocksStoreException(Reason.CORRUPT, why);
        } catch (RocksDBException e) {
            throw new RocksStoreException(Reason.CORRUPT, why, e);
        }
    }

    /**
     * The sequence number up to which nothing is missing. Only reads: who opens it to write is done with its logs, also with one that could
     * still be brought back, and deletes the tables that the MANIFEST does not tell of. So it makes no family, and a version that adds one
     * has to leave that out here.
     */
    private static long wholeUpTo(StoreSettings settings, Path dir) throws RocksDBException {
        if (!exists(dir)) return 0;
        try (LogScan logs = new LogScan()) {
            Opener scanning = (options, path, families, handles) ->
                    RocksDB.openReadOnly(options.setWalFilter(logs), path, families, handles);
            try (Database tables = new Database(settings, dir, scanning)) {
                tables.db.getLiveFilesMetaData().forEach(table -> refuseShort(dir, table));
                return logs.reach(tables.db.getLatestSequenceNumber());
            }
        }
    }

    /** RocksDB looks at 16 tables when it opens, and at the others when they are read. */
    private static void refuseShort(Path dir, LiveFileMetaData table) {
        File file = new File(dir.toFile(), table.fileName());
        if (file.length() < table.size())
            throw new RocksStoreException(
                    Reason.CORRUPT, file + " is missing or cut short, as in a copy that was broken off");
    }

    private static boolean exists(Path dir) {
        return Files.exists(dir.resolve("CURRENT"));
    }

    /** RocksDB would begin an empty one there, and delete the tables as nobody's. */
    private static void refuseRemains(Path dir) {
        String[] remains = dir.toFile().list((parent, name) -> name.endsWith(".sst") || name.endsWith(".log"));
        if (!exists(dir) && remains != null && remains.length > 0)
            throw new RocksStoreException(
                    Reason.CORRUPT, dir + " has data and no file CURRENT, as a copy that was broken off");
    }

    private static void refuseUnknownFamilies(Path dir) throws RocksDBException {
        if (!exists(dir)) return;
        try (Options options = new Options()) {
            for (byte[] family : RocksDB.listColumnFamilies(options, dir.toString())) {
                boolean known = Arrays.stream(Column.values()).anyMatch(c -> Arrays.equals(c.family(), family));
                if (!known)
                    throw new RocksStoreException(
                            Reason.FORMAT,
                            dir + " has the column family " + new String(family, UTF_8)
                                    + ": it was written by a newer version or is not a store of this plugin");
            }
        }
    }

    private static DBOptions options(StoreSettings settings, AbstractEventListener staysFailed) {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // A crash may tear the tail of the log in any way, holes included, but what was
                // acknowledged lies before the last sync. So: everything up to the first bad record,
                // and open() looks whether that is all.
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                // The tables alone are a state that there once was: else events might be gone for a snapshot
                // that was in a log that is lost.
                .setAtomicFlush(true)
                .setMaxTotalWalSize(settings.walBytesMax())
                // What a start reads of the log may never have been synced, and nobody syncs it any more: it goes into
                // tables.
                .setAvoidFlushDuringRecovery(false)
                .setMaxBgErrorResumeCount(0)
                .setListeners(List.of(staysFailed))
                .setMaxBackgroundJobs(settings.backgroundJobs())
                .setMaxOpenFiles(256)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setStatsDumpPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(4);
    }

    /**
     * After an error the store stays read-only until a person has looked. RocksDB would go on by itself when a full disk has some room
     * again: a commit would wait for that, and a start in the midst of it might find tables that are ahead of the log. For a reason that
     * Java's API has no name for, as an error of the log, it throws and prints that, which stands for false too.
     */
    private static final class StaysFailed extends AbstractEventListener {
        StaysFailed() {
            super(EnabledEventCallback.ON_ERROR_RECOVERY_BEGIN);
        }

        @Override
        public boolean onErrorRecoveryBegin(BackgroundErrorReason reason, Status error) {
            return false;
        }
    }

    private static ColumnFamilyOptions familyOptions(Column column, StoreSettings settings, LRUCache cache) {
        return (column == Column.EVENTS ? eventOptions() : new ColumnFamilyOptions())
                .setWriteBufferSize(settings.writeBufferBytes())
                // Many tables go down a level at a time: each time rewrites what is there already. The price, more
                // places to look at, is paid by reads, which there are at recovery only.
                .setLevel0FileNumCompactionTrigger(LEVEL0_TABLES)
                .setLevel0SlowdownWritesTrigger(3 * LEVEL0_TABLES)
                .setLevel0StopWritesTrigger(4 * LEVEL0_TABLES)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setBlockSize(16 << 10)
                        .setFormatVersion(6));
    }

    /**
     * An event goes right behind the last one of its id, so the memtable remembers that place instead of searching for it; ids that begin
     * alike share one, which is slower and no less right. And most events are deleted before their first table is merged into others, so
     * only those are compressed that are left then.
     */
    private static ColumnFamilyOptions eventOptions() {
        Properties hints = new Properties(); // Java's API has no method for it
        hints.setProperty("memtable_insert_with_hint_prefix_extractor", "capped:" + HINTED_KEY_BYTES);
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hints))
                .setCompressionPerLevel(List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION));
    }

    private <T extends AbstractNativeReference> T own(T resource) {
        opened.push(resource);
        return resource;
    }

    RocksDB db() {
        return db;
    }

    Map<Column, ColumnFamilyHandle> families() {
        return families;
    }

    ColumnFamilyHandle family(Column column) {
        return Objects.requireNonNull(families.get(column));
    }

    /** Writes what is in memory to tables, so that the next open has no log to replay. */
    void flush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            db.flush(options, List.copyOf(families.values()));
        }
    }

    /** Writes what is in memory to tables, and links these into a directory that it makes: no row is copied, but for those of the log. */
    void copyTo(Path dir) {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(dir.toString());
        } catch (RocksDBException e) {
            throw new RocksStoreException(Reason.IO, "the store was not copied", e);
        }
    }

    @Override
    public void close() throws RocksDBException {
        db.cancelAllBackgroundWork(true);
        families.values().forEach(ColumnFamilyHandle::close);
        try {
            db.closeE();
        } finally {
            closeOptions();
        }
    }

    private void closeOptions() {
        opened.forEach(AbstractNativeReference::close);
    }
}

package io.topgun.persistence.rocksdb;

import io.topgun.persistence.rocksdb.RocksStoreException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The owner of the one database: it opens it, lets writes queue and reads in, and closes it.
 *
 * <p>Native memory must not be touched after it was freed. So the database is reached only from the
 * committer's thread, which is joined, and inside {@link #read}, which holds a lock that closing waits
 * for; once closing, both refuse.
 */
final class RocksStore implements AutoCloseable {
    /** A piece of reading; what it returns must not refer to the database. */
    interface Read<T> {
        T from(Reader reader) throws RocksDBException;
    }

    /**
     * A file by which an operator says that the store is an older copy: it becomes another store, as positions in the log of the first one
     * count what the copy has not. That of a backup is the {@link HighWaterMark} of what it has to have.
     */
    static final String RESTORED = "restored";

    /** The file of the {@link HighWaterMark}. */
    static final String SYNCED = "synced";

    private static final String CLOSED = "the store is closed";

    private final StoreSettings settings;
    private final StoreLock lock;
    private final HighWaterMark synced;
    private final Database database;
    private final StoreIdentity identity;
    private final CommitQueue queue;
    private final Batch batch;
    private final WriteOptions writeOptions;
    private final Committer committer;
    private final Thread committerThread;
    private final Reader reader;
    private final ReadWriteLock open = new ReentrantReadWriteLock();
    private volatile boolean closing;
    private boolean closed;

    /** How to open a store: where outcomes are told, whence ids and the time come, and how a batch is written. */
    record Opening(
            StoreSettings settings,
            Executor completions,
            LongSupplier random,
            Clock clock,
            UnaryOperator<Committer.Log> log) {}

    /** Opens or creates the store, as its only owner; outcomes of writes are told on the executor. */
    static RocksStore open(StoreSettings settings, Executor completions, LongSupplier random) {
        return open(new Opening(settings, completions, random, Clock.systemUTC(), UnaryOperator.identity()));
    }

    static RocksStore open(Opening opening) {
        Path dir = opening.settings().dir();
        try {
            Files.createDirectories(dir);
            StoreLock lock = StoreLock.acquire(dir);
            try {
                return openLocked(opening, lock);
            } catch (RocksDBException | RocksStoreException | IOException e) {
                lock.close();
                throw e;
            }
        } catch (RocksDBException | IOException e) {
            throw new RocksStoreException(
                    is(Status.Code.Corruption, e) ? Reason.CORRUPT : Reason.IO, "cannot open the store in " + dir, e);
        }
    }

    private static boolean is(Status.Code code, Exception e) {
        return e instanceof RocksDBException failure
                && failure.getStatus() != null
                && failure.getStatus().getCode() == code;
    }

    private static RocksStore openLocked(Opening opening, StoreLock lock) throws RocksDBException, IOException {
        NativeLibrary.load(opening.settings().dir().resolve("native"));
        HighWaterMark synced = new HighWaterMark(opening.settings().dir().resolve(SYNCED));
        try {
            return openDatabase(opening, lock, synced);
        } catch (RocksDBException | RocksStoreException | IOException e) {
            synced.close();
            throw e;
        }
    }

    private static RocksStore openDatabase(Opening opening, StoreLock lock, HighWaterMark synced)
            throws RocksDBException, IOException {
        Path restored = opening.settings().dir().resolve(RESTORED);
        boolean isRestored = Files.exists(restored);
        Path dir = Files.createDirectories(opening.settings().dir().resolve("db"));
        long syncedTo = HighWaterMark.in(isRestored ? restored : restored.resolveSibling(SYNCED));
        Database database = Database.open(opening.settings(), dir, syncedTo);
        try {
            byte[] stored = database.db().get(database.family(Column.META), Keys.STORE);
            StoreIdentity next =
                    StoreIdentity.next(stored, opening.random(), opening.clock().instant());
            StoreIdentity identity = isRestored ? StoreIdentity.first(opening.random()) : next;
            try (WriteOptions sync = new WriteOptions().setSync(true)) {
                database.db().put(database.family(Column.META), sync, Keys.STORE, identity.encoded());
            }
            // The MANIFEST tells of the tables of a start family by family. With this flush behind them, there is a
            // gap before the log wherever it is cut off.
            if (stored != null) database.flush();
            synced.reset(database.db().getLatestSequenceNumber());
            if (isRestored) deleteForGood(restored);
            return new RocksStore(opening, lock, synced, database, identity);
        } catch (RocksDBException | RocksStoreException | IOException e) {
            try (database) { // what that throws is not to hide the cause
                throw e;
            }
        }
    }

    /** Or behind a power cut it would be yet another store. */
    private static void deleteForGood(Path restored) throws IOException {
        Files.delete(restored);
        try (FileChannel names = FileChannel.open(restored.resolveSibling("."))) {
            names.force(true);
        }
    }

    private RocksStore(
            Opening opening, StoreLock lock, HighWaterMark synced, Database database, StoreIdentity identity) {
        this.settings = opening.settings();
        this.lock = lock;
        this.synced = synced;
        this.database = database;
        this.identity = identity;
        queue = new CommitQueue(settings);
        reader = new Reader(database, () -> closing);
        batch = new Batch(database.families(), reader);
        writeOptions = new WriteOptions().setSync(settings.sync());
        Committer.Log log = opening.log().apply(this::write);
        committer = new Committer(queue, batch, log, opening.completions());
        committerThread = Thread.ofPlatform().name("rocksdb-committer").daemon().start(committer);
    }

    private void write(WriteBatch rows) throws RocksDBException {
        database.db().write(writeOptions, rows);
        if (settings.sync()) synced.raise(database.db().getLatestSequenceNumber());
        noteBackgroundError();
    }

    StoreIdentity identity() {
        return identity;
    }

    /**
     * Queues a write; its outcome comes through {@link Write#complete}.
     *
     * @throws RocksStoreException if it was not queued
     */
    void submit(Write write) {
        queue.add(write);
    }

    /** Reads, on the caller's thread; a long scan ends with {@code CLOSED} when the store closes. */
    <T> T read(Read<T> read) {
        open.readLock().lock();
        try {
            if (closing) throw new RocksStoreException(Reason.CLOSED, CLOSED);
            return read.from(reader);
        } catch (RocksDBException e) {
            RocksStoreException failed = new RocksStoreException(Reason.IO, "a read failed", e);
            // What is damaged or cannot be read stays so: who has a copy elsewhere has to know, and go on there.
            if (is(Status.Code.Corruption, e) || is(Status.Code.IOError, e)) committer.fail(failed);
            throw failed;
        } finally {
            open.readLock().unlock();
        }
    }

    /**
     * Copies what is committed, on the caller's thread, to a directory for a store of its own. Reads all tables for their checksums: nothing
     * else may for months, and each copy would share the damage.
     */
    void copyTo(Path copy) {
        lookForBackgroundError();
        health().failure().ifPresent(why -> {
            throw new RocksStoreException(Reason.READ_ONLY, why);
        });
        long committed = read(reader -> database.db().getLatestSequenceNumber());
        try (HighWaterMark mark =
                new HighWaterMark(Files.createFile(Files.createDirectories(copy).resolve(RESTORED)))) {
            mark.reset(committed);
        } catch (IOException e) {
            throw new RocksStoreException(Reason.IO, "cannot write to " + copy, e);
        }
        read(reader -> {
            database.copyTo(copy.resolve("db"));
            database.db().verifyChecksum();
            return copy;
        });
        Database.checkCopy(settings, copy.resolve("db"), committed);
    }

    /** The state of the store as it was last seen; never waits. */
    StoreHealth health() {
        return new StoreHealth(
                closing ? Optional.of(CLOSED) : failure(),
                committer.failedFor(),
                queue.size() + committer.committing());
    }

    /**
     * Finds a flush or compaction that has failed since the last commit. It waits for a disk that hangs: RocksDB answers under the mutex
     * that an atomic flush holds while it syncs the directory.
     */
    void lookForBackgroundError() {
        try {
            read(r -> noteBackgroundError());
        } catch (RocksStoreException e) {
            if (!closing) committer.fail(e);
        }
    }

    /** How often the log was synced, as RocksDB counts it. */
    long logSyncs() {
        return read(r ->
                Long.parseLong(database.db().getMapProperty("rocksdb.dbstats").getOrDefault("db.wal_syncs", "0")));
    }

    private boolean noteBackgroundError() throws RocksDBException {
        boolean isNew = committer.failure().isEmpty() && database.db().getLongProperty("rocksdb.background-errors") > 0;
        if (isNew) {
            long freeMib = settings.dir().toFile().getUsableSpace() >> 20; // as Java is not told what the error was
            committer.fail(new RocksStoreException(
                    Reason.IO,
                    "a flush or compaction of the database failed, with " + freeMib + " MiB free on its disk"));
        }
        return isNew;
    }

    /** Why writes are refused, as far as the last commit or {@link #lookForBackgroundError} has met it; asks nobody. */
    Optional<String> failure() {
        return committer.failure().map(RocksStore::text);
    }

    private static String text(RocksStoreException failure) {
        Throwable cause = failure.getCause();
        return failure.getMessage() + (cause == null ? "" : ": " + cause.getMessage());
    }

    StoreStats stats() {
        return committer.stats();
    }

    /** Commits what is queued, waits for readers, and closes the database with nothing left in its log. */
    @Override
    public synchronized void close() {
        if (closed) return;
        closed = true;
        queue.close();
        joinCommitter();
        closing = true;
        open.writeLock().lock();
        // A database whose log has failed throws when it is closed.
        try (lock;
                synced;
                writeOptions;
                database) {
            batch.close();
            if (committer.failure().isEmpty()) database.flush();
        } catch (RocksDBException | IOException e) {
            throw new RocksStoreException(
                    Reason.IO, "the store did not close well; its log has all that was confirmed", e);
        } finally {
            open.writeLock().unlock();
        }
    }

    private void joinCommitter() {
        boolean interrupted = false;
        while (committerThread.isAlive()) {
            try {
                committerThread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }
}

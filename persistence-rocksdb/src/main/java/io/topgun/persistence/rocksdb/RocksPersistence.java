package io.topgun.persistence.rocksdb;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * The store of an actor system: {@link #get} opens it, the end of the system closes it.
 *
 * <p>The journal, the snapshot store and the read journal share it. A node calls {@code get} first
 * thing, so that a directory in use or of a newer format stops the start with a
 * {@link RocksStoreException}; else the first persistent actor meets the error. The database is closed
 * when all actors have stopped and before {@code whenTerminated} completes.
 */
public final class RocksPersistence implements Extension {
    /** The path of the settings, of which the plugins' own are sections. */
    public static final String CONFIG = "topgun.persistence.rocksdb";

    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final RocksStore store;
    private final EventLog events;
    private final SnapshotTable snapshots;
    private final BlockingReads reads;
    private final BlockingReads lookups;

    /** The store of the system, opened by the first call. */
    public static RocksPersistence get(ClassicActorSystemProvider system) {
        return Id.INSTANCE.get(system);
    }

    RocksPersistence(ExtendedActorSystem system) {
        Config config = system.settings().config().getConfig(CONFIG);
        var dispatchers = system.dispatchers();
        var blocking = dispatchers.lookup(config.getString("read-dispatcher"));
        reads = new BlockingReads(blocking);
        lookups = new BlockingReads(dispatchers.lookup(config.getString("lookup-dispatcher")));
        store = RocksStore.open(
                StoreSettings.of(config),
                dispatchers.lookup(config.getString("journal.plugin-dispatcher")),
                new SecureRandom()::nextLong);
        system.registerOnTermination(store::close);
        system.scheduler().scheduleWithFixedDelay(LOOK_EVERY, LOOK_EVERY, store::lookForBackgroundError, blocking);
        ObjectCodec objects = new ObjectCodec(system);
        events = new EventLog(store, new EventCodec(objects, Clock.systemUTC()));
        snapshots = new SnapshotTable(store, new SnapshotCodec(objects));
    }

    /** The random id that was made with the database. */
    public long storeId() {
        return store.identity().storeId();
    }

    /** Which opening of the database this is: 1 at the first, raised and synced at each, to the seconds since 1970 at least. */
    public long incarnation() {
        return store.identity().incarnation();
    }

    /**
     * The number of the last event that an id was ever given, of those that are committed; 0 if none. It reads the disk: not for the thread
     * of an actor.
     */
    public long highestSequenceNr(String persistenceId) {
        return events.highestSequenceNr(persistenceId);
    }

    /** An event as it was stored, unless it has been deleted. It reads the disk: not for the thread of an actor. */
    public Optional<Object> event(String persistenceId, long sequenceNr) {
        return events.get(persistenceId, sequenceNr).map(PersistentRepr::payload);
    }

    /** Whether writes are taken, and why not, as of the last commit or of a look about once a second; does not wait for the disk, so a readiness probe may ask. */
    public StoreHealth health() {
        return store.health();
    }

    /** Why no writes are taken, as {@link #health} tells it of a store that is open; cheap enough to ask before every write. */
    public Optional<String> failure() {
        return store.failure();
    }

    /** What was committed since the store was opened. */
    public StoreStats stats() {
        return store.stats();
    }

    /**
     * Copies the store while it is in use, all that was confirmed before the call and maybe more. Where both are on one file system it takes
     * no space at first. It reads all tables once: not for the thread of an actor.
     *
     * @param dir made if it is missing; whoever opens the copy has another store, with an id of its own
     * @throws RocksStoreException if there is no whole copy; one that takes no writes any more gives none, and one that is found
     *     damaged takes none from then on
     */
    public void copyTo(Path dir) {
        store.copyTo(dir);
    }

    /**
     * Deletes all that is stored of an id that nobody uses. Its events go on at the next number, and who recovers it is given a snapshot
     * at the last one, of a header and no rows.
     *
     * @param header by that number
     * @throws RocksStoreException if it was not queued; a store that takes no writes any more does nothing
     */
    public void clear(String persistenceId, LongFunction<byte[]> header) {
        long now = System.currentTimeMillis();
        store.submit(new Clear(events.sequenceNrs(), snapshots.headers(), persistenceId, now, header, ended -> {}));
    }

    /** Whether an id has no events, no snapshots and no rows: it was cleared, or has never been. It reads the disk, too. */
    public boolean isClear(String persistenceId) {
        byte[] prefix = Keys.prefix(persistenceId);
        return store.read(reader -> {
            List<byte[]> found = new ArrayList<>();
            for (Column column : Clear.CONTENT) {
                reader.scan(column, prefix, Keys.behind(prefix), (key, value) -> {
                    found.add(key);
                    return false;
                });
            }
            return found.isEmpty();
        });
    }

    EventLog events() {
        return events;
    }

    SnapshotTable snapshots() {
        return snapshots;
    }

    BlockingReads reads() {
        return reads;
    }

    /** For reads of a row or two, which do not wait behind the others. */
    BlockingReads lookups() {
        return lookups;
    }

    /** The key under which Pekko keeps the extension. */
    public static final class Id extends AbstractExtensionId<RocksPersistence> implements ExtensionIdProvider {
        static final Id INSTANCE = new Id();

        private Id() {}

        /** The key, by the name under which Pekko looks for it. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public RocksPersistence createExtension(ExtendedActorSystem system) {
            return new RocksPersistence(system);
        }

        @Override
        public Id lookup() {
            return INSTANCE;
        }

        @Override
        public RocksPersistence get(ActorSystem system) {
            return super.get(system);
        }
    }
}

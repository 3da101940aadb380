package io.topgun.node.partition;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.files.TextFile;
import io.topgun.persistence.rocksdb.RocksPersistence;
import io.topgun.persistence.rocksdb.RocksReadJournal;
import io.topgun.persistence.rocksdb.RocksStoreException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the disk has of the partitions while no replicas run. */
public final class StoredPartitions {
    private static final Logger LOG = LoggerFactory.getLogger(StoredPartitions.class);
    private static final String ID_PREFIX = "partition-";
    private static final int READS = 8;

    private StoredPartitions() {}

    private record Stored(int partition, ReplicaState state) {}

    /** All of which it has something. */
    public static CompletionStage<Map<Integer, ReplicaState>> find(ActorSystem<?> system) {
        RocksReadJournal journal =
                PersistenceQuery.get(system).getReadJournalFor(RocksReadJournal.class, RocksReadJournal.IDENTIFIER);
        RocksPersistence store = RocksPersistence.get(system);
        return journal.currentPersistenceIds()
                .flatMapMerge(
                        READS,
                        id -> journal.currentLastEvent(id)
                                .map(last -> last.event().equals(new Event.HandedOver(store.storeId()))
                                        ? ReplicaState.HANDED_OVER
                                        : ReplicaState.STORED)
                                .orElse(Source.lazyCompletionStage(() -> store.isClear(id))
                                        .map(isClear -> isClear ? ReplicaState.ABSENT : ReplicaState.STORED))
                                .map(state -> new Stored(partition(id), state)))
                .runWith(Sink.<Stored>seq(), system)
                .thenApply(all -> {
                    Map<Integer, ReplicaState> states = new HashMap<>();
                    all.forEach(one -> states.put(one.partition(), one.state()));
                    return states;
                });
    }

    /** Logs that a store is empty or another one now: who has mistyped the directory is not to learn that from the users. */
    public static void logIfNew(RocksPersistence store, Path dir, Map<Integer, ReplicaState> found) {
        if (found.isEmpty()) {
            LOG.info("The store in {} is empty", dir.toAbsolutePath());
        } else if (store.incarnation() == 1) {
            LOG.info("The store in {} was marked as restored, and is another store from now on", dir.toAbsolutePath());
        }
    }

    /**
     * Notes in a file where the logs end that this incarnation of the store begins with; before any replica runs, and not on the thread
     * of an actor.
     */
    public static Incarnations begin(RocksPersistence store, Path file) {
        long[] stored = new long[Partitions.COUNT];
        Arrays.setAll(stored, partition -> store.highestSequenceNr(id(partition)));
        Incarnations now = read(file).begin(store.incarnation(), partition -> stored[partition]);
        TextFile.replace(file, now.lines());
        return now;
    }

    private static Incarnations read(Path file) {
        try {
            return Files.exists(file) ? Incarnations.parse(TextFile.read(file)) : Incarnations.UNKNOWN;
        } catch (IllegalArgumentException | UncheckedIOException e) {
            LOG.warn("{} is damaged, so who was here before compares digests: {}", file, e.getMessage());
            return Incarnations.parse(List.of());
        }
    }

    /**
     * Deletes what the disk has of a partition. None of its replicas may run, or begin to before this returns.
     *
     * @return false if the store does not take it
     */
    public static boolean clear(ActorSystem<?> system, int partition) {
        RocksPersistence store = RocksPersistence.get(system);
        if (store.failure().isPresent()) {
            return false;
        }
        try {
            store.clear(id(partition), seq -> SnapshotCodec.header(PartitionState.Mark.cleared(seq)));
            return true;
        } catch (RocksStoreException notQueued) {
            return false;
        }
    }

    /** The persistence id of the replicas of a partition. */
    static String id(int partition) {
        return ID_PREFIX + partition;
    }

    private static int partition(String id) {
        return Integer.parseInt(id.substring(ID_PREFIX.length()));
    }

    /**
     * What a replica leaves that ends with this state.
     *
     * @param isRecovered false while it still reads: there may be more than is in the state
     */
    static ReplicaState left(PartitionState state, long storeId, boolean isRecovered) {
        if (state.isBlank()) {
            return ReplicaState.ABSENT;
        }
        return isRecovered && state.isHandedOver(storeId) ? ReplicaState.HANDED_OVER : ReplicaState.STORED;
    }
}

package io.topgun.node.partition;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.files.TextFile;
import io.topgun.persistence.rocksdb.RocksPersistence;
import io.topgun.persistence.rocksdb.RocksStoreException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the disk has of the partitions while no replicas run. */
public final class StoredPartitions {
    private static final Logger LOG = LoggerFactory.getLogger(StoredPartitions.class);
    private static final String ID_PREFIX = "partition-";

    private StoredPartitions() {}

    /** The number of the last event of each partition, 0 if it has had none; before any replica runs, and not on the thread of an actor. */
    public static long[] ends(RocksPersistence store) {
        long[] ends = new long[Partitions.COUNT];
        Arrays.setAll(ends, partition -> store.highestSequenceNr(id(partition)));
        return ends;
    }

    /** All of which it has or had something, by their {@link #ends}; not on the thread of an actor. */
    public static Map<Integer, ReplicaState> find(RocksPersistence store, long[] ends) {
        Map<Integer, ReplicaState> states = new HashMap<>();
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            if (ends[partition] > 0) {
                states.put(partition, state(store, id(partition), ends[partition]));
            }
        }
        return states;
    }

    private static ReplicaState state(RocksPersistence store, String id, long end) {
        return store.event(id, end)
                .map(last -> last.equals(new Event.HandedOver(store.storeId()))
                        ? ReplicaState.HANDED_OVER
                        : ReplicaState.STORED)
                .orElseGet(() -> store.isClear(id) ? ReplicaState.ABSENT : ReplicaState.STORED);
    }

    /** Logs that a store is empty or another one now: who has mistyped the directory is not to learn that from the users. */
    public static void logIfNew(RocksPersistence store, Path dir, Map<Integer, ReplicaState> found) {
        if (found.isEmpty()) {
            LOG.info("The store in {} is empty", dir.toAbsolutePath());
        } else if (store.incarnation() == 1) {
            LOG.info(
                    "The store in {} was marked as restored, and is another store from now on; it has something of {} of {} partitions",
                    dir.toAbsolutePath(),
                    found.values().stream()
                            .filter(state -> state != ReplicaState.ABSENT)
                            .count(),
                    Partitions.COUNT);
        }
    }

    /** Notes in a file the {@link #ends} that this incarnation of the store begins with; not on the thread of an actor. */
    public static Incarnations begin(long incarnation, long[] ends, Path file) {
        Incarnations now = read(file).begin(incarnation, partition -> ends[partition]);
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

    /**
     * What a replica leaves that ends with this state; empty if it has read nothing yet, and what was known of the disk stays so.
     *
     * @param isRecovered false while it still reads: there may be more than is in the state
     */
    static Optional<ReplicaState> left(PartitionState state, long storeId, boolean isRecovered) {
        if (state.isBlank()) {
            return isRecovered ? Optional.of(ReplicaState.ABSENT) : Optional.empty();
        }
        boolean isHandedOver = isRecovered && state.handedOverIn() == storeId;
        return Optional.of(isHandedOver ? ReplicaState.HANDED_OVER : ReplicaState.STORED);
    }
}

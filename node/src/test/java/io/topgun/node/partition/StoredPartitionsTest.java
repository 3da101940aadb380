package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.ReplicaState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoredPartitionsTest {
    private static final long STORE = 7;

    /** Else a replica that fails again as it begins to recover has its disk forgotten, which may be the only one with a write. */
    @Test
    void shouldNotTakeADiskForEmptyThatWasNotRead() {
        assertEquals(Optional.empty(), StoredPartitions.left(Histories.state(), STORE, false));
        assertEquals(Optional.of(ReplicaState.ABSENT), StoredPartitions.left(Histories.state(), STORE, true));
    }

    @Test
    void shouldNotTakeItForHandedOverBeforeAllIsRead() {
        PartitionState state = Histories.filled("m", 1).apply(new Event.HandedOver(STORE));
        assertEquals(Optional.of(ReplicaState.STORED), StoredPartitions.left(state, STORE, false));
        assertEquals(Optional.of(ReplicaState.HANDED_OVER), StoredPartitions.left(state, STORE, true));
    }
}

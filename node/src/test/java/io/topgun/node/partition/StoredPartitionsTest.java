package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ReplicaState;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredPartitionsTest {
    private static final long STORE = 7;

    /** Else a replica that fails again as it begins to recover has its disk forgotten, which may be the only one with a write. */
    @Test
    void shouldNotTakeADiskForEmptyThatWasNotRead() {
        assertEquals(Optional.empty(), StoredPartitions.left(Histories.state(), STORE, false));
        assertEquals(Optional.of(ReplicaState.ABSENT), StoredPartitions.left(Histories.state(), STORE, true));
    }

    /** The disk was put back to its fifth change, and has given the numbers behind that to others. */
    @Test
    void shouldKnowAtEachLaterStartWhereAnIncarnationHasEnded(@TempDir Path dir) {
        Incarnations known = Incarnations.UNKNOWN;
        long[] stored = {0, 5, 9};
        for (int start = 0; start < stored.length; start++) {
            long[] ends = new long[Partitions.COUNT];
            Arrays.fill(ends, stored[start]);
            known = StoredPartitions.begin(start + 1, ends, dir.resolve("incarnations"));
        }
        assertTrue(known.of(0).includes(1, 5));
        assertFalse(known.of(0).includes(1, 6));
    }

    @Test
    void shouldNotTakeItForHandedOverBeforeAllIsRead() {
        PartitionState state = Histories.filled("m", 1).apply(new Event.HandedOver(STORE));
        assertEquals(Optional.of(ReplicaState.STORED), StoredPartitions.left(state, STORE, false));
        assertEquals(Optional.of(ReplicaState.HANDED_OVER), StoredPartitions.left(state, STORE, true));
    }
}

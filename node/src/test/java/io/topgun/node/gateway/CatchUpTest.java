package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CatchUpTest {
    @Test
    void shouldReadEveryPartitionOnce() {
        CatchUp catchUp = new CatchUp(1, Set.of("m"), Map.of(), new BitSet());
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            assertEquals(partition, catchUp.next());
            assertFalse(catchUp.isDone());
            catchUp.done(partition);
        }
        assertFalse(catchUp.hasNext());
        assertTrue(catchUp.isDone());
    }

    @Test
    void shouldLeaveAPartitionThatIsComparedToTheComparison() {
        CatchUp catchUp = new CatchUp(1, Set.of("m"), Map.of(), new BitSet());
        catchUp.onCompared(0);
        assertEquals(0, catchUp.next(), "the comparison began before this subscription");
        catchUp.compare(1);
        assertEquals(2, catchUp.next());
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            if (partition != 1) {
                catchUp.done(partition);
            }
        }
        assertFalse(catchUp.isDone());
        catchUp.onCompared(1);
        assertTrue(catchUp.isDone());
        catchUp.compare(2);
        assertFalse(catchUp.isDone(), "though it was read, from who was the source before");
        catchUp.onCompared(2);
        assertTrue(catchUp.isDone());
    }
}

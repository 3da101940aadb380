package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class UnflushedTest {
    private final Unflushed unflushed = new Unflushed();

    @Test
    void shouldBeStuckWhenTheSameEntryWaitsAtThreeLooks() {
        assertFalse(unflushed.isStuck(7, 9));
        assertFalse(unflushed.isStuck(7, 12));
        assertTrue(unflushed.isStuck(7, 12));
        assertFalse(unflushed.isStuck(8, 12));
    }

    @Test
    void shouldNotBeStuckWhenIdleOrBusy() {
        for (int look = 0; look < 5; look++) {
            assertFalse(unflushed.isStuck(7, 8));
        }
        for (int flushed = 7; flushed < 12; flushed++) {
            assertFalse(unflushed.isStuck(flushed, flushed + 5));
        }
    }
}

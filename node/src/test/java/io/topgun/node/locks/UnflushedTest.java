package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class UnflushedTest {
    private final Unflushed unflushed = new Unflushed();
    private long nowMs;

    private boolean look(long flushed, long next) {
        nowMs += 1_000;
        return unflushed.isStuck(flushed, next, nowMs);
    }

    @Test
    void shouldNotBeStuckSoonerForBeingLookedAtMoreOften() {
        for (long ms = 0; ms < 1_500; ms += 100) {
            assertFalse(unflushed.isStuck(7, 9, ms));
        }
    }

    @Test
    void shouldBeStuckWhenTheSameEntryWaitsAtThreeLooks() {
        assertFalse(look(7, 9));
        assertFalse(look(7, 12));
        assertTrue(look(7, 12));
        assertFalse(look(8, 12));
    }

    @Test
    void shouldNotBeStuckWhenIdleOrBusy() {
        for (int look = 0; look < 5; look++) {
            assertFalse(look(7, 8));
        }
        for (int flushed = 7; flushed < 12; flushed++) {
            assertFalse(look(flushed, flushed + 5));
        }
    }
}

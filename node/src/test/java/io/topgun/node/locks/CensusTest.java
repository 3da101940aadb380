package io.topgun.node.locks;

import static io.topgun.node.locks.VotersTest.cluster;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CensusTest {
    private final Census census = new Census(() -> true);

    /** Behind a stop of all it waits for others, who may have begun a cluster of their own. */
    @Test
    void shouldBeNoMajorityBeforeItIsSettled() {
        assertFalse(new Census(() -> false).isMajority(cluster(1)));
    }

    @Test
    void shouldBeNoMajorityAsAHalfUntilOneMoreIsBack() {
        census.note(cluster(1, 2, 3, 4));
        assertFalse(census.isMajority(cluster(1, 2)));
        assertTrue(census.isMajority(cluster(1, 2, 4)));
    }

    @Test
    void shouldNotMissThoseThatHaveLeft() {
        census.note(cluster(1, 2, 3));
        census.note(cluster(1, -2, -3));
        assertTrue(census.isMajority(cluster(1)));
    }
}

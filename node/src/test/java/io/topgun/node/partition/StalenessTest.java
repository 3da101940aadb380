package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Stamp;
import org.junit.jupiter.api.Test;

/** What the laws of partitions do not come to. */
class StalenessTest {
    private static final long DAY_MS = CounterCell.SHARE_MS;

    private final Staleness staleness = new Staleness(10 * DAY_MS);

    private static CounterCell share(long day) {
        return CounterCell.share(Stamp.of(day * DAY_MS, 0, "w"), 1, 0);
    }

    /** As by a sibling whose frontier was further: it would count twice. */
    @Test
    void shouldTakeNoShareThatIsFoldedThoughTheFrontierHasNotPassedIt() {
        Cell folded = share(12).pruned(13 * DAY_MS).orElseThrow();
        assertTrue(staleness.isStale(share(12), folded));
        assertFalse(staleness.isStale(share(13), folded));
        assertFalse(staleness.isStale(share(12), null));
    }

    @Test
    void shouldTakeAnOldShareOnlyWhereItIsStillThere() {
        assertFalse(staleness.isStale(share(5), share(5)));
        assertTrue(staleness.isStale(share(5), share(11)));
        assertTrue(staleness.isStale(share(5), null));
    }

    @Test
    void shouldDoubtWhatAnotherMayHaveForgottenOrReplaced() {
        assertTrue(staleness.isInDoubt(value(DAY_MS, 1), null));
        assertTrue(staleness.isInDoubt(value(11 * DAY_MS, 1), share(11)));
        assertFalse(staleness.isInDoubt(value(DAY_MS, 1), value(DAY_MS, 2)));
        assertFalse(staleness.isInDoubt(removed(DAY_MS), null), "nothing is left of it");
        assertFalse(staleness.isInDoubt(share(5), null), "a counter is never forgotten");
    }
}

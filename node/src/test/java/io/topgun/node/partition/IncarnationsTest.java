package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class IncarnationsTest {
    private static final Incarnations FIRST = Incarnations.UNKNOWN.begin(1, partition -> 0);

    @Test
    void shouldIncludeOfAnEarlierOneWhatTheNextFoundOnTheDisk() {
        Incarnations third = FIRST.begin(10, partition -> 5 + partition).begin(20, partition -> 9);
        assertTrue(third.of(0).includes(1, 5));
        assertFalse(third.of(0).includes(1, 6), "though the log is longer by now");
        assertTrue(third.of(1).includes(1, 6));
        assertTrue(third.of(0).includes(10, 9));
        assertFalse(third.of(0).includes(10, 10));
        assertTrue(third.of(0).includes(20, 1_000));
    }

    @Test
    void shouldIncludeNothingOfOneThatBeganBehindTheSnapshotOfTheDisk() {
        Lineage putBack = FIRST.begin(20, partition -> 5).of(0);
        assertFalse(putBack.includes(10, 1));
        assertFalse(putBack.includes(21, 1));
    }

    /** As where the database alone was put back. */
    @Test
    void shouldIncludeNoMoreThanAnyLaterOneFound() {
        Incarnations third = FIRST.begin(10, partition -> 9).begin(20, partition -> 3);
        assertFalse(third.begin(30, partition -> 12).of(0).includes(1, 4));
    }

    @Test
    void shouldTrustAStoreOfAnEarlierVersionAsFarAsItsLogsGo() {
        Lineage upgraded = Incarnations.UNKNOWN.begin(100, partition -> 5).of(0);
        assertTrue(upgraded.includes(7, 5));
        assertFalse(upgraded.includes(7, 6));
    }

    @Test
    void shouldBeginAnewWhereACopyHasBecomeAnotherStore() {
        Incarnations copy = FIRST.begin(10, partition -> 5).begin(1, partition -> 9);
        assertEquals(FIRST.lines(), copy.lines());
    }

    @Test
    void shouldForgetTheOldest() {
        Incarnations many = FIRST;
        for (int incarnation = 2; incarnation <= Incarnations.MAX + 1; incarnation++) {
            many = many.begin(incarnation, partition -> 5);
        }
        assertFalse(many.of(0).includes(1, 1));
        assertTrue(many.of(0).includes(2, 1));
    }

    @Test
    void shouldReadItsOwnLinesOnly() {
        List<String> lines = FIRST.begin(10, partition -> partition).lines();
        assertTrue(Incarnations.parse(lines).of(7).includes(1, 7));
        assertFalse(Incarnations.parse(lines).of(7).includes(1, 8));
        assertThrows(IllegalArgumentException.class, () -> Incarnations.parse(List.of("1 1 5")));
        assertThrows(IllegalArgumentException.class, () -> Incarnations.parse(List.of("")));
    }
}

package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SnapshotPaceTest {
    private static final Event WRITE = Histories.merged("m", "k", Histories.value(5, 1));

    private static List<Long> due(SnapshotPace pace) {
        return LongStream.rangeClosed(1, 7)
                .filter(seq -> pace.isDueBehind(WRITE, seq, List.of(WRITE)))
                .boxed()
                .toList();
    }

    @Test
    void shouldBeDueByEventsOrByBytes() {
        assertEquals(List.of(3L, 6L), due(new SnapshotPace(3, Long.MAX_VALUE)));
        assertEquals(List.of(2L, 4L, 6L), due(new SnapshotPace(100, 2 * Bounds.unsavedBytes(WRITE))));
    }

    @Test
    void shouldCountWhatWasReplayed() {
        SnapshotPace pace = new SnapshotPace(100, 4 * Bounds.unsavedBytes(WRITE));
        pace.replayed(WRITE);
        assertEquals(List.of(3L, 7L), due(pace));
    }

    @Test
    void shouldBeDueWhenSomethingIsForgotten() {
        Event forgets = new Event.FrontierAdvanced(1);
        assertTrue(new SnapshotPace(100, Long.MAX_VALUE).isDueBehind(forgets, 1, List.of(forgets)));
    }

    /** A backup with it would be taken for the partition as it is now. */
    @Test
    void shouldLeaveTheNoteOfAHandOverToBeReplayed() {
        assertFalse(new SnapshotPace(1, 1).isDueBehind(WRITE, 1, List.of(WRITE, new Event.HandedOver(7))));
    }
}

package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AskedSlotsTest {
    private static final Placed NOTHING = new Placed(List.of(), Map.of(), Map.of());
    private static final Slot FIRST = new Slot(7, 0);
    private static final Slot SECOND = new Slot(7, 1);
    private static final Slot THIRD = new Slot(7, 2);

    private final AskedSlots asked = new AskedSlots();

    private static Placed placed(Slot slot) {
        return new Placed(List.of(), Map.of("a", Map.of(slot.partition(), slot.replica())), Map.of());
    }

    /** As where the first node of a cluster has asked for its own a moment before the others have joined. */
    @Test
    void shouldAskForMoreAsSoonAsThoseBeforeHaveTheirPlace() {
        assertEquals(List.of(FIRST), asked.next(List.of(FIRST), NOTHING, 0));
        assertEquals(List.of(SECOND, THIRD), asked.next(List.of(SECOND, THIRD), placed(FIRST), 1));
    }

    @Test
    void shouldAskForNoOtherOfAPartitionWhileOneHasNoPlace() {
        Slot ofAnother = new Slot(8, 0);
        asked.next(List.of(FIRST, SECOND), NOTHING, 0);
        assertEquals(List.of(ofAnother), asked.next(List.of(THIRD, ofAnother), placed(FIRST), 1));
    }

    @Test
    void shouldAskAgainWhenOneGetsNoPlaceInTime() {
        asked.next(List.of(FIRST), NOTHING, 0);
        assertEquals(List.of(), asked.next(List.of(FIRST), NOTHING, AskedSlots.PATIENCE_MS - 1));
        assertEquals(List.of(FIRST), asked.next(List.of(FIRST), NOTHING, AskedSlots.PATIENCE_MS));
    }
}

package io.topgun.node.hub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UplinkTest {
    private final Uplink link = new Uplink();

    @BeforeEach
    void begin() {
        assertFalse(link.onConfirmed(0, 1, 0).isWhole(), "what was before is not known");
    }

    @Test
    void shouldTakeForLostWhatDoesNotComeFromOneTickToTheNext() {
        link.tick();
        assertTrue(link.onConfirmed(0, 1, 1).isWhole());
        link.tick();
        assertFalse(link.onConfirmed(0, 1, 1).isWhole());
    }

    /** Bundles were left out again and again: one gap for each tick would keep the rest waiting, and more would be left out. */
    @Test
    void shouldCountWhatCameBehindGapsAsReceivedAndGiveUpAllOfThemAtOnce() {
        NodeId self = new NodeId("a", 1);
        List.of(2, 4, 6).forEach(this::arrive);
        assertEquals(Optional.of(new Hub.Received(self, 1, 6)), link.receipt(self));
        assertEquals(Optional.empty(), link.receipt(self));
        link.tick();
        assertTrue(link.onConfirmed(0, 1, 7).isWhole());
        link.tick();
        assertFalse(link.onConfirmed(0, 1, 7).isWhole());
        link.tick();
        assertTrue(link.onConfirmed(0, 1, 7).isWhole());
    }

    /** An entry may have entered a selection with the second, and left it with the third. */
    @Test
    void shouldTellNothingFromInFrontOfAGap() {
        arrive(2);
        link.tick();
        link.onConfirmed(0, 1, 3);
        arrive(4);
        arrive(5);
        link.tick();
        assertEquals(
                List.of(5L),
                link.onConfirmed(0, 1, 4).changes().stream().map(Forward::seq).toList());
    }

    private void arrive(long number) {
        link.onForwarded(1, number, List.of(new Forward(0, number, Set.of(), Hubs.NO_CELLS, 0)));
    }

    /** Who opens many maps has many wishes confirmed while a large bundle is on its way. */
    @Test
    void shouldAwaitALargeBundleThatConfirmationsOvertake() {
        link.tick();
        for (int wishes = 0; wishes < 10; wishes++) {
            assertTrue(link.onConfirmed(0, 1, 1).isWhole());
        }
        assertTrue(link.onForwarded(1, 1, List.of()).isWhole());
        link.tick();
        assertTrue(link.onConfirmed(0, 1, 1).isWhole());
    }
}

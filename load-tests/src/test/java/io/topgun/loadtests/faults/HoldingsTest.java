package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.topgun.protocol.Position;
import java.util.List;
import org.junit.jupiter.api.Test;

class HoldingsTest {
    private static final Position AT_TEN = new Position(7, 1, 10);

    @Test
    void shouldFindAPositionThatGoesBackInOneSession() {
        Holdings watcher = new Holdings(Holdings.Resume.AT_ONE_STORE);
        watcher.move(5, AT_TEN);
        watcher.move(5, new Position(7, 2, 10));
        assertEquals(List.of(), watcher.faults());
        watcher.move(5, new Position(7, 2, 9));
        assertLinesMatch(List.of("position:.*"), watcher.faults());
    }

    @Test
    void shouldLetOnlyAStoreThatWasPutBackBeginAgainWithLess() {
        Holdings watcher = new Holdings(Holdings.Resume.AT_ANY_STORE);
        watcher.putBack(7);
        watcher.move(5, AT_TEN);
        watcher.move(5, new Position(7, 2, 9));
        assertEquals(List.of(), watcher.faults());
        watcher.move(5, new Position(7, 2, 8));
        watcher.move(5, new Position(8, 1, 10));
        watcher.move(5, new Position(8, 2, 9));
        assertEquals(2, watcher.faults().size());
    }
}

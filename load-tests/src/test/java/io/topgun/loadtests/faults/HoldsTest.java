package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Proves the checker: locks held one after another are sound, and each planted bug is found. */
class HoldsTest {
    private final Holds holds = new Holds();

    private void held(String lock, long fence, String holder, long fromNanos, long untilNanos) {
        holds.held(lock, fence, new Holds.Span(holder, fromNanos, untilNanos));
    }

    private void assertFound(int count) {
        List<String> faults = holds.faults();
        assertEquals(count, faults.size(), faults::toString);
    }

    @Test
    void shouldFindNothingWhereOneHoldsItAfterAnother() {
        held("a", 7, "ada", 10, 10);
        held("a", 7, "ada", 10, 20);
        held("a", 9, "bob", 20, 30);
        held("b", 8, "cid", 15, 25);
        assertFound(0);
        assertEquals(3, holds.given());
    }

    @Test
    void shouldMissALockThatIsStuckThoughOthersAreGiven() throws Exception {
        held("a", 1, "ada", 10, 20);
        AtomicLong fence = new AtomicLong(1);
        try (ScheduledExecutorService bob = Executors.newSingleThreadScheduledExecutor()) {
            var unused = bob.scheduleWithFixedDelay(
                    () -> held("b", fence.incrementAndGet(), "bob", 0, 0), 0, 5, TimeUnit.MILLISECONDS);
            assertTrue(holds.awaitOne("b", Duration.ofSeconds(30)));
            assertFalse(holds.awaitOne("a", Duration.ofMillis(200)));
        }
    }

    @Test
    void shouldFindTwoWhoHoldItAtATime() {
        held("a", 7, "ada", 10, 21);
        held("a", 9, "bob", 20, 30);
        assertFound(1);
    }

    @Test
    void shouldFindAFenceThatIsNotGreaterThanThatOfTheOneBefore() {
        held("a", 9, "ada", 10, 20);
        held("a", 7, "bob", 20, 30);
        assertFound(1);
    }

    @Test
    void shouldFindAFenceThatTwoHave() {
        held("a", 7, "ada", 10, 20);
        held("a", 7, "bob", 30, 40);
        assertFound(1);
    }
}

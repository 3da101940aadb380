package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoadTest {
    private final Random random = new Random(1);

    @Test
    void shouldKeepTheRateFromTheFirstSecondOnWhenAllWritersBeginTogether() {
        Load load = new Load(5_000, 30_000);
        Workload workload = new Workload("w", random, true);
        int[] bySecond = new int[4];
        for (int writer = 0; writer < load.writers(); writer++) {
            for (int ms = load.pauseMs(random); ms < 1_000 * bySecond.length; ms += load.pauseMs(random)) {
                bySecond[ms / 1_000] += workload.frame(0).size();
            }
        }
        for (int written : bySecond) {
            assertEquals(1, written / 30_000.0, 0.15);
        }
    }

    @Test
    void shouldHardlyRestWithoutARate() {
        assertTrue(IntStream.range(0, 1_000)
                        .map(i -> new Load(50, 0).pauseMs(random))
                        .max()
                        .orElseThrow()
                < 60);
    }

    @Test
    void shouldTakeNoLoadWithoutWriters() {
        assertThrows(IllegalArgumentException.class, () -> new Load(0, 1));
        assertThrows(IllegalArgumentException.class, () -> new Load(1, -1));
    }
}

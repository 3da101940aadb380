package io.topgun.loadtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MachineTest {
    @Test
    void shouldTellWhatWasStolenMeanwhileWithoutCountingGuestsTwice() {
        Machine.Ticks before = Machine.Ticks.of("cpu  100 0 100 100 0 0 0 900 0 0");
        Machine.Ticks after = Machine.Ticks.of("cpu  200 0 120 120 5 0 5 950 80 0");
        assertEquals(25, after.stolenPercentSince(before));
        assertEquals(0, after.stolenPercentSince(after));
    }
}

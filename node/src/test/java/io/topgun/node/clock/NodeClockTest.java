package io.topgun.node.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeClockTest {
    private static final long START = 1_700_000_000_000L;

    private long wallMs = START;
    private long steadyMs = 5;
    private final NodeClock clock = new NodeClock(
            new ClockSettings(Duration.ofSeconds(60), Duration.ofSeconds(30)), () -> wallMs, () -> steadyMs);

    private void pass(long ms) {
        wallMs += ms;
        steadyMs += ms;
        clock.watch();
    }

    @Test
    void shouldLeaveAClientAheadOnlyWhileItIsBehindWhatWasWritten() {
        clock.observe(START + 30_000);
        LongSupplier corrected = clock.forClient(START + 600_000, () -> true);
        assertEquals(START, corrected.getAsLong());

        clock.observe(START + 600_000);
        LongSupplier ahead = clock.forClient(START + 600_000, () -> true);
        pass(1_000);
        assertEquals(START + 601_000, ahead.getAsLong());
        assertEquals(START + 1_000, corrected.getAsLong());
        assertEquals(START + 1_000, clock.forClient(0, () -> true).getAsLong());

        wallMs += 20_000; // as it is slewed
        assertEquals(START + 601_000, ahead.getAsLong());
    }

    /** The machine was paused for an hour. Others judge stamps by the time from before, and would refuse those of that client. */
    @Test
    void shouldLeaveAClientAheadBehindAStepUnlessOthersTakeItsWrites() {
        wallMs += 3_600_000;
        assertEquals(wallMs, clock.forClient(wallMs, () -> false).getAsLong());
        assertEquals(START, clock.forClient(START, () -> false).getAsLong());
        assertEquals(START, clock.forClient(wallMs, () -> true).getAsLong());
    }

    @ParameterizedTest
    @ValueSource(longs = {60_000, -60_000})
    void shouldTakeAStepWithinBounds(long step) {
        wallMs += step;
        assertEquals(Optional.empty(), clock.fault());
        assertEquals(wallMs, clock.nowMs());
    }

    @ParameterizedTest
    @ValueSource(longs = {60_001, -60_001, 3_600_000, -86_400_000})
    void shouldNotTrustAClockThatStepsTooFarUntilItIsBack(long step) {
        pass(10_000);
        wallMs += step;
        assertTrue(clock.fault().orElseThrow().contains("it stepped by " + step / 1000 + " s"));
        pass(100_000);
        assertTrue(clock.fault().isPresent(), "time alone does not make it right");
        assertEquals(START + 110_000, clock.nowMs(), "the step does not show");
        wallMs -= step;
        assertEquals(Optional.empty(), clock.fault());
        assertEquals(START + 110_000, clock.nowMs());
    }

    @Test
    void shouldTakeTheTimeFromANodeThatHasRunForLonger() {
        clock.compare(START - 3_600_000, 0, true);
        assertEquals(Optional.empty(), clock.fault(), "that one may be wrong");
        clock.compare(START - 3_600_000, 1, true);
        assertTrue(clock.fault().orElseThrow().contains("differs from that of another node by 3600 s"));
        assertEquals(START - 3_600_000, clock.nowMs());
        wallMs -= 3_600_000;
        assertEquals(Optional.empty(), clock.fault());
        wallMs += 100_000;
        assertTrue(clock.fault().isPresent());
        clock.compare(wallMs - 1_000, 1, false);
        assertEquals(Optional.empty(), clock.fault(), "it stepped to where the other one is");
    }

    @Test
    void shouldBelieveItselfOnceItHasStarted() {
        clock.compare(START - 3_600_000, 1, false);
        assertEquals(Optional.empty(), clock.fault());
    }

    /** The first of three was an hour ahead: once it is mended and started anew, the others need not be. */
    @Test
    void shouldBelieveAnyNodeThatCanBeTrustedOnceItWasToldThatItIsWrong() {
        clock.compare(START + 3_600_000, 1, true);
        pass(10_000);
        assertTrue(clock.fault().isPresent());
        assertEquals(0, clock.ageMs(), "it has no say");
        clock.compare(START + 10_000, 0, false);
        assertTrue(clock.fault().isPresent(), "nor has another such node");
        clock.compare(START + 10_000, 1, false);
        assertEquals(Optional.empty(), clock.fault());
        assertEquals(10_000, clock.ageMs());
    }

    @Test
    void shouldBelieveOnlyOlderNodesAgainOnceItsClockWasSetRight() {
        clock.compare(START - 3_600_000, 1, true);
        wallMs -= 3_600_000;
        pass(10_000);
        wallMs += 100_000;
        clock.compare(wallMs, 1, false);
        assertTrue(clock.fault().orElseThrow().contains("it stepped by 100 s"));
    }

    @Test
    void shouldFollowAClockThatDrifts() {
        for (int i = 0; i < 1_000; i++) {
            wallMs += 500;
            pass(1_000);
            assertEquals(Optional.empty(), clock.fault());
        }
        assertEquals(START + 1_500_000, clock.nowMs());
    }

    @Test
    void shouldNotFollowAStepThatIsOutOfBounds() {
        wallMs += 70_000;
        clock.watch();
        wallMs -= 20_000;
        assertEquals(Optional.empty(), clock.fault(), "50 s from where it was");
    }

    @Test
    void shouldNotTrustAClockThatIsBehindWhatWasWritten() {
        clock.observe(START + 30_000);
        assertEquals(Optional.empty(), clock.fault());
        clock.observe(START + 40_000);
        clock.observe(START);
        assertTrue(clock.fault().orElseThrow().contains("40 s behind the newest write"));
        pass(9_999);
        assertTrue(clock.fault().isPresent());
        pass(1);
        assertEquals(Optional.empty(), clock.fault());
    }

    @Test
    void shouldTrustItselfAgainOnceAnOlderNodeIsGoneWhoseClockDriftedAhead() {
        clock.observe(START + 120_000);
        for (int i = 0; i < 20; i++) {
            clock.compare(wallMs + 120_000, Long.MAX_VALUE, false);
            pass(1_000);
            assertEquals(wallMs + 120_000, clock.nowMs(), "its clients are told the time of that one");
        }
        pass(58_000);
        assertTrue(clock.hasStepped(), "it may only be restarting");
        pass(1_000);
        assertTrue(clock.fault().orElseThrow().contains("behind the newest write"));
        pass(11_000);
        assertEquals(Optional.empty(), clock.fault());
    }

    @Test
    void shouldNotTrustAClockThatHasSteppedWhileItWasDoubted() {
        clock.observe(START + 120_000);
        clock.compare(START + 120_000, 1, false);
        wallMs += 86_400_000;
        pass(100_000);
        pass(1_000);
        assertTrue(clock.fault().orElseThrow().contains("it stepped by 86400 s"));
    }

    @Test
    void shouldGoOnDoubtingAClockThatWasWrongFromTheStart() {
        clock.compare(START - 3_600_000, 1, true);
        clock.compare(START - 3_600_000, 1, false);
        pass(100_000);
        assertTrue(clock.hasStepped());
    }

    @Test
    void shouldRefuseBoundsOfNothing() {
        assertThrows(IllegalArgumentException.class, () -> new ClockSettings(Duration.ZERO, Duration.ofSeconds(1)));
        assertThrows(
                IllegalArgumentException.class, () -> new ClockSettings(Duration.ofSeconds(1), Duration.ofSeconds(-1)));
    }

    @Test
    void shouldHaveASteadyTimeThatPasses() {
        SteadyTime steady = new SteadyTime();
        long before = steady.getAsLong();
        long nanos = System.nanoTime();
        while (System.nanoTime() - nanos < 20_000_000) {
            Thread.onSpinWait();
        }
        long passed = steady.getAsLong() - before;
        assertTrue(passed >= 5 && passed < 60_000, "20 ms as " + passed);
    }
}

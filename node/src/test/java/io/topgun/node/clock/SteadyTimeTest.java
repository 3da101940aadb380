package io.topgun.node.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SteadyTimeTest {
    private static final long SECOND = 1_000_000_000;
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    private Path dir;

    private long wallMs = 1_700_000_000_000L;
    private long nanos = -7 * SECOND;

    private SteadyTime time() {
        return new SteadyTime(dir.resolve("uptime"), () -> wallMs, () -> nanos);
    }

    private void up(String seconds) throws IOException {
        Files.writeString(dir.resolve("uptime"), seconds + " 3.00\n");
    }

    @Test
    void shouldCountTheTimeThatTheSystemSaysItWasSuspended() throws IOException {
        up("100.00");
        SteadyTime time = time();
        long start = time.getAsLong();
        nanos += 2 * SECOND;
        wallMs += HOUR_MS;
        up("102.00");
        assertEquals(start + 2_000, time.getAsLong(), "the wall clock was set");
        nanos += 2 * SECOND;
        up("3704.00");
        assertEquals(start + HOUR_MS + 4_000, time.getAsLong());
    }

    /** Else its clock seems to have stepped for a second; an older node may confirm that, and then it is wrong for good. */
    @Test
    void shouldCountItAtOnceWhenTheMachineWakes() throws IOException {
        up("100.00");
        NodeClock clock =
                new NodeClock(new ClockSettings(Duration.ofMinutes(1), Duration.ofMinutes(1)), () -> wallMs, time());
        wallMs += HOUR_MS;
        up("3700.00");
        clock.compare(wallMs, HOUR_MS - 1, false);
        nanos += 2 * SECOND;
        wallMs += 2_000;
        up("3702.00");
        clock.watch();
        assertEquals(Optional.empty(), clock.fault());
        assertEquals(wallMs, clock.nowMs());
    }

    @Test
    void shouldGoOnWhenTheSystemDoesNotTellForAWhile() throws IOException {
        up("100.00");
        SteadyTime time = time();
        long start = time.getAsLong();
        nanos += 2 * SECOND;
        Files.delete(dir.resolve("uptime"));
        Files.createDirectory(dir.resolve("uptime"));
        assertEquals(start + 2_000, time.getAsLong());
    }

    @Test
    void shouldTakeAWallClockThatIsAheadForSleepWhereTheSystemDoesNotTell() {
        SteadyTime time = time();
        long start = time.getAsLong();
        nanos += 2 * SECOND;
        wallMs += HOUR_MS + 2_000;
        assertEquals(start + HOUR_MS + 2_000, time.getAsLong());
        nanos += 2 * SECOND;
        wallMs -= HOUR_MS;
        assertEquals(start + HOUR_MS + 4_000, time.getAsLong(), "it never goes back");
    }
}

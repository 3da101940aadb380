package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveNotesTest {
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final LiveNotes notes = new LiveNotes(Duration.ofDays(30));
    private final PartitionState state = Histories.state();

    private void assertNotes(List<Long> expected, double day) {
        notes.isLive(true, state, (long) (day * DAY_MS));
        List<Event> noted = notes.at((long) (day * DAY_MS), true, List.of(), state);
        assertEquals(
                expected,
                noted.stream().map(note -> ((Event.Live) note).ms() / DAY_MS).toList());
        noted.forEach(state::apply);
    }

    @Test
    void shouldNoteItOnceThereIsSomethingAndThenEveryFewDays() {
        assertNotes(List.of(), 100);
        state.apply(new Event.FrontierAdvanced(1));
        assertNotes(List.of(100L), 100);
        assertNotes(List.of(), 102.9);
        assertNotes(List.of(103L), 103);
        notes.isLive(false, state, 103 * DAY_MS);
        assertNotes(List.of(140L), 140);
    }

    /** It has taken that of a sibling of another origin, and kept what that one has never had. */
    @Test
    void shouldTakeNoFurtherStepOfAFrontierThatHasPassedItsLastNoteForALongAbsence() {
        state.apply(new Event.Live(100 * DAY_MS, 0)).apply(new Event.FrontierAdvanced(70 * DAY_MS));
        assertFalse(notes.isForgotten(100 * DAY_MS, state));
        assertTrue(notes.isForgotten(102 * DAY_MS, state));
        state.apply(new Event.FrontierAdvanced(102 * DAY_MS));
        assertFalse(notes.isForgotten(105 * DAY_MS, state));
        assertTrue(notes.isForgotten(135 * DAY_MS, state));
    }

    @Test
    void shouldNoteItAtOnceWhereAnEarlierNoteHoldsNoMore() {
        for (Event earlier : List.of(new Event.Copying(DAY_MS), new Event.HandedOver(1))) {
            state.apply(new Event.Live(DAY_MS, 0)).apply(earlier);
            assertNotes(List.of(1L), 1);
            assertNotes(List.of(), 1);
        }
    }

    /** Also where it is stopped in good order each day, and so never lives for a whole period without a note. */
    @Test
    void shouldForgetOnceInAPeriodHowFarItHadTheLogOfOneThatIsGone() {
        LogPosition position = new LogPosition(7, 1, Cursor.at(3), true);
        state.logs().reached(position);
        state.apply(new Event.Live(99 * DAY_MS, 0)).apply(new Event.HandedOver(1));
        assertNotes(List.of(101L), 101);
        assertEquals(List.of(position), state.logs().all());
        state.apply(new Event.HandedOver(1));
        assertNotes(List.of(102L), 102);
        assertEquals(List.of(), state.logs().all());
    }

    /** Else it would take itself for having been there, however long it is away. */
    @Test
    void shouldTakeBackWhatItNotedByAClockThatWasAhead() {
        state.apply(new Event.FrontierAdvanced(1));
        assertNotes(List.of(400L), 400);
        assertNotes(List.of(), 399);
        assertNotes(List.of(100L), 100);
    }

    /** Else it would take itself for having been away, once the clock is set right. */
    @Test
    void shouldNotTakeANoteBackByAClockThatIsBehind() {
        state.apply(new Event.FrontierAdvanced(1));
        assertNotes(List.of(400L), 400);
        assertEquals(List.of(), notes.at(100 * DAY_MS, false, List.of(), state));
    }

    /** Its machine was asleep, say: it does not know yet that the others have gone on without it. */
    @Test
    void shouldNotTakeTheTimeForWhichItWasHaltedForOneInWhichItWasLive() {
        state.apply(new Event.FrontierAdvanced(1));
        assertNotes(List.of(100L), 100);
        assertNotes(List.of(), 140);
        assertNotes(List.of(), 180);
    }

    /** As where all were halted. Else it would be taken for an old copy at its next start, however soon that is. */
    @Test
    void shouldNoteItAgainWhenItHasBeenAwakeForAPeriod() {
        state.apply(new Event.FrontierAdvanced(1));
        assertNotes(List.of(100L), 100);
        assertNotes(List.of(), 140);
        assertNotes(List.of(), 142);
        assertNotes(List.of(143L), 143);
        assertEquals(143 * DAY_MS, state.originMs());
    }

    /** With a new origin it would have a sibling that returns keep all that was removed; without notes it would give up too much itself. */
    @ParameterizedTest
    @ValueSource(ints = {2, 10, 20, 30, 60, 600})
    void shouldNotTakeTheTimeBetweenTwoLooksForAHalt(int retentionS) {
        ReplicationSettings settings = Histories.replication(Duration.ofSeconds(retentionS));
        LiveNotes notes = new LiveNotes(settings.retention());
        Random random = new Random(retentionS);
        long nowMs = DAY_MS;
        state.apply(new Event.FrontierAdvanced(1)).apply(new Event.Live(nowMs, 7));
        notes.isLive(true, state, nowMs);
        for (int look = 0; look < 1_000; look++) {
            nowMs += settings.untilLook(0, nowMs).toMillis() + random.nextInt(30); // timers are late
            notes.at(nowMs, true, List.of(), state).forEach(state::apply);
            assertEquals(7, state.originMs());
            assertTrue(
                    nowMs - state.liveMs() <= retentionS * 100L, "not noted for " + (nowMs - state.liveMs()) + " ms");
        }
    }
}

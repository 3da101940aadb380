package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A link with a buffer that takes everything, millisecond by millisecond. */
class PaceTest {
    private static final int MAX = 128 << 10;

    private long nowMs;
    private final Pace pace = new Pace(MAX, MAX, () -> nowMs);
    private final Queue<Answer> answers = new ArrayDeque<>();
    /** When the link will have carried all that it was given. */
    private double freeMs;

    private int upBytesPerMs;
    private long heldMs;
    private double idleMs;
    private double waitMsMax;

    private record Answer(long number, double atMs) {}

    /** Sends for a while all that it may, which is as many chunks as a session asks for at a time. */
    private void send(long forMs, int kbitPerSecond, int roundTripMs) {
        beginToMeasure();
        for (long endMs = nowMs + forMs; nowMs < endMs; nowMs++) {
            passMillisecond();
            for (int chunks = pace.isOpen() ? questions() : 0; chunks >= 0; chunks--) {
                int bytes = chunks > 0 ? pace.chunkBytes() : 0;
                pace.answered(pace.chunkBytes());
                pace.sent(bytes, 0);
                carry(bytes, kbitPerSecond, roundTripMs);
            }
        }
    }

    /** Live changes come for a while; those that may not go are merged away. */
    private void change(long forMs, int changeKbitPerSecond, int kbitPerSecond, int roundTripMs) {
        beginToMeasure();
        for (long endMs = nowMs + forMs; nowMs < endMs; nowMs++) {
            passMillisecond();
            heldMs += pace.takesChanges() ? 0 : 1;
            int bytes = pace.takesChanges() ? changeKbitPerSecond / 8 : 0;
            pace.sent(bytes, bytes);
            carry(bytes, kbitPerSecond, roundTripMs);
        }
    }

    private void beginToMeasure() {
        idleMs = 0;
        heldMs = 0;
        waitMsMax = 0;
    }

    private void passMillisecond() {
        while (!answers.isEmpty() && answers.element().atMs() <= nowMs) {
            pace.arrived(answers.remove().number());
        }
        idleMs += Math.max(0, nowMs - freeMs);
        freeMs = Math.max(freeMs, (double) nowMs);
        pace.heard(nowMs % 500 == 0 ? 500 * upBytesPerMs : 0);
    }

    private void carry(int bytes, int kbitPerSecond, int roundTripMs) {
        freeMs += 8.0 * bytes / kbitPerSecond;
        waitMsMax = Math.max(waitMsMax, freeMs - nowMs);
        if (pace.isProbeDue()) {
            answers.add(new Answer(pace.probe(), freeMs + roundTripMs));
        }
    }

    private int questions() {
        return (int) IntStream.range(0, 8).filter(pace::mayAsk).count();
    }

    /** A token bucket of 256 KiB. */
    @Test
    void shouldNotSendMegabytesToAShapedLinkThatHasLetTheFirstChunksPass() {
        send(20, 1_000_000, 50);

        send(30_000, 1_600, 50);

        assertTrue(waitMsMax < 10_000, "waited " + waitMsMax);
    }

    @ParameterizedTest
    @CsvSource({"50, 400, true", "10000, 5, true", "50000, 150, true", "300000, 150, false", "1000000, 1, false"})
    void shouldTellASlowLinkFromAFastOne(int kbitPerSecond, int roundTripMs, boolean isSlow) {
        send(30_000, kbitPerSecond, roundTripMs);

        assertEquals(isSlow, pace.isSlow());
    }

    @Test
    void shouldGoOnWhileTheAnswersToProbesWaitBehindWhatTheClientSends() {
        upBytesPerMs = 125;

        send(60_000, 10_000, 8_000);

        assertTrue(idleMs < 10_000, idleMs + " ms idle");
    }

    @Test
    void shouldKeepLittleWaitingWhileTheClientSendsALittle() {
        upBytesPerMs = 1;
        send(60_000, 50, 400);

        send(60_000, 50, 400);

        assertTrue(waitMsMax < 6_000, waitMsMax + " ms of waiting");
    }

    @ParameterizedTest
    @CsvSource({"50, 400", "400, 150", "1600, 150", "20000, 650", "100000, 150", "1000000, 1"})
    void shouldKeepALinkBusyAndLittleWaitingForIt(int kbitPerSecond, int roundTripMs) {
        send(60_000, kbitPerSecond, roundTripMs);

        send(60_000, kbitPerSecond, roundTripMs);

        assertTrue(idleMs < 3_000, idleMs + " ms idle");
        assertTrue(waitMsMax < 6_000, waitMsMax + " ms of waiting");
        assertTrue(8.0 * pace.frameBytes() / kbitPerSecond < 1_500, pace.frameBytes() + " bytes in a frame");
    }

    @ParameterizedTest
    @CsvSource({"200, 50, 400", "2000, 1600, 150", "40000, 1600, 150", "8000, 2000, 600", "200000, 20000, 20"})
    void shouldKeepLittleWaitingForALinkThatChangesOutrun(int changeKbit, int kbitPerSecond, int roundTripMs) {
        change(60_000, changeKbit, kbitPerSecond, roundTripMs);

        change(60_000, changeKbit, kbitPerSecond, roundTripMs);

        assertTrue(idleMs < 15_000, idleMs + " ms idle");
        assertTrue(waitMsMax < 3_500, waitMsMax + " ms of waiting");
    }

    @ParameterizedTest
    @CsvSource({"40, 50, 400", "1200, 1600, 150", "2000, 20000, 700", "8000, 50000, 150", "400000, 1000000, 1"})
    void shouldNeverHoldChangesBackThatALinkCarries(int changeKbit, int kbitPerSecond, int roundTripMs) {
        change(60_000, changeKbit, kbitPerSecond, roundTripMs);

        assertEquals(0, heldMs);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 400, 700, 900, 1_200})
    void shouldLetChangesGoAgainWhenALinkHasRecovered(int roundTripMs) {
        change(60_000, 4_000, 200, roundTripMs);
        change(30_000, 4_000, 20_000, roundTripMs);

        change(60_000, 4_000, 20_000, roundTripMs);

        assertEquals(0, heldMs);
    }

    @Test
    void shouldForgetThatALinkWasFullWhenNothingHasWaitedForLong() {
        change(30_000, 4_000, 1_000, 20);
        change(20_000, 80, 1_000, 20);
        assertTrue(pace.wasFull());

        change(20_000, 80, 1_000, 20);

        assertFalse(pace.wasFull());
    }

    @Test
    void shouldHoldChangesBackSoonWhenALinkIsSlowThatWasFast() {
        send(3_000, 100_000, 20);
        change(5_000, 0, 100_000, 20);

        change(60_000, 4_000, 2_000, 150);

        assertTrue(waitMsMax < 6_000, waitMsMax + " ms of waiting");
    }

    @Test
    void shouldLetChangesGoWhileTheAnswersToProbesWaitBehindWhatTheClientSends() {
        upBytesPerMs = 125;

        change(60_000, 2_000, 10_000, 8_000);

        assertEquals(0, heldMs);
    }

    @Test
    void shouldHaveTheGreatestFramesAndChunksAfterAFewRoundTripsWhenTheLinkIsFast() {
        send(700, 100_000, 150);
        assertEquals(MAX, pace.frameBytes());
        assertEquals(MAX, pace.chunkBytes());
    }

    @Test
    void shouldFollowALinkThatGetsSlow() {
        send(10_000, 2_000, 150);
        send(60_000, 200, 150);

        send(60_000, 200, 150);

        assertTrue(waitMsMax < 6_000, waitMsMax + " ms of waiting");
    }

    @Test
    void shouldNotTakeALinkForFastOverWhichLittleGoes() {
        int before = pace.frameBytes();
        for (; nowMs < 10_000_000; nowMs += 1_000) {
            pace.sent(500, 0);
            if (pace.isProbeDue()) {
                pace.arrived(pace.probe());
            }
        }
        assertEquals(before, pace.frameBytes());
    }

    @Test
    void shouldKeepFewProbesWhenNoneIsAnsweredAndGoOnWhenTheyAre() {
        long last = 0;
        int probes = 0;
        for (int i = 0; i < 1_000; i++) {
            pace.sent(MAX, 0);
            if (pace.isProbeDue()) {
                last = pace.probe();
                probes++;
            }
        }
        assertEquals(16, probes);

        pace.arrived(last);

        assertFalse(pace.isOpen());
        assertTrue(pace.isProbeDue());
        pace.arrived(pace.probe());
        assertTrue(pace.isOpen());
    }
}

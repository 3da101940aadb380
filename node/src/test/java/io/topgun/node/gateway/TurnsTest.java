package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private static final int TURNS_A_ROUND = 4;
    private static final int ROUND_BYTES = TURNS_A_ROUND * Turns.TURN_BYTES;

    private final ManualLoop loop = new ManualLoop(ROUND_BYTES);

    /** Does as much of its work as it may. */
    private static final class Worker {
        private static final int STEP_BYTES = 1 << 10;

        private final Turns.Share share;
        private long leftBytes;
        private long doneBytes;

        Worker(ManualLoop loop, long bytes) {
            share = loop.turns.share(this::work);
            leftBytes = bytes;
            work();
        }

        void work() {
            while (leftBytes > 0 && !share.isWaiting()) {
                leftBytes -= STEP_BYTES;
                doneBytes += STEP_BYTES;
                share.spend(STEP_BYTES);
            }
        }
    }

    private List<Worker> lineUp(int workers) {
        loop.isCrowded = true;
        return IntStream.range(0, workers)
                .mapToObj(i -> new Worker(loop, 1L << 30))
                .toList();
    }

    private static List<Long> turns(List<Worker> workers) {
        return workers.stream()
                .map(worker -> worker.doneBytes / Turns.TURN_BYTES)
                .toList();
    }

    @Test
    void shouldGiveTurnsInOrderAndARoundAtATime() {
        List<Worker> workers = lineUp(6);
        assertEquals(6, loop.turns.waiting());
        loop.relieve();
        assertEquals(List.of(1L, 1L, 1L, 1L, 0L, 0L), turns(workers));
        loop.round();
        assertEquals(List.of(2L, 2L, 1L, 1L, 1L, 1L), turns(workers));
    }

    private List<Turns.Share> begin(int newcomers) {
        List<Turns.Share> shares = IntStream.range(0, newcomers)
                .mapToObj(i -> loop.turns.share(() -> {}))
                .toList();
        shares.forEach(Turns.Share::begin);
        return shares;
    }

    private static List<Boolean> whoWaits(List<Turns.Share> shares) {
        return shares.stream().map(Turns.Share::isWaiting).toList();
    }

    @Test
    void shouldLetNewcomersInOneByOneAndEachOnce() {
        List<Turns.Share> shares = begin(4);
        assertEquals(List.of(false, true, true, true), whoWaits(shares));
        shares.get(1).close();
        loop.round();
        shares.forEach(Turns.Share::begin);
        assertEquals(List.of(false, false, false, true), whoWaits(shares));
        loop.round();
        assertEquals(0, loop.turns.waiting());
        assertEquals(List.of(false), whoWaits(begin(1)));
    }

    @Test
    void shouldLetANewcomerInWhateverPilesUpAndOneMoreWithEachTurn() {
        lineUp(6);
        begin(10);
        loop.round();
        assertEquals(6 + 9, loop.turns.waiting());
        loop.relieve();
        assertEquals(6 + 8 - TURNS_A_ROUND, loop.turns.waiting());
    }

    @Test
    void shouldGiveAWholeRoundToWhoIsAlone() {
        assertEquals(Turns.SPARSE_BYTES + ROUND_BYTES, new Worker(loop, 1L << 30).doneBytes);
    }

    @Test
    void shouldNeverHaveWaitWhoDoesLittle() {
        lineUp(3);
        Turns.Share sparse = loop.turns.share(() -> {});
        for (int tenth = 0; tenth < 100; tenth++) {
            sparse.spend(Turns.SPARSE_BYTES / 11);
            assertFalse(sparse.isWaiting());
            loop.nowMs += Turns.SPARSE_MS / 10;
        }
    }

    @Test
    void shouldLetNobodySaveUpATurn() {
        Worker early = new Worker(loop, Turns.SPARSE_BYTES);
        lineUp(1);
        loop.nowMs += 60_000;
        early.share.spend(Turns.SPARSE_BYTES);
        assertTrue(early.share.isWaiting());
    }

    @Test
    void shouldGoOnSlowlyWhenWorkPilesUpForGood() {
        List<Worker> workers = lineUp(2);
        loop.round();
        assertEquals(List.of(0L, 0L), turns(workers));
        loop.nowMs += Turns.CROWDED_TURN_MS;
        loop.round();
        loop.round();
        assertEquals(List.of(1L, 0L), turns(workers));
    }

    @Test
    void shouldGoOnNoFasterWithMoreLoopsAndNoSlowerWhereOnlyOneHasALine() {
        AtomicLong lastBookedMs = new AtomicLong();
        List<ManualLoop> loops =
                List.of(new ManualLoop(ROUND_BYTES, lastBookedMs), new ManualLoop(ROUND_BYTES, lastBookedMs));
        loops.forEach(each -> each.isCrowded = true);
        List<Worker> workers =
                loops.stream().map(each -> new Worker(each, 1L << 30)).toList();
        letTurnsPass(loops, 1);
        assertEquals(List.of(1L, 0L), turns(workers));
        letTurnsPass(loops, 9);
        assertEquals(List.of(5L, 5L), turns(workers), "though the first one always looks first");
        workers.getFirst().share.close();
        letTurnsPass(loops, 10);
        assertEquals(List.of(5L, 14L), turns(workers), "one was booked for the first");
    }

    private static void letTurnsPass(List<ManualLoop> loops, int turns) {
        for (int i = 0; i < turns; i++) {
            loops.forEach(each -> each.nowMs += Turns.CROWDED_TURN_MS);
            loops.forEach(ManualLoop::round);
        }
    }

    @Test
    void shouldGoOnAsSoonHoweverOftenWorkHasPiledUpBefore() {
        List<Worker> workers = lineUp(1);
        for (int i = 0; i < 100; i++) {
            loop.relieve();
            loop.isCrowded = true;
            loop.round();
        }
        long before = turns(workers).getFirst();
        letTurnsPass(List.of(loop), 1);
        assertEquals(List.of(before + 1), turns(workers));
    }

    @Test
    void shouldCountWhatIsExpectedUntilItsConnectionEnds() {
        Turns.Share asker = loop.turns.share(() -> {});
        assertTrue(asker.allowsMoreThan(ROUND_BYTES / 2));
        asker.expect(ROUND_BYTES);
        assertFalse(asker.allowsMoreThan(ROUND_BYTES));
        Worker other = new Worker(loop, Turns.TURN_BYTES);
        loop.round();
        assertTrue(other.share.isWaiting());
        asker.close();
        loop.round();
        assertEquals(0, other.leftBytes);
    }

    @Test
    void shouldPassOverWhoIsGone() {
        List<Worker> workers = lineUp(2);
        workers.getFirst().share.close();
        loop.relieve();
        assertEquals(List.of(0L, (long) TURNS_A_ROUND), turns(workers));
    }

    @Test
    void shouldNotWaitLongForWhatIsExpectedOfANodeThatHangs() {
        Turns.Share asker = loop.turns.share(() -> {});
        asker.expect(ROUND_BYTES);
        Worker other = new Worker(loop, 2L * ROUND_BYTES);
        loop.nowMs += Turns.LAPSE_MS;
        loop.round();
        asker.expect(ROUND_BYTES);
        loop.round();
        assertEquals(0, other.leftBytes);
        asker.close();
        other.share.expect(ROUND_BYTES);
        assertFalse(other.share.allowsMoreThan(ROUND_BYTES), "what has lapsed is not taken off twice");
    }

    @Test
    void shouldGoOnWhenATurnFails() {
        loop.isCrowded = true;
        Turns.Share failing = loop.turns.share(() -> {
            throw new IllegalStateException();
        });
        failing.spend(Turns.SPARSE_BYTES);
        Worker other = new Worker(loop, Turns.TURN_BYTES);
        assertThrows(IllegalStateException.class, loop::relieve);
        loop.round();
        assertEquals(0, other.leftBytes);
    }

    @Property(tries = 200)
    void allWorkIsDoneAndNoRoundIsLong(@ForAll @Size(max = 30) List<@IntRange(max = 1 << 20) Integer> works) {
        ManualLoop own = new ManualLoop(ROUND_BYTES);
        List<Worker> workers =
                works.stream().map(bytes -> new Worker(own, bytes)).toList();
        for (long before = done(workers); own.round(); before = done(workers)) {
            assertTrue(done(workers) - before <= ROUND_BYTES);
        }
        assertTrue(workers.stream().allMatch(worker -> worker.leftBytes <= 0));
        assertEquals(0, own.turns.waiting());
    }

    private static long done(List<Worker> workers) {
        return workers.stream().mapToLong(worker -> worker.doneBytes).sum();
    }
}

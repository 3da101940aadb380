package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.persistence.rocksdb.StoreStats;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HangingTest {
    private final Hanging disk = new Hanging();
    private StoreStats stats = new StoreStats(0, 0, 0, 0);

    private boolean look(int waitingWrites) {
        return disk.look(stats, waitingWrites);
    }

    /** A look behind one more commit, while the next writes wait. */
    private boolean commit(long ms, long bytes) {
        stats = new StoreStats(
                stats.commits() + 1,
                stats.writes() + 1,
                stats.bytes() + bytes,
                stats.nanos() + TimeUnit.MILLISECONDS.toNanos(ms));
        return look(1);
    }

    @Test
    void shouldHangOnceNothingGetsThereForSomeTime() {
        assertFalse(commit(1, 100));
        assertFalse(look(1));
        assertFalse(look(2));
        assertTrue(look(2));
        for (int times = 0; times < 7; times++) {
            assertTrue(commit(1, 100), "one now and then is not enough");
            assertTrue(look(2));
        }
        assertTrue(commit(1, 100));
        assertTrue(look(0));
        assertFalse(look(0), "it goes on");
    }

    @Test
    void shouldNotBeAloneForAnotherDiskThatGoesOnAMomentEarlier() {
        IntStream.range(0, 5).forEach(times -> look(1));
        assertFalse(disk.lookAtOthers(false));
        assertTrue(commit(1, 100));
        assertFalse(disk.lookAtOthers(true));
        assertTrue(look(1));
        assertTrue(disk.lookAtOthers(true), "it does not go on after all");
        assertTrue(commit(1, 100));
        assertTrue(disk.lookAtOthers(true), "its clients do not come and go");
    }

    @Test
    void shouldHangWhenEachCommitOfLittleTakesSeconds() {
        assertFalse(look(1));
        assertFalse(commit(1_500, 10_000));
        assertTrue(commit(1_500, 10_000));
    }

    /** The longer a sync takes, the more gathers for the next. */
    @Test
    void shouldHangThoughItsCommitsAreLargeForThatReason() {
        assertFalse(look(1));
        assertFalse(commit(2_000, 4 << 20));
        assertTrue(commit(2_000, 4 << 20));
    }

    @Test
    void shouldNotHangWhereNobodyWritesOrItIsBusyOrTheProcessHasPaused() {
        for (int times = 0; times < 5; times++) {
            assertFalse(look(0));
        }
        for (int times = 0; times < 5; times++) {
            assertFalse(look(1_000));
            assertFalse(commit(2_000, 16 << 20));
        }
        for (int times = 0; times < 5; times++) {
            assertFalse(commit(10_000, 100));
            assertFalse(commit(500, 100));
        }
    }
}

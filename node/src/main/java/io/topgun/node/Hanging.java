package io.topgun.node;

import io.topgun.persistence.rocksdb.StoreStats;
import java.util.concurrent.TimeUnit;

/** Whether a disk does not answer in time though nothing has failed, as one on a network or one that is dying may for a while. */
final class Hanging {
    /** Times in a row, and no time: after a pause of the whole process the disk would seem to have taken as long. */
    private static final int LOOKS = 3;

    /** Who asks for a lock waits no longer for an answer, and a sibling for little more. */
    private static final long COMMIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    /** And so much more for each byte, 8 MB a second: that disk is busy, and so are those of the siblings. */
    private static final long BYTE_NANOS_MAX = 125;

    private StoreStats before = new StoreStats(0, 0, 0, 0);
    private volatile boolean hangs;
    private boolean isAlone;
    private int looks;

    /** What the last look has found; on any thread. */
    boolean hangs() {
        return hangs;
    }

    /**
     * Looks again; called at even intervals.
     *
     * @param waitingWrites that are not on the disk yet
     */
    boolean look(StoreStats now, int waitingWrites) {
        long commits = now.commits() - before.commits();
        // Also where there was none.
        boolean wereSlow = now.nanos() - before.nanos()
                >= commits * COMMIT_NANOS_MAX + (now.bytes() - before.bytes()) * BYTE_NANOS_MAX;
        boolean isStuck = waitingWrites > 0 && wereSlow;
        before = now;
        looks = isStuck == hangs ? 0 : looks + 1;
        if (looks == LOOKS) {
            hangs = isStuck;
            looks = 0;
        }
        return hangs;
    }

    /**
     * Called behind each look; returns whether it hangs alone. That does not begin while it seems to go on: where the disks
     * of all have hung, another one is sound a moment earlier.
     */
    boolean lookAtOthers(boolean othersTakeWrites) {
        isAlone = hangs && othersTakeWrites && (isAlone || looks == 0);
        return isAlone;
    }
}

package io.topgun.node.locks;

/** Whether an entry of a log waits for the disk for long. */
final class Unflushed {
    /** Times in a row, and no time: after a pause of the whole process the disk would seem to have taken as long. */
    private static final int LOOKS = 3;

    /** A node that leaves looks more often than that. */
    private static final long APART_MS_MIN = 900;

    private long lookedMs = Long.MIN_VALUE / 2;
    private long flushedBefore;
    private int looks;

    /** Looks again, at the index of the last entry that is on the disk and at the one that the next will get. */
    synchronized boolean isStuck(long flushed, long next, long nowMs) {
        if (nowMs - lookedMs < APART_MS_MIN) {
            return false;
        }
        lookedMs = nowMs;
        boolean waits = flushed < next - 1;
        looks = !waits ? 0 : flushed == flushedBefore ? looks + 1 : 1;
        flushedBefore = flushed;
        return looks >= LOOKS;
    }
}

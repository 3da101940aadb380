package io.topgun.node.gateway;

import java.util.concurrent.Semaphore;

/** The bound on operations that are on their way to other nodes; for any thread. They count from when an event loop has them. */
public final class ForwardedOps {
    private final int opsMax;
    private final Semaphore room;

    /** None so far. */
    public ForwardedOps(int opsMax) {
        this.opsMax = opsMax;
        this.room = new Semaphore(opsMax);
    }

    /** Counts so many more; false, and none of them, if they would be too many. */
    boolean admit(int ops) {
        return room.tryAcquire(ops);
    }

    /** So many of those admitted are answered, or given up. */
    void release(int ops) {
        room.release(ops);
    }

    /** Whether backlogs are to wait: the other half is for the turns that have been given, and for those who write little. */
    boolean isCrowded() {
        return room.availablePermits() < opsMax / 2;
    }
}

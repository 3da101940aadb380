package io.topgun.node.locks;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Comes before a change of voters, which counts from when it is in the leader's log. One that cannot be agreed on would have locks wait for
 * a voter that it keeps, though a majority of those from before is back. That a node answers is not enough: its disk may have failed.
 */
final class RollCall {
    /** Changes nothing, as no owner has an empty name. */
    private static final LockRequest NOTHING = new LockRequest.Release("", "");

    private static final long WITHIN_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private RollCall() {}

    /**
     * Has the voters write an entry; gives those behind a step, or behind another one to the same end, if enough have done so in time.
     *
     * @param step who is to come or go
     */
    static Optional<Set<Long>> agreeable(Raft leader, Set<Long> voters, long step, Set<Long> wanted)
            throws IOException {
        Set<Long> next = Voters.behind(voters, step);
        long index = leader.nextIndex();
        long startNanos = System.nanoTime();
        var unused = leader.submit(NOTHING);
        while (!Voters.mayChange(voters, next, leader.having(index))) {
            if (System.nanoTime() - startNanos > WITHIN_NANOS) {
                return Voters.withoutASilentOne(voters, wanted, leader.having(index));
            }
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
        return Optional.of(next);
    }
}

package io.topgun.node.gateway;

import io.topgun.node.clock.NodeClock;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/**
 * The {@link Turns} of one event loop. A round of either takes it some tens of milliseconds.
 *
 * @param intake for what clients send
 * @param reads for what is read of replicas for them
 */
record LoopTurns(Turns intake, Turns reads) {
    private static final int INTAKE_ROUND_BYTES = 1 << 20;
    private static final int READS_ROUND_BYTES = 4 << 20;

    /** Of a loop whose node says when it has enough operations in hand. */
    static LoopTurns of(ScheduledExecutorService loop, BooleanSupplier isCrowded) {
        // Netty takes up what is scheduled, even for now, only behind a look at its sockets.
        ObjLongConsumer<Runnable> later = (task, ms) -> {
            var unused = loop.schedule(task, ms, TimeUnit.MILLISECONDS);
        };
        return new LoopTurns(
                new Turns(INTAKE_ROUND_BYTES, isCrowded, NodeClock::awakeMs, later),
                new Turns(READS_ROUND_BYTES, () -> false, NodeClock::awakeMs, later));
    }
}

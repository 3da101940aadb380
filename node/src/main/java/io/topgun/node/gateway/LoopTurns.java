package io.topgun.node.gateway;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.partition.Apply;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/**
 * The {@link Turns} of one event loop. A round of either takes it some tens of milliseconds.
 *
 * @param intake for what clients send
 * @param reads for what is read of replicas for them
 */
record LoopTurns(Turns intake, Turns reads) {
    /**
     * All loops may begin a round before the node is crowded, and small operations take five times their size in the heap: that is to fit
     * the half of its bound that is left then.
     */
    private static final int INTAKE_ROUND_BYTES =
            Math.clamp(Apply.HEAP_BYTES_MAX / 16 / HttpServer.EVENT_LOOPS, Turns.TURN_BYTES, 1 << 20);

    private static final int READS_ROUND_BYTES = 4 << 20;

    /**
     * Of a loop whose node says when it has enough operations in hand.
     *
     * @param lastBookedMs the same for all loops of that node
     */
    static LoopTurns of(ScheduledExecutorService loop, BooleanSupplier isCrowded, AtomicLong lastBookedMs) {
        // Netty takes up what is scheduled, even for now, only behind a look at its sockets.
        ObjLongConsumer<Runnable> later = (task, ms) -> {
            var unused = loop.schedule(task, ms, TimeUnit.MILLISECONDS);
        };
        return new LoopTurns(
                new Turns(INTAKE_ROUND_BYTES, isCrowded, lastBookedMs, NodeClock::awakeMs, later),
                new Turns(
                        READS_ROUND_BYTES,
                        () -> false,
                        new AtomicLong(NodeClock.awakeMs()),
                        NodeClock::awakeMs,
                        later));
    }
}

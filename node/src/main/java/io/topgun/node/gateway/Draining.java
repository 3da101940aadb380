package io.topgun.node.gateway;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * How fast a node that stops lets its clients go (adr 29). Each compares all its maps at the next node, and a crowd would wait for each other
 * there, while here they are served until it is their turn.
 *
 * @param timeout after which all have gone
 * @param isWorthWhile whether this node still serves, and others would
 */
public record Draining(Duration timeout, BooleanSupplier isWorthWhile) {
    /** So many are no crowd, also for nodes that have had none yet. */
    private static final int AT_ONCE = 50;

    private static final int PER_SECOND_MIN = 50;

    /** How many of the clients that there were may still be here. */
    int staying(int clients, long elapsedMs) {
        long timeoutMs = timeout.toMillis();
        if (clients <= AT_ONCE || elapsedMs >= timeoutMs || !isWorthWhile.getAsBoolean()) {
            return 0;
        }
        long gone = Math.max(PER_SECOND_MIN * elapsedMs / 1_000, clients * elapsedMs / timeoutMs);
        return (int) Math.max(0, clients - gone);
    }
}

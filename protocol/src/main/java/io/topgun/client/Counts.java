package io.topgun.client;

import io.topgun.client.PendingOp.State;
import io.topgun.client.Touches.Entry;
import io.topgun.crdt.CounterCell;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The last write of each counter, also when it is done: the next goes on from it. */
final class Counts {
    /** By their maps, which an application may release with each request, and keys. */
    private final Map<Replica, Map<String, PendingOp>> last = new HashMap<>();
    /** When to look which of them are not needed any more. */
    private long forgetMs;

    Optional<PendingOp> last(Entry counter) {
        return Optional.ofNullable(
                last.getOrDefault(counter.replica(), Map.of()).get(counter.key()));
    }

    void put(Entry counter, PendingOp op) {
        last.computeIfAbsent(counter.replica(), none -> new HashMap<>()).put(counter.key(), op);
    }

    /** Forgets those from which nothing may go on, as their shares are too old. Stamps are of another clock than {@code elapsedMs}. */
    void forget(long elapsedMs, long nowMs) {
        if (elapsedMs >= forgetMs) {
            forgetMs = elapsedMs + CounterCell.SHARE_MS;
            for (Map<String, PendingOp> ofMap : last.values()) {
                ofMap.values()
                        .removeIf(op ->
                                op.state == State.DONE && nowMs - op.stamp().ms() > CounterCell.SHARE_MS);
            }
        }
    }

    /** Forgets those of a map, which has no other writes. */
    void forget(Replica replica) {
        last.remove(replica);
    }
}

package io.topgun.node.partition;

import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A comparison of digests with a sibling that is under way. */
final class Comparison {
    private static final int TRIES_MAX = 3;
    private static final long STALLED_MS = 1_500;

    private final Sibling with;
    private final Repair repair;
    private final boolean isTrusted;
    private long askedMs;
    private int tries;
    private long originMs;
    private boolean hasTakenAll = true;

    /**
     * A comparison.
     *
     * @param isTrusted whether the sibling's cells are taken however old they are
     */
    Comparison(Sibling with, Repair repair, boolean isTrusted) {
        this.with = with;
        this.repair = repair;
        this.isTrusted = isTrusted;
    }

    Sibling with() {
        return with;
    }

    Repair.Keep keep() {
        return repair.keep();
    }

    /** What to do next; counted as asked at this time. */
    Repair.Next next(PartitionState state, long nowMs) {
        askedMs = nowMs;
        return repair.next(state);
    }

    /** For how long the question under way has had no answer. */
    long waitedMs(long nowMs) {
        return nowMs - askedMs;
    }

    /** Whether it keeps a sibling that hands over waiting for an answer that may never come. */
    boolean isStalled(long nowMs, long delayMs) {
        return waitedMs(nowMs) >= STALLED_MS + delayMs;
    }

    /** Whether it may be asked once more. */
    boolean mayTryAgain() {
        return ++tries < TRIES_MAX;
    }

    /** Whether this tag is that of the question under way. */
    boolean isAwaited(long tag) {
        return repair.isAwaited(tag);
    }

    Repair.Changes on(Roots roots, PartitionState state) {
        tries = 0;
        originMs = Math.max(originMs, roots.originMs()); // of an earlier one, taken meanwhile, not all is fetched
        return repair.on(roots, state);
    }

    Repair.Changes on(ReadReply reply, PartitionState state) {
        tries = 0;
        return repair.on(reply, state);
    }

    /**
     * Whether the sibling, which has answered, has had what is here: else what it lacks is not for that reason forgotten. It has if it is of the
     * same origin, or the one that a new replica copies.
     */
    boolean hasHadAll(PartitionState state, ReplicaState own) {
        return originMs == state.originMs()
                || (own == ReplicaState.NEW && state.logs().of(with.storeId()).isPresent());
    }

    /** Whether nothing was refused for its age. The sibling may have become live since this began, and is believed next time. */
    boolean hasTakenAll() {
        return hasTakenAll;
    }

    /** The sibling, if it has become live and was refused something: to go on would fetch all that is old in vain. */
    Optional<Sibling> believedByNow(List<Sibling> siblings) {
        return siblings.stream()
                .filter(it -> !hasTakenAll && it.isLive() && it.id().equals(with.id()))
                .findAny();
    }

    /** All that the sibling has is here; where that is the partition, so is all of its origin. */
    void done(PartitionState state) {
        if (with.isLive()) {
            state.originIs(Math.min(originMs, state.originMs()));
        }
    }

    /** The events that changes amount to. */
    List<Event> events(Repair.Changes changes, PartitionState state, ReplicationMetrics metrics) {
        List<Event> events = new ArrayList<>(1);
        if (changes.frontierMs() > state.frontierMs()) {
            events.add(new Event.FrontierAdvanced(changes.frontierMs()));
        }
        List<List<Entry>> effects = List.of(changes.merged());
        if (changes.dropped().isEmpty()) {
            Admission.Arrival arrival = state.arrive(changes.merged(), isTrusted);
            metrics.arrived(arrival);
            hasTakenAll &= arrival.stale() == 0;
            effects = arrival.changes();
        }
        for (List<Entry> change : effects) {
            byte[] block = BlockCodec.toBytes(change);
            metrics.repaired(change.size(), block.length);
            events.add(new Event.Repaired(changes.dropped(), change, block));
        }
        return events;
    }
}

package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.ReplicaState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which sibling a replica asks what next, and what it is itself.
 *
 * <p>A replica that is not live reads all of one live sibling's changes until it has caught up. Then it is live, and asks each sibling
 * for what clients write there. With a sibling that it has not kept up with and whose tail does not reach back to where it is, it first compares digests, so that what
 * it missed comes once.
 */
final class Following {
    /** Questions without an answer after which a replica that catches up turns to another sibling. */
    private static final int TRIES_MAX = 3;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /** Whether it had something before what it reads next. */
    private boolean hadState;

    private final Patience patience;
    private final Map<NodeId, Source> sources = new LinkedHashMap<>();
    private final Precedence precedence;
    /** What it would be live with if it had nobody to read from. */
    private Recovered recovered;

    private boolean isBehindFrontier;
    /** Whether it was compared since it came back, and gave nothing up: siblings take its old entries only once it is live. */
    private boolean hasKeptAll;

    private ReplicaState own;

    /** What is to be done. */
    sealed interface Ask {
        /** Ask a sibling for what is behind a position, or only for what clients wrote there. */
        record Follow(NodeId to, LogPosition from, boolean isWhole) implements Ask {}

        /** Compare digests with a sibling, take what differs, and say when that is {@link #compared}. */
        record Compare(Sibling with) implements Ask {}
    }

    private enum Phase {
        /** Its turn has not come. */
        WAITING,
        /** It is to be compared with before it is followed. */
        UNKNOWN,
        COMPARING,
        FOLLOWED
    }

    /** A running sibling. */
    private static final class Source {
        private final Sibling sibling;
        private Phase phase;
        private boolean isWhole;
        private LogPosition asked = LogPosition.START;
        private long askedMs;
        /** Whether its last answer came out of its tail. */
        private boolean isKeptUpWith;
        /** Questions in a row without an answer. */
        private int tries;
        /** How often it was given up. */
        private int failures;

        Source(Sibling sibling, Phase phase) {
            this.sibling = sibling;
            this.phase = phase;
        }
    }

    /** Of a replica that has just recovered. */
    Following(Recovered recovered, Patience patience) {
        this(recovered, patience, new Precedence(patience));
    }

    private Following(Recovered recovered, Patience patience, Precedence precedence) {
        this.recovered = recovered;
        this.own = recovered.state();
        this.hadState = recovered != Recovered.NOTHING;
        this.patience = patience;
        this.precedence = precedence;
    }

    /** Its turn to read its disk may come minutes later, and who is live now be gone by then. */
    void placedBeside(List<Sibling> siblings, long nowMs) {
        precedence.siblings(siblings, false, nowMs);
    }

    /** Of the same replica once it has recovered anew, as its journal had failed: who was live may have gone meanwhile. */
    Following again(Recovered now) {
        return new Following(now, patience, precedence);
    }

    /** What the replica is. */
    ReplicaState own() {
        return own;
    }

    /** Whether the replica was away while the frontier passed, and has not been compared with one that was there. */
    boolean isBehindFrontier() {
        return isBehindFrontier;
    }

    /** What a comparison is to keep of the replica's own cells. */
    Repair.Keep keep() {
        return isBehindFrontier ? Repair.Keep.FRESH : Repair.Keep.ALL;
    }

    /**
     * A sibling's frontier is ahead. What a replica that is not live brings from its disk may have been removed before that: its log says
     * nothing of it, a comparison does.
     */
    boolean mustCompareBehindFrontier(NodeId who) {
        if (own != ReplicaState.LIVE && hadState && source(who).sibling.isLive()) {
            isBehindFrontier = true;
        }
        return isBehindFrontier;
    }

    /** The sibling that it is compared with may never have had what it lacks. */
    void keepAll() {
        isBehindFrontier = false;
    }

    /** The disk takes nothing more, so this will not be as its siblings are: who reads is to read there, unless theirs have failed before. */
    void stepBack(long nowMs) {
        precedence.failed(nowMs);
        if (own == ReplicaState.LIVE
                && sources.values().stream().anyMatch(it -> it.sibling.isLive() && !it.sibling.isBehind())) {
            own = ReplicaState.RETURNING;
            recovered = Recovered.COPY;
        }
    }

    /** Whether a sibling is compared with that cannot be followed before. */
    boolean isComparing() {
        return sources.values().stream().anyMatch(source -> source.phase == Phase.COMPARING);
    }

    /** Whether to give up an answer that waits for its link. A comparison that has to be made anyway gives way only to another such. */
    boolean isBetterElsewhere(NodeId asked, long waitedMs) {
        boolean isNeeded = own == ReplicaState.LIVE && isComparing();
        return patience.isSpent(
                        waitedMs,
                        sources.values().stream().mapToInt(it -> it.failures).sum())
                && sources.values().stream()
                        .filter(it -> !it.sibling.id().equals(asked) && (!isNeeded || it.phase == Phase.UNKNOWN))
                        .anyMatch(it -> it.sibling.isLive() && patience.isFree(it.sibling));
    }

    /** The siblings that run. */
    List<NodeId> running() {
        return List.copyOf(sources.keySet());
    }

    /**
     * The siblings are these from now on.
     *
     * @param areAll whether nobody is missing who may be one
     */
    List<Ask> siblings(List<Sibling> now, boolean areAll, PartitionState state, long nowMs) {
        precedence.siblings(now, areAll, nowMs);
        Map<NodeId, Source> before = new LinkedHashMap<>(sources);
        sources.clear();
        for (Sibling sibling : now) {
            if (sibling.isRunning()) {
                sources.put(sibling.id(), source(sibling, Optional.ofNullable(before.get(sibling.id()))));
            }
        }
        return tick(state, nowMs);
    }

    private static Source source(Sibling sibling, Optional<Source> before) {
        Source source = new Source(sibling, before.map(it -> it.phase).orElse(Phase.WAITING));
        before.ifPresent(it -> {
            source.isWhole = it.isWhole;
            source.failures = it.failures;
            source.asked = it.asked;
            source.isKeptUpWith = it.isKeptUpWith;
            // In another state it may be another replica, which knows nothing of the question.
            source.askedMs = it.sibling.equals(sibling) ? it.askedMs : NEVER;
        });
        return source;
    }

    /** Whether a shipment answers what its sender was asked last. */
    boolean isExpected(Replication.Shipment shipment) {
        Source source = sources.get(shipment.who());
        return source != null && source.phase == Phase.FOLLOWED && source.asked.equals(shipment.from());
    }

    /**
     * Whether what the sender of a shipment lacks was there once: its log has been followed since its node started, and not only since a
     * comparison that kept all. Else it may have been away for long, and live again alone on what it had.
     */
    boolean isOfThisRun(Replication.Shipment shipment) {
        return !hasKeptAll
                && shipment.from().isKnown()
                && shipment.from().incarnation()
                        == source(shipment.who()).sibling.incarnation();
    }

    /** An expected shipment is in the state. */
    List<Ask> reached(Replication.Shipment shipment, PartitionState state, long nowMs) {
        state.logs().reached(shipment.next());
        hadState |= !state.isEmpty(); // from now on a frontier that passes may take what tells of a removal
        Source source = source(shipment.who());
        source.tries = 0;
        source.isKeptUpWith = !source.isWhole;
        if (source.isWhole && !shipment.more()) {
            source.isWhole = false;
            if (own != ReplicaState.LIVE && !source.sibling.isLive()) {
                source.phase = Phase.WAITING; // for the rest, once it is live again
                return plan(state, nowMs);
            }
            own = ReplicaState.LIVE;
        }
        List<Ask> asks = new ArrayList<>();
        asks.add(follow(source, state, nowMs));
        asks.addAll(plan(state, nowMs));
        return asks;
    }

    /** The sibling cannot go on from where it was asked. */
    List<Ask> refused(NodeId who, PartitionState state, long nowMs) {
        Source source = source(who);
        if (source.isKeptUpWith && own == ReplicaState.LIVE) {
            // A few large changes are more than a tail holds, and read sooner than digests are compared.
            source.isKeptUpWith = false;
            source.isWhole = true;
            return List.of(follow(source, state, nowMs));
        }
        source.phase = Phase.UNKNOWN;
        return plan(state, nowMs);
    }

    /** What a sibling had at a position is in the state. */
    List<Ask> compared(NodeId who, LogPosition position, PartitionState state, long nowMs) {
        Source source = sources.get(who);
        if (source != null && source.phase == Phase.COMPARING) {
            state.logs().reached(position);
            source.phase = Phase.FOLLOWED;
            source.isWhole = true;
            hasKeptAll |= own == ReplicaState.RETURNING && !isBehindFrontier;
            isBehindFrontier = false;
            List<Ask> asks = new ArrayList<>(List.of(follow(source, state, nowMs)));
            asks.addAll(plan(state, nowMs));
            return asks;
        }
        return plan(state, nowMs);
    }

    /** The comparison with a sibling came to nothing. */
    List<Ask> notCompared(NodeId who, PartitionState state, long nowMs) {
        Source source = sources.get(who);
        if (source != null && source.phase == Phase.COMPARING) {
            giveUp(source, Phase.UNKNOWN);
        }
        return plan(state, nowMs);
    }

    /** The others come first from now on. */
    private void giveUp(Source source, Phase phase) {
        source.phase = phase;
        source.tries = 0;
        source.failures++;
        sources.remove(source.sibling.id());
        sources.put(source.sibling.id(), source);
    }

    /** Some time has passed. */
    List<Ask> tick(PartitionState state, long nowMs) {
        List<Ask> asks = new ArrayList<>();
        for (Source source : List.copyOf(sources.values())) {
            if (source.phase == Phase.FOLLOWED) {
                askAgain(source, state, nowMs).ifPresent(asks::add);
            }
        }
        asks.addAll(plan(state, nowMs));
        return asks;
    }

    private Optional<Ask> askAgain(Source source, PartitionState state, long nowMs) {
        NodeId id = source.sibling.id();
        long waitedMs = nowMs - source.askedMs;
        boolean isLost = patience.isLost(id, waitedMs);
        if (own != ReplicaState.LIVE && (isLost ? ++source.tries == TRIES_MAX : isBetterElsewhere(id, waitedMs))) {
            giveUp(source, Phase.WAITING);
            return Optional.empty();
        }
        return isLost ? Optional.of(follow(source, state, nowMs)) : Optional.empty();
    }

    private Source source(NodeId id) {
        Source source = sources.get(id);
        if (source == null) {
            throw new IllegalStateException("not a sibling: " + id);
        }
        return source;
    }

    private List<Ask> plan(PartitionState state, long nowMs) {
        if (own != ReplicaState.LIVE && precedence.isFirst(recovered, nowMs)) {
            own = ReplicaState.LIVE;
            isBehindFrontier = false; // nobody is left who knows better
        }
        List<Ask> asks = new ArrayList<>();
        if (own == ReplicaState.LIVE) {
            precedence.live();
            sources.values().forEach(source -> begin(source, state, nowMs).ifPresent(asks::add));
        } else if (sources.values().stream().noneMatch(Following::isDonor)) {
            donor(state).flatMap(source -> begin(source, state, nowMs)).ifPresent(asks::add);
        }
        return asks;
    }

    private static boolean isDonor(Source source) {
        return source.sibling.isLive() && (source.phase == Phase.FOLLOWED || source.phase == Phase.COMPARING);
    }

    /**
     * A live sibling to read from: one that answers, soon, and rather the one whose log was heard last. Of the others' logs more was passed
     * without a word, as it came from elsewhere, and would be read again. One that has refused comes last, or first where its frontier has passed.
     */
    private Optional<Source> donor(PartitionState state) {
        return sources.values().stream()
                .filter(source -> source.sibling.isLive())
                .min(Comparator.comparingInt((Source source) -> source.failures)
                        .thenComparing(source -> source.sibling.hangs() || !patience.isFree(source.sibling))
                        .thenComparing(source -> isBehindFrontier == (source.phase == Phase.WAITING))
                        .thenComparingInt(source -> state.logs().place(source.sibling.storeId())));
    }

    private static boolean isKnown(Sibling sibling, PartitionState state) {
        return state.logs().of(sibling.storeId()).isPresent();
    }

    /** Follows or compares with a sibling whose turn it is; only one comparison at a time. */
    private Optional<Ask> begin(Source source, PartitionState state, long nowMs) {
        if (source.phase == Phase.WAITING) {
            boolean isLive = own == ReplicaState.LIVE;
            // Without a position a tail that reaches back to the beginning will do, as that of one that is new.
            source.phase = isLive || isKnown(source.sibling, state) || state.isEmpty() ? Phase.FOLLOWED : Phase.UNKNOWN;
            source.isWhole = !isLive;
            if (source.phase == Phase.FOLLOWED) {
                return Optional.of(follow(source, state, nowMs));
            }
        }
        if (source.phase == Phase.UNKNOWN && state.isEmpty()) {
            state.logs().forget(source.sibling.storeId());
            hadState = false; // what it had is gone: a frontier that it missed took nothing that it could bring back
            isBehindFrontier = false;
            source.phase = Phase.FOLLOWED;
            source.isWhole = true;
            return Optional.of(follow(source, state, nowMs));
        }
        if (source.phase == Phase.UNKNOWN && !isComparing()) {
            source.phase = Phase.COMPARING;
            return Optional.of(new Ask.Compare(source.sibling));
        }
        return Optional.empty();
    }

    private Ask follow(Source source, PartitionState state, long nowMs) {
        source.asked = state.logs().of(source.sibling.storeId()).orElse(LogPosition.START);
        source.askedMs = nowMs;
        return new Ask.Follow(source.sibling.id(), source.asked, source.isWhole);
    }
}

package io.topgun.node.partition;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** A replica's part among its siblings: it ships its log, follows theirs, compares digests with them, and tells what it is. */
final class Replicator {
    private final int partition;
    private final ReplicationSettings settings;
    private final ReplicaPorts ports;
    private final LongSupplier steadyMs;
    private final Repair.Asker asker;
    private final NodeInfo self;
    private final Shipping shipping;
    private final Patrol patrol;
    private final LiveNotes notes;
    private final HandOver handOver;
    private final Patience patience;
    private Following following;
    private long lag;
    /** The number of the last change at the last tick. */
    private long tickSeq;

    /** What was shipped last by each sibling and waits for a {@link Turn}. */
    private final Map<NodeId, Replication.Shipment> arrived = new LinkedHashMap<>();

    private Optional<Comparison> comparison = Optional.empty();
    private List<Sibling> siblings = List.of();
    private boolean areAllKnown;
    private Consumer<ReplicaState> onState = state -> {};

    /** What is to be persisted, all or nothing, and what to do then. */
    record Outcome(List<Event> events, Consumer<PartitionState> then) {
        static final Outcome NONE = new Outcome(List.of(), state -> {});
    }

    Replicator(
            int partition,
            ReplicationSettings settings,
            ReplicaPorts ports,
            LongSupplier steadyMs,
            Repair.Asker asker) {
        this.partition = partition;
        this.settings = settings;
        this.ports = ports;
        this.steadyMs = steadyMs;
        this.asker = asker;
        this.self = ports.directory().view().own();
        this.shipping = new Shipping(self, ports.incarnations().of(partition), settings.tailBytesMax());
        this.patience = Patience.of(settings, ports.peers());
        this.patrol = new Patrol(settings.compareEveryMs(partition), patience::isFree);
        this.notes = new LiveNotes(settings.retention());
        this.handOver = new HandOver(partition, ports, notes);
        this.following = new Following(Recovered.NOTHING, patience);
        following.placedBeside(Sibling.of(ports.directory().view(), partition), steadyMs.getAsLong());
    }

    /** The replica has recovered; the listener is told what it is now, and whenever that changes. */
    void recovered(PartitionState state, Consumer<ReplicaState> listener) {
        long nowMs = ports.clock().nowMs();
        following = following.again(Recovered.of(state, self.storeId(), nowMs, settings.retention()));
        comparison = Optional.empty();
        arrived.clear();
        siblings = List.of();
        patrol.siblings(siblings);
        areAllKnown = false;
        notes.recovered(state, nowMs);
        onState = listener;
        onState.accept(following.own());
        shipping.restart(state);
        ClusterView view = ports.directory().view();
        siblingsAre(Sibling.of(view, partition), view.isComplete(), state);
    }

    /** The replica is gone; who waits is told what was reached. */
    void left() {
        shipping.followers().restart();
        lagIs(0);
        onState = state -> {};
    }

    HandOver handOver() {
        return handOver;
    }

    /** Whether it is to stop and its heirs have everything. Where there are none, any sibling with what clients wrote here will do. */
    boolean isHandedOver(PartitionState state) {
        return handOver.isDone(state) && shipping.isShipped();
    }

    private List<Event> note(PartitionState state) {
        return ports.storeFault().get().isEmpty()
                ? notes.at(ports.clock().nowMs(), ports.clock().fault().isEmpty(), siblings, state)
                : List.of();
    }

    boolean isLive() {
        return following.own() == ReplicaState.LIVE;
    }

    /** The operations that can be judged here; those from before a time or the frontier, which may be stale, only where nothing is missing. */
    List<Apply> judge(List<Apply> batch, long oldMs, PartitionState state) {
        return isLive() ? batch : Apply.refuseOlder(batch, Math.max(oldMs, state.frontierMs()));
    }

    Roots roots(PartitionReplica.ReadRoots read, PartitionState state) {
        return Roots.of(
                partition, state, notes.originToTell(state, ports.clock().nowMs()), read);
    }

    Outcome on(Replication command, PartitionState state) {
        Outcome outcome = Outcome.NONE;
        switch (command) {
            case Replication.SiblingsChanged changed -> siblingsChanged(changed.view(), state);
            case Replication.FollowTick tick -> outcome = onTick(state);
            case Replication.WaitTick tick -> shipping.followers().expire(steadyMs.getAsLong());
            case Replication.Follow follow -> {
                shipping.follow(follow, state, following.own())
                        .ifPresent(shipment -> ports.peers().tell(follow.who(), partition, shipment));
                lagIs(shipping.lag());
            }
            case Replication.Shipment shipment -> {
                if (following.isExpected(shipment)) {
                    arrived.put(shipment.who(), shipment);
                }
            }
            case Replication.Compare compare -> onCompare(compare.with(), state);
            case Replication.Compared compared -> {
                shipping.followers().acknowledge(compared.who(), compared.seq());
                handOver.on(compared, state);
            }
            case Replication.RootsTold(Roots roots) ->
                outcome = compare(roots.tag(), one -> one.on(roots, state), state);
            case Replication.CellsTold(ReadReply reply) ->
                outcome = compare(reply.tag(), one -> one.on(reply, state), state);
        }
        return outcome;
    }

    private void siblingsChanged(ClusterView view, PartitionState state) {
        List<Sibling> now = Sibling.of(view, partition);
        if (!now.equals(siblings) || view.isComplete() != areAllKnown) {
            siblingsAre(now, view.isComplete(), state);
        }
    }

    private void siblingsAre(List<Sibling> now, boolean areAll, PartitionState state) {
        siblings = now;
        areAllKnown = areAll;
        List<Following.Ask> asks = following.siblings(siblings, areAllKnown, state, steadyMs.getAsLong());
        if (comparison.isPresent()
                && !following.running().contains(comparison.get().with().id())) {
            comparison = Optional.empty();
        }
        shipping.siblings(siblings);
        lagIs(shipping.lag());
        patrol.siblings(siblings);
        handOver.ask(state);
        act(asks, state);
    }

    private Outcome onTick(PartitionState state) {
        long nowMs = steadyMs.getAsLong();
        if (ports.storeFault().get().isPresent()) {
            following.stepBack(nowMs);
        }
        act(following.tick(state, nowMs), state);
        comparison.ifPresent(one -> {
            boolean isLost = patience.isLost(one.with().id(), one.waitedMs(nowMs));
            if (isLost || following.isBetterElsewhere(one.with().id(), one.waitedMs(nowMs))) {
                onLate(one, isLost && one.mayTryAgain(), state);
            }
        });
        if (comparison.isEmpty() && isLive()) {
            patrol.next(nowMs, state.seq() == tickSeq).ifPresent(sibling -> begin(sibling, state));
        }
        tickSeq = state.seq();
        handOver.ask(state);
        return new Outcome(note(state), noted -> {});
    }

    /** A patrol that has stalled gives way to who hands over. */
    private void onCompare(NodeId with, PartitionState state) {
        patrol.askedBy(with);
        comparison.ifPresent(one -> {
            boolean isNeeded =
                    following.isComparing() || patrol.isAskedBy(one.with().id());
            if (one.isStalled(steadyMs.getAsLong(), isNeeded ? patience.delayMs(one.with()) : 0)) {
                onLate(one, isNeeded, state);
            }
        });
        act(List.of(), state);
    }

    private void onLate(Comparison one, boolean isAskedAgain, PartitionState state) {
        if (isAskedAgain) {
            goOn(one, state);
        } else {
            comparison = Optional.empty();
            patrol.ended(one.with().id());
            act(following.notCompared(one.with().id(), state, steadyMs.getAsLong()), state);
        }
    }

    /** Whether something was shipped that {@link #takeArrived} has not taken. */
    boolean hasArrived() {
        return !arrived.isEmpty();
    }

    /**
     * What siblings shipped.
     *
     * @param cells events in their order
     * @param frontierMs of the sibling whose is furthest, or the own one
     * @param then what to do when all is in the journal
     */
    record Arrived(List<Event> cells, long frontierMs, Consumer<PartitionState> then) {}

    /** Takes what was shipped since the last time. */
    Arrived takeArrived(Admission admission, PartitionState state) {
        List<Event> cells = new ArrayList<>(arrived.size());
        List<Replication.Shipment> reached = new ArrayList<>(arrived.size());
        long frontierMs = state.frontierMs();
        for (Replication.Shipment shipment : arrived.values()) {
            if (isTaken(shipment, state)) {
                var taken = Clash.isWithForgotten(shipment, state) ? shipment.onlyFrontier() : shipment;
                reached.add(taken);
                frontierMs = Math.max(frontierMs, taken.frontierMs());
                cells.addAll(take(taken, admission, state.logs()));
            }
        }
        arrived.clear();
        return new Arrived(
                cells,
                frontierMs,
                now -> reached.forEach(shipment -> act(following.reached(shipment, now, steadyMs.getAsLong()), now)));
    }

    private boolean isTaken(Replication.Shipment shipment, PartitionState state) {
        if (!following.isExpected(shipment) || ports.storeFault().get().isPresent()) {
            return false;
        }
        // A log that was followed has forgotten something since: perhaps an old removal, by a client that was offline.
        boolean isPassed =
                !shipment.isGood() && following.isOfThisRun(shipment) && shipment.frontierMs() >= state.frontierMs();
        boolean mustCompare = following.isBehindFrontier()
                || ((isPassed || notes.isForgotten(shipment.frontierMs(), state))
                        && following.mustCompareBehindFrontier(shipment.who()));
        if (mustCompare || !shipment.isGood()) {
            act(following.refused(shipment.who(), state, steadyMs.getAsLong()), state);
            return false;
        }
        return true;
    }

    private List<Event> take(Replication.Shipment shipment, Admission admission, Logs logs) {
        List<Entry> entries = shipment.entries();
        Admission.Arrival arrival = admission.arrive(entries, isTrusted(shipment.state()));
        ports.replicas().metrics().shipped(shipment.bytes());
        ports.replicas().metrics().arrived(arrival);
        boolean isSaved = arrival.changes().isEmpty() && shipment.isWorthSaving(logs, settings.unsavedBytesMax());
        return shipment.events(entries, isSaved ? List.of(List.of()) : arrival.changes());
    }

    /** Takes an answer in the comparison under way. */
    private Outcome compare(long tag, Function<Comparison, Repair.Changes> take, PartitionState state) {
        if (comparison.filter(one -> one.isAwaited(tag)).isEmpty()
                || ports.storeFault().get().isPresent()) {
            return Outcome.NONE; // or one that came late would have the next question asked twice
        }
        Comparison one = comparison.get();
        Repair.Changes changes = take.apply(one);
        if (!one.hasHadAll(state, following.own())) {
            following.keepAll();
        } else if (notes.isForgotten(changes.frontierMs(), state)) {
            following.mustCompareBehindFrontier(one.with().id());
        }
        Optional<Sibling> believed = one.believedByNow(siblings);
        if (one.keep() != following.keep() || believed.isPresent()) {
            // The frontier is not advanced before that is done: a restart would not know any more that it is to be.
            return new Outcome(List.of(), now -> begin(believed.orElse(one.with()), now));
        }
        return new Outcome(noted(one.events(changes, state, ports.replicas().metrics()), state), now -> goOn(one, now));
    }

    /** What is to be persisted, behind a note that the replica begins to copy the partition if these are the first events of that. */
    List<Event> noted(List<Event> events, PartitionState state) {
        if (events.isEmpty() || state.isCopying() || following.own() != ReplicaState.NEW) {
            return events;
        }
        List<Event> noted = new ArrayList<>(events.size() + 1);
        noted.add(new Event.Copying(ports.clock().nowMs()));
        noted.addAll(events);
        return noted;
    }

    /** Only who is not live, and so has perhaps been away, may bring what was removed and forgotten meanwhile. */
    private boolean isTrusted(ReplicaState sender) {
        return following.own() != ReplicaState.LIVE || sender == ReplicaState.LIVE;
    }

    private void begin(Sibling with, PartitionState state) {
        comparison = Optional.of(new Comparison(with, new Repair(asker, following.keep()), isTrusted(with.state())));
        ports.replicas().metrics().compared();
        goOn(comparison.get(), state);
    }

    private void goOn(Comparison one, PartitionState state) {
        long nowMs = steadyMs.getAsLong();
        switch (one.next(state, nowMs)) {
            case Repair.Next.Ask ask -> ports.peers().tell(one.with().id(), partition, ask.question());
            case Repair.Next.Done done -> {
                comparison = Optional.empty();
                one.done(state);
                Sibling with = one.with();
                patrol.compared(with);
                if (patrol.ended(with.id()) && one.hasTakenAll()) {
                    handOver.inherited(with.id(), done.seq(), state);
                }
                LogPosition position = new LogPosition(with.storeId(), with.incarnation(), Cursor.at(done.seq()), true);
                act(following.compared(with.id(), position, state, nowMs), state);
            }
        }
    }

    private void act(List<Following.Ask> asks, PartitionState state) {
        boolean takesNothing = ports.storeFault().get().isPresent();
        for (Following.Ask ask : takesNothing ? List.<Following.Ask>of() : asks) {
            switch (ask) {
                case Following.Ask.Follow(NodeId to, LogPosition from, boolean isWhole) -> {
                    boolean isParting = !handOver.acknowledge(state);
                    var follow = new Replication.Follow(self.id(), from, isWhole, settings.shipmentBytes(), isParting);
                    ports.peers().tell(to, partition, follow);
                }
                case Following.Ask.Compare compare -> begin(compare.with(), state);
            }
        }
        if (comparison.isEmpty() && isLive() && !takesNothing) {
            patrol.nextAsking().ifPresent(sibling -> begin(sibling, state));
        }
        notes.isLive(isLive(), state, ports.clock().nowMs());
        onState.accept(following.own());
    }

    /** The state's last changes are in the journal. */
    void changed(List<Event> events, PartitionState state) {
        long seq = state.seq() - events.size();
        for (Event event : events) {
            shipping.changed(event, ++seq);
        }
        lagIs(shipping.lag());
        for (Shipping.Addressed answer : shipping.answers(state, following.own())) {
            ports.peers().tell(answer.to(), partition, answer.shipment());
        }
    }

    private void lagIs(long now) {
        if (now != lag) {
            ports.replicas().metrics().lags(now - lag);
            lag = now;
        }
    }

    /** Completes a frame's operations, which are in the journal with all that they were judged on, at the level they reach in time. */
    void complete(Apply apply, Verdict verdict) {
        Followers followers = shipping.followers();
        boolean waits = apply.submission().wanted() == Level.REPLICATED && ports.journaled() == Level.PERSISTED;
        if (!waits || !followers.hasSiblings()) {
            apply.complete(verdict, ports.journaled());
            return;
        }
        long deadlineMs = steadyMs.getAsLong() + settings.replicateTimeout().toMillis();
        followers.await(shipping.writtenSeq(), deadlineMs, isReplicated -> {
            ports.replicas().metrics().waited(isReplicated);
            apply.complete(verdict, isReplicated ? Level.REPLICATED : ports.journaled());
        });
    }

    /** For how long nobody has to look after those who wait; empty if nobody waits. */
    OptionalLong waitMs() {
        return shipping.followers().waitMs(steadyMs);
    }
}

package io.topgun.node.hub;

import io.topgun.crdt.Partitions;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterMessage;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.InHand;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.Selections;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Tells this node's sessions what changes in the maps they subscribe to; an actor of its own so that no replica waits for a fan-out.
 *
 * <p>It decides from which replica each partition is read here: one of this node, or one of another whose hub has promised to
 * forward. Sources are switched in one place and in one order with the changes, so no session takes a change of the one for one of the other.
 */
public final class Hub extends AbstractBehavior<Hub.Command> {
    /** Under which the hubs of other nodes find this one. */
    public static final String NAME = "hub";

    private static final Duration EVERY = Duration.ofSeconds(1);
    /** For so long a change waits for others that the journals have in hand; where nothing comes, a tick of the scheduler more. */
    private static final long HOLD_MS_MAX = 2;

    private static final long AT_ONCE = 0;

    /** What the hub is told. */
    public sealed interface Command {}

    /** A subscriber wants these maps too; answered by {@link Subscriber#onInterest} with the tag. */
    public record Interest(Subscriber subscriber, long tag, Set<String> maps) implements Command {}

    /** The interest of a tag is over, without one all are; and the subscriber wants none of these maps any more. */
    public record NoInterest(Subscriber subscriber, OptionalLong tag, Set<String> maps) implements Command {}

    /** The journal of a replica here has synced a change. */
    public record Published(Change change) implements Command {}

    /**
     * The cluster looks different, replicas here have come or gone, or somebody wants other maps: time to look for better sources, and to
     * say what is wanted.
     */
    record Settle() implements Command {}

    /** Time to look after the links. */
    record Tick() implements Command {}

    /** What was published has waited for the rest long enough. */
    record Flush() implements Command {}

    /**
     * Another node's hub wants what changes in these maps of these partitions, and nothing else any more; of this run of the node. One of an
     * earlier version does not say that it takes a {@link Change.Omitted}.
     */
    record Want(
            NodeId to,
            NodeId who,
            long version,
            List<Integer> partitions,
            List<String> maps,
            ActorRef<Command> replyTo,
            boolean takesOmitted)
            implements Command, ClusterMessage {}

    /** It wants that, and the maps that it wanted under the version {@code base} but for some; answered like a {@link Still}. */
    record Amend(long base, Want want, List<String> without) implements Command, ClusterMessage {}

    /** It still wants what it wanted; answered like a {@link Want}. */
    record Still(NodeId to, NodeId who, long version, ActorRef<Command> replyTo) implements Command, ClusterMessage {}

    /**
     * What was wanted under this version is promised; so many bundles were forwarded until here. Version 0: nothing is promised. Who reads
     * from another node learns the time there, and for how long it has run with a clock to trust, before any client is served; and so does,
     * again and again, who has no clock to trust. A node of an earlier version does not say that it takes an {@link Amend}.
     */
    record Confirmed(
            NodeId who, long version, long born, long number, long clockMs, long ageMs, boolean takesAmendments)
            implements Command, ClusterMessage {}

    /** A bundle of changes that were promised; in turn, or on a link that is full it would be taken for lost. */
    record Forwarded(NodeId who, long born, long number, List<Forward> changes)
            implements Command, ClusterMessage.InTurn {}

    /** The bundles up to this one are not on their way any more. */
    record Received(NodeId who, long born, long number) implements Command, ClusterMessage {}

    /**
     * What the hub needs of its node.
     *
     * @param inHand what the journals of this node's replicas have yet to confirm
     * @param selections told of those that are read from this node's replicas, by clients here or by other hubs
     * @param peers carries what hubs tell each other
     * @param hubs the hub of another node
     * @param clock the node's, compared with those of the others
     * @param nowMs a clock that only runs forward
     * @param grace how long subscribers wait for a partition that has no source
     * @param board told how many partitions have a source
     * @param eventLoops how many threads write to the subscribers
     */
    public record Ports(
            Directory directory,
            Here here,
            InHand inHand,
            Selections selections,
            Peers peers,
            Function<NodeId, ActorRef<Command>> hubs,
            NodeClock clock,
            LongSupplier nowMs,
            Duration grace,
            SourceBoard board,
            int eventLoops) {}

    private final Ports ports;
    private final TimerScheduler<Command> timers;
    private final Interests interests = new Interests();
    private final Gathering gathering = new Gathering();
    private final Throttle throttle;
    private final Refs refs;
    private final Map<Integer, Object> readHere = new HashMap<>();
    private final Gaps gaps;
    private final Uplinks uplinks;
    private final Downlinks downlinks;
    private final NodeId self;
    private final Unpromised unpromised = new Unpromised();
    private ClusterView view;
    private SourceTable table = SourceTable.NONE;
    private final AtomicBoolean isToSettle = new AtomicBoolean();
    private boolean isHolding;
    private long holdingSinceMs;

    /** A hub without subscribers. */
    public static Behavior<Command> create(Ports ports) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new Tick(), EVERY);
            return new Hub(context, timers, ports);
        }));
    }

    /** The hubs of a system's other nodes. */
    public static Function<NodeId, ActorRef<Command>> of(ActorSystem<?> system) {
        ActorRefResolver resolver = ActorRefResolver.get(system);
        return node -> resolver.resolveActorRef(node.address() + "/system/" + NAME);
    }

    private Hub(ActorContext<Command> context, TimerScheduler<Command> timers, Ports ports) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        ActorRef<Command> me = context.getSelf();
        view = ports.directory().view();
        self = view.self();
        throttle = new Throttle(ports.eventLoops());
        gaps = new Gaps(ports.grace(), ports.nowMs());
        uplinks = new Uplinks(self, me, ports.hubs(), ports.peers(), ports.nowMs());
        downlinks = new Downlinks(self, ports.peers(), ports.clock(), ports.board(), ports.nowMs());
        refs = new Refs(view.own());
        ports.directory().listen(seen -> settleSoon());
        // One that comes is in the next view, with all others that have come by then.
        ports.here().watch(partition -> ports.here().of(partition).ifPresentOrElse(come -> {}, this::settleSoon));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Command.class, command -> {
                    onCommand(command);
                    return this;
                })
                .build();
    }

    private void onCommand(Command command) {
        switch (command) {
            case Published published -> onPublished(published.change());
            case Interest interest -> onInterest(interest);
            case NoInterest gone -> onNoInterest(gone);
            case Settle again -> {
                isToSettle.set(false);
                view = ports.directory().view();
                settle();
            }
            case Tick tick -> onTick();
            case Flush flush -> flush(throttle.waitMs(ports.nowMs().getAsLong()));
            case Want want -> {
                ports.selections().add(want.maps()); // before it is promised
                downlinks.onWant(want);
            }
            case Amend amend -> {
                ports.selections().add(amend.want().maps());
                downlinks.onAmend(amend);
            }
            case Still still -> downlinks.onStill(still);
            case Confirmed confirmed -> onConfirmed(confirmed);
            case Forwarded forwarded ->
                uplinks.onForwarded(forwarded).ifPresent(arrival -> onArrival(arrival, forwarded.who()));
            case Received received -> downlinks.onReceived(received);
        }
    }

    private void onPublished(Change change) {
        if (!change.isOfSelections()) { // that of the event itself follows
            ports.inHand().remove(change.partition());
        }
        boolean toForward = downlinks.publish(change);
        boolean toTell = gather(change, self);
        if (toForward || toTell || isHolding) {
            flushOrHold();
        }
    }

    /** Takes a change in, if somebody here is to be told of it. */
    private boolean gather(Change change, NodeId from) {
        Optional<Source> source = table.of(change.partition());
        if (source.isEmpty() || !source.get().node().equals(from) || !change.concerns(interests.maps())) {
            return false;
        }
        if (gathering.isFull()) {
            tellGathered();
        }
        gathering.add(SharedDelta.of(change, source.get()));
        return true;
    }

    /** A frame for each change would be most of what a fan-out costs, so changes wait for those that are about to come. */
    private void flushOrHold() {
        long nowMs = ports.nowMs().getAsLong();
        if (ports.inHand().isEmpty() || (isHolding && nowMs - holdingSinceMs >= HOLD_MS_MAX)) {
            flush(throttle.waitMs(nowMs));
        } else if (!isHolding) {
            isHolding = true;
            holdingSinceMs = nowMs;
            timers.startSingleTimer(new Flush(), Duration.ofMillis(HOLD_MS_MAX)); // instead of one that is still set
        }
    }

    /** Forwards at once, and tells the subscribers here unless they are to wait. */
    private void flush(long waitMs) {
        isHolding = false;
        downlinks.flush();
        if (waitMs == AT_ONCE) {
            tellGathered();
        } else if (!gathering.isEmpty()) {
            timers.startSingleTimer(new Flush(), Duration.ofMillis(waitMs));
        }
    }

    private void tellGathered() {
        if (!gathering.isEmpty()) {
            throttle.told(gathering.tell(interests), ports.nowMs().getAsLong());
        }
    }

    private void onInterest(Interest interest) {
        flush(AT_ONCE); // what came before is not for this subscriber
        interests.add(interest.subscriber(), interest.maps());
        ports.selections().add(interest.maps()); // before anybody reads them
        if (uplinks.cover(interest.maps())) {
            interest.subscriber().onInterest(interest.tag(), table);
        } else {
            unpromised.add(interest);
            settleSoon();
        }
    }

    /** Once for all that ask by then, on any thread: one client may bring thousands of maps, a stop takes hundreds of replicas. */
    private void settleSoon() {
        if (isToSettle.compareAndSet(false, true)) {
            getContext().getSelf().tell(new Settle());
        }
    }

    private void tellThoseCovered() {
        for (Interest one : unpromised.take(uplinks::cover)) {
            tellGathered(); // what was forwarded before the promise is not to be taken for promised
            one.subscriber().onInterest(one.tag(), table);
        }
    }

    private void onNoInterest(NoInterest gone) {
        interests.remove(gone.subscriber(), gone.maps());
        unpromised.remove(gone);
    }

    private void onTick() {
        settle(); // maps that nobody wants any more
        uplinks.tick();
        if (ports.clock().fault().isPresent()) {
            uplinks.askTheTime(view.nodes()); // the one that was wrong may have started again
        }
        downlinks.forgetTheSilent();
        ports.selections().retain(name -> interests.maps().contains(name) || downlinks.haveOf(name));
        if (gaps.isAnyOverdue()) {
            interests.all().forEach(Subscriber::onLost);
        }
    }

    private void onConfirmed(Confirmed confirmed) {
        ports.clock()
                .compare(confirmed.clockMs(), confirmed.ageMs(), !ports.board().wasWhole());
        uplinks.onConfirmed(confirmed).ifPresent(arrival -> onArrival(arrival, confirmed.who()));
        settle();
    }

    private void onArrival(Uplink.Arrival arrival, NodeId from) {
        if (!arrival.isWhole()) {
            mistrust(from);
        }
        boolean toTell = false;
        for (Forward forward : arrival.changes()) {
            toTell |= gather(forward.change(), from);
        }
        if (toTell) {
            flushOrHold();
        }
    }

    /** Something that a node forwarded was lost: what was told of its partitions may lack a change. */
    private void mistrust(NodeId node) {
        Map<Integer, Optional<Source>> again = new HashMap<>();
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            Optional<Source> source = table.of(partition);
            if (source.isPresent() && source.get().node().equals(node)) {
                again.put(partition, source(node));
            }
        }
        switchTo(again);
    }

    /** Switches every partition that is not read from where it should be, as soon as that hub has promised it. */
    private void settle() {
        Map<Integer, Optional<Source>> changed = new HashMap<>();
        Map<NodeId, BitSet> wanted = new HashMap<>();
        for (int next = 0; next < Partitions.COUNT; next++) {
            int partition = next;
            Optional<Source> current = table.of(partition);
            Optional<?> here = ports.here().of(partition);
            Optional<NodeId> reader = Sources.reader(view, partition, here.isPresent(), current.map(Source::node));
            boolean remote = reader.isPresent() && here.isEmpty();
            if (remote) {
                wanted.computeIfAbsent(reader.get(), none -> new BitSet()).set(partition);
            }
            boolean ready = reader.isPresent() && (!remote || uplinks.covers(reader.get(), partition));
            if (!ready
                    && current.isPresent()
                    && Sources.isLive(view, current.get().node(), partition)) {
                wanted.computeIfAbsent(current.get().node(), none -> new BitSet())
                        .set(partition);
                continue; // until the next one is
            }
            if (current.map(Source::node).equals(reader) && here.equals(Optional.ofNullable(readHere.get(partition)))) {
                continue;
            }
            here.ifPresentOrElse(live -> readHere.put(partition, live), () -> readHere.remove(partition));
            if (ready || current.isPresent()) {
                changed.put(partition, ready ? reader.flatMap(this::source) : Optional.empty());
            }
        }
        uplinks.want(wanted, interests);
        switchTo(changed);
        tellThoseCovered();
    }

    private Optional<Source> source(NodeId node) {
        return view.node(node).map(refs::newSource);
    }

    private void switchTo(Map<Integer, Optional<Source>> changed) {
        if (!changed.isEmpty()) {
            changed.forEach(gaps::switched);
            flush(AT_ONCE); // in one order with the changes
            table = table.with(changed);
            interests.all().forEach(subscriber -> subscriber.onSources(table));
        }
        ports.board().put(table, gaps.closing(view));
    }
}

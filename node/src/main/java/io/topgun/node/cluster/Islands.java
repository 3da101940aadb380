package io.topgun.node.cluster;

import io.topgun.node.clock.NodeClock;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;

/**
 * Brings together what belongs together: halves that are cut off from each other both go on, a node that is started again where it reaches
 * nobody begins a cluster of its own, and two clusters do not find each other by themselves. So each node calls on those that it knew and
 * that are not members or do not answer, and on its neighbours. Where two clusters meet, the nodes of the smaller one end, to be started
 * again and join the other.
 */
public final class Islands extends AbstractBehavior<Islands.Command> {
    /**
     * Twice while a new node listens for it, {@link Joining#LISTEN}, and so seldom that remoting closes in between its connections to a
     * node that was given up ({@code stop-quarantined-after-idle}). A machine that has lost its power has closed none, and once it is back
     * would hear nothing on them until TCP tries again, up to two minutes later.
     */
    private static final Duration EVERY = Duration.ofSeconds(2);

    /** So many call on each member, as some may have failed with it. */
    private static final int NEIGHBOURS = 3;

    /** How long two clusters must have seen each other: a node that just joined is not known to all at once. */
    private static final long CONFIRMED_MS = 4_000;

    /** How long a member must have called without naming this node, until this one takes itself for given up. */
    private static final long GIVEN_UP_MS = 10_000;

    /** How long a node that gives way waits for its disk to have whom it is to join: where that hangs its clients are better off there. */
    private static final long KEEP_MS = 3_000;

    private static final long FORGOTTEN_MS = 20_000;

    /** For so long one that has left is called on by its name, as it waits for that where it is back at another address: {@link Move}. */
    private static final long EXPECTED_MS = 600_000;

    /** What the nodes tell each other and themselves. */
    public sealed interface Command {}

    private record Tick() implements Command {}

    private record Seen(ClusterView view) implements Command {}

    private record GiveWay(NodeId to, Optional<Throwable> notKept) implements Command {}

    /** Addresses of nodes that this one was told of, or knew when it last ran. */
    record Known(Set<String> addresses) implements Command {}

    /**
     * One node tells another who is in its cluster.
     *
     * @param isAnswer whether it was told the same before
     * @param to the address of the node that is meant, whose name may still stand for what another one has by now
     * @param hasLeft whether that one has left on its own account: this tells it that it is found, and does not ask it to come back
     */
    record Sighting(NodeId who, List<NodeId> members, boolean isAnswer, String to, boolean hasLeft)
            implements Command {}

    /** Since when a node of another cluster has been seen, and when it was last. */
    private record Contact(long sinceMs, long lastMs) {}

    private final Cluster cluster;
    private final Consumer<Set<String>> onGreater;
    private final KnownNodes known = new KnownNodes();
    private final Map<NodeId, Contact> contacts = new HashMap<>();
    /** When those with names were last seen to leave, by their addresses. */
    private final Map<String, Long> leftMs = new HashMap<>();

    private ClusterView view;
    private boolean isGivingWay;

    /**
     * A node's lookout.
     *
     * @param onGreater told the addresses of the greater cluster that this node is to join when it starts again; it may block, or throw
     */
    public static Behavior<Command> create(Directory directory, Consumer<Set<String>> onGreater) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            context.setLoggerName(Islands.class);
            timers.startTimerWithFixedDelay(new Tick(), EVERY);
            var self = context.getSelf();
            context.getSystem().eventStream().tell(new EventStream.Subscribe<>(Sighting.class, self.narrow()));
            directory.listen(view -> self.tell(new Seen(view)));
            return new Islands(context, directory.view(), onGreater);
        }));
    }

    private Islands(ActorContext<Command> context, ClusterView view, Consumer<Set<String>> onGreater) {
        super(context);
        this.onGreater = onGreater;
        this.cluster = Cluster.get(context.getSystem());
        this.view = view;
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder().onMessage(Command.class, this::onCommand).build();
    }

    private Behavior<Command> onCommand(Command command) {
        switch (command) {
            case Tick tick -> call();
            case Seen seen -> onView(seen.view());
            case Known more -> known.add(more.addresses());
            case Sighting sighting -> onSighting(sighting);
            case GiveWay(NodeId to, Optional<Throwable> notKept) -> {
                notKept.ifPresent(why -> getContext()
                        .getLog()
                        .warn("The greater cluster may not be kept for the next start: {}", why.toString()));
                end("There is a greater cluster at {}: this node ends, to join it", to);
            }
        }
        return this;
    }

    private void onView(ClusterView now) {
        known.see(now);
        view = now;
        for (NodeInfo node : now.nodes()) {
            if (node.isLeaving() && node.id().hasName() && !node.id().equals(now.self())) {
                leftMs.put(node.id().address(), NodeClock.awakeMs());
            } else {
                leftMs.remove(node.id().address());
            }
        }
    }

    /** Whether this node is up and knows all members: one that its sightings left out would end. */
    private boolean isMember() {
        return cluster.selfMember().status().equals(MemberStatus.up()) && view.isComplete();
    }

    private List<NodeId> members() {
        return view.nodes().stream().map(NodeInfo::id).toList();
    }

    private void call() {
        long nowMs = NodeClock.awakeMs();
        contacts.values().removeIf(contact -> nowMs - contact.lastMs() > FORGOTTEN_MS);
        leftMs.values().removeIf(sinceMs -> nowMs - sinceMs > EXPECTED_MS);
        if (isMember()) {
            Set<String> addresses = new HashSet<>(known.missing(view));
            neighbours(view.self(), members()).forEach(addresses::add);
            addresses.forEach(address -> tell(new Sighting(view.self(), members(), false, address, false)));
            leftMs.keySet().forEach(address -> tell(new Sighting(view.self(), members(), false, address, true)));
        }
    }

    /**
     * The addresses of the members that follow one in the ring of all. A node with an empty disk may have taken the place of one of them,
     * and be done listening before that one is missed: the failure detector takes the longer, the more unevenly heartbeats have come.
     */
    static Stream<String> neighbours(NodeId self, List<NodeId> members) {
        int own = members.indexOf(self);
        return IntStream.rangeClosed(1, Math.min(NEIGHBOURS, members.size() - 1))
                .mapToObj(step -> members.get((own + step) % members.size()).address());
    }

    /**
     * By a selection: remoting lets nothing else out to an address where a node was that the cluster went on without. To nobody there, as
     * {@link SightingSerializer} hands it over.
     */
    private void tell(Sighting sighting) {
        Adapter.toClassic(getContext())
                .actorSelection(sighting.to() + "/system/nobody")
                .tell(sighting, ActorRef.noSender());
    }

    private void onSighting(Sighting sighting) {
        if (sighting.hasLeft()) {
            return;
        }
        if (!isMember() || sighting.members().contains(view.self())) {
            contacts.remove(sighting.who());
            return;
        }
        long nowMs = NodeClock.awakeMs();
        Contact contact = contacts.merge(
                sighting.who(), new Contact(nowMs, nowMs), (old, now) -> new Contact(old.sinceMs(), now.lastMs()));
        long seenMs = nowMs - contact.sinceMs();
        if (members().contains(sighting.who())) {
            // Remoting tells a node that it was given up for an hour only. To one that slept longer all answer again.
            if (seenMs >= GIVEN_UP_MS) {
                end("{} has gone on without this node: it ends, to join again", sighting.who());
            }
        } else if (yields(members(), sighting.members())) {
            if (seenMs >= CONFIRMED_MS && !isGivingWay) {
                giveWay(sighting);
            }
        } else if (!sighting.isAnswer()) {
            tell(new Sighting(view.self(), members(), true, sighting.who().address(), false));
        }
    }

    private void giveWay(Sighting greater) {
        isGivingWay = true;
        Executor disk = Thread.ofPlatform().name("giving-way").daemon()::start;
        var kept = CompletableFuture.runAsync(() -> onGreater.accept(addresses(greater.members())), disk)
                .orTimeout(KEEP_MS, TimeUnit.MILLISECONDS);
        getContext().pipeToSelf(kept, (done, failure) -> new GiveWay(greater.who(), Optional.ofNullable(failure)));
    }

    private void end(String why, NodeId other) {
        getContext().getLog().warn(why, other);
        cluster.manager().tell(new Down(cluster.selfMember().address()));
    }

    /**
     * Whether the nodes of a cluster give way to another one: to the greater, among equals to that of the lowest node. To none while both
     * count the same address: one of them is mistaken, as a node that has slept while all others were restarted, and soon finds that out.
     */
    static boolean yields(List<NodeId> own, List<NodeId> other) {
        if (!Collections.disjoint(addresses(own), addresses(other))) {
            return false;
        }
        return own.size() != other.size()
                ? own.size() < other.size()
                : Collections.min(own).compareTo(Collections.min(other)) > 0;
    }

    private static Set<String> addresses(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::address).collect(Collectors.toSet());
    }
}

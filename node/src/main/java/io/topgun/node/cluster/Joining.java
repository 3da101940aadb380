package io.topgun.node.cluster;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;

/**
 * A node's way into the cluster: it asks its seeds, and as long as none answers looks again whom their names stand for. Members of a
 * cluster that has, or has lost, a node at its address call on it ({@link Islands}), and are seeds too of one that is new.
 */
final class Joining {
    private static final Duration AGAIN = Duration.ofSeconds(10);
    /** Of several nodes that start at once the first begins the cluster some moments after the others have asked it, or has listened. */
    private static final List<Duration> SOON =
            IntStream.rangeClosed(1, 8).mapToObj(Duration::ofSeconds).toList();

    /** Of several that begin because nobody answers, each must have been found by the next. Not the grace: nobody is served meanwhile. */
    private static final Duration PATIENCE = AGAIN.multipliedBy(3);

    /** The neighbours of a node that was here call every 2 s; the rest is for machines that are busy. */
    static final Duration LISTEN = Duration.ofSeconds(5);

    private sealed interface Command {}

    private record Look(boolean isSoon) implements Command {}

    private record Called(Islands.Sighting by) implements Command {}

    private record Listened() implements Command {}

    private record RollCalled() implements Command {}

    private final ActorSystem<?> system;
    private final Address own;
    private final List<String> told;
    private final Seeds seeds;
    private final Consumer<Set<String>> onAsked;
    private final long sinceNanos = System.nanoTime();
    private final Set<String> callers = new LinkedHashSet<>();
    /** Until it is done this node begins no cluster: those that are only slow may be in one. */
    private final CompletableFuture<Void> rollCall;

    private List<Address> asked = List.of();
    private boolean isListening;

    private Joining(
            ActorSystem<?> system, List<String> told, Seeds seeds, boolean mayBeMissed, Consumer<Set<String>> onAsked) {
        this.system = system;
        this.own = Cluster.get(system).selfMember().address();
        this.told = told;
        this.seeds = seeds;
        this.isListening = mayBeMissed;
        this.onAsked = onAsked;
        List<Address> order = order();
        this.rollCall = RollCall.of(system, begins(order) ? order.subList(1, order.size()) : List.of());
    }

    /**
     * Asks the seeds that a node was told of.
     *
     * @param mayBeMissed whether a cluster may know this address, of which the disk tells nothing: with nobody to ask it listens before it
     *     begins one, in which it would show empty maps and give locks that others hold
     * @param onAsked told whom it asks whenever that changes: should this node begin a cluster, they may be in another
     */
    static void start(
            ActorSystem<?> system, List<String> told, Seeds seeds, boolean mayBeMissed, Consumer<Set<String>> onAsked) {
        Joining joining = new Joining(system, told, seeds, mayBeMissed, onAsked);
        joining.ask(false);
        // Names are looked up, and a name service may take its time.
        system.systemActorOf(
                Behaviors.supervise(Behaviors.setup(joining::behavior)).onFailure(SupervisorStrategy.resume()),
                "joining",
                DispatcherSelector.blocking());
    }

    private Behavior<Command> behavior(ActorContext<Command> context) {
        if (isListening) {
            ActorRef<Islands.Sighting> calls = context.messageAdapter(Islands.Sighting.class, Called::new);
            system.eventStream().tell(new EventStream.Subscribe<>(Islands.Sighting.class, calls));
        }
        context.pipeToSelf(rollCall, (done, failure) -> new RollCalled());
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new Look(false), AGAIN);
            SOON.forEach(delay -> timers.startSingleTimer(delay, new Look(true), delay));
            timers.startSingleTimer(new Listened(), LISTEN);
            return Behaviors.receiveMessage(this::onCommand);
        });
    }

    private Behavior<Command> onCommand(Command command) {
        if (!Cluster.get(system).selfMember().status().equals(MemberStatus.removed())) {
            return Behaviors.stopped();
        }
        switch (command) {
            case Look look -> ask(look.isSoon());
            case Called called -> {
                if (!called.by().hasLeft() && callers.add(called.by().who().hostPort())) {
                    ask(false);
                }
            }
            case Listened listened -> {
                isListening = false;
                ask(false);
            }
            case RollCalled done -> ask(false);
        }
        return Behaviors.same();
    }

    /** @param anew whether to ask the same nodes again, which Pekko does after {@code seed-node-timeout} only */
    private void ask(boolean anew) {
        List<Address> order = order();
        if (isListening && order.equals(List.of(own))) {
            return;
        }
        if (!rollCall.isDone() && order.size() > 1) {
            order = order.stream().filter(node -> !node.equals(own)).toList();
        }
        // Whoever is to begin a cluster if nobody answers would have to wait for that from the start.
        if (!order.equals(asked) || (anew && !begins(order))) {
            asked = order;
            Cluster.get(system).manager().tell(new JoinSeedNodes(order));
            onAsked.accept(order.stream().map(Address::toString).collect(Collectors.toSet()));
        }
    }

    private List<Address> order() {
        String self = Membership.hostPort(own);
        List<String> found = Stream.concat(
                        told.stream().flatMap(seed -> SeedNames.addresses(seed, self)), callers.stream())
                .toList();
        int waits = (int) ((System.nanoTime() - sinceNanos) / PATIENCE.toNanos());
        return seeds.order(self, found, waits).stream()
                .map(seed -> AddressFromURIString.parse("pekko://" + system.name() + "@" + seed))
                .toList();
    }

    private boolean begins(List<Address> order) {
        return order.getFirst().equals(own);
    }
}

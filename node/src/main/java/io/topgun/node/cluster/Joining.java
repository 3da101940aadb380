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

    /** By when a first seed has begun though another one hangs: before {@link #PATIENCE} has one do so that started with it. */
    private static final Duration BEGUN = PATIENCE.minusSeconds(5);

    /** The neighbours of a node that was here call every 2 s; the rest is for machines that are busy. */
    static final Duration LISTEN = Duration.ofSeconds(5);

    private sealed interface Command {}

    private record Look(boolean isSoon) implements Command {}

    private record Called(Islands.Sighting by) implements Command {}

    private record Listened() implements Command {}

    private record Heard() implements Command {}

    private final ActorSystem<?> system;
    private final List<String> told;
    private final Seeds seeds;
    private final Consumer<Set<String>> onAsked;
    private final long sinceNanos = System.nanoTime();
    private final Set<String> callers = new LinkedHashSet<>();
    private final CompletableFuture<Boolean> heard = new CompletableFuture<>();
    private List<Address> asked = List.of();
    private boolean hasCalled;
    private boolean isListening;

    private Joining(
            ActorSystem<?> system, List<String> told, Seeds seeds, boolean mayBeMissed, Consumer<Set<String>> onAsked) {
        this.system = system;
        this.told = told;
        this.seeds = seeds;
        this.isListening = mayBeMissed;
        this.onAsked = onAsked;
    }

    /**
     * Asks the seeds that a node was told of.
     *
     * @param mayBeMissed whether a cluster may know this address, of which the disk tells nothing: with nobody to ask it listens before it
     *     begins one, in which it would show empty maps and give locks that others hold
     * @param onAsked told whom it asks, or may yet, whenever that changes: should this node begin a cluster, they may be in another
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
        context.pipeToSelf(heard, (done, failure) -> new Heard());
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
            case Heard done -> ask(false);
        }
        return Behaviors.same();
    }

    /** @param anew whether to ask the same nodes again, which Pekko does after {@code seed-node-timeout} only */
    private void ask(boolean anew) {
        Address own = Cluster.get(system).selfMember().address();
        String self = Membership.hostPort(own);
        List<String> found = Stream.concat(
                        told.stream().flatMap(seed -> SeedNames.addresses(seed, self)), callers.stream())
                .toList();
        Duration waited = Duration.ofNanos(System.nanoTime() - sinceNanos);
        int waits = (int) waited.dividedBy(PATIENCE);
        List<Address> all = addresses(seeds.order(self, found, waits));
        // Who answers first is joined, and a seed in the cluster that this node has left may be the nearest each time.
        List<Address> greater = addresses(seeds.greater(self));
        List<Address> order = greater.isEmpty() || waited.compareTo(LISTEN) >= 0 ? all : greater;
        if (isListening && order.equals(List.of(own))) {
            return;
        }
        List<Address> others = order.subList(1, order.size());
        if (order.getFirst().equals(own) && !others.isEmpty() && !mayBeginWithout(others, waited)) {
            order = others;
        }
        // Whoever is to begin a cluster if nobody answers would have to wait for that from the start.
        boolean begins = order.getFirst().equals(own);
        if (!order.equals(asked) || (anew && !begins)) {
            asked = order;
            Cluster.get(system).manager().tell(new JoinSeedNodes(order));
            onAsked.accept(all.stream().map(Address::toString).collect(Collectors.toSet()));
        }
    }

    private List<Address> addresses(List<String> hostPorts) {
        return hostPorts.stream()
                .map(seed -> AddressFromURIString.parse("pekko://" + system.name() + "@" + seed))
                .toList();
    }

    /** Not while one of them runs and has not answered yet, as it may be in a cluster. They are called once, as soon as it matters. */
    private boolean mayBeginWithout(List<Address> others, Duration waited) {
        Duration left =
                BEGUN.minus(waited).minus(system.settings().config().getDuration("pekko.cluster.seed-node-timeout"));
        if (!hasCalled && left.isPositive()) {
            hasCalled = true;
            SlowSeeds.whenHeard(system, others, left).whenComplete((done, failure) -> heard.complete(true));
        }
        return !hasCalled || heard.isDone();
    }
}

package io.topgun.node.placement;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.DistributedDirectory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.ReplicasChecker;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReplicaPorts;
import io.topgun.node.partition.ReplicaSettings;
import io.topgun.node.partition.StoredPartitions;
import io.topgun.node.settings.ClusterSettings;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Has every replica slot running: sharding starts an entity only when it is sent something. Every node has a keeper, so that each knows
 * who has been away since when; that of the first node acts.
 */
public final class SlotKeeper extends AbstractBehavior<SlotKeeper.Command> {
    private static final Duration EVERY = Duration.ofMillis(250);
    /** All nodes ask the oldest one, about what hardly ever happens. */
    private static final Duration REGISTRATIONS_EVERY = Duration.ofSeconds(10);

    /** What a keeper is told. */
    public sealed interface Command {}

    private record Tick() implements Command {}

    private record CheckRegistrations() implements Command {}

    /** The node stops, and its regions have begun to hand off what they have. */
    private record HandsOff() implements Command {}

    private record Answered(Placed placed) implements Command {}

    /** A slot runs here. */
    private record Runs(Slot slot, ActorRef<PartitionReplica.Command> replica) implements Command {}

    private record Ended(Slot slot, ActorRef<PartitionReplica.Command> replica) implements Command {}

    private final DistributedDirectory directory;
    private final Stripes stripes;
    private final SlotRegions regions;
    private final Vacancies vacancies;
    private final Leftovers leftovers;
    private final Cluster cluster;
    private final AskedSlots asked = new AskedSlots();
    private final Map<Slot, ActorRef<PartitionReplica.Command>> running = new HashMap<>();
    private Set<NodeId> leavers = Set.of();
    private boolean isAsking;
    private boolean isHandingOff;

    /**
     * A keeper, which starts this node's shard regions of replicas.
     *
     * @param vacancies that nobody else looks for
     */
    public static Behavior<Command> create(
            ClusterSettings settings,
            ReplicaSettings replicaSettings,
            ReplicaPorts ports,
            DistributedDirectory directory,
            Vacancies vacancies) {
        ports.directory().listen(ports.replicas()::siblingsChanged);
        Leftovers leftovers = new Leftovers(settings.replicas(), settings.keepMoved(), ports.replicas()::takeSoleHeirs);
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new Tick(), Duration.ZERO, EVERY);
            timers.startTimerWithFixedDelay(new CheckRegistrations(), REGISTRATIONS_EVERY);
            Function<Slot, Behavior<PartitionReplica.Command>> replica = slot -> Behaviors.setup(own -> {
                leftovers.begins(slot.partition());
                context.getSelf().tell(new Runs(slot, own.getSelf()));
                return PartitionReplica.create(slot.partition(), replicaSettings, ports);
            });
            return new SlotKeeper(context, settings.replicas(), vacancies, leftovers, directory, replica);
        }));
    }

    private SlotKeeper(
            ActorContext<Command> context,
            int replicas,
            Vacancies vacancies,
            Leftovers leftovers,
            DistributedDirectory directory,
            Function<Slot, Behavior<PartitionReplica.Command>> replica) {
        super(context);
        this.directory = directory;
        this.vacancies = vacancies;
        this.leftovers = leftovers;
        this.cluster = Cluster.get(context.getSystem());
        this.stripes =
                new Stripes(context.getSystem().settings().config().getInt(ReplicasChecker.STRIPES), directory::moving);
        Address address = cluster.selfMember().address();
        this.regions = new SlotRegions(
                context.getSystem(),
                stripes,
                stripe -> new SlotAllocation(address, stripe, replicas, directory::view, vacancies),
                replica);
        ActorRef<Command> self = context.getSelf();
        CoordinatedShutdown.get(context.getSystem())
                .addTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion(), "hands-off", () -> {
                    self.tell(new HandsOff());
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder().onMessage(Command.class, this::onCommand).build();
    }

    private Behavior<Command> onCommand(Command command) {
        switch (command) {
            case Tick tick -> onTick();
            case CheckRegistrations check -> {
                if (!isHandingOff) {
                    regions.stayRegistered();
                }
            }
            case HandsOff handsOff -> isHandingOff = true;
            case Answered(Placed placed) -> {
                isAsking = false;
                startMissing(placed);
            }
            case Runs runs -> {
                running.put(runs.slot(), runs.replica());
                getContext().watchWith(runs.replica(), new Ended(runs.slot(), runs.replica()));
                directory.host(runs.slot().partition(), runs.slot().replica());
            }
            case Ended ended -> {
                leftovers.ended(ended.slot().partition(), directory.view());
                // It may run here again already.
                if (running.remove(ended.slot(), ended.replica())) {
                    directory.vacate(ended.slot().partition());
                }
            }
        }
        return this;
    }

    private void clear(int partition) {
        if (StoredPartitions.clear(getContext().getSystem(), partition)) {
            directory.report(partition, ReplicaState.ABSENT);
        }
    }

    private void onTick() {
        if (isHandingOff && running.isEmpty()) {
            // They would wait for homes of the slots that were asked for here, and there may be none any more.
            regions.stop();
        }
        ClusterView view = directory.view();
        long nowMs = NodeClock.awakeMs();
        confirm(view.leavers());
        vacancies.observe(view, nowMs);
        leftovers.recall(view, partition -> directory.report(partition, ReplicaState.STORED));
        leftovers.tidy(view, nowMs, this::clear);
        boolean isMissing = !vacancies
                .missing(view, partition -> node -> true, directory::slot)
                .isEmpty();
        if (isMissing && !isAsking && isActing(view)) {
            askWhatIsPlaced();
        }
    }

    /** A coordinator on this node may just be moving a replica by an older view, on which who leaves would count. */
    private void confirm(Set<NodeId> leaving) {
        if (!leaving.equals(leavers)) {
            leavers = leaving;
            stripes.afterDecision(() -> directory.knowsLeavers(leaving));
        }
    }

    private boolean isActing(ClusterView view) {
        return cluster.selfMember().status().equals(MemberStatus.up())
                && acting(view).filter(node -> node.id().equals(view.self())).isPresent();
    }

    /**
     * Of all keepers one acts, that of the first node that stays; rather one that has run before, as one with an empty disk keeps
     * no places for those who are away, and is not told who had what by nodes of an earlier version. Among these rather one
     * that does not lag, as it has to hear the coordinators in time.
     */
    static Optional<NodeInfo> acting(ClusterView view) {
        return view.nodes().stream()
                .filter(node -> node.isReachable() && !node.isLeaving())
                .min(Comparator.comparing((NodeInfo node) -> node.incarnation() <= 1)
                        .thenComparing(NodeInfo::lags)
                        .thenComparing(NodeInfo::id));
    }

    /** A node that sharding has not heard of is no home, and a slot may be placed although nobody has told that it runs. */
    private void askWhatIsPlaced() {
        isAsking = true;
        getContext().pipeToSelf(regions.placed(directory::view), (placed, never) -> new Answered(placed));
    }

    /** What was sent to a slot may have been lost behind its placement, and with it the start of its replica. */
    private void startEmpty(Placed placed, ClusterView view) {
        Set<String> staying = new HashSet<>();
        for (NodeInfo node : view.nodes()) {
            if (!node.isLeaving()) {
                staying.add(node.id().address());
            }
        }
        placed.empty().forEach((slot, address) -> {
            if (staying.contains(address) && vacancies.isWanted(slot.partition(), view, true)) {
                regions.start(slot);
            }
        });
    }

    private void startMissing(Placed placed) {
        ClusterView view = directory.view();
        long nowMs = NodeClock.awakeMs();
        vacancies.observe(view, nowMs);
        startEmpty(placed, view); // first: with what is placed their partitions lack nothing
        List<Slot> missing = vacancies.missing(
                view,
                placed::openTo,
                (node, partition) -> Math.max(directory.slot(node, partition), placed.slot(node, partition)));
        asked.next(missing, placed, nowMs).forEach(regions::start);
    }
}

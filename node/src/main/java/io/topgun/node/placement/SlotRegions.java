package io.topgun.node.placement;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.partition.PartitionReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$BeginHandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.ShardRegion.ShardRegionStats;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.JavaDurationConverters;
import scala.collection.immutable.HashMap;
import scala.collection.immutable.HashSet;

/** The shard regions of this node, one for each stripe, as if they were one. */
final class SlotRegions {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    private static final ShardRegionStats NO_SLOTS = new ShardRegionStats(new HashMap<>(), new HashSet<>());

    private final ActorSystem<?> system;
    private final List<ActorRef> regions = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();

    /** Starts them; each stripe is a type of entity, as that is what has a coordinator. */
    SlotRegions(
            ActorSystem<?> system,
            Stripes stripes,
            Function<Stripes.Stripe, AbstractShardAllocationStrategy> allocation,
            Function<Slot, Behavior<PartitionReplica.Command>> replica) {
        this.system = system;
        ClusterShardingSettings settings =
                ClusterShardingSettings.create(system).withNoPassivationStrategy();
        for (int number = 0; number < stripes.count(); number++) {
            var key = EntityTypeKey.create(PartitionReplica.Command.class, "stripe-" + number);
            var entity = Entity.of(key, slot -> replica.apply(Slot.of(slot.getEntityId())))
                    .withMessageExtractor(new SlotExtractor())
                    .withAllocationStrategy(
                            new StuckMoves(system, key.name(), allocation.apply(stripes.stripe(number))))
                    .withStopMessage(new PartitionReplica.Stop())
                    .withSettings(settings);
            ActorRef region = Adapter.toClassic(ClusterSharding.get(system).init(entity));
            regions.add(region);
            registrations.add(new Registration(system, key.name(), region));
        }
    }

    /** To be done now and then; see {@link Registration}. */
    void stayRegistered() {
        registrations.forEach(Registration::renewIfDropped);
    }

    /** Has a slot placed if it is not, and its replica started there. */
    void start(Slot slot) {
        ActorRef region = regions.get(Stripes.of(slot.partition(), regions.size()));
        // So it asks for the home anew: it may have missed the end of a node, as a coordinator may (Registration).
        region.tell(new ShardCoordinator$Internal$BeginHandOff(slot.id()), ActorRef.noSender());
        region.tell(new ShardingEnvelope<>(slot.id(), new PartitionReplica.Start()), ActorRef.noSender());
    }

    /** What is placed on all nodes, as far as that is told in time; it does not fail. */
    CompletionStage<Placed> placed(Supplier<ClusterView> view) {
        return all(regions.stream().map(region -> placed(region, view)).toList())
                .thenApply(Placed::of);
    }

    /** The coordinator tells of all regions or of none, and the link to one may be seconds behind for hours. */
    private CompletableFuture<Map<Address, ShardRegionStats>> placed(ActorRef region, Supplier<ClusterView> view) {
        var question = new ShardRegion.GetClusterShardingStats(JavaDurationConverters.asFiniteDuration(ANSWER_TIMEOUT));
        return Patterns.ask(region, question, ANSWER_TIMEOUT.multipliedBy(2))
                .toCompletableFuture()
                .thenApply(answer -> ((ShardRegion.ClusterShardingStats) answer).getRegions())
                .thenCompose(
                        told -> told.isEmpty() && view.get().nodes().stream().allMatch(NodeInfo::isReachable)
                                ? askEach(region, view)
                                : CompletableFuture.completedFuture(told))
                .exceptionally(silent -> Map.of());
    }

    private CompletableFuture<Map<Address, ShardRegionStats>> askEach(ActorRef region, Supplier<ClusterView> view) {
        return Patterns.ask(region, ShardRegion.getCurrentRegionsInstance(), ANSWER_TIMEOUT)
                .toCompletableFuture()
                .thenApply(answer -> ((ShardRegion.CurrentRegions) answer).getRegions())
                .thenCompose(nodes ->
                        all(nodes.stream().map(node -> ask(node, region, view)).toList()))
                .thenApply(told -> told.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    /** One that is only slow seems to have no slots; it fails for one that may be about to be given up, which might be made a home. */
    CompletableFuture<Map.Entry<Address, ShardRegionStats>> ask(
            Address node, ActorRef ownRegion, Supplier<ClusterView> view) {
        Optional<NodeId> asked = reachableAt(node, view.get());
        ActorSelection region =
                system.classicSystem().actorSelection(ownRegion.path().toStringWithAddress(node));
        return Patterns.ask(region, ShardRegion.getRegionStatsInstance(), ANSWER_TIMEOUT)
                .toCompletableFuture()
                .exceptionallyCompose(late -> asked.isPresent() && asked.equals(reachableAt(node, view.get()))
                        ? CompletableFuture.completedFuture(NO_SLOTS)
                        : CompletableFuture.failedFuture(late))
                .thenApply(stats -> Map.entry(node, (ShardRegionStats) stats));
    }

    private static Optional<NodeId> reachableAt(Address address, ClusterView view) {
        return view.nodes().stream()
                .filter(node -> node.isReachable() && node.id().address().equals(address.toString()))
                .map(NodeInfo::id)
                .findAny();
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> answers) {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    /** Ends them, whatever they wait for. */
    void stop() {
        regions.forEach(region -> region.tell(PoisonPill.getInstance(), ActorRef.noSender()));
    }
}

package io.topgun.node.placement;

import io.topgun.node.partition.PartitionReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.JavaDurationConverters;

/** The shard regions of this node, one for each stripe, as if they were one. */
final class SlotRegions {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    private final List<ActorRef> regions = new ArrayList<>();

    /** Starts them; each stripe is a type of entity, as that is what has a coordinator. */
    SlotRegions(
            ActorSystem<?> system,
            Stripes stripes,
            Function<Stripes.Stripe, AbstractShardAllocationStrategy> allocation,
            Function<Slot, Behavior<PartitionReplica.Command>> replica) {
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
            regions.add(Adapter.toClassic(ClusterSharding.get(system).init(entity)));
        }
    }

    /** Has a slot placed if it is not, and its replica started there. */
    void start(Slot slot) {
        regions.get(Stripes.of(slot.partition(), regions.size()))
                .tell(new ShardingEnvelope<>(slot.id(), new PartitionReplica.Start()), ActorRef.noSender());
    }

    /** What is placed on all nodes, as far as that is told in time; it does not fail. */
    CompletionStage<Placed> placed() {
        var answers = regions.stream().map(SlotRegions::ask).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        Placed.of(answers.stream().map(CompletableFuture::join).toList()));
    }

    private static CompletableFuture<Map<Address, ShardRegion.ShardRegionStats>> ask(ActorRef region) {
        var question = new ShardRegion.GetClusterShardingStats(JavaDurationConverters.asFiniteDuration(ANSWER_TIMEOUT));
        return Patterns.ask(region, question, ANSWER_TIMEOUT.multipliedBy(2))
                .toCompletableFuture()
                .handle((answer, failure) ->
                        answer instanceof ShardRegion.ClusterShardingStats stats ? stats.getRegions() : Map.of());
    }

    /** Ends them, whatever they wait for. */
    void stop() {
        regions.forEach(region -> region.tell(PoisonPill.getInstance(), ActorRef.noSender()));
    }
}

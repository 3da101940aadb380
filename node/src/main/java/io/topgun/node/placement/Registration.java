package io.topgun.node.placement;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$BeginHandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$HandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$RegionStopped;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$Register;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.ShardRegion.ShardRegionStats;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * That the coordinator of a stripe knows the regions that run, and no others.
 *
 * <p>Pekko 1.7 leaves that to the {@code ClusterRemoteWatcher}, which goes by addresses and hears of members a little earlier or later than the
 * coordinator. Where a node is back within that time, it may tell that the new region has ended, or never that the earlier one has. Nothing
 * is logged, and that node gets no slot until the coordinator moves.
 */
final class Registration {
    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final String entityType;
    private final ActorRef region;

    Registration(ActorSystem<?> system, String entityType, ActorRef region) {
        this.system = system;
        this.entityType = entityType;
        this.region = region;
    }

    /** Where regions share an address, tells their coordinator that all have ended but the one that answers there. */
    static void dropEnded(ActorSystem<?> system, Set<ActorRef> known, ActorSelection coordinator) {
        known.stream().collect(Collectors.groupingBy(ActorRef::path)).forEach((path, runs) -> {
            if (runs.size() > 1) {
                // "Not found" would prove nothing: remoting also says that of a question that it could not send.
                system.classicSystem()
                        .actorSelection(path)
                        .resolveOne(ANSWER_TIMEOUT)
                        .thenAccept(running -> runs.stream()
                                .filter(run -> !run.equals(running))
                                .forEach(run -> drop(run, coordinator)));
            }
        });
    }

    private static void drop(ActorRef ended, ActorSelection coordinator) {
        LOG.warn("A coordinator has missed the end of {}, and is told now", ended.path());
        coordinator.tell(new ShardCoordinator$Internal$RegionStopped(ended), ActorRef.noSender());
    }

    /** Takes the next step if the region may be dropped; fails if an answer does not come. One that has no coordinator yet tells of no nodes. */
    CompletionStage<Void> renewIfDropped() {
        return Patterns.ask(region, ShardRegion.getCurrentRegionsInstance(), ANSWER_TIMEOUT)
                .thenApply(answer -> ((ShardRegion.CurrentRegions) answer).getRegions())
                .thenCompose(known -> known.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : Patterns.ask(region, ShardRegion.getRegionStatsInstance(), ANSWER_TIMEOUT)
                                .thenAccept(own -> renew((ShardRegionStats) own, known.contains(system.address()))));
    }

    /**
     * The slots that it had been given go first: the coordinator would never move them, and might put a sibling beside them. Without any it
     * registers in each case, as its address may be known by its earlier run alone.
     */
    private void renew(ShardRegionStats own, boolean isAddressKnown) {
        List<String> slots = Stream.concat(own.getStats().keySet().stream(), own.getFailed().stream())
                .toList();
        if (!isAddressKnown) {
            String step = slots.isEmpty() ? "registers again" : "stops its replicas of that stripe";
            LOG.warn("The coordinator of {} has dropped this node, which {}", entityType, step);
            slots.forEach(this::handOff);
        }
        if (slots.isEmpty()) {
            StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
                    .min(Member.ageOrdering())
                    .ifPresent(this::registerAt);
        }
    }

    private void registerAt(Member oldest) {
        system.classicSystem()
                .actorSelection(oldest.address() + StuckMoves.coordinator(entityType))
                .tell(new ShardCoordinator$Internal$Register(region), region);
    }

    private void handOff(String slot) {
        region.tell(new ShardCoordinator$Internal$BeginHandOff(slot), ActorRef.noSender());
        region.tell(new ShardCoordinator$Internal$HandOff(slot), ActorRef.noSender());
    }
}

package io.topgun.node.placement;

import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardStopped;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * A strategy that decides as another one does, and ends the moves of slots whose node is gone.
 *
 * <p>Where a region ends before all have acknowledged that one of its shards is to move, the {@code RebalanceWorker} of Pekko 1.7 asks it
 * to hand that off all the same, and waits for all of {@code handoff-timeout}. Until then the slot can have no other home. So the workers
 * are told what the region would have answered.
 */
final class OrphanedMoves extends AbstractShardAllocationStrategy {
    private final AbstractShardAllocationStrategy strategy;
    /** Children of the coordinator, which runs on this node if it asks this strategy. Each heeds the name of its own shard only. */
    private final ActorSelection workers;

    OrphanedMoves(ActorSystem<?> system, String entityType, AbstractShardAllocationStrategy strategy) {
        this.strategy = strategy;
        this.workers = system.classicSystem().actorSelection(coordinator(entityType) + "/*");
    }

    static String coordinator(String entityType) {
        return "/system/sharding/" + entityType + "Coordinator/singleton/coordinator";
    }

    @Override
    public Future<ActorRef> allocateShard(
            ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> current) {
        return strategy.allocateShard(requester, shardId, current);
    }

    @Override
    public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
        for (String slot : inProgress) {
            if (current.values().stream().noneMatch(slots -> slots.contains(slot))) {
                workers.tell(new ShardCoordinator$Internal$ShardStopped(slot), ActorRef.noSender());
            }
        }
        return strategy.rebalance(current, inProgress);
    }
}

package io.topgun.node.placement;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$BeginHandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardStopped;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import org.apache.pekko.pattern.Patterns;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * A strategy that decides as another one does, and helps moves on for which the {@code RebalanceWorker} of Pekko 1.7 would wait all of
 * {@code handoff-timeout}. Until then their slots can have no other home, and a node that leaves is not rid of them.
 *
 * <p>Where a region ends before all have acknowledged that one of its shards is to move, it is asked to hand that off all the same: the
 * workers are told what it would have answered. And the regions are asked for that acknowledgement once only, so that a connection which
 * breaks may take all moves with it: they are asked again.
 */
final class StuckMoves extends AbstractShardAllocationStrategy {
    /** Of {@code rebalance-interval}. */
    private static final int ASK_EVERY_ROUNDS = 4;

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private final AbstractShardAllocationStrategy strategy;
    /** Children of the coordinator, which runs on this node if it asks this strategy. Each heeds the name of its own shard only. */
    private final ActorSelection workers;

    private final Map<String, Integer> roundsMoving = new HashMap<>();

    StuckMoves(ActorSystem<?> system, String entityType, AbstractShardAllocationStrategy strategy) {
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
        roundsMoving.keySet().retainAll(inProgress);
        for (String slot : inProgress) {
            if (current.values().stream().noneMatch(slots -> slots.contains(slot))) {
                workers.tell(new ShardCoordinator$Internal$ShardStopped(slot), ActorRef.noSender());
            }
            if (roundsMoving.merge(slot, 1, Integer::sum) % ASK_EVERY_ROUNDS == 0) {
                current.keySet().forEach(region -> askAgain(region, slot));
            }
        }
        return strategy.rebalance(current, inProgress);
    }

    /** A region only forgets where the slot is. This is the coordinator's turn, so it is told the next home behind that. */
    private void askAgain(ActorRef region, String slot) {
        Patterns.ask(region, new ShardCoordinator$Internal$BeginHandOff(slot), ANSWER_TIMEOUT)
                .thenAccept(acknowledgement -> workers.tell(acknowledgement, region));
    }
}

package io.topgun.node.placement;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$BeginHandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$HandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardStarted;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardStopped;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import org.apache.pekko.pattern.Patterns;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/**
 * A strategy that decides as another one does, and helps moves on for which the {@code RebalanceWorker} of Pekko 1.7 would wait all of
 * {@code handoff-timeout}. Until then their slots can have no other home, and a node that leaves is not rid of them.
 *
 * <p>A worker tells all regions that a slot is to move, and then its owner to hand it off. It says each once only, though a connection
 * may lose that or the answer, and it waits for an owner that has ended in between. So its steps are taken once more here.
 */
final class StuckMoves extends AbstractShardAllocationStrategy {
    /** Of {@code rebalance-interval}. */
    private static final int ASK_EVERY_ROUNDS = 4;

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final AbstractShardAllocationStrategy strategy;
    /** It runs on this node if it asks this strategy. */
    private final ActorSelection coordinator;
    /** Its children. Each heeds the name of its own shard only. */
    private final ActorSelection workers;

    private final Map<String, Move> moves = new HashMap<>();

    StuckMoves(ActorSystem<?> system, String entityType, AbstractShardAllocationStrategy strategy) {
        this.system = system;
        this.strategy = strategy;
        this.coordinator = system.classicSystem().actorSelection(coordinator(entityType));
        this.workers = system.classicSystem().actorSelection(coordinator(entityType) + "/*");
    }

    static String coordinator(String entityType) {
        return "/system/sharding/" + entityType + "Coordinator/singleton/coordinator";
    }

    @Override
    public Future<ActorRef> allocateShard(ActorRef requester, String id, Map<ActorRef, IndexedSeq<String>> current) {
        moves.remove(id); // its next one may begin before the next round
        return strategy.allocateShard(requester, id, current);
    }

    @Override
    public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
        Registration.dropEnded(system, current.keySet(), coordinator); // no other hook is told of them
        moves.keySet().retainAll(inProgress);
        inProgress.forEach(slot -> moves.computeIfAbsent(slot, Move::new).round(current));
        return strategy.rebalance(current, inProgress).map(this::tellStarted, ExecutionContext.parasitic$.MODULE$);
    }

    /** Where that was lost, the owner would be told again to host the slot, and take it for its own behind the move. */
    private Set<String> tellStarted(Set<String> slots) {
        slots.forEach(slot -> coordinator.tell(new ShardCoordinator$Internal$ShardStarted(slot), ActorRef.noSender()));
        return slots;
    }

    /**
     * What could end a move is said in the coordinator's turn, never when an answer comes: so it is in front of the slot's next home, and
     * is not taken for a step of its next move.
     */
    private final class Move {
        private final String slot;
        private final Set<ActorRef> acknowledged = ConcurrentHashMap.newKeySet();
        private volatile boolean hasStopped;
        private int rounds;

        Move(String slot) {
            this.slot = slot;
        }

        void round(Map<ActorRef, IndexedSeq<String>> current) {
            Optional<ActorRef> owner = current.entrySet().stream()
                    .filter(region -> region.getValue().contains(slot))
                    .map(Map.Entry::getKey)
                    .findAny();
            if (owner.isEmpty() || hasStopped) {
                workers.tell(new ShardCoordinator$Internal$ShardStopped(slot), ActorRef.noSender());
            }
            rounds++;
            if (rounds % ASK_EVERY_ROUNDS == 0) {
                current.keySet().stream()
                        .filter(region -> !acknowledged.contains(region))
                        .forEach(this::beginHandOff);
            } else if (rounds % ASK_EVERY_ROUNDS == 1 && acknowledged.containsAll(current.keySet())) {
                owner.ifPresent(this::handOff);
            }
        }

        /** A region only forgets where the slot is. */
        private void beginHandOff(ActorRef region) {
            Patterns.ask(region, new ShardCoordinator$Internal$BeginHandOff(slot), ANSWER_TIMEOUT)
                    .thenAccept(acknowledgement -> {
                        workers.tell(acknowledgement, region);
                        acknowledged.add(region);
                    });
        }

        /** An owner that is at it already does not answer, and one that is done does at once. */
        private void handOff(ActorRef owner) {
            Patterns.ask(owner, new ShardCoordinator$Internal$HandOff(slot), ANSWER_TIMEOUT)
                    .thenRun(() -> hasStopped = true);
        }
    }
}

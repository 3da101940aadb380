package io.topgun.node.placement;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Room;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.sharding.ShardCoordinator;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.dispatch.Futures;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/** Tells the shard coordinator of a stripe what {@link Placement} decides; a shard is a slot, a shard region a node. */
final class SlotAllocation extends ShardCoordinator.AbstractShardAllocationStrategy {
    /** Partitions of all stripes that lack a replica at a time, for one is on its way: each reads the state from a sibling. */
    private static final int MOVES_MAX = 64;

    /** Those of which sharding tells again and again. */
    private static final Map<String, Slot> SLOTS = new ConcurrentHashMap<>();

    private final Address self;
    private final Stripes.Stripe stripe;
    private final int replicationFactor;
    private final Supplier<ClusterView> view;
    private final Demand demand;
    /** Where the slots that were taken from a node are to go. */
    private final Map<Slot, String> planned = new HashMap<>();
    /** The slots that were being handed off at the last look. */
    private Set<Slot> underWay = Set.of();

    /**
     * A strategy.
     *
     * @param self this node's address, which its own region's reference does not have
     * @param replicationFactor replicas of each partition, where there are as many nodes
     */
    SlotAllocation(
            Address self, Stripes.Stripe stripe, int replicationFactor, Supplier<ClusterView> view, Demand demand) {
        this.self = self;
        this.stripe = stripe;
        this.replicationFactor = replicationFactor;
        this.view = view;
        this.demand = demand;
    }

    @Override
    public Future<ActorRef> allocateShard(
            ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> current) {
        return stripe.inTurn(() -> allocate(requester, Slot.of(shardId), current));
    }

    private Future<ActorRef> allocate(ActorRef requester, Slot slot, Map<ActorRef, IndexedSeq<String>> current) {
        Optional<String> target = Optional.ofNullable(planned.remove(slot));
        ClusterView now = view.get();
        // What was asked for on behalf of a node that has left since is asked for ten times a second, until one comes.
        if (now.nodes().stream()
                .allMatch(node ->
                        node.isLeaving() || node.replicas().of(slot.partition()).isRunning())) {
            return noHome();
        }
        Map<String, Set<Slot>> held = held(current, now);
        Placement placement = placement(now, Room.of(now), node -> false);
        Optional<String> plan = target.filter(node -> held.containsKey(node) && placement.mayHold(slot, node, held));
        // The coordinator itself asks for a new home for all that a node had, which may be about to come back.
        if (!demand.isWanted(slot.partition(), now, plan.isPresent() || current.containsKey(requester))) {
            return noHome();
        }
        Optional<String> home = plan.or(() -> placement.home(slot, held, demand.copies(slot.partition(), now)));
        for (ActorRef region : current.keySet()) {
            if (home.filter(node(region)::equals).isPresent()) {
                if (!current.containsKey(requester)) {
                    // No message waits for it, and while slots move the keeper takes seconds to learn that it is empty.
                    region.tell(new ShardRegion.StartEntity(slot.id()), ActorRef.noSender());
                }
                held.computeIfAbsent(node(region), none -> new HashSet<>()).add(slot);
                stripe.holds(afterwards(held, Set.of()));
                return Futures.successful(region);
            }
        }
        startDormant(slot.partition(), current, now);
        return noHome(); // rather than beside a sibling, where one disk would hold two of the copies
    }

    /**
     * A slot that was being handed off when the coordinator changed keeps its place, and has no shard there. The keeper cannot see it, and
     * may ask for another number, of which it is in the way.
     */
    private void startDormant(int partition, Map<ActorRef, IndexedSeq<String>> current, ClusterView now) {
        Set<String> without = addresses(
                now, node -> !node.isLeaving() && !node.replicas().of(partition).isRunning());
        current.forEach((region, ids) -> {
            if (without.contains(node(region))) {
                CollectionConverters.asJava(ids).stream()
                        .map(id -> SLOTS.computeIfAbsent(id, Slot::of))
                        .filter(slot -> slot.partition() == partition && !underWay.contains(slot))
                        .forEach(slot -> region.tell(new ShardRegion.StartEntity(slot.id()), ActorRef.noSender()));
            }
        });
    }

    private Placement placement(ClusterView now, Room room, Predicate<NodeInfo> takesNone) {
        Map<String, Integer> capacities = new HashMap<>();
        now.nodes().forEach(node -> capacities.put(node.id().address(), room.capacity(node)));
        return new Placement(
                replicationFactor,
                stripe::ofOthers,
                node -> capacities.getOrDefault(node, Partitions.COUNT),
                addresses(now, takesNone.or(NodeInfo::lags)),
                addresses(now, NodeInfo::lags));
    }

    private static Set<String> addresses(ClusterView now, Predicate<NodeInfo> such) {
        return now.nodes().stream()
                .filter(such)
                .map(node -> node.id().address())
                .collect(Collectors.toSet());
    }

    /** A failure would be logged each time, an answer that never comes is not: who still wants it asks again. */
    private static Future<ActorRef> noHome() {
        return Futures.<ActorRef>promise().future();
    }

    @Override
    public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
        Set<Slot> going = stripe.inTurn(() -> going(current, inProgress));
        return Futures.successful(going.stream().map(Slot::id).collect(Collectors.toSet()));
    }

    private Set<Slot> going(Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
        Set<Slot> moving = new HashSet<>();
        inProgress.forEach(id -> moving.add(SLOTS.computeIfAbsent(id, Slot::of)));
        ClusterView now = view.get();
        Map<String, Set<Slot>> held = held(current, now);
        BitSet untold = untold(held, now);
        IntPredicate allLive = partition -> !untold.get(partition) && isSettled(now, partition, replicationFactor);
        // One that is handed off lacks a replica some time before sharding is done with it, and counts once.
        Set<Integer> handedOff = moving.stream().map(Slot::partition).collect(Collectors.toSet());
        Room room = Room.of(now);
        // Nothing is on its way for these, and what others have too many of may be in their way.
        Set<Integer> withoutRoom = Set.copyOf(room.lackedBy(replicationFactor));
        int lacking = (int) stripe.partitions()
                .filter(partition -> !allLive.test(partition) && !handedOff.contains(partition))
                .filter(partition -> !withoutRoom.contains(partition))
                .count();
        int movesMax = stripe.knowsOthers() && areHeardOf(held.keySet(), now) ? stripe.partOf(MOVES_MAX) - lacking : 0;
        planned.keySet().removeIf(slot -> !moving.contains(slot) && allLive.test(slot.partition())); // came to nothing
        Map<String, Set<Slot>> then = afterwards(held, moving);
        Placement placement = placement(now, room, node -> isComingBack(node, now));
        Set<Integer> unread =
                slots(then, now, ReplicaState.STORED).map(Slot::partition).collect(Collectors.toSet());
        Set<Slot> ended = slots(then, now, ReplicaState.HANDED_OVER).collect(Collectors.toSet());
        Set<Slot> going = placement.surplus(
                then, moving, partition -> allLive.test(partition) && !unread.contains(partition), ended, movesMax);
        if (going.isEmpty()) {
            IntPredicate isAtRest = partition -> allLive.test(partition) && !isToBeRead(partition, now);
            Map<Slot, String> moves = placement.moves(then, moving, isAtRest, movesMax);
            planned.putAll(moves);
            going = moves.keySet();
        }
        moving.addAll(going);
        underWay = moving;
        stripe.holds(afterwards(held, moving));
        announce(moving, held, untold);
        return going;
    }

    /** Whether it is on the disk of a node that stays. It gets a slot there, and needs no other one that moves there. */
    private static boolean isToBeRead(int partition, ClusterView now) {
        return now.nodes().stream()
                .anyMatch(node -> !node.isLeaving() && node.replicas().of(partition) == ReplicaState.STORED);
    }

    /** Whether a node is about to get slots for what is on its disk. Until then it seems to lack its share, and would end up with two. */
    private boolean isComingBack(NodeInfo node, ClusterView now) {
        return IntStream.range(0, Partitions.COUNT)
                .anyMatch(partition -> node.replicas().of(partition) == ReplicaState.STORED
                        && !isSettled(now, partition, replicationFactor));
    }

    /** The slots whose nodes tell so of their partitions. */
    private static Stream<Slot> slots(Map<String, Set<Slot>> held, ClusterView now, ReplicaState state) {
        return now.nodes().stream()
                .flatMap(node -> held.getOrDefault(node.id().address(), Set.of()).stream()
                        .filter(slot -> node.replicas().of(slot.partition()) == state));
    }

    /** One that only sharding knows makes the shares smaller, and is not among those by which a partition is found to lack a replica. */
    private static boolean areHeardOf(Set<String> nodes, ClusterView now) {
        return addresses(now, node -> true).containsAll(nodes);
    }

    /** A replica is live until it has handed over, and a node that leaves meanwhile would count on it. */
    private void announce(Set<Slot> moving, Map<String, Set<Slot>> held, BitSet untold) {
        Set<Integer> partitions = new HashSet<>();
        untold.stream().forEach(partitions::add);
        held.values()
                .forEach(slots ->
                        slots.stream().filter(moving::contains).forEach(slot -> partitions.add(slot.partition())));
        stripe.moves(partitions);
    }

    /**
     * The partitions that nodes say they run elsewhere than sharding has their slots. News take a moment, in which a replica that has
     * gone still counts as live, and a second one would be moved.
     */
    private BitSet untold(Map<String, Set<Slot>> held, ClusterView now) {
        BitSet untold = new BitSet();
        for (NodeInfo node : now.nodes()) {
            if (!node.isLeaving()) {
                BitSet placed = new BitSet();
                held.getOrDefault(node.id().address(), Set.of()).forEach(slot -> placed.set(slot.partition()));
                stripe.partitions()
                        .filter(partition -> node.replicas().of(partition).isRunning() && !placed.get(partition))
                        .forEach(untold::set);
            }
        }
        return untold;
    }

    /** What the nodes hold once all has arrived that is on its way: by what they hold now they would give too much, and get it back. */
    private Map<String, Set<Slot>> afterwards(Map<String, Set<Slot>> held, Set<Slot> moving) {
        Map<String, Set<Slot>> then = new HashMap<>();
        held.forEach((node, slots) -> then.put(node, new HashSet<>(slots)));
        then.values().forEach(slots -> slots.removeIf(slot -> moving.contains(slot) || planned.containsKey(slot)));
        planned.forEach((slot, node) -> Optional.ofNullable(then.get(node)).ifPresent(slots -> slots.add(slot)));
        return then;
    }

    /** What the nodes hold that stay: one that is about to go takes nothing, and what it has has to be elsewhere first. */
    private Map<String, Set<Slot>> held(Map<ActorRef, IndexedSeq<String>> current, ClusterView now) {
        Map<String, Set<Slot>> held = new HashMap<>();
        current.forEach((region, ids) -> {
            // The region of a node's earlier run may still be among them.
            Set<Slot> slots = held.computeIfAbsent(node(region), none -> new HashSet<>());
            CollectionConverters.asJava(ids).forEach(id -> slots.add(SLOTS.computeIfAbsent(id, Slot::of)));
        });
        now.nodes().stream()
                .filter(NodeInfo::isLeaving)
                .forEach(node -> held.remove(node.id().address()));
        return held;
    }

    private String node(ActorRef region) {
        Address address = region.path().address();
        return (address.hasLocalScope() ? self : address).toString();
    }

    /** Whether a partition has all the replicas it can have on nodes that stay, all of them live, so that one of them may go. */
    static boolean isSettled(ClusterView now, int partition, int replicationFactor) {
        int staying = 0;
        int live = 0;
        for (NodeInfo node : now.nodes()) {
            ReplicaState state = node.replicas().of(partition);
            if (node.isLeaving()) {
                continue;
            }
            if (!node.isReachable() || (state.isRunning() && state != ReplicaState.LIVE)) {
                return false;
            }
            staying++;
            live += state == ReplicaState.LIVE ? 1 : 0;
        }
        return live >= Math.min(replicationFactor, staying);
    }
}

package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.partition.PartitionReplica;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.Leave;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The strategy under real cluster sharding, on several nodes in one process. */
class SlotAllocationTest {
    private static final int FACTOR = 2;
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final List<ActorSystem<Void>> nodes = new ArrayList<>();
    /** Slots that run, by node. */
    private final Map<String, Set<Slot>> running = new ConcurrentHashMap<>();

    private final Set<String> leaving = ConcurrentHashMap.newKeySet();

    private final List<SlotRegions> regions = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(ActorSystem::terminate);
        nodes.forEach(node -> node.getWhenTerminated()
                .toCompletableFuture()
                .orTimeout(60, TimeUnit.SECONDS)
                .join());
    }

    private void start() {
        Config config = ConfigFactory.parseString("""
                pekko.actor.provider = cluster
                pekko.loglevel = WARNING
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                pekko.cluster.jmx.enabled = off
                pekko.cluster.sharding { rebalance-interval = 500ms, retry-interval = 200ms, passivation.strategy = none }
                pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                """).withFallback(ConfigFactory.load());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "slots", config);
        nodes.add(system);
        Cluster cluster = Cluster.get(system);
        cluster.manager()
                .tell(Join.create(Cluster.get(nodes.get(0)).selfMember().address()));
        String name = cluster.selfMember().address().toString();
        running.put(name, ConcurrentHashMap.newKeySet());
        regions.add(new SlotRegions(
                system,
                new Stripes(8, moving -> {}),
                stripe -> new SlotAllocation(
                        cluster.selfMember().address(), stripe, FACTOR, this::view, (partition, now, isAsked) -> true),
                slot -> slot(name, slot)));
    }

    private Behavior<PartitionReplica.Command> slot(String node, Slot slot) {
        running.getOrDefault(node, Set.of()).add(slot);
        return Behaviors.receive(PartitionReplica.Command.class)
                .onMessage(PartitionReplica.Stop.class, stop -> Behaviors.stopped())
                .onSignal(PostStop.class, stopped -> {
                    running.getOrDefault(node, Set.of()).remove(slot);
                    return Behaviors.same();
                })
                .build();
    }

    private ClusterView view() {
        List<NodeInfo> all = new ArrayList<>();
        running.forEach((node, slots) -> {
            Replicas replicas = Replicas.NONE;
            for (Slot slot : slots) {
                replicas = replicas.with(slot.partition(), ReplicaState.LIVE);
            }
            all.add(new NodeInfo(new NodeId(node, 1), 1, 1, "", true, leaving.contains(node), replicas));
        });
        return new ClusterView(all.getFirst().id(), all);
    }

    /** The slots of nodes that stay. */
    private List<Set<Slot>> staying() {
        return running.entrySet().stream()
                .filter(node -> !leaving.contains(node.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Does what the keeper does until all is as wanted: sharding starts an entity only when it is sent something. */
    private void await(String what, BooleanSupplier wanted) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!wanted.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError(what + ": " + sizes());
            }
            for (int partition = 0; partition < Partitions.COUNT; partition++) {
                startMissing(partition);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    /** Asks for no more than there is room for: what has no home is asked for again and again, and all others wait behind it. */
    private void startMissing(int partition) {
        // By one look at each node: a slot that stops between two would be asked for under a third number.
        Set<Slot> there = new HashSet<>(slots(staying(), partition));
        int missing = Math.min(FACTOR, staying().size()) - there.size();
        there.addAll(slots(
                leaving.stream()
                        .map(node -> running.getOrDefault(node, Set.of()))
                        .toList(),
                partition));
        for (int replica = 0; missing > 0; replica++) {
            Slot slot = new Slot(partition, replica);
            if (!there.contains(slot)) {
                regions.get(0).start(slot);
                missing--;
            }
        }
    }

    private static Set<Slot> slots(Collection<Set<Slot>> nodes, int partition) {
        return nodes.stream()
                .flatMap(Set::stream)
                .filter(slot -> slot.partition() == partition)
                .collect(Collectors.toSet());
    }

    private String sizes() {
        StringBuilder sizes = new StringBuilder();
        running.forEach((node, slots) ->
                sizes.append(node).append(' ').append(slots.size()).append("; "));
        return sizes.toString();
    }

    private boolean isEven() {
        List<Set<Slot>> nodes = staying();
        int slots = Partitions.COUNT * Math.min(FACTOR, nodes.size());
        return nodes.stream()
                .allMatch(some ->
                        some.size() >= slots / nodes.size() && some.size() <= Math.ceilDiv(slots, nodes.size()));
    }

    private void checkApart() {
        running.forEach((node, slots) -> assertEquals(
                slots.size(), slots.stream().map(Slot::partition).distinct().count(), "siblings share " + node));
    }

    @Test
    @Tag("slow")
    void shouldKeepSiblingsApartWhenNodesJoinAndLeave() {
        start();
        await("one node has a replica of each", this::isEven);
        start();
        await("two nodes have two of each", this::isEven);
        checkApart();
        start();
        await("a third node takes its share", this::isEven);
        checkApart();
        ActorSystem<Void> leaver = nodes.get(1);
        String name = Cluster.get(leaver).selfMember().address().toString();
        leaving.add(name);
        await("the others take over from one that is about to leave", this::isEven);
        checkApart();
        Cluster.get(leaver)
                .manager()
                .tell(Leave.create(Cluster.get(leaver).selfMember().address()));
        await("it has left", () -> running.getOrDefault(name, Set.of()).isEmpty());
        assertTrue(isEven(), () -> "what it had went to nobody: " + sizes());
    }

    /** As behind a coordinator that ended amid the hand-off of a slot too many: the keeper has forgotten its number. */
    @Test
    @Tag("slow")
    void shouldStartASlotThatHasAPlaceAndNoShardWhenItIsInTheWayOfAnother() {
        start();
        await("one node has a replica of each", this::isEven);
        start();
        await("two nodes have two of each", this::isEven);
        ActorSystem<Void> second = nodes.get(1);
        Set<Slot> there =
                running.getOrDefault(Cluster.get(second).selfMember().address().toString(), Set.of());
        Slot slot = there.iterator().next();
        second.classicSystem()
                .actorSelection("/system/sharding/*/" + URLEncoder.encode(slot.id(), StandardCharsets.UTF_8))
                .tell(PoisonPill.getInstance(), ActorRef.noSender());
        Awaitility.await().atMost(PATIENCE).until(() -> !there.contains(slot));

        regions.getFirst().start(new Slot(slot.partition(), FACTOR));

        Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> there.contains(slot));
    }
}

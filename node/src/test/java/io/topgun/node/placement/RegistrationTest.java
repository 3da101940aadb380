package io.topgun.node.placement;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import io.topgun.node.partition.PartitionReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardCoordinator;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$RegionStopped;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.event.AddressTerminatedTopic;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/** Two real members, of which the first has the coordinator. */
class RegistrationTest {
    private static final Slot SLOT = new Slot(0, 0);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String STRIPE = "stripe-0";
    private static final String SETTINGS = """
            pekko.actor.provider = cluster
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
            pekko.cluster { jmx.enabled = off, gossip-interval = 100ms, leader-actions-interval = 100ms }
            pekko.cluster { retry-unsuccessful-join-after = 500ms, allow-weakly-up-members = off }
            pekko.cluster.sharding { retry-interval = 100ms, rebalance-interval = 1s }
            pekko.cluster { periodic-tasks-initial-delay = 100ms, unreachable-nodes-reaper-interval = 100ms }
            pekko.cluster.failure-detector { heartbeat-interval = 100ms, acceptable-heartbeat-pause = 1s }
            pekko.coordinated-shutdown.run-by-actor-system-terminate = off
            """;

    private final List<Member> members = new ArrayList<>();
    private final List<String> replicas = new CopyOnWriteArrayList<>();
    private final Member first = new Member(0);

    private final class Member {
        final ActorTestKit kit;
        final Cluster cluster;
        final SlotRegions regions;

        Member(int port) {
            kit = ActorTestKit.create("topgun", ConfigFactory.parseString(SETTINGS.formatted(port)));
            cluster = Cluster.get(kit.system());
            regions = new SlotRegions(
                    kit.system(), new Stripes(1, moving -> {}), stripe -> new Elsewhere(), slot -> replica());
            members.add(this);
            cluster.join(members.getFirst().address());
        }

        Address address() {
            return cluster.selfAddress();
        }

        ActorRef region() {
            return ClusterSharding.get(kit.system()).shardRegion(STRIPE);
        }

        ActorRef regionAt(Member other) {
            return other.find(region().path().toStringWithAddress(address()));
        }

        ActorRef find(String path) {
            ActorSelection named = kit.system().classicSystem().actorSelection(path);
            return named.resolveOne(PATIENCE).toCompletableFuture().join();
        }

        Object ask(Object question) {
            return Patterns.ask(region(), question, PATIENCE)
                    .toCompletableFuture()
                    .join();
        }

        /** Those whom its coordinator knows; nobody until it has registered. */
        Set<Address> known() {
            return ((ShardRegion.CurrentRegions) ask(ShardRegion.getCurrentRegionsInstance())).getRegions();
        }

        void awaitKnown(Member... all) {
            Set<Address> wanted = Stream.of(all).map(Member::address).collect(Collectors.toSet());
            await().atMost(PATIENCE).until(this::known, wanted::equals);
        }

        /** Without a word to the others. */
        void kill() {
            var provider =
                    (RemoteActorRefProvider) ((ExtendedActorSystem) kit.system().classicSystem()).provider();
            await().atMost(PATIENCE).until(provider.transport().shutdown()::isCompleted);
            kit.shutdownTestKit();
        }

        void remove(Member lost) {
            cluster.down(lost.address());
            await().atMost(PATIENCE)
                    .until(() -> cluster.state().memberTombstones().nonEmpty());
        }

        void renewUntil(Callable<Boolean> condition) {
            await().atMost(PATIENCE).until(() -> {
                regions.stayRegistered();
                return condition.call();
            });
        }
    }

    /** Gives a slot to the other member, if the coordinator knows one. */
    private static final class Elsewhere extends ShardCoordinator.AbstractShardAllocationStrategy {
        @Override
        public Future<ActorRef> allocateShard(ActorRef asker, String id, Map<ActorRef, IndexedSeq<String>> current) {
            return current.keySet().stream()
                    .filter(region -> region.path().address().hasGlobalScope())
                    .findAny()
                    .map(Futures::successful)
                    .orElseGet(() -> Futures.<ActorRef>promise().future());
        }

        @Override
        public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
            return Futures.successful(Set.of());
        }
    }

    private Behavior<PartitionReplica.Command> replica() {
        return Behaviors.setup(context -> {
            replicas.add("started");
            return Behaviors.receiveMessage(command -> command instanceof PartitionReplica.Stop
                    ? Behaviors.stopped(() -> replicas.add("stopped"))
                    : Behaviors.same());
        });
    }

    @AfterEach
    void end() {
        members.forEach(member -> member.kit.shutdownTestKit());
    }

    @Test
    void shouldBeGivenSlotsThoughItWasTakenForItsEarlierRun() {
        Member earlier = new Member(0);
        earlier.awaitKnown(first, earlier);
        earlier.kit.shutdownTestKit();
        first.remove(earlier);
        first.awaitKnown(first);

        assertIsGivenASlotThoughTakenFor(earlier);
    }

    /** Its address is known then, but not its region. */
    @Test
    void soItIsWhereTheCoordinatorHasMissedTheEndOfThatRun() {
        assertIsGivenASlotThoughTakenFor(endedUnknownTo(StuckMoves.coordinator(STRIPE)));
    }

    private void assertIsGivenASlotThoughTakenFor(Member earlier) {
        ActorRef watcher = first.find("/system/remote-watcher");
        first.cluster.unsubscribe(watcher); // as if it were the last to be told

        Member again = new Member(earlier.address().getPort().orElseThrow());
        await().atMost(PATIENCE).until(() -> !again.known().isEmpty());
        // Whoever watches it is told that it has ended, and the coordinator began before.
        TestProbe<Object> later = first.kit.createTestProbe();
        later.expectTerminated(Adapter.toTyped(again.regionAt(first)), PATIENCE);
        first.cluster.subscribe(watcher, ClusterEvent.MemberEvent.class, ClusterEvent.MemberTombstonesChanged.class);

        again.renewUntil(() -> {
            first.regions.start(SLOT);
            return replicas.equals(List.of("started"));
        });
    }

    @Test
    void shouldGetTheSlotsOfItsEarlierRunThoughTheCoordinatorMissedItsEnd() {
        assertStartsAgainThoughMissedBy(StuckMoves.coordinator(STRIPE));
    }

    @Test
    void shouldGetTheSlotsOfItsEarlierRunThoughWhoStartsThemMissedItsEnd() {
        assertStartsAgainThoughMissedBy(first.region().path().toStringWithoutAddress());
    }

    /** As one that began to watch just behind the news of that address, which the remote watcher takes for told. */
    private Member endedUnknownTo(String watcher) {
        Member earlier = withReplica();
        AddressTerminatedTopic.get(first.kit.system().classicSystem()).unsubscribe(first.find(watcher));
        earlier.kill();
        first.remove(earlier);
        replicas.clear();
        return earlier;
    }

    private void assertStartsAgainThoughMissedBy(String watcher) {
        new Member(endedUnknownTo(watcher).address().getPort().orElseThrow());

        await().atMost(PATIENCE).until(() -> {
            first.regions.start(SLOT);
            return replicas.equals(List.of("started"));
        });
    }

    @Test
    void shouldStopItsReplicasBeforeItRegistersAgain() {
        Member second = withReplica();
        first.find(StuckMoves.coordinator(STRIPE))
                .tell(new ShardCoordinator$Internal$RegionStopped(second.regionAt(first)), ActorRef.noSender());
        second.awaitKnown(first);

        second.renewUntil(() -> second.known().contains(second.address()));

        assertEquals(List.of("started", "stopped"), replicas);
        second.regions.start(SLOT);
        await().atMost(PATIENCE).until(() -> replicas.size() == 3);
    }

    @Test
    void shouldLeaveItsReplicasAloneWhileItIsKnown() {
        Member second = withReplica();
        new Registration(second.kit.system(), STRIPE, second.region())
                .renewIfDropped()
                .toCompletableFuture()
                .join();
        var slots = (ShardRegion.ShardRegionStats) second.ask(ShardRegion.getRegionStatsInstance());
        assertEquals(Map.of(SLOT.id(), 1), slots.getStats());
        assertEquals(List.of("started"), replicas);
    }

    private Member withReplica() {
        Member second = new Member(0);
        second.awaitKnown(first, second);
        first.regions.start(SLOT);
        await().atMost(PATIENCE).until(() -> replicas.equals(List.of("started")));
        return second;
    }
}

package io.topgun.node.placement;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.typesafe.config.ConfigFactory;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.partition.PartitionReplica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.ShardCoordinator;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$BeginHandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$BeginHandOffAck;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$HandOff;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$HostShard;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$Register;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$RegisterAck;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardStopped;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.dispatch.Futures;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/** A real coordinator takes a slot from a region that does not answer, as that of a node which was killed a moment ago. */
class StuckMovesTest {
    private static final Slot SLOT = new Slot(0, 0);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String COORDINATOR = StuckMoves.coordinator("stripe-0");

    @AutoClose("shutdownTestKit")
    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
            pekko.actor.provider = cluster
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            pekko.cluster.jmx.enabled = off
            pekko.cluster.sharding { rebalance-interval = 50ms, retry-interval = 100ms, handoff-timeout = 1h }
            pekko.cluster.sharding.shard-start-timeout = 500ms
            pekko.coordinated-shutdown.run-by-actor-system-terminate = off
            """));

    private final Set<Class<?>> heard = ConcurrentHashMap.newKeySet();
    private volatile boolean isAnswering;
    private volatile boolean hasHandedOff;
    private final ActorRef silent = Adapter.toClassic(kit.spawn(Behaviors.receive((context, message) -> {
        var classic = Adapter.toClassic(context);
        if (isAnswering && message instanceof ShardCoordinator$Internal$BeginHandOff begin) {
            classic.sender().tell(new ShardCoordinator$Internal$BeginHandOffAck(begin.shard()), classic.self());
        } else if (hasHandedOff && message instanceof ShardCoordinator$Internal$HandOff done) {
            classic.sender().tell(new ShardCoordinator$Internal$ShardStopped(done.shard()), classic.self());
        }
        heard.add(message.getClass());
        return Behaviors.same();
    })));
    private final TestProbe<PartitionReplica.Command> replica = kit.createTestProbe();
    private final AtomicInteger placements = new AtomicInteger();
    private final AtomicInteger roundsOnItsWay = new AtomicInteger();
    private final SlotRegions regions = new SlotRegions(
            kit.system(),
            new Stripes(1, moving -> {}),
            stripe -> new ThereAndAway(),
            slot -> Behaviors.monitor(PartitionReplica.Command.class, replica.ref(), Behaviors.ignore()));

    /** Gives the slot to the silent region, and then to the other one. */
    private final class ThereAndAway extends ShardCoordinator.AbstractShardAllocationStrategy {
        @Override
        public Future<ActorRef> allocateShard(
                ActorRef requester, String id, Map<ActorRef, IndexedSeq<String>> current) {
            boolean isFirst = placements.getAndIncrement() == 0;
            return Futures.successful(current.keySet().stream()
                    .filter(region -> region.equals(silent) == isFirst)
                    .findFirst()
                    .orElseThrow());
        }

        @Override
        public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
            roundsOnItsWay.addAndGet(inProgress.size());
            return Futures.successful(placements.get() == 1 ? Set.of(SLOT.id()) : Set.of());
        }
    }

    @BeforeEach
    void beginToMove() {
        Cluster cluster = Cluster.get(kit.system());
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        await().atMost(PATIENCE).until(() -> {
            say(COORDINATOR, new ShardCoordinator$Internal$Register(silent));
            return heard.contains(ShardCoordinator$Internal$RegisterAck.class);
        });
        regions.start(SLOT);
        await().atMost(PATIENCE).until(() -> heard.contains(ShardCoordinator$Internal$BeginHandOff.class));
    }

    private void say(String path, Object message) {
        kit.system().classicSystem().actorSelection(path).tell(message, silent);
    }

    private void awaitHandOff() {
        isAnswering = true;
        await().atMost(PATIENCE).until(() -> heard.contains(ShardCoordinator$Internal$HandOff.class));
    }

    private void awaitRounds(int count) {
        roundsOnItsWay.set(0);
        await().atMost(PATIENCE).until(() -> roundsOnItsWay.get() >= count);
    }

    @Test
    void shouldGiveASlotAnotherHomeWhenItsNodeIsLostAsItBeginsToMove() {
        silent.tell(PoisonPill.getInstance(), ActorRef.noSender());
        await().atMost(PATIENCE).until(() -> placements.get() == 2);
        regions.start(SLOT);
        replica.expectMessage(PATIENCE, new PartitionReplica.Start());
    }

    @Test
    void shouldGoOnWhenTheFirstWordOfTheMoveWasLost() {
        hasHandedOff = true;
        isAnswering = true;
        await().atMost(PATIENCE).until(() -> placements.get() == 2);
    }

    @Test
    void shouldGoOnWhenTheLastWordOfTheMoveWasLost() {
        awaitHandOff();
        hasHandedOff = true;
        await().atMost(PATIENCE).until(() -> placements.get() == 2);
    }

    /** The silent region has the address of the one that answers. */
    @Test
    void shouldTellWhereSlotsCanGoThoughARegionIsSilentUnlessANodeIs() {
        String own = Cluster.get(kit.system()).selfMember().address().toString();
        await().atMost(PATIENCE).until(() -> open(own, true).equals(Set.of(own)));
        assertEquals(Set.of(), open(own, false));
    }

    private Set<String> open(String address, boolean isReachable) {
        return regions.placed(() -> view(address, 1, isReachable))
                .toCompletableFuture()
                .join()
                .open()
                .getFirst();
    }

    private static ClusterView view(String address, long run, boolean isReachable) {
        NodeInfo node = new NodeInfo(new NodeId(address, run), 1, 1, "", isReachable, false, Replicas.NONE);
        return new ClusterView(node.id(), List.of(node));
    }

    @Test
    void shouldDoWithoutAnAnswerOnlyOfANodeThatIsThereAllTheTime() {
        Address own = Cluster.get(kit.system()).selfMember().address();
        ClusterView there = view(own.toString(), 1, true);
        var answers = Stream.of(there, view(own.toString(), 1, false), view(own.toString(), 2, true))
                .map(later -> regions.ask(own, silent, List.of(there, later).iterator()::next))
                .map(answer -> answer.handle((told, failure) -> failure == null))
                .toList();
        assertEquals(
                List.of(true, false, false),
                answers.stream().map(CompletableFuture::join).toList());
    }

    @Test
    void shouldHandNothingOffWhileARegionHasNotAnswered() {
        hasHandedOff = true;
        awaitRounds(20);
        assertFalse(heard.contains(ShardCoordinator$Internal$HandOff.class));
    }

    @Test
    void shouldNotTellARegionToHostWhatItIsToHandOff() {
        awaitRounds(20);
        heard.clear();
        awaitRounds(20);
        assertFalse(heard.contains(ShardCoordinator$Internal$HostShard.class));
    }

    @Test
    void shouldGoOnWaitingWhenItsNodeIsOnlySlowToHandItOff() {
        awaitHandOff();
        awaitRounds(20);
    }
}

package io.topgun.node.partition;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import io.topgun.node.clock.ClockSettings;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.settings.NodeSettings;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.Persistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica on the real store whose journal fails once, as while it hands over; the test is its cluster. */
class FailedHandOverTest implements Directory, Peers {
    private static final int P = 7;
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final NodeInfo A = node("a", 1, Replicas.NONE);
    private static final NodeInfo B = node("b", 2, Replicas.NONE.with(P, ReplicaState.LIVE));
    private static final NodeInfo C = node("c", 3, Replicas.NONE.with(P, ReplicaState.LIVE));

    private final LocalReplicas replicas = new LocalReplicas();
    private final List<PartitionReplica.Command> told = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Submission> late = new CompletableFuture<>();
    private volatile List<NodeInfo> nodes = List.of(A);
    private volatile boolean isArmed;
    private ActorTestKit kit;
    private ActorRef<PartitionReplica.Command> replica;

    private static NodeInfo node(String name, long store, Replicas has) {
        return new NodeInfo(new NodeId(name, 1), store, 1, "", true, false, has);
    }

    @Override
    public ClusterView view() {
        return new ClusterView(A.id(), nodes);
    }

    @Override
    public void listen(Consumer<ClusterView> listener) {}

    /** Writes as a session may, once the replica is known again and before it has read the Stop that it sends itself. */
    @Override
    public void report(int partition, ReplicaState state) {
        if (isArmed && state == ReplicaState.RETURNING) {
            isArmed = false;
            write("late", late);
        }
    }

    @Override
    public void tell(NodeId to, int partition, PartitionReplica.Command command) {
        told.add(command);
    }

    private void write(String key, CompletableFuture<Submission> done) {
        List<Op> ops = List.of(new Op(1, "m", key, Histories.value(999_000, 1)));
        Submission submission = new Submission(1, Level.PERSISTED, done::complete);
        replicas.reachable(P).orElseThrow().inbox().submit(new Apply(ops, Long.MAX_VALUE, submission));
    }

    @BeforeEach
    void start(@TempDir Path dir) {
        NodeSettings settings = NodeSettings.load(Optional.empty(), Map.of("topgun.data-dir", dir.toString()));
        kit = FaultyJournal.kit(settings);
        NodeClock clock = new NodeClock(
                new ClockSettings(Duration.ofSeconds(60), Duration.ofSeconds(60)), () -> 1_000_000, () -> 0);
        replica = kit.spawn(PartitionReplica.create(
                P,
                ReplicaSettings.of(
                        settings.section("replica"), settings.cluster().recoveryTimeout(), settings.limits()),
                new ReplicaPorts(
                        clock,
                        Histories.SIP,
                        replicas,
                        Optional::empty,
                        Incarnations.UNKNOWN,
                        this,
                        this,
                        Level.PERSISTED,
                        new InHand(),
                        new Selections(),
                        change -> {})));
        await().atMost(WAIT).until(() -> replicas.readable(P).isPresent());
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    /** Has B ship its first change, which the journal refuses. */
    private void shipInVain() {
        Persistence.get(kit.system())
                .journalFor(FaultyJournal.PLUGIN, ConfigFactory.empty())
                .tell(FaultyJournal.Fault.REFUSED, Adapter.toClassic(replica));
        byte[] block = BlockCodec.toBytes(List.of(new Entry("m", "of-b", Histories.value(999_000, 2))));
        LogPosition next = new LogPosition(2, 1, Cursor.at(1), true);
        replica.tell(new Replication.Shipment(
                B.id(), LogPosition.START, true, next, false, List.of(block), 0, ReplicaState.LIVE));
    }

    private List<LogPosition> followed() {
        return told.stream()
                .filter(Replication.Follow.class::isInstance)
                .map(follow -> ((Replication.Follow) follow).from())
                .toList();
    }

    /** To ask for what follows tells the sibling that its write is on a second disk. */
    @Test
    void shouldAcknowledgeNoShipmentThatIsNotInItsJournal() {
        nodes = List.of(A, B);
        replica.tell(new Replication.SiblingsChanged(view()));
        await().atMost(WAIT).until(() -> !followed().isEmpty());
        told.clear();

        shipInVain();

        await().atMost(WAIT).until(() -> !followed().isEmpty());
        assertEquals(LogPosition.START, followed().getFirst());
    }

    @Test
    void shouldTakeNoWriteWhenItRestartsAsNoHeirWouldGetIt() throws Exception {
        CompletableFuture<Submission> first = new CompletableFuture<>();
        write("first", first);
        first.get(20, TimeUnit.SECONDS);

        nodes = List.of(A, B, C);
        replica.tell(new Replication.SiblingsChanged(view()));
        replica.tell(new PartitionReplica.Stop());
        replica.tell(new Replication.Compared(B.id(), 1)); // C is still comparing
        await().atMost(WAIT).until(() -> told.stream().anyMatch(Replication.Compare.class::isInstance));

        isArmed = true;
        shipInVain();

        Submission done = late.get(20, TimeUnit.SECONDS);
        kit.createTestProbe().expectTerminated(replica, WAIT);

        assertEquals(
                List.of(ErrorCode.NOT_PERSISTED),
                done.rejections().stream().map(Rejection::code).toList());
    }
}

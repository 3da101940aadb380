package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.topgun.crdt.Cell;
import io.topgun.node.clock.ClockSettings;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.SoleDirectory;
import io.topgun.node.settings.NodeSettings;
import io.topgun.persistence.rocksdb.RocksReadJournal;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A replica on the real store, behind a {@link FaultyJournal}, in a process that lives on. */
abstract class ReplicaOnStore {
    static final int PARTITION = 7;
    static final Duration WAIT = Duration.ofSeconds(20);

    final List<Change> published = Collections.synchronizedList(new ArrayList<>());
    final List<Change> publishedTooEarly = Collections.synchronizedList(new ArrayList<>());
    final AtomicReference<Optional<String>> storeFault = new AtomicReference<>(Optional.empty());
    final AtomicLong wallMs = new AtomicLong(1_000_000);
    final AtomicLong steadyMs = new AtomicLong(1_000_000);

    @TempDir
    private Path dir;

    ActorTestKit kit;
    NodeClock clock;
    LocalReplicas replicas;
    SoleDirectory directory;
    final InHand inHand = new InHand();
    final Selections selections = new Selections();
    volatile boolean wasInHand;
    ActorRef<PartitionReplica.Command> replica;

    @BeforeEach
    void start() {
        NodeSettings settings = NodeSettings.load(Optional.empty(), Map.of("topgun.data-dir", dir.toString()));
        kit = FaultyJournal.kit(settings);
        clock = new NodeClock(
                new ClockSettings(Duration.ofSeconds(60), Duration.ofSeconds(60)), wallMs::get, steadyMs::get);
        replicas = new LocalReplicas();
        directory = new SoleDirectory(new NodeInfo(new NodeId("test", 1), 1, 1, "", true, false, Replicas.NONE));
        replica = kit.spawn(PartitionReplica.create(
                PARTITION,
                ReplicaSettings.of(
                        settings.section("replica"), settings.cluster().recoveryTimeout(), settings.limits()),
                new ReplicaPorts(
                        clock,
                        Histories.SIP,
                        replicas,
                        storeFault::get,
                        Incarnations.UNKNOWN,
                        directory,
                        Peers.NONE,
                        Level.PERSISTED,
                        inHand,
                        selections,
                        this::publish)));
    }

    private void publish(Change change) {
        published.add(change);
        wasInHand = !inHand.isEmpty();
        inHand.remove(change.partition());
        // Until it is readable nobody looks there.
        replicas.readable(PARTITION)
                .filter(live -> !live.head().is(change.seq())
                        || live.recent().find(Set.of("m"), Cursor.START).isPresent())
                .ifPresent(live -> publishedTooEarly.add(change));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
        kit.system().getWhenTerminated().toCompletableFuture().join();
    }

    void failNextWrite(FaultyJournal.Fault fault) {
        Persistence.get(kit.system())
                .journalFor(FaultyJournal.PLUGIN, ConfigFactory.empty())
                .tell(fault, Adapter.toClassic(replica));
    }

    LocalReplicas.Live live() {
        return await().atMost(WAIT)
                .until(() -> replicas.of(PARTITION), Optional::isPresent)
                .orElseThrow();
    }

    List<ErrorCode> write(String key) {
        return write(key, 5);
    }

    List<ErrorCode> write(String key, long ms) {
        return write(key, value(ms, 1));
    }

    List<ErrorCode> write(String key, Cell delta) {
        return write(List.of(new Op(1, "m", key, delta)));
    }

    List<ErrorCode> write(List<Op> ops) {
        return submit(ops).orTimeout(WAIT.toSeconds(), TimeUnit.SECONDS).join().stream()
                .map(Rejection::code)
                .toList();
    }

    CompletableFuture<List<Rejection>> submit(List<Op> ops) {
        CompletableFuture<List<Rejection>> done = new CompletableFuture<>();
        Submission submission = new Submission(1, Level.PERSISTED, all -> done.complete(all.rejections()));
        live().inbox().submit(new Apply(ops, Long.MAX_VALUE, submission));
        return done;
    }

    ReadReply.Chunk read() {
        live();
        return readAtOnce();
    }

    ReadReply.Chunk readAtOnce() {
        return (ReadReply.Chunk) AskPattern.<PartitionReplica.Command, ReadReply>ask(
                        replica,
                        replyTo -> new PartitionReplica.Read(0, Set.of("m"), Cursor.START, 1 << 20, replyTo),
                        WAIT,
                        kit.scheduler())
                .toCompletableFuture()
                .join();
    }

    static Set<String> keys(Change change) {
        return keys(((Change.Merged) change).entries());
    }

    static Set<String> keys(List<Entry> entries) {
        return Set.copyOf(entries.stream().map(Entry::key).toList());
    }

    long journalSeq() {
        return PersistenceQuery.get(kit.system())
                .getReadJournalFor(RocksReadJournal.class, RocksReadJournal.IDENTIFIER)
                .currentEventsByPersistenceId("partition-" + PARTITION, 0, Long.MAX_VALUE)
                .runWith(Sink.last(), Materializer.matFromSystem(kit.system().classicSystem()))
                .toCompletableFuture()
                .join()
                .sequenceNr();
    }

    List<Long> publishedSeqs() {
        return List.copyOf(published).stream().map(Change::seq).toList();
    }

    long savedSeq() {
        TestProbe<Object> probe = kit.createTestProbe();
        Persistence.get(kit.system())
                .snapshotStoreFor("", ConfigFactory.empty())
                .tell(
                        new SnapshotProtocol.LoadSnapshot(
                                "partition-" + PARTITION, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE),
                        Adapter.toClassic(probe.ref()));
        SnapshotProtocol.LoadSnapshotResult result =
                probe.expectMessageClass(SnapshotProtocol.LoadSnapshotResult.class, WAIT);
        return result.snapshot().isEmpty()
                ? 0
                : result.snapshot().get().metadata().sequenceNr();
    }
}

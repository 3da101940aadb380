package io.topgun.node;

import com.typesafe.config.Config;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.topgun.node.access.Access;
import io.topgun.node.backups.Backups;
import io.topgun.node.clock.ClockSettings;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterStatus;
import io.topgun.node.cluster.DistributedDirectory;
import io.topgun.node.cluster.KeptAddress;
import io.topgun.node.cluster.KeptMemory;
import io.topgun.node.cluster.KeptPort;
import io.topgun.node.cluster.Membership;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Readiness;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Room;
import io.topgun.node.cluster.Roster;
import io.topgun.node.cluster.Seeds;
import io.topgun.node.files.WholeFile;
import io.topgun.node.gateway.Answers;
import io.topgun.node.gateway.Draining;
import io.topgun.node.gateway.EntryReads;
import io.topgun.node.gateway.ForwardedOps;
import io.topgun.node.gateway.GridSettings;
import io.topgun.node.gateway.HttpRoutes;
import io.topgun.node.gateway.HttpServer;
import io.topgun.node.gateway.NodeGrid;
import io.topgun.node.gateway.RemoteWrites;
import io.topgun.node.gateway.SessionSettings;
import io.topgun.node.gateway.SyncRoute;
import io.topgun.node.hub.Here;
import io.topgun.node.hub.Hub;
import io.topgun.node.hub.SourceBoard;
import io.topgun.node.locks.Locks;
import io.topgun.node.partition.InHand;
import io.topgun.node.partition.Incarnations;
import io.topgun.node.partition.LocalReplicas;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.RemotePeers;
import io.topgun.node.partition.ReplicaPorts;
import io.topgun.node.partition.ReplicaSettings;
import io.topgun.node.partition.Selections;
import io.topgun.node.partition.SipHash;
import io.topgun.node.partition.StoredPartitions;
import io.topgun.node.placement.SlotKeeper;
import io.topgun.node.placement.Vacancies;
import io.topgun.node.settings.ClusterSettings;
import io.topgun.node.settings.NodeSettings;
import io.topgun.node.vitals.Vitals;
import io.topgun.persistence.rocksdb.RocksPersistence;
import io.topgun.protocol.Level;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContextExecutor;

/** A running node: wires the parts together and knows whether they are ready. */
final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration WATCH_EVERY = Duration.ofSeconds(1);
    /** So long a replica may take to answer who reads an entry. */
    private static final Duration READ_WITHIN = Duration.ofSeconds(1);
    /** For so long a replica may keep others from the journal. */
    private static final Duration HOLD_UP_MAX = Duration.ofMillis(20);

    private final SessionSettings sessionSettings;
    private final ReplicaSettings replicaSettings;
    private final GridSettings gridSettings;
    private final SourceBoard sources = new SourceBoard();
    private final ActorSystem<Void> system;
    private final Vitals vitals;
    private final NodeClock clock;
    private final LocalReplicas replicas = new LocalReplicas();
    private final InHand inHand = new InHand();
    private final Selections selections = new Selections();
    private final RocksPersistence store;
    private final Path storeDir;
    private final long[] logEnds;
    private final Incarnations incarnations;
    private final Membership membership;
    private final DistributedDirectory directory;
    private final Seeds seeds;
    private final Vacancies vacancies;
    private final Readiness readiness;
    private final Locks locks;
    private final Troubles troubles;
    private final Notices notices = new Notices();
    private final DiskSpace space;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private Node(NodeSettings settings) {
        clock = NodeClock.system(ClockSettings.of(settings.section("clock")));
        sessionSettings = SessionSettings.of(
                settings.section("session"),
                settings.limits(),
                Access.of(
                        settings.tokens(),
                        settings.section("auth.jwt"),
                        () -> clock.fault().isPresent()));
        replicaSettings = ReplicaSettings.of(
                settings.section("replica"), settings.cluster().recoveryTimeout(), settings.limits());
        gridSettings = GridSettings.of(settings.section("gateway"));
        seeds = Seeds.in(settings.dataDir());
        KeptPort port = new KeptPort(settings.dataDir().resolve("cluster-port"));
        Config config = settings.cluster().port() == 0 && seeds.knowsOthers()
                ? settings.withClusterPort(port.ifFree(settings.cluster().host()))
                : settings.config();
        system = ActorSystem.create(Behaviors.empty(), settings.cluster().name(), config);
        vitals = Vitals.of(system);
        store = RocksPersistence.get(system);
        WholeFile.makeDirectory(settings.dataDir()); // the store may be elsewhere
        storeDir = Path.of(settings.config().getString(RocksPersistence.CONFIG + ".dir"));
        logEnds = StoredPartitions.ends(store);
        incarnations = StoredPartitions.begin(store.incarnation(), logEnds, storeDir.resolve("incarnations"));
        membership = new Membership(system);
        directory = DistributedDirectory.start(system, self(membership.self(), store), membership.lastSeen(seeds));
        troubles = new Troubles(store, clock, membership, directory);
        space = new DiskSpace(storeDir.toFile());
        port.keep(system.address().getPort().orElseThrow());
        vacancies = Vacancies.of(settings.cluster(), directory::latestRoster);
        readiness = new Readiness(directory, settings.cluster().replicas(), vacancies::awaited);
        locks = Locks.of(
                system, directory, settings.dataDir().resolve("locks"), store.storeId(), readiness::isSettledOnce);
    }

    /**
     * A node that serves.
     *
     * @param http the address for clients
     * @param whyNoWrites why it only serves reads, as where its disk is full; empty if it takes writes
     */
    record Started(InetSocketAddress http, Membership membership, Optional<String> whyNoWrites) {}

    /** Starts a node; the stage completes once its replicas are live. */
    static CompletionStage<Started> start(NodeSettings settings) {
        Node node = new Node(settings);
        return node.run(settings);
    }

    private CompletionStage<Started> run(NodeSettings settings) {
        var found = CompletableFuture.supplyAsync(() -> StoredPartitions.find(store, logEnds), blocking());
        guardHeap(settings);
        Ending.watch(membership, vitals);
        system.scheduler().scheduleAtFixedRate(HOLD_UP_MAX, HOLD_UP_MAX, inHand::goOn, system.executionContext());
        Peers peers = RemotePeers.open(system, membership.self(), replicas);
        bindMetrics(settings, peers);
        ActorRef<Hub.Command> hub = hub(peers);
        SyncRoute sync = new SyncRoute(
                system,
                sessionSettings,
                settings.allowedOrigins(),
                level(settings),
                directory,
                this::whyNotServing,
                grid(peers, hub),
                clock,
                registry);
        Backups backups = new Backups(settings.dataDir(), storeDir, store::copyTo, clock, File::getUsableSpace);
        blocking().execute(backups::tidy);
        vitals.repeat(() -> troubles.look(peers, why -> sendAway(sync, why)), "watch", WATCH_EVERY, blocking());
        vitals.repeat(() -> tellNotices(settings.cluster().replicas()), "notices", WATCH_EVERY, blocking());
        HttpRoutes.Ports ports = new HttpRoutes.Ports(
                this::whyNotReady,
                () -> status(settings.cluster().replicas()),
                () -> CompletableFuture.supplyAsync(backups::make, blocking()),
                locks,
                new EntryReads(
                        directory,
                        peers,
                        new Answers(system, "entries"),
                        READ_WITHIN,
                        () -> replicaSettings.frontierMs(clock.nowMs())),
                registry);
        settings.pageDir()
                .filter(dir -> !Files.isRegularFile(dir.resolve("index.html")))
                .ifPresent(dir -> LOG.warn("There is no page at /: {} has no index.html", dir));
        HttpRoutes routes = new HttpRoutes(ports, settings.pageDir(), sessionSettings.access());
        // The port first: a node that cannot listen should say so before it recovers anything.
        return new HttpServer(sync, routes, settings.connectionsMax(), draining())
                .bind(system, settings.httpHost(), settings.httpPort())
                .thenCompose(http -> found.thenComposeAsync(stored -> whenFound(settings), blocking())
                        .thenAcceptAsync(known -> begin(settings, http, found.join(), peers, hub), blocking())
                        .thenCompose(begun -> whenServing(http)));
    }

    private void bindMetrics(NodeSettings settings, Peers peers) {
        int wanted = settings.cluster().replicas();
        NodeMetrics.bind(registry, replicas, clock, store, directory);
        NodeMetrics.bindHealth(registry, () -> whyNotReady().isEmpty(), () -> status(wanted));
        NodeMetrics.bindPartitions(registry, directory, wanted);
        NodeMetrics.bindTroubles(registry, troubles, directory, peers);
        NodeMetrics.bindKeys(registry, sessionSettings.access());
        NodeMetrics.bindLocks(registry, locks);
        space.bindTo(registry);
        String tlsDir = settings.config().getString("topgun.cluster.tls-dir");
        if (!tlsDir.isEmpty()) {
            CertificateLife certificate = new CertificateLife(Path.of(tlsDir));
            certificate.bindTo(registry);
            vitals.repeat(certificate::look, "certificate", CertificateLife.LOOK_EVERY, blocking());
        }
    }

    private ClusterStatus status(int wanted) {
        return new ClusterStatus(directory.view(), wanted, vacancies.awaited(), directory.failingLinks());
    }

    private Draining draining() {
        return new Draining(
                gridSettings.drainTimeout(),
                () -> !membership.isOut()
                        && troubles.takesWrites()
                        && directory.view().othersTakeWrites());
    }

    /** May block: it looks up a name. */
    private CompletionStage<Void> whenFound(NodeSettings settings) {
        ClusterSettings cluster = settings.cluster();
        KeptAddress address = KeptAddress.of(settings.dataDir().resolve("cluster-address"), cluster.host());
        return membership.whenFound(cluster, seeds, address);
    }

    private void guardHeap(NodeSettings settings) {
        HeapGuard guard = HeapGuard.start(settings.heapUsedMax(), directory::full);
        vitals.repeat(guard::prod, "heap", WATCH_EVERY, blocking());
        KeptMemory memory = new KeptMemory(settings.dataDir().resolve("memory"), guard.roomBytes());
        tellMemory(memory); // before it joins, and is given replicas
        vitals.repeat(() -> tellMemory(memory), "memory", WATCH_EVERY, blocking());
    }

    private void tellMemory(KeptMemory memory) {
        boolean isSettled = readiness.isSettledOnce();
        LongSummaryStatistics live = replicas.heapBytes();
        directory.memory(memory.of(live, isSettled));
        boolean isAboutToEnd =
                membership.isEnding() || membership.isOut(); // one that is downed stops its replicas first
        if (isSettled && !isAboutToEnd && !directory.view().own().isLeaving()) {
            memory.keep(live);
        }
    }

    /** May block: joining reads a file, and looks up names. */
    private void begin(
            NodeSettings settings,
            InetSocketAddress http,
            Map<Integer, ReplicaState> stored,
            Peers peers,
            ActorRef<Hub.Command> hub) {
        StoredPartitions.logIfNew(store, storeDir, stored);
        directory.tell(settings.url(http.getPort()), stored);
        int initialSize = settings.cluster().initialSize();
        if (initialSize > 1 && membership.lastSeen(seeds).equals(Roster.NONE)) {
            LOG.info("Unless the cluster has begun, it does once {} nodes have joined", initialSize);
        }
        vacancies.begin(NodeClock.awakeMs());
        readiness.doWithFewerAfter(Readiness.PATIENCE_MS);
        readiness.doWithoutHeirsAfter(settings.cluster().recoveryTimeout().toMillis());
        startReplicas(settings, peers, hub);
        membership.join(settings.cluster(), seeds, directory, stored.isEmpty());
        new Leaving(directory, membership, readiness, locks)
                .addTo(CoordinatedShutdown.get(system), settings.cluster().leaveTimeout());
    }

    /** Locks first: a vote is needed while partitions wait, and a new node has to hear of the group before it is cut off. */
    private CompletionStage<Started> whenServing(InetSocketAddress http) {
        return readiness
                .whenOnlyOfItsStore()
                .thenCompose(only -> startLocks())
                .thenCompose(started -> readiness.whenSettled())
                .thenCompose(settled -> sources.whenWhole())
                .thenApply(whole -> new Started(http, membership, whyNoWrites()));
    }

    private ActorRef<Hub.Command> hub(Peers peers) {
        Hub.Ports ports = new Hub.Ports(
                directory,
                Here.of(replicas),
                inHand,
                selections,
                peers,
                Hub.of(system),
                clock,
                NodeClock::awakeMs,
                gridSettings.sourceGrace(),
                sources,
                HttpServer.EVENT_LOOPS);
        return vitals.start(Hub.create(ports), Hub.NAME);
    }

    private NodeGrid grid(Peers peers, ActorRef<Hub.Command> hub) {
        ForwardedOps forwarded = new ForwardedOps(gridSettings.submitOpsMax());
        RemoteWrites.Ports ports = new RemoteWrites.Ports(
                directory, replicas, peers, forwarded, troubles::takesWrites, NodeClock::awakeMs);
        ActorRef<RemoteWrites.Command> writes = vitals.start(RemoteWrites.create(gridSettings, ports), "remote-writes");
        return new NodeGrid(new NodeGrid.Ports(
                directory, replicas, incarnations, peers, hub, writes, forwarded, clock, troubles::takesWrites));
    }

    private void sendAway(SyncRoute sync, String why) {
        sync.moveOn(why);
        locks.stepDown();
    }

    /** Apart from the watch: on a disk in a network this may hang, too. */
    private void tellNotices(int wanted) {
        if (membership.isEnding()) {
            return; // a store that was closed would read like one that has failed
        }
        int withoutRoom = Room.of(directory.view()).lackedBy(wanted).size();
        notices.look(whyNotReady(), vacancies.awaited(), space.look(), withoutRoom)
                .forEach(notice -> LOG.atLevel(notice.level()).log(notice.text()));
    }

    private Optional<String> whyNotServing() {
        return troubles.whyWithoutClients().or(sources::whyNotWhole);
    }

    private CompletionStage<Void> startLocks() {
        vitals.repeat(() -> locks.watch(directory::lockLogFailed), "voters", WATCH_EVERY, system.executionContext());
        return CompletableFuture.runAsync(locks::start, blocking());
    }

    private ExecutionContextExecutor blocking() {
        return system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    private void startReplicas(NodeSettings settings, Peers peers, ActorRef<Hub.Command> hub) {
        ReplicaPorts ports = new ReplicaPorts(
                clock,
                SipHash.random(),
                replicas,
                () -> fault(store.failure()),
                incarnations,
                directory,
                peers,
                level(settings),
                inHand,
                selections,
                change -> hub.tell(new Hub.Published(change)));
        vitals.start(
                SlotKeeper.create(settings.cluster(), replicaSettings, ports, directory, vacancies), "slot-keeper");
    }

    private static NodeInfo self(NodeId id, RocksPersistence store) {
        return new NodeInfo(id, store.storeId(), store.incarnation(), "", true, false, Replicas.NONE);
    }

    /** What the journal confirms is synced, unless the operator said that it need not be. */
    private static Level level(NodeSettings settings) {
        return settings.config().getBoolean(RocksPersistence.CONFIG + ".sync") ? Level.PERSISTED : Level.APPLIED;
    }

    private Optional<String> whyNoWrites() {
        return fault(store.health().failure()).or(clock::fault);
    }

    private Optional<String> whyNotReady() {
        // The store first: when it fails, the replicas leave one by one and would hide why.
        return whyNoWrites()
                .or(membership::whyNotJoined)
                .or(vacancies::whyNotBegun)
                .or(readiness::whyNot)
                .or(this::whyNotServing)
                .or(locks::whyNotReady)
                .or(sessionSettings.access()::whyNotReady);
    }

    private static Optional<String> fault(Optional<String> storeFailure) {
        return storeFailure.map(why -> "the store takes no writes: " + why);
    }
}

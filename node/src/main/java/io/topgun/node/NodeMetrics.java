package io.topgun.node;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.topgun.node.access.Access;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterStatus;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Room;
import io.topgun.node.locks.Locks;
import io.topgun.node.partition.LocalReplicas;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.ReplicationMetrics;
import io.topgun.persistence.rocksdb.RocksPersistence;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** What a node tells of itself in {@code /metrics}, but for its sessions. */
final class NodeMetrics {
    private final MeterRegistry registry;

    private NodeMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    static void bind(
            MeterRegistry registry,
            LocalReplicas replicas,
            NodeClock clock,
            RocksPersistence store,
            Directory directory) {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmGcMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        NodeMetrics metrics = new NodeMetrics(registry);
        metrics.gauge(
                "topgun.clock.trusted",
                "0 while the wall clock is out of bounds and no writes are taken",
                clock,
                c -> c.fault().isEmpty() ? 1 : 0);
        metrics.bind(store);
        metrics.bind(directory);
        metrics.gauge(
                "topgun.replicas.live",
                "Live replicas here, as they count themselves",
                replicas,
                LocalReplicas::liveCount);
        metrics.gauge(
                "topgun.heap.entries.bytes",
                "What the entries of the live replicas here take, as reckoned; what is removed or has expired, too",
                replicas,
                r -> r.heapBytes().getSum());
        // The pools of the JVM do not add up to it: under ZGC each tells the whole.
        metrics.gauge("topgun.heap.max.bytes", "What the heap may grow to", Runtime.getRuntime(), Runtime::maxMemory);
        metrics.bind(replicas.metrics());
    }

    static void bindLocks(MeterRegistry registry, Locks locks) {
        NodeMetrics metrics = new NodeMetrics(registry);
        metrics.gauge("topgun.lock.voters", "Nodes that decide about locks and are there", locks, Locks::votersThere);
        metrics.count(
                "topgun.lock.undecided", "Requests for locks that nobody decided in time", locks, Locks::undecided);
    }

    static void bindTroubles(MeterRegistry registry, Troubles troubles, Directory directory, Peers peers) {
        NodeMetrics metrics = new NodeMetrics(registry);
        metrics.gauge(
                "topgun.store.hangs",
                "1 while the disk takes seconds for what waits",
                troubles,
                t -> t.diskHangs() ? 1 : 0);
        metrics.gauge(
                "topgun.link.delay.seconds",
                "How long a message and its answer wait for the slowest link to another node",
                directory,
                d -> d.view().nodes().stream()
                        .mapToDouble(node -> peers.delay(node.id()).ms() / 1e3)
                        .max()
                        .orElse(0));
    }

    static void bindKeys(MeterRegistry registry, Access access) {
        if (access.keysAge().isPresent()) {
            new NodeMetrics(registry)
                    .gauge(
                            "topgun.signing.keys.age.seconds",
                            "For how long the keys of signed tokens have not been read",
                            access,
                            a -> a.keysAge().orElseThrow().toSeconds());
        }
    }

    /** What {@code /health/ready} and {@code /status} say, for alerts. */
    static void bindHealth(MeterRegistry registry, BooleanSupplier isReady, Supplier<ClusterStatus> status) {
        Gauge.builder("topgun.ready", () -> isReady.getAsBoolean() ? 1 : 0)
                .description("1 while /health/ready answers 200")
                .register(registry);
        Gauge.builder(
                        "topgun.under.replicated.partitions",
                        () -> status.get().underReplicated().size())
                .description("Partitions with fewer live replicas than there can be, on nodes that stay and keep up")
                .register(registry);
    }

    /** Fewer than two: the next fault could cost a write that was acknowledged before its siblings had it. */
    static void bindPartitions(MeterRegistry registry, Directory directory, int replicas) {
        for (int live = 0; live <= replicas; live++) {
            int count = live;
            Gauge.builder("topgun.partitions", directory, d -> partitions(d.view(), count, replicas))
                    .description("Partitions with so many live replicas on nodes that keep up, as this node sees it")
                    .tag("live", Integer.toString(live))
                    .register(registry);
        }
    }

    /** While a replica moves there may be one more than there shall be. */
    private static int partitions(ClusterView view, int live, int replicas) {
        return ClusterView.partitions(partition -> Math.min(view.keepingUp(partition), replicas) == live);
    }

    private void bind(RocksPersistence store) {
        gauge(
                "topgun.store.writable",
                "0 once a commit failed",
                store,
                s -> s.health().isWritable() ? 1 : 0);
        gauge(
                "topgun.store.writes.waiting",
                "Writes queued for the disk",
                store,
                s -> s.health().waitingWrites());
        count(
                "topgun.store.writes",
                "Appends, snapshots and deletions committed",
                store,
                s -> s.stats().writes());
        count(
                "topgun.store.bytes",
                "Size of what was committed",
                store,
                s -> s.stats().bytes());
        count("topgun.store.commits", "Synced commits", store, s -> s.stats().commits());
        FunctionTimer.builder(
                        "topgun.store.commit",
                        store,
                        s -> s.stats().commits(),
                        s -> s.stats().nanos(),
                        TimeUnit.NANOSECONDS)
                .description("Time of commits, their syncs included")
                .register(registry);
    }

    private void bind(Directory directory) {
        gauge(
                "topgun.heap.full",
                "1 while the heap has no room for more entries",
                directory,
                d -> d.view().own().isFull() ? 1 : 0);
        gauge("topgun.heap.capacity", "Replicas for which this node has memory, 271 at most", directory, d -> {
            ClusterView view = d.view();
            return Room.of(view).capacity(view.own());
        });
        gauge(
                "topgun.nodes",
                "Members of the cluster",
                directory,
                d -> d.view().nodes().size());
        gauge(
                "topgun.nodes.reachable",
                "Members of the cluster that answer",
                directory,
                d -> d.view().nodes().stream().filter(NodeInfo::isReachable).count());
        for (ReplicaState state : ReplicaState.values()) {
            Gauge.builder("topgun.replicas", directory, d -> d.view().own(own -> own == state))
                    .description("Partitions that this node has so")
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
    }

    private void bind(ReplicationMetrics replication) {
        gauge(
                "topgun.replication.lag",
                "Events by which the replicas here are ahead of all their siblings",
                replication,
                ReplicationMetrics::lag);
        count(
                "topgun.replication.shipped.bytes",
                "Size of what came out of siblings' logs",
                replication,
                ReplicationMetrics::shippedBytes);
        count(
                "topgun.replication.comparisons",
                "Comparisons of digests with siblings",
                replication,
                ReplicationMetrics::comparisons);
        count(
                "topgun.replication.repaired.cells",
                "Cells that comparisons brought",
                replication,
                ReplicationMetrics::repairedCells);
        count(
                "topgun.replication.repaired.bytes",
                "Size of these cells",
                replication,
                ReplicationMetrics::repairedBytes);
        count(
                "topgun.replication.stale.cells",
                "Cells of siblings that were older than the frontier, and refused",
                replication,
                ReplicationMetrics::staleCells);
        count(
                "topgun.replication.kind.clashes",
                "Cells of siblings that were of another kind than the entry here",
                replication,
                ReplicationMetrics::kindClashes);
        waits("replicated", replication, ReplicationMetrics::replicated);
        waits("timeout", replication, ReplicationMetrics::notReplicated);
    }

    private void waits(String result, ReplicationMetrics of, ToDoubleFunction<ReplicationMetrics> value) {
        FunctionCounter.builder("topgun.replication.waits", of, value)
                .description("Waits for a second node, one for each frame and partition")
                .tag("result", result)
                .register(registry);
    }

    private <T> void gauge(String name, String help, T of, ToDoubleFunction<T> value) {
        Gauge.builder(name, of, value).description(help).register(registry);
    }

    private <T> void count(String name, String help, T of, ToDoubleFunction<T> value) {
        FunctionCounter.builder(name, of, value).description(help).register(registry);
    }
}

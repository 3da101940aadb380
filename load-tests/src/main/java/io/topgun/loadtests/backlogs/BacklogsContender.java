package io.topgun.loadtests.backlogs;

import io.topgun.loadtests.Cluster;
import io.topgun.loadtests.Observation;
import io.topgun.loadtests.Peer;
import io.topgun.loadtests.ProcessUsage;
import io.topgun.loadtests.Rows;
import io.topgun.loadtests.backlogs.BacklogsScenario.Crowd;
import io.topgun.loadtests.bench.Contender;
import io.topgun.loadtests.bench.Metric;
import io.topgun.loadtests.bench.Sample;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** Nodes, to the first of which all clients come. Each client has a map of its own. */
final class BacklogsContender implements Contender<Crowd> {
    private static final int KEYS = 1_000;
    private static final int VALUE_BYTES = 60;
    private static final Duration LAG_MAX = Duration.ofSeconds(60);

    private final Cluster cluster;
    private final URI first;
    private final Level level;
    private final Bystanders bystanders;
    private final List<Rows> maps = new ArrayList<>();
    /** By each client. */
    private long written;

    BacklogsContender(Path directory, int nodes) throws IOException, InterruptedException {
        cluster = new Cluster(directory, nodes, true, List.of("-Xmx1g"));
        first = cluster.uris().getFirst();
        level = nodes == 1 ? Level.PERSISTED : Level.REPLICATED;
        bystanders = new Bystanders(first, level);
    }

    @Override
    public Sample run(Crowd crowd, Duration ignored) throws IOException, InterruptedException {
        while (maps.size() < crowd.clients()) {
            maps.add(Rows.of("backlog-" + maps.size(), KEYS).withValues(VALUE_BYTES));
        }
        written += Backlog.OPS;
        List<Peer> peers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<Long>> deliveries = new ArrayList<>();
            for (Rows map : maps) {
                Backlog backlog = new Backlog(last(map, Backlog.OPS), level);
                Peer peer = new Peer(first, "crowd");
                peers.add(peer);
                deliveries.add(() -> backlog.deliver(peer));
            }
            Sample sample = measure(deliveries, threads);
            prove(); // the next turn writes over it, and is not to meet a node that is still behind
            return sample;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            peers.forEach(Peer::close);
        }
    }

    private List<Op> last(Rows map, int count) {
        return LongStream.range(written - count, written).mapToObj(map::op).toList();
    }

    private Sample measure(List<Callable<Long>> deliveries, ExecutorService threads)
            throws IOException, InterruptedException, ExecutionException {
        ProcessUsage before = cluster.usage();
        long startNanos = System.nanoTime();
        List<Future<Long>> running = deliveries.stream().map(threads::submit).toList();
        BooleanSupplier isOver = () -> running.stream().allMatch(Future::isDone);
        Map<Metric, Future<Double>> waits = new EnumMap<>(Metric.class);
        bystanders
                .errands()
                .forEach((wait, errand) -> waits.put(wait, threads.submit(() -> errand.longestUntil(isOver))));
        double again = 0;
        for (Future<Long> delivery : running) {
            again += delivery.get();
        }
        double ops = (double) deliveries.size() * Backlog.OPS;
        Sample sample = Sample.empty()
                .with(Metric.RATE, ops * 1e9 / (System.nanoTime() - startNanos))
                .with(before, cluster.usage(), ops)
                .with(Metric.SENT_AGAIN, again);
        for (Map.Entry<Metric, Future<Double>> wait : waits.entrySet()) {
            sample = sample.with(wait.getKey(), wait.getValue().get());
        }
        return sample;
    }

    @Override
    public String prove() throws IOException, InterruptedException {
        // An acknowledgement stands for two nodes; the third follows.
        long endNanos = System.nanoTime() + LAG_MAX.toNanos();
        for (URI node : cluster.uris()) {
            for (Rows map : maps) {
                while (!has(node, map)) {
                    if (System.nanoTime() > endNanos) {
                        throw new IllegalStateException(map.map() + " at " + node + " is not as it was written");
                    }
                }
            }
        }
        return "behind each turn each node had the last write of each key, and nothing else; whoever opened got as many entries as there are";
    }

    private boolean has(URI node, Rows map) throws IOException, InterruptedException {
        Set<Entry> expected = new HashSet<>();
        last(map, KEYS).forEach(op -> expected.add(new Entry(op.map(), op.key(), op.delta())));
        Observation seen = Observation.of(node, List.of(map.map()));
        return seen.entries().size() == KEYS
                && expected.equals(Set.copyOf(seen.entries()))
                && seen.slicesThatDiffer().isEmpty();
    }

    @Override
    public void close() {
        cluster.close();
    }
}

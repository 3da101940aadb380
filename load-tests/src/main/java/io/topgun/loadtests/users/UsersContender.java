package io.topgun.loadtests.users;

import io.topgun.loadtests.Cluster;
import io.topgun.loadtests.Filling;
import io.topgun.loadtests.Peer;
import io.topgun.loadtests.ProcessUsage;
import io.topgun.loadtests.bench.Contender;
import io.topgun.loadtests.bench.Metric;
import io.topgun.loadtests.bench.Sample;
import io.topgun.loadtests.users.UsersScenario.Doing;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** A cluster in which not every node has every partition, and users who come to its first node. */
final class UsersContender implements Contender<Doing> {
    private static final int NODES = 4;
    /** On few processors eight nodes would else compile through all of a run, and that be what is measured. */
    private static final List<String> QUICK_COMPILER =
            List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m");

    private static final int AT_A_TIME = 16;
    private static final int STAYING_ONE_IN = 5;
    /** As many as a connection may have; it stands for as many users. */
    private static final int MAPS_PER_CONNECTION = 1_000;

    private static final int PROVED = 100;

    private final Cluster cluster;
    private final URI first;
    private final Tasks tasks;
    /** Users below this number come and go, the others stay. */
    private final int coming;

    /** The user that each thread has written for last. */
    private final int[] written = new int[AT_A_TIME];

    UsersContender(Path directory, int users) throws IOException, InterruptedException {
        cluster = new Cluster(directory, NODES, true, QUICK_COMPILER);
        first = cluster.uris().getFirst();
        tasks = new Tasks(users);
        coming = users - users / STAYING_ONE_IN;
        // At PERSISTED, as with so much on its way on few processors a sibling may take longer than is waited for it.
        Filling.write(first, "users", Level.PERSISTED, (long) users * Tasks.ENTRIES_PER_USER, tasks::first);
        cluster.awaitReplicated();
    }

    @Override
    public Sample run(Doing doing, Duration time) throws IOException, InterruptedException {
        List<Peer> staying = stay();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            ProcessUsage before = cluster.usage();
            long startNanos = System.nanoTime();
            List<Callable<Histogram>> loops = IntStream.range(0, AT_A_TIME)
                    .<Callable<Histogram>>mapToObj(thread -> () -> loop(doing, thread, startNanos + time.toNanos()))
                    .toList();
            Histogram nanos = new Histogram(3);
            for (Future<Histogram> loop : threads.invokeAll(loops)) {
                nanos.add(loop.get());
            }
            return Sample.empty()
                    .with(Metric.RATE, nanos.getTotalCount() * 1e9 / (System.nanoTime() - startNanos))
                    .with(before, cluster.usage(), (double) nanos.getTotalCount())
                    .with(nanos);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            staying.forEach(Peer::close);
        }
    }

    private List<Peer> stay() throws IOException, InterruptedException {
        List<Peer> staying = new ArrayList<>();
        for (int user = coming; user < tasks.users(); user += MAPS_PER_CONNECTION) {
            staying.add(new Peer(first, "staying"));
            int end = Math.min(tasks.users(), user + MAPS_PER_CONNECTION);
            staying.getLast()
                    .subscribe(IntStream.range(user, end).mapToObj(Tasks::map).toList());
        }
        return staying;
    }

    /** Each thread has users of its own. */
    private Histogram loop(Doing doing, int thread, long endNanos) throws IOException, InterruptedException {
        Histogram nanos = new Histogram(3);
        try (Peer writer = new Peer(first, "users")) {
            for (long startNanos; (startNanos = System.nanoTime()) < endNanos; ) {
                int user = thread + AT_A_TIME * ThreadLocalRandom.current().nextInt(coming / AT_A_TIME);
                switch (doing) {
                    case OPEN_MAP -> open(first, Tasks.map(user), user);
                    case OPEN_SELECTION -> open(first, Tasks.selection(user), user);
                    case WRITE -> {
                        write(writer, nanos.getTotalCount(), user);
                        written[thread] = user;
                    }
                }
                nanos.recordValue(System.nanoTime() - startNanos);
            }
        }
        return nanos;
    }

    private void open(URI sync, String name, int user) throws IOException, InterruptedException {
        try (Peer peer = new Peer(sync, "users")) {
            List<Entry> got = peer.subscribe(List.of(name));
            Set<Entry> expected = tasks.of(name, user);
            if (got.size() != expected.size() || !got.containsAll(expected)) {
                throw new IllegalStateException(name + " has " + got + ", not " + expected);
            }
        }
    }

    private void write(Peer peer, long id, int user) throws IOException, InterruptedException {
        peer.send(new Message.Ops(Level.REPLICATED, List.of(tasks.change(id, user)), List.of()));
        Message answer;
        do {
            answer = peer.receive();
        } while (!(answer instanceof Message.Ack));
        if (answer instanceof Message.Ack ack
                && (ack.level() != Level.REPLICATED || !ack.rejections().isEmpty())) {
            throw new IOException("Not REPLICATED: " + ack);
        }
    }

    @Override
    public String prove() throws IOException, InterruptedException {
        List<Integer> users =
                new ArrayList<>(IntStream.range(0, tasks.users()).boxed().toList());
        Collections.shuffle(users);
        users.addAll(0, IntStream.of(written).boxed().toList());
        for (URI node : cluster.uris()) {
            for (int user : users.subList(0, PROVED)) {
                open(node, Tasks.map(user), user);
            }
        }
        return "whoever opened got the own tasks as they were written last, and no others; so do at each node " + PROVED
                + " users, those among them who wrote last";
    }

    @Override
    public void close() {
        cluster.close();
    }
}

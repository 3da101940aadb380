package io.topgun.loadtests.large;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.loadtests.Filling;
import io.topgun.loadtests.NodeProcess;
import io.topgun.loadtests.Observation;
import io.topgun.loadtests.Peer;
import io.topgun.loadtests.ProcessUsage;
import io.topgun.loadtests.Rows;
import io.topgun.loadtests.bench.Contender;
import io.topgun.loadtests.bench.Metric;
import io.topgun.loadtests.bench.Sample;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node that is given {@value #PARTS} new members or shares for each turn, in entries of some size, and then written to there. */
final class LargeContender implements Contender<Writing> {
    static final int PARTS = 50_000;
    static final int OPS_PER_FRAME = 10;

    /** Of a turn: a set stays within its limit. */
    private static final int WRITES_MAX = 15_000;

    private static final int PARTS_PER_FRAME = 1_000;
    /** With so many beside them each partition keeps a tree of digests. */
    private static final int OTHER_ENTRIES = 20_000;

    private static final String MAP = "bench-large";

    private final NodeProcess node;
    private final int partsPerEntry;
    private final long startMs = System.currentTimeMillis() - PARTS - WRITES_MAX;
    /** Sizes of sets and sums of counters, reckoned without any merge. */
    private final Map<String, Long> totals = new HashMap<>();

    private int turn;
    private long nextId;

    LargeContender(Path directory, int partsPerEntry) throws IOException, InterruptedException {
        this.partsPerEntry = partsPerEntry;
        node = NodeProcess.start(directory.resolve("data"));
        Filling.write(node.awaitReady(), "filler", Level.PERSISTED, OTHER_ENTRIES, Rows.of(MAP, OTHER_ENTRIES)::op);
    }

    @Override
    public Sample run(Writing writing, Duration time) throws IOException, InterruptedException {
        turn++;
        try (Peer peer = new Peer(node.awaitReady(), "writer")) {
            for (int first = 0; first < PARTS; first += PARTS_PER_FRAME) {
                exchange(peer, parts(writing, first));
            }
            Observation.digests(node.awaitReady(), List.of(MAP)); // as siblings do
            ProcessUsage before = ProcessUsage.of(node.pid());
            long start = System.nanoTime();
            int done = 0;
            for (; done < WRITES_MAX && System.nanoTime() - start < time.toNanos(); done += OPS_PER_FRAME) {
                exchange(peer, writes(writing, done));
            }
            Observation.digests(node.awaitReady(), List.of(MAP)); // what was put off counts
            return Sample.empty()
                    .with(Metric.RATE, done * 1e9 / (System.nanoTime() - start))
                    .with(before, ProcessUsage.of(node.pid()), done);
        }
    }

    private List<Op> parts(Writing writing, int first) {
        Map<String, Cell> cells = new HashMap<>();
        for (int part = first; part < first + PARTS_PER_FRAME; part++) {
            cells.merge(key(part), writing.part(stamp(part)), Cell::merge);
            totals.merge(key(part), 1L, Long::sum);
        }
        List<Op> ops = new ArrayList<>();
        cells.forEach((key, cell) -> ops.add(new Op(nextId++, MAP, key, cell)));
        return ops;
    }

    private List<Op> writes(Writing writing, int first) {
        List<Op> ops = new ArrayList<>();
        for (int part = first; part < first + OPS_PER_FRAME; part++) {
            ops.add(new Op(nextId++, MAP, key(part), writing.delta(stamp(part), stamp(PARTS + part))));
            totals.merge(key(part), writing.effect(), Long::sum);
        }
        return ops;
    }

    private String key(int part) {
        return turn + "/" + part / partsPerEntry;
    }

    private Stamp stamp(int part) {
        return Stamp.of(startMs + part, 0, "user" + part);
    }

    private static void exchange(Peer peer, List<Op> ops) throws IOException, InterruptedException {
        peer.send(new Message.Ops(Level.PERSISTED, ops, List.of()));
        for (long missing = ops.size(); missing > 0; ) {
            if (peer.receive() instanceof Message.Ack ack) {
                if (!ack.rejections().isEmpty() || ack.level() != Level.PERSISTED) {
                    throw new IOException("Not all persisted: " + ack);
                }
                missing -= ack.runs().stream().mapToLong(Run::count).sum();
            }
        }
    }

    @Override
    public String prove() throws IOException, InterruptedException {
        Observation observed = Observation.of(node.awaitReady(), List.of(MAP));
        Map<String, Long> found = new HashMap<>();
        for (Entry entry : observed.entries()) {
            if (entry.cell() instanceof OrCell set) {
                found.merge(entry.key(), (long) set.values().size(), Long::sum);
            } else if (entry.cell() instanceof CounterCell counter) {
                found.merge(entry.key(), counter.value(), Long::sum);
            }
        }
        if (!found.equals(totals) || !observed.slicesThatDiffer().isEmpty()) {
            throw new IllegalStateException("Totals are wrong, or digests differ in " + observed.slicesThatDiffer());
        }
        return totals.size() + " sets and counters with the sizes and sums that were acknowledged, digests equal";
    }

    @Override
    public void close() {
        node.close();
    }
}

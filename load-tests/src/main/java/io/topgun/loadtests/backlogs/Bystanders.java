package io.topgun.loadtests.backlogs;

import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.loadtests.Filling;
import io.topgun.loadtests.Observation;
import io.topgun.loadtests.Peer;
import io.topgun.loadtests.Rows;
import io.topgun.loadtests.bench.Metric;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Clients of a node that have little to do, each with a new connection. */
final class Bystanders {
    private static final String MAP = "tasks";
    private static final int TASKS = 200;
    private static final int OWNERS = 10;
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final URI node;
    private final Level level;
    private final Rows notes = Rows.of("notes", TASKS);
    private long written;

    /** What one of them does. */
    interface Errand {
        void run() throws IOException, InterruptedException;

        /** Does it again and again; returns the longest that it took, in seconds. */
        default double longestUntil(BooleanSupplier isOver) throws IOException, InterruptedException {
            long nanosMax = 0;
            do {
                long startNanos = System.nanoTime();
                run();
                nanosMax = Math.max(nanosMax, System.nanoTime() - startNanos);
                Thread.sleep(PAUSE);
            } while (!isOver.getAsBoolean());
            return nanosMax / 1e9;
        }
    }

    /** Writes what they read. */
    Bystanders(URI node, Level level) throws IOException, InterruptedException {
        this.node = node;
        this.level = level;
        Filling.write(node, "bystander", level, TASKS, Bystanders::task);
    }

    private static Op task(long number) {
        byte[] owner = new CborWriter().text("user-" + number % OWNERS).toByteArray();
        Stamp stamp = Stamp.of(System.currentTimeMillis(), 0, "bystander");
        return new Op(
                number, MAP, "task/" + number, FieldsCell.set(stamp, Life.FOREVER, new String[] {"owner"}, owner));
    }

    /** By the figure that tells how long each takes. */
    Map<Metric, Errand> errands() {
        return Map.of(
                Metric.WRITE_WAIT, this::write,
                Metric.OPEN_WAIT, () -> open(MAP, TASKS),
                Metric.SELECT_WAIT, () -> open(MAP + "?{\"owner\":\"user-0\"}", TASKS / OWNERS),
                Metric.COMPARE_WAIT, () -> Observation.digests(node, List.of(MAP)));
    }

    private void write() throws IOException, InterruptedException {
        try (Peer peer = new Peer(node, "bystander")) {
            new Backlog(List.of(notes.op(written++)), level).deliver(peer);
        }
    }

    private void open(String name, int entries) throws IOException, InterruptedException {
        try (Peer peer = new Peer(node, "bystander")) {
            int got = peer.subscribe(List.of(name)).size();
            if (got != entries) {
                throw new IllegalStateException(name + " has " + got + " entries, not " + entries);
            }
        }
    }
}

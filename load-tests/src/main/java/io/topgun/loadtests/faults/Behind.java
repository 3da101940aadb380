package io.topgun.loadtests.faults;

import io.topgun.crdt.HybridClock;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.ValueCell;
import io.topgun.loadtests.Observation;
import io.topgun.loadtests.Peer;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Op;
import io.topgun.protocol.Run;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A map of its own that takes many changes while a node is away: when is the node equal again, and what does it read for that? */
final class Behind {
    private static final int CHANGES = 100_000;
    /** Entries that it has before: so many that to be sent all anew is over the line. */
    private static final int KEPT = CHANGES / 2;

    private static final int CHANGES_PER_FRAME = 500;
    private static final List<String> MAPS = List.of("bulk");
    private static final Duration EQUAL_WITHIN = Duration.ofMinutes(1);
    private static final Duration EQUAL_AIM = Duration.ofSeconds(10);
    /** Of the bytes of the frames with the changes. */
    private static final double TRAFFIC_AIM = 1.5;

    private final CellCodec codec = new CellCodec();
    private final HybridClock clock = new HybridClock(System::currentTimeMillis, "bulk");
    private final Map<Observation.Slice, Long> digests = new HashMap<>();
    private long written;
    private long writtenBytes;

    /** Writes what the node has before it goes. */
    void prepare(URI sync) throws IOException, InterruptedException {
        write(sync, KEPT);
    }

    /** Writes all changes. */
    void change(URI sync) throws IOException, InterruptedException {
        write(sync, CHANGES);
    }

    private void write(URI sync, int count) throws IOException, InterruptedException {
        writtenBytes = 0;
        try (Peer peer = new Peer(sync, "bulk")) {
            for (int i = 0; i < count / CHANGES_PER_FRAME; i++) {
                Message.Ops ops = new Message.Ops(Level.REPLICATED, ops(), List.of());
                CborWriter frame = new CborWriter();
                MessageCodec.encode(ops, frame);
                writtenBytes += frame.size();
                write(peer, ops);
            }
        }
    }

    private List<Op> ops() {
        List<Op> ops = new ArrayList<>();
        for (int i = 0; i < CHANGES_PER_FRAME; i++) {
            String key = "key/" + written;
            byte[] value = new CborWriter()
                    .text("value of " + written + " " + "x".repeat(60))
                    .toByteArray();
            ValueCell cell = ValueCell.set(clock.next(), value, Life.FOREVER);
            ops.add(new Op(written++, MAPS.get(0), key, cell));
            Observation.Slice slice = new Observation.Slice(MAPS.get(0), Partitions.of(key));
            digests.merge(slice, codec.hash(key, cell), (a, b) -> a ^ b);
        }
        return ops;
    }

    private static void write(Peer peer, Message.Ops ops) throws IOException, InterruptedException {
        Map<Long, Op> open = new HashMap<>();
        ops.ops().forEach(op -> open.put(op.id(), op));
        peer.send(ops);
        while (!open.isEmpty()) {
            if (peer.receive() instanceof Message.Ack ack) {
                if (ack.level().compareTo(ops.level()) >= 0) {
                    ack.runs().forEach(run -> remove(open, run));
                }
                if (!open.isEmpty()) {
                    peer.send(new Message.Ops(ops.level(), List.copyOf(open.values()), List.of()));
                }
            }
        }
    }

    private static void remove(Map<Long, Op> open, Run run) {
        for (long id = run.first(); id < run.first() + run.count(); id++) {
            open.remove(id);
        }
    }

    /** How a node has caught up, by the times from its start. */
    String inWords(Duration ready, Duration equal, Network.Traffic traffic) {
        return "behind: changes of %,d bytes; ready %d ms and equal %d ms after its start, with %,d bytes in and %,d out"
                .formatted(writtenBytes, ready.toMillis(), equal.toMillis(), traffic.in(), traffic.out());
    }

    /** Whether it has taken more time or more traffic than is allowed. */
    boolean isOverTheLine(Duration equal, Network.Traffic traffic) {
        return equal.compareTo(EQUAL_AIM) > 0 || traffic.in() + traffic.out() > TRAFFIC_AIM * writtenBytes;
    }

    /** Whether a node answers, and has exactly what was written. */
    boolean isEqual(Victim node) throws InterruptedException {
        try {
            Map<Observation.Slice, Long> found = new HashMap<>(Observation.digests(node.sync(), MAPS));
            found.values().removeIf(digest -> digest == 0);
            return found.equals(digests);
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits for that. */
    void awaitEqual(Victim node) throws InterruptedException {
        long end = System.nanoTime() + EQUAL_WITHIN.toNanos();
        while (!isEqual(node)) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException(node + " has not what was written in bulk");
            }
            Thread.sleep(50);
        }
    }
}

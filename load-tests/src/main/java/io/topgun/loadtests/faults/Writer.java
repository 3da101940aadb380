package io.topgun.loadtests.faults;

import io.topgun.loadtests.Peer;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;

/**
 * A client that writes for as long as the gate is open, over as many connections as it takes, and goes on to another node
 * when it loses one. What was not acknowledged at the level it wants it sends again, values and fields it may give up; what
 * was, it sometimes sends twice.
 */
final class Writer implements Callable<Integer> {
    private static final int BACK_OFF_MS_MAX = 200;
    /** Before a node that was not tried yet, as the SDK and the Java client wait. */
    private static final int HOP_MS_MAX = 100;

    /** Of so many writers of a node one is content with {@code PERSISTED}. */
    private static final int LEVEL_TURNS = 4;

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Gate gate;
    private final History history;
    private final int number;
    private final Level level;
    private final Load load;
    private final Random random;
    private final Workload workload;
    private final Map<Long, Op> unacknowledged = new LinkedHashMap<>();
    private int lost;

    Writer(Gate gate, History history, int number, Level level, Load load, long seed) {
        this.gate = gate;
        this.history = history;
        this.number = number;
        this.level = level;
        this.load = load;
        this.random = new Random(seed);
        this.workload = new Workload(name(), random, load.retention().isEmpty());
    }

    /** What the writer of a number wants: where there are two nodes or more most want to know their writes on two of them, all if none may be lost. */
    static Level level(int number, int nodes, Load load) {
        // Writers take the nodes in turn: where they are twice as many, each node has some of both kinds.
        boolean isReplicated =
                number / nodes % LEVEL_TURNS != 1 || load.retention().isPresent();
        return nodes > 1 && isReplicated ? Level.REPLICATED : Level.PERSISTED;
    }

    private String name() {
        return "writer" + number;
    }

    /** Runs until the gate says it is over; returns the number of connections it had. */
    @Override
    public Integer call() throws InterruptedException {
        int connections = 0;
        while (true) {
            Optional<List<URI>> nodes = gate.awaitWork(!unacknowledged.isEmpty());
            if (nodes.isEmpty()) {
                return connections;
            }
            URI sync = next(nodes.get());
            try (Peer peer = new Peer(sync, name(), PATIENCE)) {
                connections++;
                write(peer, sync);
            } catch (IOException e) {
                lost++;
                // The fault, as was to be expected.
                Thread.sleep(random.nextInt(lost < nodes.get().size() ? HOP_MS_MAX : BACK_OFF_MS_MAX));
            }
        }
    }

    /** Its own node, then the others in an order of its own, as the SDK and the Java client take those that they were told. */
    private URI next(List<URI> nodes) {
        List<URI> order = new ArrayList<>(nodes);
        URI own = order.remove(number % nodes.size());
        Collections.rotate(order, number / nodes.size() / LEVEL_TURNS); // so those of each level spread
        order.addFirst(own);
        return order.get(lost % order.size());
    }

    private void write(Peer peer, URI node) throws IOException, InterruptedException {
        if (load.retention().isEmpty() && random.nextBoolean()) {
            // Sets and counters are never given up, so that in the end their totals are exact.
            unacknowledged.values().removeIf(op -> !Totals.isExact(op.delta()));
        }
        List<Op> frame = List.copyOf(unacknowledged.values());
        if (!frame.isEmpty()) {
            exchange(peer, node, frame);
            history.ended(name());
        }
        lost = 0; // home again the next time
        // Who loses its node writes at once: that is the longest wait, which would else be met by chance only.
        peer.whenGone(gate::wake);
        while (gate.rest(history.waits(name()) ? 0 : load.pauseMs(random), peer::isGone)) {
            frame = !frame.isEmpty() && random.nextInt(20) == 0 ? frame : workload.frame(history.writes());
            history.began(name(), level);
            exchange(peer, node, frame);
            history.ended(name());
        }
    }

    /** Sends a frame until all of it is acknowledged at the level. */
    private void exchange(Peer peer, URI node, List<Op> frame) throws IOException, InterruptedException {
        History.Disk disk = history.disk(node);
        for (Op op : frame) {
            history.sent(op);
            unacknowledged.put(op.id(), op);
        }
        peer.send(new Message.Ops(level, frame, List.of()));
        while (!unacknowledged.isEmpty()) {
            if (peer.receive() instanceof Message.Ack ack) {
                List<Op> again = acknowledged(ack, disk);
                if (!again.isEmpty()) {
                    peer.send(new Message.Ops(level, again, List.of()));
                }
            }
        }
    }

    /** Takes note of what was reached; the operations that are to be sent again. */
    private List<Op> acknowledged(Message.Ack ack, History.Disk disk) throws InterruptedException {
        if (ack.level().compareTo(Level.PERSISTED) < 0 && !ack.runs().isEmpty()) {
            throw new IllegalStateException("Acknowledged below PERSISTED: " + ack);
        }
        List<Op> again = new ArrayList<>();
        for (Run run : ack.runs()) {
            for (long id = run.first(); id < run.first() + run.count(); id++) {
                Op op = inFlight(id);
                Level reached = has(ack.reached(), id) ? level : ack.level();
                history.acknowledged(op, reached, disk);
                if (reached.compareTo(level) >= 0) {
                    unacknowledged.remove(id);
                } else {
                    again.add(op);
                }
            }
        }
        for (Rejection rejection : ack.rejections()) {
            Op op = inFlight(rejection.opId());
            if (rejection.code() == ErrorCode.KIND_MISMATCH && op.map().equals(Workload.MIXED)) {
                unacknowledged.remove(op.id()); // sent again as a value it would write over what shows a loss
                continue;
            }
            switch (rejection.code()) {
                case OVERLOADED, NOT_PERSISTED, FUTURE_STAMP -> again.add(op);
                default -> throw new IllegalStateException("Refused: " + rejection);
            }
            history.refused();
        }
        if (!again.isEmpty()) {
            Thread.sleep(random.nextInt(BACK_OFF_MS_MAX));
        }
        return again;
    }

    private static boolean has(List<Run> runs, long id) {
        return runs.stream().anyMatch(run -> id >= run.first() && id < run.first() + run.count());
    }

    private Op inFlight(long id) {
        Op op = unacknowledged.get(id);
        if (op == null) {
            throw new IllegalStateException("Answered, but not in flight: " + id);
        }
        return op;
    }
}

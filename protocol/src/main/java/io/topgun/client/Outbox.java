package io.topgun.client;

import io.topgun.client.PendingOp.State;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Limits;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * The writes that the server has not confirmed: each is sent once, and again only when it is known to be neither acknowledged nor on
 * its way.
 */
final class Outbox {
    /** What all writes in it may take of the heap. */
    static final long BYTES_MAX = 128 << 20;
    /** What each takes beside its delta. */
    private static final int PER_OP_BYTES = 512;
    /** What each call takes that another one's write carries out. */
    private static final int PER_CALL_BYTES = 128;

    /**
     * What goes in one frame, but for a write that is larger itself: on a slow link each has to be answered before the connection is
     * taken for dead.
     */
    static final int BATCH_BYTES = 65_536;

    private final Map<Long, PendingOp> ops = new LinkedHashMap<>();
    private final Map<OpenMap, Integer> countByMap = new HashMap<>();
    /** May name some that are no longer. */
    private final Deque<PendingOp> unsent = new ArrayDeque<>();
    /** Unsent, and behind others of which it is not known what became. */
    private final List<PendingOp> behind = new ArrayList<>();

    private final PriorityQueue<Waiting> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiting::untilMs));
    private final Bases bases = new Bases();

    private long bytes;
    private int inFlight;
    private long nextId;

    /** Some that are unsent again from a time on, if they are still in the state in which they began to wait, and do not wait anew. */
    private record Waiting(long untilMs, State state, List<PendingOp> ops) {}

    Collection<PendingOp> all() {
        return Collections.unmodifiableCollection(ops.values());
    }

    /** Whether it has a write to a map. */
    boolean concerns(OpenMap map) {
        return countByMap.containsKey(map);
    }

    long newId() {
        return nextId++;
    }

    /**
     * Takes in a write.
     *
     * @throws ProtocolException {@code OVERLOADED} if it would hold too much
     */
    void add(PendingOp op) {
        take(bytesOf(op));
        ops.put(op.id, op);
        countByMap.merge(op.replica.map(), 1, Integer::sum);
        bases.add(op);
        unsent.add(op);
    }

    /** One more call is to be carried out by a write that is here; the same. */
    void addCall(PendingOp op) {
        take(PER_CALL_BYTES);
        op.addCall();
    }

    private void take(long more) {
        if (bytes + more > BYTES_MAX) {
            String text = "more than " + BYTES_MAX + " bytes of writes wait for the server";
            throw new ProtocolException(ErrorCode.OVERLOADED, text);
        }
        bytes += more;
    }

    static long bytesOf(PendingOp op) {
        return PER_OP_BYTES + op.bytes + (long) PER_CALL_BYTES * op.calls();
    }

    boolean hasRoom(PendingOp op) {
        return bytes + bytesOf(op) <= BYTES_MAX;
    }

    /** The next writes to send, now in flight; none while as many are as the server takes in a frame. */
    List<PendingOp> nextBatch(Limits limits) {
        List<PendingOp> batch = new ArrayList<>();
        int batchBytes = 0;
        int bytesMax = Math.min(BATCH_BYTES, limits.frameBytesMax() - Sender.FRAME_MARGIN_BYTES);
        while (!unsent.isEmpty() && inFlight < limits.opsPerFrameMax()) {
            PendingOp op = unsent.peek();
            if (op.state == State.UNSENT && op.isBehind()) {
                behind.add(op);
            } else if (op.state == State.UNSENT) {
                batchBytes += op.bytes;
                if (!batch.isEmpty() && batchBytes > bytesMax) {
                    break;
                }
                become(op, State.IN_FLIGHT);
                op.mayBeEarly = bases.precede(op);
                batch.add(op);
            }
            unsent.remove();
        }
        return batch;
    }

    /** It is known of more what became of them: who waits for that may be sent. */
    void goOn() {
        unsent.addAll(behind);
        behind.clear();
    }

    boolean hasInFlight() {
        return inFlight > 0;
    }

    /** Those of some ids that are in flight. */
    List<PendingOp> inFlight(List<Run> runs) {
        List<PendingOp> found = new ArrayList<>();
        runs.forEach(run -> addInFlight(run, found));
        return found;
    }

    private void addInFlight(Run run, List<PendingOp> found) {
        long last = Math.min(run.first() + run.count(), nextId) - 1;
        for (long id = run.first(); id <= last; id++) {
            PendingOp op = ops.get(id);
            if (op != null && op.state == State.IN_FLIGHT) {
                found.add(op);
            }
        }
    }

    /** Some are not to be sent before they are released. */
    void hold(List<PendingOp> some, State reason) {
        some.forEach(op -> become(op, reason));
    }

    /** The same, but at the latest at a time they are released. */
    void hold(List<PendingOp> some, State reason, long untilMs) {
        hold(some, reason);
        some.forEach(op -> op.waitsUntilMs = untilMs);
        waiting.add(new Waiting(untilMs, reason, List.copyOf(some)));
    }

    /** May be sent from now on. */
    void release(PendingOp op) {
        if (op.state != State.UNSENT && op.state != State.DONE) {
            become(op, State.UNSENT);
            unsent.add(op);
        }
    }

    /** Releases those whose time has come. */
    void wake(long nowMs) {
        while (!waiting.isEmpty() && waiting.peek().untilMs <= nowMs) {
            Waiting due = waiting.remove();
            due.ops.stream()
                    .filter(op -> op.state == due.state && op.waitsUntilMs == due.untilMs)
                    .forEach(this::release);
        }
    }

    /** The write is done, one way or the other. */
    void remove(PendingOp op) {
        become(op, State.DONE);
        if (ops.remove(op.id) != null) {
            countByMap.computeIfPresent(op.replica.map(), (map, count) -> count > 1 ? count - 1 : null);
        }
        bases.remove(op);
        bytes -= bytesOf(op);
    }

    /** The write is not needed any more, but another one carries out its calls now. */
    void replace(PendingOp op) {
        remove(op);
        bytes += (long) PER_CALL_BYTES * op.calls();
    }

    /**
     * The connection is gone: what was in flight or put off is to be sent again, first and in its order, and last what was
     * accepted, as the next node may lack it.
     */
    void unsendAll() {
        unsent.clear();
        behind.clear();
        List<PendingOp> accepted = new ArrayList<>();
        for (PendingOp op : ops.values()) {
            (op.state == State.ACCEPTED ? accepted : unsent).add(op);
            become(op, State.UNSENT);
        }
        unsent.addAll(accepted);
    }

    private void become(PendingOp op, State state) {
        inFlight += (state == State.IN_FLIGHT ? 1 : 0) - (op.state == State.IN_FLIGHT ? 1 : 0);
        op.state = state;
    }
}

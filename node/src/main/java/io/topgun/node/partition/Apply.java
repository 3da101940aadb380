package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.util.ArrayList;
import java.util.List;

/**
 * Operations of one frame for one partition.
 *
 * @param bytes their size on the wire, about; reckoned once, while they are in the processor's cache
 * @param stampMsMax what is stamped later is from the future
 */
public record Apply(List<Op> ops, long bytes, long stampMsMax, Allowed allowed, Submission submission) {
    /** What may wait on a node of the operations of its clients, and as much again of those of other nodes. */
    public static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    /** In the heap, beside what it has on the wire. */
    private static final long OP_BYTES = 256;

    /** Operations of who may write all entries. */
    public Apply(List<Op> ops, long stampMsMax, Submission submission) {
        this(ops, stampMsMax, Allowed.ALL, submission);
    }

    public Apply(List<Op> ops, long stampMsMax, Allowed allowed, Submission submission) {
        this(ops, bytes(ops), stampMsMax, allowed, submission);
    }

    /** Size of operations, about, each with the names of its fields: they go to partitions of their own. */
    public static long bytes(List<Op> ops) {
        long bytes = 0;
        for (Op op : ops) {
            bytes += Bounds.wholeBytes(op.key(), op.delta());
        }
        return bytes;
    }

    /** What so many operations of that size take of the heap, about. */
    public static long heapBytes(long bytes, int ops) {
        return bytes + OP_BYTES * ops;
    }

    /**
     * Refuses what holds an operation that would be stale at this frontier beside nothing, and what is allowed only for some entries;
     * gives the rest. What is there can only be told where nothing is missing, so it is to be sent again.
     */
    static List<Apply> refuseOlder(List<Apply> batch, long frontierMs) {
        Staleness staleness = new Staleness(frontierMs);
        List<Apply> rest = new ArrayList<>(batch.size());
        for (Apply apply : batch) {
            boolean mayBeStale = apply.ops().stream()
                    .map(Op::delta)
                    .anyMatch(delta -> staleness.isStale(delta, null) || FieldsCell.touchesNothing(delta, null));
            if (mayBeStale || !apply.allowed().rows().isEmpty()) {
                apply.refuse(ErrorCode.NOT_PERSISTED, "the replica is not live yet");
            } else {
                rest.add(apply);
            }
        }
        return rest;
    }

    /**
     * Whether a live replica should judge it. One that still copies would acknowledge an update of a key that holds a value, which is then lost
     * ({@link Clash}); who has the value refuses it. And it refuses the touch of a value once the stamp is old, which stays that of the write.
     */
    public boolean isForLiveReplica() {
        return hasTouch() || ops.stream().map(Op::delta).anyMatch(Apply::isUpdateOrTouchOfAValue);
    }

    private static boolean isUpdateOrTouchOfAValue(Cell delta) {
        return delta instanceof ValueCell value
                ? value.life().touchedMs() > Stamp.msOf(value.time())
                : delta instanceof FieldsCell fields && !fields.hasBase();
    }

    /** Whether it has the touch of an object, for which one that still copies refuses all of it ({@link #refuseOlder}). */
    public boolean hasTouch() {
        return ops.stream().anyMatch(op -> op.delta() instanceof FieldsCell fields && fields.isTouch());
    }

    /** Completes it with every operation refused for the same reason. */
    public void refuse(ErrorCode code, String text) {
        List<Rejection> all = new ArrayList<>(ops.size());
        for (Op op : ops) {
            all.add(new Rejection(op.id(), code, text));
        }
        complete(Verdict.refusing(all), Level.REPLICATED);
    }

    /** What was not refused has this level. Called once, from any thread. */
    public void complete(Verdict verdict, Level reached) {
        submission.completed(ops, verdict, reached);
    }
}

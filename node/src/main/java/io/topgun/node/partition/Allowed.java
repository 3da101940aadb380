package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Op;
import io.topgun.protocol.Selection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a client may write in maps of which not all entries are its business.
 *
 * @param rows outside of which it changes nothing in their maps; in others it may change anything
 * @param nowMs the time at which it writes, by the node that it is connected to; 0 where that one does not tell
 */
public record Allowed(List<Selection> rows, long nowMs) {
    /** Of who may write all entries. */
    public static final Allowed ALL = new Allowed(List.of(), 0);

    /** Long enough for the replicas of a partition to bring each other up to date. */
    private static final long BEHIND_MS = 10_000;

    /** A client's clock is corrected no better than to a round trip. One that has seen a stamp from further ahead has to wait. */
    private static final long LEAD_MS = 1_000;

    /** The same at this time if none is told, as by a node of an earlier version. */
    Allowed orAt(long ms) {
        return nowMs == 0 ? new Allowed(rows, ms) : this;
    }

    /** Whether it may change an entry that is so: one of its own, or none. */
    boolean isToChange(Op op, @Nullable Cell state) {
        return state == null || isOwn(op, state) || isGone(state) || replaces(op, state);
    }

    /**
     * Whether it has set or removed the object, and comes again behind a hand-over. That stamp is no secret from who had the entry; those
     * of the fields would tell which of them were changed since.
     */
    static boolean wasTaken(Op op, @Nullable Cell state) {
        return op.delta() instanceof FieldsCell change
                && change.hasBase()
                && !change.isTouch()
                && state instanceof FieldsCell object
                && change.base()
                        .map(FieldsCell.Base::stamp)
                        .equals(object.base().map(FieldsCell.Base::stamp));
    }

    /**
     * Whether nobody sees what is there, as its life is over, and nothing of it is left then. By the times alone: a merge goes by the bytes
     * where stamps are equal, and the answer would tell of those.
     */
    private boolean replaces(Op op, Cell state) {
        long setMs = switch (op.delta()) {
            case ValueCell value -> Stamp.msOf(value.time());
            case FieldsCell fields -> Stamp.msOf(fields.baseTime());
            default -> 0;
        };
        return !state.isVisible(nowMs) && setMs > state.newestMs();
    }

    /**
     * Whether it would be allowed without what has overruled it here, too. It goes on as it came: to readers who lack the entry, and to
     * siblings that lack the later write and may make a value of it. Of a touch the whole object goes on.
     */
    boolean isToGoOn(Op op) {
        return !isLimited(op)
                || !(op.delta() instanceof FieldsCell change)
                || change.isTouch()
                || rows.stream().anyMatch(some -> some.map().equals(op.map()) && some.isKeptBy(change));
    }

    /** Whether it may be allowed soon: others may have what is missing here, and the time of a stamp will come. */
    boolean mayBeSoon(Op op, Cell next) {
        boolean mayBeBehind = next instanceof FieldsCell fields && !fields.isPresent();
        return isGone(next) || isOwn(op, next) || (mayBeBehind && op.delta().newestMs() > nowMs - BEHIND_MS);
    }

    /**
     * Whether it may make this of an entry: one of its own, or none. Only up to now, or what somebody else makes there next would be
     * outdone without a word, or keep a field of this client's, as the one that says whose it is.
     */
    boolean isToBe(Op op, Cell next) {
        if (isOwn(op, next)) {
            return !isLimited(op) || op.delta().newestMs() - LEAD_MS <= nowMs;
        }
        return isGone(next) && op.delta().newestMs() <= nowMs;
    }

    private boolean isLimited(Op op) {
        return !rows.isEmpty() && rows.stream().anyMatch(some -> some.map().equals(op.map()));
    }

    private boolean isOwn(Op op, Cell cell) {
        return !isLimited(op) || rows.stream().anyMatch(some -> some.map().equals(op.map()) && some.has(cell));
    }

    /** Whether it was removed, and nothing is left: fields behind the removal would be part of what somebody else makes there. */
    private static boolean isGone(Cell cell) {
        return switch (cell) {
            case ValueCell value -> value.value().isEmpty();
            case FieldsCell fields -> fields.hasBase() && !fields.isPresent() && fields.size() == 0;
            default -> false;
        };
    }
}

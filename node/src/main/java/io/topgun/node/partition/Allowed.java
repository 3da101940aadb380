package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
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
 * @param nowMs the time at which it writes
 */
record Allowed(List<Selection> rows, long nowMs) {
    /** Long enough for the replicas of a partition to bring each other up to date. */
    private static final long BEHIND_MS = 10_000;

    /** Whether it may change an entry that is so: one of its own, or none. */
    boolean isToChange(Op op, @Nullable Cell state) {
        return state == null || isOwn(op, state) || isGone(state) || replaces(op, state);
    }

    /** Whether nobody sees what is there, as its life is over, and nothing of it is left then. */
    @SuppressWarnings("ReferenceEquality") // merge returns the same instance when the other adds nothing
    private boolean replaces(Op op, Cell state) {
        return !state.isVisible(nowMs) && Kinds.merge(state, op.delta()) == op.delta();
    }

    /** Whether it may be allowed soon: others may have what is missing here, and the time of a stamp will come. */
    boolean mayBeSoon(Op op, Cell next) {
        boolean mayBeBehind = next instanceof FieldsCell fields && !fields.isPresent();
        return isGone(next) || isOwn(op, next) || (mayBeBehind && op.delta().newestMs() > nowMs - BEHIND_MS);
    }

    /**
     * Whether it may make this of an entry: one of its own, or none. None only up to now, or what somebody else makes there next would be
     * outdone, and taken without a word.
     */
    boolean isToBe(Op op, Cell next) {
        return isOwn(op, next) ? !claimsAhead(op) : isGone(next) && op.delta().newestMs() <= nowMs;
    }

    /**
     * Whether a field that tells whose the entry is has a stamp of its own from the future. It would outlast the object that is set there
     * next, for somebody else, and make that this client's.
     */
    private boolean claimsAhead(Op op) {
        if (!(op.delta() instanceof FieldsCell fields) || fields.isWhole()) {
            return false;
        }
        for (int i = 0; i < fields.size(); i++) {
            Stamp stamp = fields.ownStamp(i);
            if (stamp != null && stamp.ms() > nowMs && isCompared(op.map(), fields.names()[i])) {
                return true;
            }
        }
        return false;
    }

    private boolean isCompared(String map, String field) {
        return rows.stream()
                .anyMatch(some -> some.map().equals(map) && some.fields().contains(field));
    }

    private boolean isOwn(Op op, Cell cell) {
        boolean isLimited = false;
        for (Selection some : rows) {
            if (some.map().equals(op.map())) {
                if (some.has(cell)) {
                    return true;
                }
                isLimited = true;
            }
        }
        return !isLimited;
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

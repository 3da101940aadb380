package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.TextOrder;
import io.topgun.crdt.ValueCell;
import java.util.Objects;

/**
 * Whether a write has lost against another writer, in whole or in part. Its client has to be told: the selection that it would have
 * brought the entry into hears of no change.
 */
final class Overruled {
    private Overruled() {}

    /** Of a write and the entry that it was merged into. Nothing overrules what is added to a set or a counter. */
    @SuppressWarnings("ReferenceEquality") // a merge gives the write itself where that replaces all
    static boolean is(Cell write, Cell entry) {
        if (write == entry) {
            return false;
        }
        if (write instanceof ValueCell value && entry instanceof ValueCell later) {
            return outdoes(later.stamp(), value.stamp());
        }
        return write instanceof FieldsCell change && entry instanceof FieldsCell object && is(change, object);
    }

    private static boolean is(FieldsCell write, FieldsCell entry) {
        if (write.hasBase() ? isReplaced(baseOf(write), entry) : isRemovedByAnother(stampOf(write, 0), entry)) {
            return true;
        }
        String[] names = entry.names();
        int at = 0;
        for (int field = 0; field < write.size(); field++) {
            String name = write.names()[field];
            while (at < names.length && TextOrder.compare(names[at], name) < 0) {
                at++;
            }
            Stamp written = stampOf(write, field);
            boolean isThere = at < names.length && names[at].equals(name);
            if (isThere ? outdoes(stampOf(entry, at), written) : isReplaced(written, entry)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isReplaced(Stamp written, FieldsCell entry) {
        return entry.hasBase() && outdoes(baseOf(entry), written);
    }

    /** No update brings an object back, however late it is. */
    private static boolean isRemovedByAnother(Stamp updated, FieldsCell entry) {
        return entry.hasBase() && !entry.isPresent() && !entry.baseWriter().equals(updated.writer());
    }

    /** What a writer has outdone itself it knows, as where it sends two writes again. */
    private static boolean outdoes(Stamp winner, Stamp written) {
        return winner.compareTo(written) > 0 && !winner.writer().equals(written.writer());
    }

    private static Stamp stampOf(FieldsCell object, int field) {
        return Objects.requireNonNullElseGet(object.ownStamp(field), () -> baseOf(object));
    }

    private static Stamp baseOf(FieldsCell object) {
        return new Stamp(object.baseTime(), object.baseWriter());
    }
}

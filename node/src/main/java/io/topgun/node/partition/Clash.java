package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ObjectValues;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A value and an object under one key: an application may well put a text where an object was, and null where one will be. The later one
 * stays, and as a value, since that wins wherever the two kinds meet ({@link Kinds}).
 */
public final class Clash {
    private Clash() {}

    /** Whether a whole value takes the place of an object. Each is as late as when it was written, not touched. */
    static boolean isToReplace(@Nullable Cell state, Cell delta) {
        return state instanceof FieldsCell object
                && delta instanceof ValueCell value
                && Stamp.msOf(value.time()) >= object.changedMs();
    }

    /**
     * Another replica's cell as it is to be merged into a state. One that lacked the value has acknowledged the object, so no writer is left
     * who would send that again as a value: it is done here.
     */
    public static Cell settled(Cell arriving, @Nullable Cell state) {
        if (arriving instanceof FieldsCell object && state instanceof ValueCell value) {
            return mayLackFields(object) ? value : later(value, object);
        }
        if (arriving instanceof ValueCell value && state instanceof FieldsCell object) {
            return later(value, object);
        }
        return arriving;
    }

    /**
     * Whether a shipment has a cell of another kind than one here that its sender has forgotten. That has to go first, but a shipment's
     * frontier comes behind its cells.
     */
    static boolean isWithForgotten(Replication.Shipment shipment, PartitionState state) {
        return shipment.frontierMs() > state.frontierMs()
                && shipment.entries().stream()
                        .anyMatch(entry -> state.cell(entry.map(), entry.key())
                                .filter(own -> own.kind() != entry.cell().kind())
                                .filter(own -> own.pruned(shipment.frontierMs()).isEmpty())
                                .isPresent());
    }

    /** A later update alone does not count: it would bring back all of an object that the value has replaced or removed. */
    private static ValueCell later(ValueCell value, FieldsCell object) {
        boolean isReplaced = object.base()
                .map(FieldsCell.Base::stamp)
                .map(set -> set.compareTo(value.stamp()) < 0
                        || (isToReplace(object, value) && !set.writer().equals(value.writer())))
                .orElse(true);
        return isReplaced ? value : value.merge(ObjectValues.toValue(object));
    }

    /** An earlier version ships a touch as a base without its fields, and updates may have joined it. The sibling that has them all settles it. */
    private static boolean mayLackFields(FieldsCell object) {
        return object.life().touchedMs() > Stamp.msOf(object.baseTime())
                && IntStream.range(0, object.size()).allMatch(field -> object.ownStamp(field) != null);
    }
}

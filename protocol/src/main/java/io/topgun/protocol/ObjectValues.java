package io.topgun.protocol;

import io.topgun.crdt.CborItems;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;

/** An object as one value, not field by field. */
public final class ObjectValues {
    private ObjectValues() {}

    /** What sets or removes a whole object, as a value: for a key that has held something else. */
    public static ValueCell toValue(FieldsCell whole) {
        Stamp stamp = whole.base().orElseThrow().stamp();
        return whole.isPresent() ? ValueCell.set(stamp, objectOf(whole), whole.life()) : ValueCell.remove(stamp);
    }

    /** All fields as one value in canonical form. */
    public static byte[] objectOf(FieldsCell cell) {
        byte[] values = cell.values();
        CborWriter out = new CborWriter(values.length + 64).map(cell.present());
        int from = 0;
        for (String name : cell.names()) {
            int to = CborItems.end(values, from);
            if (values[from] != CborItems.UNDEFINED) {
                out.text(name).raw(values, from, to);
            }
            from = to;
        }
        return out.toByteArray();
    }
}

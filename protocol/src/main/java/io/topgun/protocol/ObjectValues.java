package io.topgun.protocol;

import io.topgun.crdt.CborItems;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;

/** An object as one value, not field by field. */
public final class ObjectValues {
    private ObjectValues() {}

    /** An object, or its removal, as a value: for a key that has held something else. It has the stamp of its last change. */
    public static ValueCell toValue(FieldsCell whole) {
        Stamp stamp = whole.base().orElseThrow().stamp();
        if (!whole.isPresent()) {
            return ValueCell.remove(stamp);
        }
        for (int i = 0; i < whole.size(); i++) {
            Stamp own = whole.ownStamp(i);
            stamp = own != null && own.compareTo(stamp) > 0 ? own : stamp;
        }
        return ValueCell.set(stamp, objectOf(whole), whole.life());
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

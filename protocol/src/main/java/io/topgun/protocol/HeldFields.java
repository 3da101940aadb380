package io.topgun.protocol;

import io.topgun.crdt.CborItems;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.TextOrder;
import io.topgun.crdt.ValueCell;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What an entry holds in its fields, whose places are looked for once: many selections may ask about one change. */
public final class HeldFields {
    /** To compare names one by one takes less than to search. */
    private static final int FEW = 16;

    /** No selection has a longer value, and there may be thousands that would each copy it. */
    private static final int VALUE_BYTES_MAX = Limits.defaults().keyBytesMax();

    private static final HeldFields NONE = new HeldFields(new String[0], new int[0], new int[0], new byte[0]);

    private final String[] names;
    /** Where in the items the value of each begins. */
    private final int[] places;

    private final int[] ends;
    private final byte[] items;

    private HeldFields(String[] names, int[] places, int[] ends, byte[] items) {
        this.names = names;
        this.places = places;
        this.ends = ends;
        this.items = items;
    }

    /** Those of an object, or of a value that is one; else none. */
    public static HeldFields of(Cell cell) {
        return switch (cell) {
            case FieldsCell object when object.isPresent() -> of(object.names(), object.values());
            case ValueCell value
            when value.value().isPresent() -> of(value.value().get());
            default -> NONE;
        };
    }

    /**
     * Some fields.
     *
     * @param values as canonical CBOR, one behind the other
     */
    static HeldFields of(String[] names, byte[] values) {
        int[] places = new int[names.length];
        int[] ends = new int[names.length];
        for (int i = 0; i < names.length; i++) {
            places[i] = i == 0 ? 0 : ends[i - 1];
            ends[i] = i == names.length - 1 ? values.length : CborItems.end(values, places[i]);
        }
        return new HeldFields(names, places, ends, values);
    }

    private static HeldFields of(byte[] value) {
        if ((value[0] & 0xff) >>> 5 != 5) {
            return NONE;
        }
        CborReader in = new CborReader(value);
        String[] names = new String[in.map()];
        int[] places = new int[names.length];
        int[] ends = new int[names.length];
        for (int i = 0; i < names.length; i++) {
            names[i] = in.text();
            places[i] = in.position();
            in.skip();
            ends[i] = in.position();
        }
        return new HeldFields(names, places, ends, value);
    }

    /** The values of some fields, as those of {@link Selection}; empty if one of them is not there, or too long for any. */
    public Optional<ByteBuffer> of(List<String> fields) {
        CborWriter values = new CborWriter(32);
        int at = 0; // both are in text order
        for (String field : fields) {
            at = find(field, at);
            if (at == names.length
                    || items[places[at]] == CborItems.UNDEFINED
                    || ends[at] - places[at] > VALUE_BYTES_MAX) {
                return Optional.empty();
            }
            values.raw(items, places[at], ends[at]);
        }
        return Optional.of(ByteBuffer.wrap(values.toByteArray()));
    }

    /** Where a name is, from a place on; behind the last one if it is not there. */
    private int find(String name, int from) {
        if (names.length > FEW) {
            int found = Arrays.binarySearch(names, from, names.length, name, TextOrder::compare);
            return found < 0 ? names.length : found;
        }
        int at = from;
        while (at < names.length && !names[at].equals(name)) {
            at++;
        }
        return at;
    }
}

package io.topgun.protocol;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.topgun.crdt.CborItems;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.TextOrder;
import io.topgun.crdt.ValueCell;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a map that are objects with certain values in some fields. It is read as a map of its own, whose name is the map's with
 * the fields behind it: {@code todos?{"done":false,"list":"home"}}.
 *
 * @param fields in text order
 * @param values what they have to hold: canonical CBOR, one behind the other
 */
public record Selection(String name, String map, List<String> fields, ByteBuffer values) {
    private static final int FIELDS_MAX = 8;
    /** Writes as {@code JSON.stringify} does. */
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

    public Selection {
        fields = List.copyOf(fields);
    }

    /** Whether a name is that of a selection; else it is that of a map. */
    public static boolean isName(String name) {
        return name.indexOf('?') >= 0;
    }

    /** The map that is read under a name. */
    public static String mapOf(String name) {
        int end = name.indexOf('?');
        return end < 0 ? name : name.substring(0, end);
    }

    /**
     * The selection of a name; empty if that is the name of none: it has 1 to 8 fields, of texts, booleans or whole numbers, written in
     * the one way that all clients do, so that those who read the same are served together.
     */
    public static Optional<Selection> of(String name) {
        String map = mapOf(name);
        return isName(name)
                ? of(map, name.substring(map.length() + 1)).filter(it -> it.name.equals(name))
                : Optional.empty();
    }

    /** The selection of the entries whose fields hold what a JSON object says, if it can say so. */
    public static Optional<Selection> of(String map, String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            parser.nextToken();
            Selection selection = of(map, new JsonValues(Limits.defaults()).fields(parser), Limits.defaults());
            return parser.nextToken() == null ? Optional.of(selection) : Optional.empty();
        } catch (IOException | ProtocolException e) {
            return Optional.empty();
        }
    }

    /**
     * The selection of the entries whose fields hold some values, under the name that all clients give it.
     *
     * @throws ProtocolException {@code INVALID_VALUE} if these are not 1 to 8 texts, booleans or whole numbers, or too long
     */
    public static Selection of(String map, JsonValues.Fields wanted, Limits limits) {
        if (!canSelect(wanted)) {
            throw invalid("1 to " + FIELDS_MAX + " fields with texts, booleans or whole numbers select entries");
        }
        String json = json(wanted);
        int bytes = TextOrder.utf8Length(json) + 1;
        if (bytes > limits.keyBytesMax()) {
            throw invalid("A selection of " + bytes + " bytes");
        }
        return new Selection(map + "?" + json, map, List.of(wanted.names()), ByteBuffer.wrap(wanted.values()));
    }

    private static String json(JsonValues.Fields wanted) {
        StringWriter json = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(json)) {
            CborReader values = new CborReader(wanted.values());
            out.writeStartObject();
            for (String name : wanted.names()) {
                out.writeFieldName(name);
                JsonValues.write(values, out);
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return json.toString();
    }

    private static ProtocolException invalid(String text) {
        return new ProtocolException(ErrorCode.INVALID_VALUE, text);
    }

    private static boolean canSelect(JsonValues.Fields wanted) {
        int fields = wanted.names().length;
        return fields > 0 && fields <= FIELDS_MAX && areComparable(wanted.values());
    }

    private static boolean areComparable(byte[] values) {
        for (int at = 0; at < values.length; at = CborItems.end(values, at)) {
            if (!isComparable(values[at])) {
                return false;
            }
        }
        return true;
    }

    private static boolean isComparable(byte head) {
        int major = (head & 0xff) >>> 5;
        return major <= 1 || major == 3 || head == (byte) 0xf4 || head == (byte) 0xf5;
    }

    /** Whether all that it has another one has, too, as it compares at least the same. */
    public boolean isPartOf(Selection other) {
        return map.equals(other.map) && other.isIn(wanted());
    }

    private HeldFields wanted() {
        byte[] own = new byte[values.remaining()];
        values.duplicate().get(own);
        return HeldFields.of(fields.toArray(new String[0]), own);
    }

    /** Whether a change, merged into nothing or into any of these entries, leaves one of them or none. */
    public boolean isKeptBy(FieldsCell change) {
        if (change.isPresent()) {
            return has(change);
        }
        List<String> written =
                Arrays.stream(change.names()).filter(fields::contains).toList();
        return written.isEmpty()
                || HeldFields.of(change.names(), change.values()).of(written).equals(wanted().of(written));
    }

    /** Whether an entry is one of them, however long it lives. */
    public boolean has(Cell cell) {
        return isIn(HeldFields.of(cell));
    }

    private boolean isIn(HeldFields held) {
        return held.of(fields).filter(values::equals).isPresent();
    }

    /**
     * What shows who had an entry that it is no longer selected, and nothing of what it is now, which may be nobody's business any more:
     * the removal of a value, or the base of an object, and as removed those of the compared fields that have changed since.
     */
    public static Cell farewell(Cell cell, List<String> fields) {
        return switch (cell) {
            case ValueCell value -> ValueCell.remove(value.stamp());
            case FieldsCell object when object.hasBase() -> farewell(object, fields);
            default -> cell;
        };
    }

    private static FieldsCell farewell(FieldsCell object, List<String> fields) {
        List<String> names = new ArrayList<>();
        @Nullable Stamp[] stamps = new @Nullable Stamp[fields.size()];
        for (int i = 0; i < object.size(); i++) {
            if (object.ownStamp(i) != null && fields.contains(object.names()[i])) {
                stamps[names.size()] = object.ownStamp(i);
                names.add(object.names()[i]);
            }
        }
        byte[] removed = new byte[names.size()];
        Arrays.fill(removed, CborItems.UNDEFINED);
        return FieldsCell.of(
                object.base(),
                names.toArray(new String[0]),
                removed,
                names.isEmpty() ? null : Arrays.copyOf(stamps, names.size()));
    }
}

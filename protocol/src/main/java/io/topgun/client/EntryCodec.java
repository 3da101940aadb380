package io.topgun.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.JsonValues;
import io.topgun.protocol.Limits;
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.Selection;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns what an application writes into deltas, and cells into its type, both by Jackson. Throws a {@link ProtocolException} for what
 * cannot be turned.
 */
final class EntryCodec<T> {
    private static final Stamp LATEST = Stamp.of(Stamp.MS_MAX, Stamp.COUNTER_MAX, "z");

    private final ObjectMapper mapper;
    private final JavaType type;
    private final FieldWriters fieldWriters;
    /** Looked up at the first read. */
    private volatile @Nullable Map<String, String> namesByAlias;

    EntryCodec(ObjectMapper mapper, Type type) {
        this.mapper = mapper;
        this.type = mapper.constructType(type);
        this.fieldWriters = new FieldWriters(mapper, this.type);
    }

    /** What an entry holds; empty if that is {@code null}. */
    Optional<T> read(Cell cell) {
        return read(valueOf(cell));
    }

    /** The same of a value in canonical form. */
    Optional<T> read(byte[] value) {
        try (TokenBuffer json = jsonOf(value)) {
            return Optional.ofNullable(mapper.readValue(withoutOutdated(json), type));
        } catch (IOException | RuntimeException e) { // what the type's own deserializer throws
            throw invalid(e);
        }
    }

    /** An update of a field that was renamed leaves its old name in the entry, and Jackson would take whichever comes last. */
    private JsonParser withoutOutdated(TokenBuffer json) throws IOException {
        Map<String, String> names = namesByAlias;
        if (names == null) {
            names = fieldWriters.namesByAlias();
            namesByAlias = names;
        }
        if (names.isEmpty() || !(mapper.readTree(json.asParser()) instanceof ObjectNode object)) {
            return json.asParser();
        }
        List<String> outdated = names.entrySet().stream()
                .filter(alias -> object.has(alias.getKey()) && object.has(alias.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        return outdated.isEmpty() ? json.asParser() : mapper.treeAsTokens(object.remove(outdated));
    }

    /**
     * Replaces a whole entry. An object under a key that holds a value, or did, is a value too: kinds go only one way.
     *
     * @param before the cell of the key
     */
    Function<Stamp, Cell> set(Object value, Function<Stamp, Life> life, Optional<Cell> before, Limits limits) {
        try {
            return encode(value, writer(value), life, before, limits);
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** By the declared type where that is generic: no value tells what it is a list of. */
    private ObjectWriter writer(Object value) throws IOException {
        if (!type.getRawClass().isInstance(value)) {
            return mapper.writer();
        }
        if (fieldWriters.lacksId(value)) {
            return fieldWriters.as(type);
        }
        return type.hasGenericTypes()
                ? mapper.writerFor(mapper.getTypeFactory().constructSpecializedType(type, value.getClass(), true))
                : mapper.writer();
    }

    private Function<Stamp, Cell> encode(
            Object value, ObjectWriter writer, Function<Stamp, Life> life, Optional<Cell> before, Limits limits) {
        try (TokenBuffer json = json(value, writer)) {
            JsonParser parser = begin(json);
            JsonValues values = new JsonValues(limits);
            if (parser.currentToken() == JsonToken.START_OBJECT && !(before.orElse(null) instanceof ValueCell)) {
                JsonValues.Fields fields = values.fields(parser);
                return stamp -> fields.set(stamp, life.apply(stamp));
            }
            byte[] bytes = values.value(parser);
            return stamp -> ValueCell.set(stamp, bytes, life.apply(stamp));
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** A value in canonical form, as a set holds it. */
    byte[] write(Object value, Limits limits) {
        try (TokenBuffer json = json(value, writer(value))) {
            return new JsonValues(limits).value(begin(json));
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    private static JsonParser begin(TokenBuffer json) throws IOException {
        JsonParser parser = json.asParserOnFirstToken();
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            throw new ProtocolException(ErrorCode.INVALID_VALUE, "Null is no value that can be written");
        }
        return parser;
    }

    /** Changes some fields of an object, which there may be at the server only. */
    Function<Stamp, Cell> update(Map<String, ?> changes, Limits limits) {
        if (changes.isEmpty()) {
            throw new ProtocolException(ErrorCode.INVALID_VALUE, "An update without a field");
        }
        try (TokenBuffer json = fields(changes, true)) {
            JsonValues.Fields fields = new JsonValues(limits).fields(json.asParserOnFirstToken());
            return stamp -> FieldsCell.update(stamp, fields.names(), fields.values());
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /**
     * Throws if an update would make of an entry of this type one that is of it no more. Of another type it may be already: then several
     * updates may mend it.
     */
    void check(Cell before, Function<Stamp, Cell> update) {
        try {
            var unused = read(Kinds.merge(before, update.apply(LATEST)));
        } catch (ProtocolException e) {
            if (isReadable(before)) {
                throw e;
            }
        }
    }

    private boolean isReadable(Cell cell) {
        try {
            var unused = read(cell);
            return true;
        } catch (ProtocolException e) {
            return false;
        }
    }

    /** The entries of a map whose fields hold some values. */
    Selection select(String map, Map<String, ?> wanted, Limits limits) {
        try (TokenBuffer json = fields(wanted, false)) {
            return Selection.of(map, new JsonValues(limits).fields(json.asParserOnFirstToken()), limits);
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** The same as an update for an object that is a value, which changes as a whole. */
    Function<Stamp, Cell> rewrite(ValueCell before, Map<String, ?> changes, Limits limits) {
        try (TokenBuffer json = jsonOf(valueOf(before));
                TokenBuffer changed = fields(changes, true)) {
            if (mapper.readTree(json.asParser()) instanceof ObjectNode whole) {
                whole.setAll((ObjectNode) mapper.readTree(changed.asParser()));
                return encode(whole, mapper.writer(), stamp -> before.life(), Optional.of(before), limits);
            }
            throw new ProtocolException(ErrorCode.KIND_MISMATCH, "Only an object has fields to update");
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** Removes an entry, by a tombstone of the kind that is there. */
    static Function<Stamp, Cell> delete(Optional<Cell> before) {
        return before.orElse(null) instanceof ValueCell ? ValueCell::remove : FieldsCell::delete;
    }

    /** Prolongs the life of an entry that would go when idle: what is there, touched at a time. */
    static Cell touch(Cell entry, long ms) {
        Stamp set = Cells.setAt(entry);
        Life life = Cells.lifeOf(entry);
        // Touched no later than it was set, it would be an object without fields.
        Life touched = Life.of(life.expiresMs(), life.idleMs(), Math.max(ms, set.ms() + 1));
        return entry instanceof ValueCell value
                ? ValueCell.set(set, value.value().orElseThrow(), touched)
                : FieldsCell.set(set, touched, new String[0], new byte[0]);
    }

    /**
     * All of them: of a map the application's mapper may leave out what is null or empty.
     *
     * @param hasIds whether values have the ids of their types where these are expected; no selection can name one
     */
    private TokenBuffer fields(Map<String, ?> fields, boolean hasIds) throws IOException {
        Map<String, @Nullable Object> values = new HashMap<>();
        Set<String> ids = new HashSet<>();
        for (Map.Entry<String, ?> field : fields.entrySet()) {
            Object value = fieldWriters.formatted(field.getKey(), field.getValue());
            values.put(field.getKey(), value);
            if (value instanceof Formatted formatted) {
                formatted.idField().ifPresent(ids::add);
            }
        }
        values.keySet().removeAll(ids); // or they would be there twice
        TokenBuffer json = new TokenBuffer(mapper, false);
        json.writeStartObject();
        for (Map.Entry<String, @Nullable Object> field : values.entrySet()) {
            json.writeFieldName(field.getKey());
            Object value = field.getValue();
            write(value, hasIds ? fieldWriters.of(field.getKey(), value) : mapper.writer(), json);
        }
        json.writeEndObject();
        return json;
    }

    private TokenBuffer json(Object value, ObjectWriter writer) throws IOException {
        TokenBuffer json = new TokenBuffer(mapper, false);
        write(value, writer, json);
        return json;
    }

    private static void write(@Nullable Object value, ObjectWriter writer, TokenBuffer json) throws IOException {
        try {
            writer.writeValue(json, value);
        } catch (StackOverflowError e) { // before anybody counts how deep it is
            throw new IOException("A value that is nested too deeply", e);
        }
    }

    private TokenBuffer jsonOf(byte[] value) throws IOException {
        TokenBuffer json = new TokenBuffer(mapper, false);
        JsonValues.write(value, json);
        return json;
    }

    private static byte[] valueOf(Cell cell) {
        return switch (cell) {
            case ValueCell value -> value.value().orElseThrow();
            case FieldsCell fields -> ObjectValues.objectOf(fields);
            case OrCell set -> throw new IllegalArgumentException("Not an entry of a map of values");
            case CounterCell counter -> throw new IllegalArgumentException("Not an entry of a map of values");
        };
    }

    private static ProtocolException invalid(Exception e) {
        return new ProtocolException(ErrorCode.INVALID_VALUE, String.valueOf(e.getMessage()));
    }
}

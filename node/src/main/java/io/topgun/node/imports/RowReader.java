package io.topgun.node.imports;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.JsonValues;
import io.topgun.protocol.Limits;
import io.topgun.protocol.ProtocolException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * The rows of a JSON array, if the file begins with a bracket, else of JSON Lines. A
 * row with a value we cannot hold is told and stepped over; behind broken JSON there is nothing more.
 */
final class RowReader {
    private final JsonParser parser;
    private final Limits limits;
    private final JsonValues values;
    private final boolean isExported;
    private boolean array;
    private boolean ended;

    /** A row of the file. */
    sealed interface Row {
        record Good(RowValue value) implements Row {}

        record Exported(String key, RowValue value) implements Row {}

        record Bad(String code, String text) implements Row {}
    }

    /** @param isExported whether each row is a key and its value, as {@code export} writes them */
    RowReader(InputStream in, Limits limits, boolean isExported) throws IOException {
        this.limits = limits;
        this.isExported = isExported;
        this.values = new JsonValues(limits);
        // A name within a value is bounded by nothing but the value, and the parser cannot go on behind one that it
        // refuses.
        StreamReadConstraints names = StreamReadConstraints.builder()
                .maxNameLength(StreamReadConstraints.DEFAULT_MAX_STRING_LEN)
                .build();
        // Who wrote an entry has chosen its names, perhaps to share a hash.
        this.parser = JsonFactory.builder()
                .streamReadConstraints(names)
                .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                .build()
                .createParser(in);
    }

    Limits limits() {
        return limits;
    }

    /** The next row; empty at the end. */
    Optional<Row> next() throws IOException {
        if (ended) {
            return Optional.empty();
        }
        try {
            boolean isFirst = !parser.hasCurrentToken();
            JsonToken token = parser.nextToken();
            if (isFirst && token == JsonToken.START_ARRAY) {
                array = true;
                token = parser.nextToken();
            }
            if (token == null && array) {
                return broken("the file ends before its array does");
            }
            if (token == null || (token == JsonToken.END_ARRAY && array)) {
                ended = true;
                boolean more = token != null && parser.nextToken() != null;
                return more ? broken("there is more behind the array") : Optional.empty();
            }
            return Optional.of(row());
        } catch (JsonProcessingException e) {
            JsonLocation at = parser.currentLocation();
            return broken(e.getOriginalMessage() + " at line " + at.getLineNr() + ", column " + at.getColumnNr());
        }
    }

    private Optional<Row> broken(String text) {
        ended = true;
        return Optional.of(new Row.Bad("BAD_JSON", text + "; nothing behind it was read"));
    }

    private Row row() throws IOException {
        int outside = parser.getParsingContext().getNestingDepth()
                - (parser.currentToken().isStructStart() ? 1 : 0);
        try {
            return isExported ? exported() : new Row.Good(value());
        } catch (ProtocolException e) {
            while (parser.getParsingContext().getNestingDepth() > outside) {
                if (parser.nextToken() == null) {
                    break;
                }
            }
            return new Row.Bad(e.code().name(), String.valueOf(e.getMessage()));
        }
    }

    private Row exported() throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT
                && "key".equals(parser.nextFieldName())
                && parser.nextToken() == JsonToken.VALUE_STRING) {
            String key = parser.getText();
            new CborWriter().text(key); // throws for half of a surrogate pair: here that costs one row, in a frame all
            String holds = parser.nextFieldName();
            if ("values".equals(holds) || "count".equals(holds)) {
                throw new ProtocolException(ErrorCode.INVALID_VALUE, "Sets and counters are not imported: " + key);
            }
            if ("value".equals(holds)) {
                parser.nextToken();
                RowValue value = value();
                if (parser.nextToken() == JsonToken.END_OBJECT) {
                    return new Row.Exported(key, value);
                }
            }
        }
        throw new ProtocolException(
                ErrorCode.INVALID_VALUE, "Not a key and its value, as export writes them: other rows need --key");
    }

    private RowValue value() throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            JsonValues.Fields fields = values.fields(parser);
            return new RowValue.Fields(fields.names(), fields.values());
        }
        return new RowValue.Other(values.value(parser));
    }
}

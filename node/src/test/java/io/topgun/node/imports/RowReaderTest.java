package io.topgun.node.imports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.topgun.protocol.CborReader;
import io.topgun.protocol.Limits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RowReaderTest {

    @Test
    void shouldReadAnArray() throws IOException {
        assertEquals(List.of("{a=1}", "{b=x,aa=2}", "7", "[1,2]"), rows("""
                 [{"a": 1}, {"aa": 2, "b": "x"},
                 7, [1, 2]]
                """));
        assertEquals(List.of(), rows("[]"));
    }

    @Test
    void shouldReadJsonLines() throws IOException {
        assertEquals(List.of("{a=1}", "{a=2}", "3"), rows("{\"a\": 1}\r\n\n{\"a\": 2}\n3"));
        assertEquals(List.of(), rows(""));
        assertEquals(List.of(), rows(" \n\n"));
    }

    @Test
    void shouldStepOverAByteOrderMark() throws IOException {
        assertEquals(List.of("1"), rows("\ufeff[1]"));
        assertEquals(List.of("{a=1}"), rows("\ufeff{\"a\": 1}\n"));
    }

    /** As Windows PowerShell writes its files. */
    @Test
    void shouldReadUtf16() throws IOException {
        assertEquals(
                List.of("{a=\u00e4}", "2"), rows("\ufeff[{\"a\": \"\u00e4\"}, 2]", StandardCharsets.UTF_16LE, false));
        assertEquals(List.of("1", "2"), rows("\ufeff1\r\n2", StandardCharsets.UTF_16LE, false));
    }

    @Test
    void shouldGoOnBehindARowWeCannotHold() throws IOException {
        String deep = "[".repeat(40) + "]".repeat(40);
        assertEquals(
                List.of("1", "! INVALID_VALUE", "2", "! INVALID_VALUE", "! INVALID_VALUE", "! INVALID_VALUE", "{a=3}"),
                rows("[1, " + deep + ", 2, {\"x\": [1, {\"y\": 99999999999999999999}, 2], \"z\": 1}, {\"k\":1,\"k\":2},"
                        + " {\"s\": [\"\\ud800\", 1]}, {\"a\": 3}]"));
        assertEquals(List.of("! INVALID_VALUE", "5"), rows("99999999999999999999\n5"));
    }

    /** Whoever may write one entry of a map can put that into its export. Jackson adds 33 times the second four bytes to the first. */
    @Test
    void shouldReadNamesThatWereChosenToShareAHash() throws IOException {
        List<String> fields = new ArrayList<>();
        for (int tried = 0; fields.size() < 600; tried++) {
            int first = ByteBuffer.wrap(
                            "%4s".formatted(Integer.toString(tried, 36)).getBytes(StandardCharsets.UTF_8))
                    .getInt();
            int mixed = first + (first >>> 15);
            mixed ^= mixed >>> 9;
            int second = (0x12345678 - mixed) * 0x3e0f83e1; // the inverse of 33
            String name = new String(
                    ByteBuffer.allocate(8).putInt(first).putInt(second).array(), StandardCharsets.ISO_8859_1);
            if (name.matches("[ !#-\\[\\]-~]*")) {
                fields.add('"' + name + "\":0");
            }
        }
        assertEquals("7", rows("{" + String.join(",", fields) + "}\n7").getLast());
    }

    @Test
    void shouldRefuseANameThatIsNoText() throws IOException {
        assertEquals(List.of("! BAD_JSON"), rows("{\"\\ud800\": 1}\n5"));
        assertEquals(List.of("! INVALID_VALUE", "5"), rows("{\"\": 1}\n5"));
    }

    @Test
    void shouldRefuseARowThatIsTooLarge() throws IOException {
        assertEquals(List.of("! VALUE_TOO_LARGE", "1"), rows("[\"" + "x".repeat(300_000) + "\", 1]"));
        assertEquals(List.of("! VALUE_TOO_LARGE", "1"), rows("[{\"a\":\"" + "x".repeat(300_000) + "\"}, 1]"));
    }

    @Test
    void shouldTakeANameAsLongAsAValueMayBe() throws IOException {
        byte[] row = ("{\"a\": {\"" + "x".repeat(100_000) + "\": 1}}").getBytes(StandardCharsets.UTF_8);
        RowReader reader = new RowReader(new ByteArrayInputStream(row), Limits.defaults(), false);
        assertInstanceOf(RowReader.Row.Good.class, reader.next().orElseThrow());
        assertEquals(List.of("! VALUE_TOO_LARGE", "1"), rows("[[{\"" + "x".repeat(300_000) + "\": 1}], 1]"));
    }

    @Test
    void shouldEndAtBrokenJson() throws IOException {
        assertEquals(List.of("1", "! BAD_JSON"), rows("[1, nonsense, 2]"));
        assertEquals(List.of("{a=1}", "! BAD_JSON"), rows("{\"a\": 1}\n{\"a\": \n"));
        assertEquals(List.of("1", "! BAD_JSON"), rows("[1"));
        assertEquals(List.of("1", "! BAD_JSON"), rows("[1] 2"));
        assertEquals(List.of("1", "! BAD_JSON"), rows("1\n]"));
        assertEquals(List.of("! BAD_JSON"), rows("[".repeat(5_000)));
    }

    @Test
    void shouldReadWhatWasExported() throws IOException {
        assertEquals(
                List.of("a: {n=1}", "b: x", "! INVALID_VALUE", "! INVALID_VALUE", "! INVALID_VALUE", "c: 2"),
                exported("""
                        {"key": "a", "value": {"n": 1}}
                        {"key": "b", "value": "x"}
                        {"key": "s", "values": [[1], {}]}
                        {"key": 1, "value": [1]}
                        ["more", {"value": 1}]
                        {"key": "c", "value": 2}
                        """));
        assertEquals(List.of("! INVALID_VALUE", "a: 1"), exported("""
                [{"key": "a", "value": 1, "more": {"n": 2}}, {"key": "a", "value": 1}]
                """));
    }

    @Test
    void shouldStepOverAKeyThatIsHalfACharacter() throws IOException {
        assertEquals(List.of("! INVALID_VALUE", "a: 1"), exported("""
                {"key": "\\ud83d", "value": {"n": 1}}
                {"key": "a", "value": 1}
                """));
    }

    private static List<String> rows(String text) throws IOException {
        return rows(text, StandardCharsets.UTF_8, false);
    }

    private static List<String> exported(String text) throws IOException {
        return rows(text, StandardCharsets.UTF_8, true);
    }

    private static List<String> rows(String text, Charset charset, boolean isExported) throws IOException {
        RowReader reader =
                new RowReader(new ByteArrayInputStream(text.getBytes(charset)), Limits.defaults(), isExported);
        List<String> rows = new ArrayList<>();
        for (Optional<RowReader.Row> row = reader.next(); row.isPresent(); row = reader.next()) {
            rows.add(
                    switch (row.get()) {
                        case RowReader.Row.Good good -> show(good.value());
                        case RowReader.Row.Exported exported -> exported.key() + ": " + show(exported.value());
                        case RowReader.Row.Bad bad -> "! " + bad.code();
                    });
        }
        return rows;
    }

    private static String show(RowValue value) {
        return switch (value) {
            case RowValue.Other other -> show(new CborReader(other.value()));
            case RowValue.Fields fields -> {
                CborReader values = new CborReader(fields.values());
                List<String> members = new ArrayList<>();
                for (String name : fields.names()) {
                    members.add(name + "=" + show(values));
                }
                yield "{" + String.join(",", members) + "}";
            }
        };
    }

    private static String show(CborReader in) {
        return switch ((in.source()[in.position()] & 0xff) >>> 5) {
            case 0, 1 -> Long.toString(in.integer());
            case 3 -> in.text();
            default -> {
                List<String> items = new ArrayList<>();
                for (int left = in.array(); left > 0; left--) {
                    items.add(show(in));
                }
                yield "[" + String.join(",", items) + "]";
            }
        };
    }
}

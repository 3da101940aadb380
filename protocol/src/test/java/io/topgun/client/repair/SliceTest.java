package io.topgun.client.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Selection;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SliceTest {
    /** As where many are changed at once while a large chunk is on its way from another node. */
    @Test
    void shouldBringBackNoneOfManyThatHaveLeftWhenAnOlderChunkComesBehind() {
        Slice slice = ofFirstList();
        List<String> keys = IntStream.range(0, 1_000).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> slice.merge(key, FieldsCell.delete(Stamp.of(2, 0, "w"))));
        keys.forEach(key -> slice.merge(key, card("list")));
        slice.merge("another", card("list"));
        assertEquals(1, slice.size());
    }

    /** Nobody is told of a field that is removed while its entry is not selected, and what shows that is forgotten one day. */
    @ParameterizedTest(name = "it left at {0}, behind the frontier's last step: {1}")
    @CsvSource({"2, false", "4, false", "4, true"})
    void shouldBringBackNoFieldThatWasRemovedAndForgottenWhileItsEntryWasAway(long leftMs, boolean isBehind) {
        Slice slice = ofFirstList();
        slice.merge("k", card("list", "owner"));
        if (isBehind) {
            slice.prune(3);
        }
        slice.merge("k", farewell(leftMs));
        if (!isBehind) {
            slice.prune(3);
        }
        FieldsCell back = card("list").merge(toList(5, 1));
        slice.merge("k", back);
        assertEquals(Optional.of(back), slice.get("k"));
    }

    /** An own write may bring it back, and a chunk that was read before must not. */
    @Test
    void shouldRememberAllOfAnOldEntryThatHasJustLeft() {
        Slice slice = ofFirstList();
        slice.merge("k", card("list"));
        slice.merge("k", farewell(4));
        slice.prune(3);
        assertEquals(Optional.of(card("list").merge(farewell(4))), slice.unselected("k"));
        slice.merge("k", card("list"));
        assertEquals(Optional.empty(), slice.get("k"));
    }

    private static Slice ofFirstList() {
        return new Slice(new CellCodec(), (key, before, after, delta) -> {}, Selection.of("m?{\"list\":1}"));
    }

    /** Each of its fields holds 1. */
    private static FieldsCell card(String... fields) {
        byte[] ones = new byte[fields.length];
        Arrays.fill(ones, (byte) 1);
        return FieldsCell.set(Stamp.of(1, 0, "w"), Life.FOREVER, fields, ones);
    }

    private static FieldsCell toList(long ms, int list) {
        return FieldsCell.update(Stamp.of(ms, 0, "w"), new String[] {"list"}, new byte[] {(byte) list});
    }

    private static Cell farewell(long ms) {
        return Selection.farewell(card("list").merge(toList(ms, 2)), List.of("list"));
    }
}

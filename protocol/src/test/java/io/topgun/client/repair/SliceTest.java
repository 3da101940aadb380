package io.topgun.client.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Selection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SliceTest {
    /** As where many are changed at once while a large chunk is on its way from another node. */
    @Test
    void shouldBringBackNoneOfManyThatHaveLeftWhenAnOlderChunkComesBehind() {
        Slice slice =
                new Slice(new CellCodec(), (key, before, after, delta) -> {}, Selection.of("m?{\"list\":\"todo\"}"));
        List<String> keys = IntStream.range(0, 1_000).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> slice.merge(key, FieldsCell.delete(Stamp.of(2, 0, "w"))));
        FieldsCell todo = FieldsCell.set(
                Stamp.of(1, 0, "w"),
                Life.FOREVER,
                new String[] {"list"},
                new CborWriter().text("todo").toByteArray());
        keys.forEach(key -> slice.merge(key, todo));
        slice.merge("another", todo);
        assertEquals(1, slice.size());
    }
}

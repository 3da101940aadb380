package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SharedEntriesTest {
    private final List<Entry> entries =
            List.of(new Entry("m", "k", ValueCell.set(Stamp.of(5, 0, "w"), new byte[] {1}, Life.FOREVER)));
    private final SharedEntries shared = SharedEntries.of(entries);

    private static Message.Snapshot snapshot(List<Entry> entries) {
        return new Message.Snapshot(1, 2, 0, 3, true, entries, OptionalLong.of(4));
    }

    @Test
    void shouldMakeTheSameMessageAsAnyList() {
        assertEquals(snapshot(entries), snapshot(shared));
        assertArrayEquals(MessageCodec.encode(snapshot(entries)), MessageCodec.encode(snapshot(shared)));
    }

    @Test
    void shouldBeEncodedOnceForAllMessages() {
        assertSame(
                BlockCodec.toBytes(snapshot(shared).entries()),
                BlockCodec.toBytes(new Message.Delta(2, 0, 3, SharedEntries.of(shared)).entries()));
    }
}

package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.persistence.rocksdb.RowsSnapshot;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Entry;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes on disk that only a replica with siblings writes; if one changes, it needs a version of its own. */
class FormatsTest {
    private static final EventSerializer SERIALIZER = new EventSerializer();
    private static final List<Entry> ENTRIES = List.of(new Entry("m", "k", value(5, 1)));

    private static byte[] block() {
        return BlockCodec.toBytes(ENTRIES);
    }

    private static LogPosition position(long storeId, boolean isComplete) {
        return new LogPosition(storeId, 3, Cursor.at(270), isComplete);
    }

    @Test
    void shouldReadAndWriteWhatASiblingShipped() {
        Event.Shipped event = new Event.Shipped(position(0x1122334455667788L, true), ENTRIES, block());
        byte[] bytes = SERIALIZER.toBinary(event);
        assertEquals("R1", SERIALIZER.manifest(event));
        assertEquals(
                "1122334455667788" + "0000000000000003" + "000000000000010e" + "01"
                        + HexFormat.of().formatHex(block()),
                HexFormat.of().formatHex(bytes));
        Event.Shipped read = (Event.Shipped) SERIALIZER.fromBinary(bytes, "R1");
        assertEquals(event.next(), read.next());
        assertEquals(ENTRIES, read.entries());
        assertArrayEquals(block(), read.block());
    }

    @Test
    void shouldReadAndWriteWhatAComparisonShowed() {
        Event.Repaired event = new Event.Repaired(List.of(new Repair.Address("m", "gone")), ENTRIES, block());
        byte[] bytes = SERIALIZER.toBinary(event);
        assertEquals("D1", SERIALIZER.manifest(event));
        assertEquals(
                "82" + "616d" + "64676f6e65" + HexFormat.of().formatHex(block()),
                HexFormat.of().formatHex(bytes));
        Event.Repaired read = (Event.Repaired) SERIALIZER.fromBinary(bytes, "D1");
        assertEquals(event.dropped(), read.dropped());
        assertEquals(ENTRIES, read.entries());
        assertArrayEquals(block(), read.block());
    }

    @Test
    void shouldReadAndWriteThatAllWasHandedOver() {
        Event event = new Event.HandedOver(0x0102030405060708L);
        assertEquals("H1", SERIALIZER.manifest(event));
        assertEquals("0102030405060708", HexFormat.of().formatHex(SERIALIZER.toBinary(event)));
        assertEquals(event, SERIALIZER.fromBinary(SERIALIZER.toBinary(event), "H1"));
        assertEquals(new Event.HandedOver(0), SERIALIZER.fromBinary(new byte[0], "H1"), "as it was before");
    }

    @Test
    void shouldReadAndWriteWhetherThePartitionIsCopiedAndWhenItsReplicaWasLive() {
        PartitionState state = Histories.state().apply(written(new Event.Copying(5), "01" + "0000000000000005"));
        assertMark("0000000000000001" + "00".repeat(17) + "01" + "0000000000000005" + "00".repeat(16), state);
        assertEquals(new Event.Copying(0), SERIALIZER.fromBinary(new byte[] {1}, "C1"), "as it was before");
        state.apply(written(new Event.Live(0x0102030405060708L, 9), "00" + "0102030405060708" + "0000000000000009"));
        String live = "00".repeat(17) + "00" + "0102030405060708" + "0000000000000009";
        assertMark("0000000000000002" + live + "00".repeat(8), state);
        state.apply(new Event.Merged(ENTRIES, block())).apply(new Event.HandedOver(1));
        assertMark("0000000000000004" + live + "0000000000000003", state);
        written(new Event.Live(8, 9, List.of(7L)), "00" + "0000000000000008" + "0000000000000009" + "0000000000000007");
        assertEquals(new Event.Live(0, 0), SERIALIZER.fromBinary(new byte[1], "C1"), "as it was before");
        assertEquals(new Event.Live(8, 0), SERIALIZER.fromBinary(HexFormat.of().parseHex("000000000000000008"), "C1"));
    }

    private static Event written(Event event, String hex) {
        assertEquals("C1", SERIALIZER.manifest(event));
        assertEquals(hex, HexFormat.of().formatHex(SERIALIZER.toBinary(event)));
        assertEquals(event, SERIALIZER.fromBinary(SERIALIZER.toBinary(event), "C1"));
        return event;
    }

    private static void assertMark(String hex, PartitionState state) {
        PartitionState.Mark mark = state.unsaved().mark();
        byte[] header = SnapshotCodec.header(mark);
        assertEquals("03" + hex, HexFormat.of().formatHex(header));
        assertEquals(mark, SnapshotCodec.mark(header));
    }

    /** Format 2 had the last byte only if it was 1, and format 1 no positions. */
    @Test
    void shouldReadTheHeadersOfEarlierVersions() {
        String numbers = "0000000000000005" + "0000000000000006" + "0000000000000007";
        PartitionState.Mark mark = new PartitionState.Mark(5, 6, 7, List.of(), false, 0, 0, 5);
        assertEquals(mark, SnapshotCodec.mark(HexFormat.of().parseHex("01" + numbers)));
        assertEquals(mark, SnapshotCodec.mark(HexFormat.of().parseHex("02" + numbers + "00")));
        assertEquals(mark, SnapshotCodec.mark(HexFormat.of().parseHex("03" + numbers + "00".repeat(10))));
        PartitionState.Mark copying = new PartitionState.Mark(5, 6, 7, List.of(), true, 0, 0, 5);
        assertEquals(copying, SnapshotCodec.mark(HexFormat.of().parseHex("02" + numbers + "00" + "01")));
    }

    /** As many as are kept, the one that was used last at the end. */
    @Test
    void shouldKeepThePositionsInSiblingsLogsInTheHeaderOfASnapshot() {
        PartitionState state = Histories.state();
        for (long store = 1; store <= Logs.MAX + 2; store++) {
            state.apply(new Event.Shipped(position(store, store % 2 == 0), ENTRIES, block()));
        }
        state.apply(new Event.Shipped(position(3, true), ENTRIES, block()));
        RowsSnapshot snapshot = (RowsSnapshot) new SnapshotCodec(new CellCodec(), Histories.SIP).toJournal(state);
        byte[] header = snapshot.header();
        assertEquals(51 + Logs.MAX * 25, header.length);
        assertEquals(
                "0000000000000003" + "0000000000000003" + "000000000000010e" + "01",
                HexFormat.of().formatHex(header, header.length - 50, header.length - 25));
        assertEquals(state.logs().all(), SnapshotCodec.mark(header).logs());
        assertEquals(state.logs().unsavedBytes(-1), state.logs().unsavedBytes(1), "nothing is left of the first");
    }
}

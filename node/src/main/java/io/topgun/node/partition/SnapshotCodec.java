package io.topgun.node.partition;

import io.topgun.persistence.rocksdb.RowsSnapshot;
import io.topgun.persistence.rocksdb.StoredRows;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Entry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.persistence.typed.SnapshotAdapter;

/**
 * State to the rows of an incremental snapshot and back.
 *
 * <p>Row key: map name, a zero byte (no map name has one), key. Row value: format version, sequence number, the cell in its canonical
 * form. Header: format version, then the numbers of {@link PartitionState.Mark}; since format 2 a byte with the number of positions in
 * siblings' logs, and each of these: store, incarnation, number, and a byte that is 1 if it is complete; then a byte that is 1 if the
 * replica still copies the partition, in format 2 only if it does; since format 3 when the replica was live, its origin, and the number
 * of its last own change, of which the last one or two may be missing.
 */
final class SnapshotCodec implements SnapshotAdapter<PartitionState> {
    private static final byte VERSION = 1;
    private static final byte HEADER_VERSION = 3;
    private static final int HEADER_BYTES = 1 + 3 * Long.BYTES + 1 + 1 + 3 * Long.BYTES;
    private static final int LOG_BYTES = 3 * Long.BYTES + 1;
    private static final int PREFIX_BYTES = 1 + Long.BYTES;

    private final CellCodec cells;
    private final SipHash sip;

    SnapshotCodec(CellCodec cells, SipHash sip) {
        this.cells = cells;
        this.sip = sip;
    }

    @Override
    public Object toJournal(PartitionState state) {
        PartitionState.Unsaved unsaved = state.unsaved();
        RowsSnapshot.Builder snapshot = RowsSnapshot.changes(header(unsaved.mark()));
        for (PartitionState.Dropped dropped : unsaved.dropped()) {
            snapshot.delete(rowKey(dropped.map(), dropped.key()));
        }
        for (Slice.Changed row : unsaved.rows()) {
            snapshot.put(rowKey(row.entry().map(), row.entry().key()), rowValue(row));
        }
        return snapshot.build();
    }

    @Override
    public PartitionState fromJournal(Object from) {
        StoredRows stored = (StoredRows) from;
        Decoded decoded = new Decoded(stored.size());
        stored.forEach(decoded);
        return PartitionState.restored(cells, sip, mark(stored.header()), decoded.rows);
    }

    static byte[] header(PartitionState.Mark mark) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES + mark.logs().size() * LOG_BYTES)
                .put(HEADER_VERSION)
                .putLong(mark.seq())
                .putLong(mark.frontierMs())
                .putLong(mark.droppedSeq())
                .put((byte) mark.logs().size());
        for (LogPosition log : mark.logs()) {
            header.putLong(log.storeId())
                    .putLong(log.incarnation())
                    .putLong(log.seq())
                    .put((byte) (log.isComplete() ? 1 : 0));
        }
        return header.put((byte) (mark.isCopying() ? 1 : 0))
                .putLong(mark.liveMs())
                .putLong(mark.originMs())
                .putLong(mark.ownSeq())
                .array();
    }

    static PartitionState.Mark mark(byte[] header) {
        ByteBuffer buffer = ByteBuffer.wrap(header);
        byte version = buffer.get();
        if (version < 1 || version > HEADER_VERSION) {
            checkVersion(version, HEADER_VERSION);
        }
        long seq = buffer.getLong();
        long frontierMs = buffer.getLong();
        long droppedSeq = buffer.getLong();
        List<LogPosition> logs = new ArrayList<>();
        for (int left = version == 1 ? 0 : buffer.get(); left > 0; left--) {
            logs.add(new LogPosition(
                    buffer.getLong(), buffer.getLong(), Cursor.at(buffer.getLong()), buffer.get() != 0));
        }
        boolean isCopying = buffer.hasRemaining() && buffer.get() != 0;
        long liveMs = buffer.hasRemaining() ? buffer.getLong() : 0;
        long originMs = buffer.hasRemaining() ? buffer.getLong() : 0;
        long ownSeq = buffer.hasRemaining() ? buffer.getLong() : seq;
        return new PartitionState.Mark(seq, frontierMs, droppedSeq, logs, isCopying, liveMs, originMs, ownSeq);
    }

    private static byte[] rowKey(String map, String key) {
        return (map + '\0' + key).getBytes(StandardCharsets.UTF_8);
    }

    private byte[] rowValue(Slice.Changed row) {
        byte[] cell = cells.canonical(row.entry().key(), row.entry().cell());
        return ByteBuffer.allocate(PREFIX_BYTES + cell.length)
                .put(VERSION)
                .putLong(row.seq())
                .put(cell)
                .array();
    }

    /** Stored rows as entries. */
    private static final class Decoded implements StoredRows.Visitor {
        final List<Slice.Changed> rows;
        private CellCodec.Forms forms = new CellCodec.Forms(new byte[0]);
        private byte[] mapUtf8 = {};
        private String map = "";

        Decoded(int size) {
            rows = new ArrayList<>(size);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // whether it is the same page
        public void visit(byte[] bytes, int keyFrom, int valueFrom, int end) {
            checkVersion(bytes[valueFrom], VERSION);
            long seq = ByteBuffer.wrap(bytes).getLong(valueFrom + 1);
            forms = forms.bytes() == bytes ? forms : new CellCodec.Forms(bytes);
            CellCodec.Keyed keyed = forms.read(valueFrom + PREFIX_BYTES, end);
            rows.add(new Slice.Changed(new Entry(map(bytes, keyFrom), keyed.key(), keyed.cell()), seq));
        }

        /** The map's name, mostly the same as that of the row before. */
        private String map(byte[] bytes, int keyFrom) {
            int zero = keyFrom;
            while (bytes[zero] != 0) {
                zero++;
            }
            if (!Arrays.equals(bytes, keyFrom, zero, mapUtf8, 0, mapUtf8.length)) {
                mapUtf8 = Arrays.copyOfRange(bytes, keyFrom, zero);
                map = new String(mapUtf8, StandardCharsets.UTF_8);
            }
            return map;
        }
    }

    private static void checkVersion(byte version, byte readable) {
        if (version != readable) {
            throw new IllegalStateException("a snapshot of format " + version + "; this node reads " + readable);
        }
    }
}

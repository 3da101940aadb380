package io.topgun.node.partition;

import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.CborReader;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Events to bytes and back; the manifest carries the format's version, so that old journals stay readable. */
public final class EventSerializer extends SerializerWithStringManifest {
    private static final String MERGED = "M1";
    private static final String FRONTIER = "F1";
    private static final String SHIPPED = "R1";
    private static final String REPAIRED = "D1";
    private static final String HANDED_OVER = "H1";
    private static final String COPYING = "C1";
    /** Store, incarnation, number, and whether it is complete. */
    private static final int POSITION_BYTES = 3 * Long.BYTES + 1;

    @Override
    public int identifier() {
        return 271001;
    }

    @Override
    public String manifest(Object event) {
        return switch ((Event) event) {
            case Event.Merged merged -> MERGED;
            case Event.FrontierAdvanced advanced -> FRONTIER;
            case Event.Shipped shipped -> SHIPPED;
            case Event.Repaired repaired -> REPAIRED;
            case Event.HandedOver handedOver -> HANDED_OVER;
            case Event.Copying copying -> COPYING;
            case Event.Live live -> COPYING;
        };
    }

    @Override
    public byte[] toBinary(Object event) {
        return switch ((Event) event) {
            case Event.Merged merged -> merged.block();
            case Event.FrontierAdvanced advanced -> {
                CborWriter writer = new CborWriter();
                writer.integer(advanced.frontierMs());
                yield writer.toByteArray();
            }
            case Event.Shipped shipped -> {
                LogPosition next = shipped.next();
                yield ByteBuffer.allocate(POSITION_BYTES + shipped.block().length)
                        .putLong(next.storeId())
                        .putLong(next.incarnation())
                        .putLong(next.seq())
                        .put((byte) (next.isComplete() ? 1 : 0))
                        .put(shipped.block())
                        .array();
            }
            case Event.Repaired repaired -> {
                CborWriter writer = new CborWriter();
                writer.array(2 * repaired.dropped().size());
                repaired.dropped().forEach(entry -> writer.text(entry.map()).text(entry.key()));
                BlockCodec.write(writer, repaired.entries());
                yield writer.toByteArray();
            }
            case Event.HandedOver handedOver ->
                ByteBuffer.allocate(Long.BYTES).putLong(handedOver.storeId()).array();
            case Event.Copying copying ->
                ByteBuffer.allocate(1 + Long.BYTES)
                        .put((byte) 1)
                        .putLong(copying.ms())
                        .array();
            case Event.Live live -> {
                ByteBuffer bytes = ByteBuffer.allocate(1 + (2 + live.parted().size()) * Long.BYTES)
                        .put((byte) 0)
                        .putLong(live.ms())
                        .putLong(live.originMs());
                live.parted().forEach(bytes::putLong);
                yield bytes.array();
            }
        };
    }

    /**
     * Reads an event.
     *
     * @throws ProtocolException {@code MALFORMED} if its bytes are damaged
     */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        try {
            return read(bytes, manifest);
        } catch (BufferUnderflowException e) {
            throw new ProtocolException(ErrorCode.MALFORMED, "An event that is cut off");
        }
    }

    private static Event read(byte[] bytes, String manifest) {
        return switch (manifest) {
            case MERGED -> new Event.Merged(BlockCodec.read(bytes), bytes);
            case FRONTIER -> new Event.FrontierAdvanced(new CborReader(bytes).integer());
            case SHIPPED -> shipped(ByteBuffer.wrap(bytes));
            case REPAIRED -> repaired(new CborReader(bytes));
            // An earlier form did not say in which store: that is not believed.
            case HANDED_OVER ->
                new Event.HandedOver(
                        bytes.length == 0 ? 0 : ByteBuffer.wrap(bytes).getLong());
            case COPYING -> copying(ByteBuffer.wrap(bytes));
            default -> throw new IllegalArgumentException("an event of a later version: " + manifest);
        };
    }

    private static Event copying(ByteBuffer bytes) {
        boolean isCopying = bytes.get() != 0;
        long ms = bytes.hasRemaining() ? bytes.getLong() : 0; // earlier forms end sooner
        if (isCopying) {
            return new Event.Copying(ms);
        }
        long originMs = bytes.hasRemaining() ? bytes.getLong() : 0;
        List<Long> parted = new ArrayList<>(0);
        while (bytes.hasRemaining()) {
            parted.add(bytes.getLong());
        }
        return new Event.Live(ms, originMs, parted);
    }

    private static Event.Shipped shipped(ByteBuffer bytes) {
        LogPosition next =
                new LogPosition(bytes.getLong(), bytes.getLong(), Cursor.at(bytes.getLong()), bytes.get() != 0);
        byte[] block = new byte[bytes.remaining()];
        bytes.get(block);
        return new Event.Shipped(next, BlockCodec.read(block), block);
    }

    private static Event.Repaired repaired(CborReader in) {
        List<Repair.Address> dropped = new ArrayList<>();
        for (int left = in.array(); left > 0; left -= 2) {
            dropped.add(new Repair.Address(in.text(), in.text()));
        }
        List<Entry> entries = BlockCodec.read(in);
        return new Event.Repaired(dropped, entries, BlockCodec.toBytes(entries));
    }
}

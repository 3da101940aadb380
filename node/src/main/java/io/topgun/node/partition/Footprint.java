package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.ValueCell;
import org.jspecify.annotations.Nullable;

/**
 * What entries take of the heap, reckoned from their sizes: a collector tells that only together with garbage, or hours late. The numbers
 * are those of docs/performance.md, above what {@link Bounds#approximateBytes} counts.
 */
final class Footprint {
    /** Of a {@link Slice} without rows. */
    static final int SLICE_BYTES = 130;

    /** References take 8 bytes in a heap of 32 GB or more, and with ZGC; else HotSpot tells how it compresses them. */
    private static final int ROW_BYTES = System.getProperty("java.vm.compressedOopsMode") == null ? 175 : 140;

    private static final int SUMS_BYTES = 24;
    private static final int TAG_BYTES = 44;
    private static final int SHARE_BYTES = 60;
    private static final int STAMP_BYTES = 8;
    private static final int NAME_BYTES = 36;
    /** An object with more is taken for one whose names are data, as ids, and shared with no other. */
    private static final int SHAPE_FIELDS_MAX = 64;

    private Footprint() {}

    /** In bytes; 0 of no cell. */
    static long of(String key, @Nullable Cell cell) {
        if (cell == null) {
            return 0;
        }
        long parts = switch (cell) {
            case ValueCell value -> 0;
            case FieldsCell fields -> of(fields);
            case OrCell or -> SUMS_BYTES + (long) TAG_BYTES * or.tags().size();
            case CounterCell counter ->
                SUMS_BYTES + (long) SHARE_BYTES * counter.shares().size();
        };
        return ROW_BYTES + Bounds.approximateBytes(key, cell) + parts;
    }

    private static long of(FieldsCell fields) {
        boolean hasOwnNames = fields.size() > SHAPE_FIELDS_MAX;
        if (fields.isWhole() && !hasOwnNames) {
            return 0;
        }
        long bytes = 0;
        for (int i = 0; i < fields.size(); i++) {
            bytes += fields.ownStamp(i) == null ? 0 : STAMP_BYTES;
            bytes += hasOwnNames ? NAME_BYTES + fields.names()[i].length() : 0;
        }
        return bytes;
    }
}

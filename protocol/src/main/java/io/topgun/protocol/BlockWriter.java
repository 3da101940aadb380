package io.topgun.protocol;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes one block. The cells go to a buffer of their own, which fills the tables in order of
 * first use; then the tables are written, and the cells behind them.
 */
final class BlockWriter implements CellForm.Out {
    /** Of a cell beside its key and its values, about: heads, stamp, numbers of names. */
    private static final int CELL_BYTES = 32;

    private final CborWriter body;
    private final long baseMs;
    private final Map<String, Integer> writers = new LinkedHashMap<>();
    private final Map<String, Integer> names = new LinkedHashMap<>();
    private int sections;
    private String lastWriter = "";
    private int lastWriterIndex;
    private String[] lastNames = {};
    private int[] lastIndices = {};

    private BlockWriter(List<Entry> entries) {
        long least = entries.isEmpty() ? 0 : Long.MAX_VALUE;
        int bytes = CELL_BYTES;
        for (Entry entry : entries) {
            least = Math.min(least, leastMs(entry.cell()));
            bytes = Math.addExact(bytes, CELL_BYTES + entry.key().length() + valueBytes(entry.cell()));
        }
        this.baseMs = least;
        this.body = new CborWriter(bytes);
        cells(entries);
    }

    static void write(CborWriter out, List<Entry> entries) {
        BlockWriter block = new BlockWriter(entries);
        block.head(out).raw(block.body.buffer(), 0, block.body.size());
    }

    static byte[] toBytes(List<Entry> entries) {
        BlockWriter block = new BlockWriter(entries);
        CborWriter head = block.head(new CborWriter(128));
        byte[] bytes = Arrays.copyOf(head.buffer(), head.size() + block.body.size());
        System.arraycopy(block.body.buffer(), 0, bytes, head.size(), block.body.size());
        return bytes;
    }

    private CborWriter head(CborWriter out) {
        out.array(3 + 2 * sections);
        out.array(writers.size());
        writers.keySet().forEach(out::text);
        out.array(names.size());
        names.keySet().forEach(out::text);
        return out.integer(baseMs);
    }

    private void cells(List<Entry> entries) {
        CellWriter cells = new CellWriter(body, this);
        for (int from = 0; from < entries.size(); ) {
            int to = sectionEnd(entries, from);
            body.text(entries.get(from).map()).array(to - from);
            for (int i = from; i < to; i++) {
                cells.write(entries.get(i).key(), entries.get(i).cell());
            }
            sections++;
            from = to;
        }
    }

    /** Entries of one map in a row make one section. */
    private static int sectionEnd(List<Entry> entries, int from) {
        String map = entries.get(from).map();
        int to = from + 1;
        while (to < entries.size() && entries.get(to).map().equals(map)) {
            to++;
        }
        return to;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a quick way past the map
    public void writer(CborWriter out, String writer) {
        if (writer != lastWriter) {
            lastWriter = writer;
            lastWriterIndex = index(writers, writer);
        }
        out.integer(lastWriterIndex);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // cells of one shape share the array
    public void name(CborWriter out, String[] names, int field) {
        if (names != lastNames && !Arrays.equals(names, lastNames)) {
            lastIndices = new int[names.length];
            Arrays.fill(lastIndices, -1);
        }
        lastNames = names;
        int index = lastIndices[field];
        if (index < 0) {
            index = index(this.names, names[field]);
            lastIndices[field] = index;
        }
        out.integer(index);
    }

    private static int index(Map<String, Integer> table, String text) {
        Integer known = table.putIfAbsent(text, table.size());
        return known != null ? known : table.size() - 1;
    }

    @Override
    public long baseMs() {
        return baseMs;
    }

    /** As far as that is known without a walk through the cell: the buffer grows for the rest. */
    private static int valueBytes(Cell cell) {
        return switch (cell) {
            case ValueCell value -> value.value().isPresent() ? value.value().get().length : 0;
            case FieldsCell fields -> fields.values().length + fields.size();
            case OrCell or -> 0;
            case CounterCell counter -> 0;
        };
    }

    private static long leastMs(Cell cell) {
        return switch (cell) {
            case ValueCell value -> Stamp.msOf(value.time());
            case FieldsCell fields -> leastMs(fields);
            case OrCell or -> Stamp.msOf(or.tags().get(0).time()); // sorted
            case CounterCell counter ->
                counter.folded()
                        .map(CounterCell.Folded::ms)
                        .orElseGet(() -> Stamp.msOf(counter.shares().time(0)));
        };
    }

    /** Of a cell with a base the base is the oldest. */
    private static long leastMs(FieldsCell cell) {
        if (cell.hasBase()) {
            return Stamp.msOf(cell.baseTime());
        }
        long least = Long.MAX_VALUE;
        for (int i = 0; i < cell.size(); i++) {
            Stamp stamp = cell.ownStamp(i);
            least = stamp == null ? least : Math.min(least, stamp.ms());
        }
        return least;
    }
}

package io.topgun.node.partition;

import io.topgun.protocol.HeldFields;
import io.topgun.protocol.Selection;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A hash of what the rows of a table hold in some fields, so that who selects by these looks at numbers, not at everybody's entries.
 *
 * <p>No write waits for it: it is brought up to date when it is asked, from the rows that have changed since, which are the table's last.
 * So it is in their order, too. A line of a row that has changed again, or is gone, is passed over.
 */
final class FieldIndex {
    private final List<String> fields;
    private final RowTable rows;
    private int[] hashes = {};
    private long[] seqs = {};
    private String[] keys = {};
    private int size;
    private long upToSeq = -1;

    FieldIndex(List<String> fields, RowTable rows) {
        this.fields = fields;
        this.rows = rows;
    }

    boolean isFor(Selection selection) {
        return fields.equals(selection.fields());
    }

    /** Whether most of its lines are passed over. */
    boolean isWorn() {
        return size > 2L * rows.size();
    }

    /** The selected rows that were last changed behind a number, oldest first; good until the next change. */
    RowTable.Scan behind(long fromSeq, Selection selection) {
        catchUp();
        int hash = selection.values().hashCode();
        return new RowTable.Scan() {
            private int at = firstBehind(fromSeq);

            @Override
            public RowTable.@Nullable Row next() {
                while ((at = find(hash, at)) < size) {
                    RowTable.Row row = rows.find(keys[at], rows.hash(keys[at]));
                    long seq = seqs[at++];
                    if (row != null && row.seq() == seq && selection.has(row.cell())) {
                        return row;
                    }
                }
                return null;
            }
        };
    }

    private int find(int hash, int from) {
        int at = from;
        while (at < size && hashes[at] != hash) {
            at++;
        }
        return at;
    }

    private int firstBehind(long seq) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (seqs[middle] <= seq) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void catchUp() {
        for (RowTable.Row row = rows.firstBehind(upToSeq); row != null; row = row.after()) {
            Optional<Integer> hash = HeldFields.of(row.cell()).of(fields).map(Object::hashCode);
            if (hash.isPresent()) {
                add(hash.get(), row);
            }
            upToSeq = row.seq();
        }
    }

    private void add(int hash, RowTable.Row row) {
        if (size == hashes.length) {
            int length = size + size / 4 + 16;
            hashes = Arrays.copyOf(hashes, length);
            seqs = Arrays.copyOf(seqs, length);
            keys = Arrays.copyOf(keys, length);
        }
        hashes[size] = hash;
        seqs[size] = row.seq();
        keys[size++] = row.key;
    }
}

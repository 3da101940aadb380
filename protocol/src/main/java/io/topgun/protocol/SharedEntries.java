package io.topgun.protocol;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** Entries that many may be sent: an unmodifiable list that keeps its block once {@link BlockCodec} has written it. For use by many threads. */
public final class SharedEntries extends AbstractList<Entry> implements RandomAccess {
    private final List<Entry> entries;
    private volatile byte @Nullable [] block;

    private SharedEntries(List<Entry> entries) {
        this.entries = List.copyOf(entries);
    }

    /** A copy of the entries, unless they are shared already. */
    public static SharedEntries of(List<Entry> entries) {
        return entries instanceof SharedEntries shared ? shared : new SharedEntries(entries);
    }

    /** As {@link List#copyOf}, but that what is shared stays so. */
    static List<Entry> unmodifiable(List<Entry> entries) {
        return entries instanceof SharedEntries ? entries : List.copyOf(entries);
    }

    byte[] block() {
        byte[] known = block;
        if (known == null) {
            known = BlockWriter.toBytes(entries);
            block = known;
        }
        return known;
    }

    @Override
    public Entry get(int index) {
        return entries.get(index);
    }

    @Override
    public int size() {
        return entries.size();
    }
}

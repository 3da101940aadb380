package io.topgun.node.partition;

import io.topgun.crdt.Murmur3;
import java.util.Collection;

/**
 * A Bloom filter of one hash over the names of a partition's maps. One thread adds; others may look meanwhile, since no bit is ever
 * cleared, and find every name that was added before the filter was handed to them.
 */
final class MapFilter {
    private static final int WORDS_MAX = 1 << 26;

    private final int[] words;
    private int bitsSet;

    /** Of these names, with room for as many more. */
    MapFilter(Collection<String> maps) {
        words = new int[Math.clamp(2L * maps.size(), 4, WORDS_MAX)];
        maps.forEach(this::add);
    }

    void add(String map) {
        int bit = bit(map);
        bitsSet += has(bit) ? 0 : 1;
        words[bit / Integer.SIZE] |= 1 << bit;
    }

    /** Whether it takes more than one name in 32 for one that it was given. */
    boolean isFull() {
        return bitsSet > words.length;
    }

    /** False only if it was given none of these names. */
    boolean mayHaveAny(Collection<String> maps) {
        for (String map : maps) {
            if (has(bit(map))) {
                return true;
            }
        }
        return false;
    }

    private boolean has(int bit) {
        return (words[bit / Integer.SIZE] & (1 << bit)) != 0;
    }

    private int bit(String map) {
        return (int) Long.remainderUnsigned(Murmur3.hash(map), (long) words.length * Integer.SIZE);
    }
}

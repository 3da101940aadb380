package io.topgun.node.partition;

import io.topgun.protocol.Entry;
import io.topgun.protocol.Selection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A change that is synced in a replica's journal, on its way to the subscribers. */
public sealed interface Change {
    int partition();

    /** The change's number. */
    long seq();

    /** The cells that it merges. */
    default List<Entry> entries() {
        return List.of();
    }

    /** Those that the cells are of. */
    default Set<String> maps() {
        return Set.of();
    }

    /** Whether it tells what an event changed in selections. */
    default boolean isOfSelections() {
        return !maps().isEmpty() && Selection.isName(maps().iterator().next());
    }

    /** Whether it is to be told to who wants some maps. */
    default boolean concerns(Set<String> wanted) {
        for (String map : maps()) {
            if (wanted.contains(map)) {
                return true;
            }
        }
        return false;
    }

    /** Cells were merged; the block has the same cells and is shared by all who get it. */
    @SuppressWarnings("ArrayRecordComponent") // shared bytes, never changed and never compared
    record Merged(int partition, long seq, Set<String> maps, List<Entry> entries, byte[] block) implements Change {}

    /** What changed in these maps or selections is too much or too late to be told unasked: their readers read it again, at their own pace. */
    record Omitted(int partition, long seq, Set<String> maps) implements Change {}

    /** The partition, with all its maps, was pruned at the frontier. */
    record Pruned(int partition, long seq, long frontierMs) implements Change {
        @Override
        public boolean concerns(Set<String> wanted) {
            return !wanted.isEmpty();
        }
    }

    /** What an event of a partition, its change number {@code seq}, tells the subscribers. */
    static Change of(int partition, long seq, Event event) {
        return event instanceof Event.FrontierAdvanced advanced
                ? new Pruned(partition, seq, advanced.frontierMs())
                : of(partition, seq, event.entries(), event.block());
    }

    private static Change of(int partition, long seq, List<Entry> entries, byte[] block) {
        Set<String> maps = new HashSet<>();
        for (Entry entry : entries) {
            maps.add(entry.map());
        }
        return new Merged(partition, seq, maps, entries, block);
    }
}

package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.Kinds;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the events of a replica change in selections that are read: known only while an event is applied, told once it is published. */
final class SelectedChanges {
    /**
     * So much is told of any event, and so many times its own size. An entry comes whole to each selection that it enters: one byte that is
     * written could make gigabytes.
     */
    private static final long BYTES_MAX = 64 << 10;

    private static final long TIMES_MAX = 8;

    private final Selections selections;
    /** By the number of the change. */
    private final Map<Long, Told> untold = new HashMap<>();

    /** What one event changes in selections; of more than there is room for only their names. */
    private static final class Told implements Selections.Readers {
        private final Set<String> names = new HashSet<>();
        private final List<Entry> entries = new ArrayList<>();
        private long roomBytes;

        Told(Event event) {
            roomBytes = BYTES_MAX + TIMES_MAX * event.block().length;
        }

        @Override
        public void tell(Entry entry) {
            names.add(entry.map());
            if (roomBytes >= 0) {
                roomBytes -= entry.map().length() + Bounds.wholeBytes(entry.key(), entry.cell());
                entries.add(entry);
            }
        }

        @Override
        public void readAgain() {
            roomBytes = -1;
        }

        /**
         * It comes in front of the event's own change and with the number before that, since who is told of both has all up to that number
         * only once both are there.
         */
        Change before(int partition, long seq, long frontierMs) {
            // Of what has left, readers forget all that the frontier has passed, though that is no removal.
            return roomBytes < 0 || entries.stream().anyMatch(one -> one.cell().newestMs() <= frontierMs)
                    ? new Change.Omitted(partition, seq - 1, names)
                    : new Change.Merged(partition, seq - 1, names, entries, BlockCodec.toBytes(entries));
        }
    }

    SelectedChanges(Selections selections) {
        this.selections = selections;
    }

    /** Applies an event. */
    PartitionState apply(PartitionState state, Event event) {
        if (selections.areNone()) {
            return state.apply(event);
        }
        List<Entry> read = new ArrayList<>();
        for (Entry entry : event.entries()) {
            if (selections.areOf(entry.map())) {
                read.add(entry);
            }
        }
        if (read.isEmpty()) {
            return state.apply(event);
        }
        List<Optional<Cell>> before =
                read.stream().map(entry -> state.cell(entry.map(), entry.key())).toList();
        state.apply(event);
        Told told = new Told(event);
        for (int i = 0; i < read.size(); i++) {
            Entry change = read.get(i);
            selections.tell(change, before.get(i), state.cell(change.map(), change.key()), told);
        }
        if (!told.names.isEmpty()) {
            untold.put(state.seq(), told);
        }
        return state;
    }

    /**
     * What events of a partition tell the subscribers, once.
     *
     * @param state behind the last one
     * @param oldMs up to which the frontier may move while they are on their way
     */
    List<Change> changes(int partition, PartitionState state, List<Event> events, long oldMs) {
        List<Change> changes = new ArrayList<>(events.size());
        long seq = state.seq() - events.size();
        for (Event event : events) {
            seq++;
            Change own = Change.of(partition, seq, event);
            boolean isLate = isLate(own, state, Math.max(oldMs, state.frontierMs()));
            Told told = untold.isEmpty() ? null : untold.remove(seq);
            if (told != null) {
                if (isLate) {
                    told.readAgain();
                }
                changes.add(told.before(partition, seq, state.frontierMs()));
            }
            changes.add(isLate ? new Change.Omitted(partition, seq, own.maps()) : own);
        }
        untold.clear(); // of events that the journal has not kept
        return changes;
    }

    /**
     * What tells the subscribers to read again what events have changed that the journal may have kept or not.
     *
     * @param seq of the first one
     */
    List<Change> inDoubt(int partition, long seq, List<Event> events) {
        Set<String> names = new HashSet<>();
        untold.values().forEach(told -> names.addAll(told.names));
        Set<String> maps = new HashSet<>();
        events.forEach(event -> event.entries().forEach(entry -> maps.add(entry.map())));
        return Stream.of(names, maps)
                .filter(some -> !some.isEmpty())
                .<Change>map(some -> new Change.Omitted(partition, seq, some))
                .toList();
    }

    /**
     * Whether the frontier may pass a change while it is on its way. Its DELTA may come behind an answer that was read when what has overruled
     * it is forgotten, and bring it back; what is read again is as it is then. An entry of any age may come whole with something new, as by a
     * touch or from a sibling that was behind: that is late only if some of it would come back.
     */
    @SuppressWarnings("ReferenceEquality") // pruning gives the same instance where nothing goes
    private static boolean isLate(Change change, PartitionState state, long oldMs) {
        Staleness staleness = new Staleness(oldMs);
        for (Entry entry : change.entries()) {
            Cell cell = entry.cell();
            if (staleness.isStale(cell, null)
                    && (cell.newestMs() <= oldMs
                            || cell.pruned(state.frontierMs()).orElse(null) != cell
                            || bringsBack(cell, state.cell(entry.map(), entry.key()), oldMs))) {
                return true;
            }
        }
        return false;
    }

    private static boolean bringsBack(Cell change, Optional<Cell> now, long oldMs) {
        Optional<Cell> soon = now.flatMap(cell -> cell.pruned(oldMs));
        Cell merged = soon.map(cell -> Kinds.merge(cell, change)).orElse(change);
        return !merged.pruned(oldMs).equals(soon);
    }
}

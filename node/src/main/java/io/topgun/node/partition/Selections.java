package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.protocol.Entry;
import io.topgun.protocol.HeldFields;
import io.topgun.protocol.Selection;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The selections that somebody reads from this node's replicas, found by what an entry holds: a change costs a look-up for each set of
 * fields that is compared, however many values are asked for. The hub adds them before anybody reads them.
 */
public final class Selections {
    /** Their names by map, compared fields and values. */
    private final Map<String, Map<List<String>, Map<ByteBuffer, String>>> byMap = new ConcurrentHashMap<>();

    /** Those who read selections. */
    interface Readers {
        void tell(Entry entry);

        /** What they are told does not show them all that has changed. */
        void readAgain();
    }

    /** No selections. */
    public Selections() {}

    /** Takes in those among these names. */
    public void add(Iterable<String> names) {
        for (String name : names) {
            if (Selection.isName(name)) {
                Selection.of(name).ifPresent(this::add);
            }
        }
    }

    private void add(Selection selection) {
        byMap.computeIfAbsent(selection.map(), none -> new ConcurrentHashMap<>())
                .computeIfAbsent(selection.fields(), none -> new ConcurrentHashMap<>())
                .put(selection.values(), selection.name());
    }

    /** Lets go of those that nobody reads any more; called by who adds. */
    public void retain(Predicate<String> isRead) {
        byMap.values().removeIf(byFields -> {
            byFields.values().removeIf(byValues -> {
                byValues.values().removeIf(isRead.negate());
                return byValues.isEmpty();
            });
            return byFields.isEmpty();
        });
    }

    /** Whether nobody reads any. */
    boolean areNone() {
        return byMap.isEmpty();
    }

    /** Whether somebody reads some of this map. */
    boolean areOf(String map) {
        return byMap.containsKey(map);
    }

    /**
     * What readers are told of a change.
     *
     * @param before the entry as it was, if it was there
     * @param after as it is now
     */
    void tell(Entry change, Optional<Cell> before, Optional<Cell> after, Readers readers) {
        Optional<HeldFields> held = before.map(HeldFields::of);
        Optional<HeldFields> holds = after.map(HeldFields::of);
        byMap.getOrDefault(change.map(), Map.of()).forEach((fields, names) -> {
            Optional<ByteBuffer> was = held.flatMap(all -> all.of(fields));
            Optional<ByteBuffer> is = holds.flatMap(all -> all.of(fields));
            boolean isSame = is.equals(was);
            is.map(names::get).ifPresent(name -> {
                Cell cell =
                        isSame ? news(change.cell(), before.orElseThrow(), after.orElseThrow()) : after.orElseThrow();
                readers.tell(new Entry(name, change.key(), cell));
            });
            if (!isSame) {
                // Of the merge itself: what the frontier takes at once is news to who has the entry as it was.
                was.map(names::get).ifPresent(name -> {
                    Cell merged = Kinds.merge(before.orElseThrow(), change.cell());
                    Cell farewell = Selection.farewell(merged, fields);
                    readers.tell(new Entry(name, change.key(), farewell));
                    // As where a stamp was used twice. Not even its removal would take the entry from them.
                    if (after.isPresent()
                            && HeldFields.of(Kinds.merge(before.orElseThrow(), farewell))
                                    .of(fields)
                                    .equals(was)) {
                        readers.readAgain();
                    }
                });
            }
        });
    }

    /** A sibling's whole object, or an update that comes late, may have what was written over since, as when the entry was another's. */
    private static Cell news(Cell change, Cell before, Cell after) {
        return change instanceof FieldsCell object && (object.hasBase() || !object.isContainedIn(after))
                ? Kinds.merge(before, change)
                : change;
    }
}

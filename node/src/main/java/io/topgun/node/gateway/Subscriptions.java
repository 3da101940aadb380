package io.topgun.node.gateway;

import io.topgun.node.hub.SharedFrame;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The subscriptions of one client. One frame may begin and end thousands, so each costs what its own maps do, however many the others
 * have.
 */
final class Subscriptions {
    private static final int MAPS_MAX = 10_000;
    /** A change of an entry is told once for each that has it. */
    private static final int SELECTIONS_MAX = 100;

    private final Map<Long, Set<String>> mapsById = new HashMap<>();
    /** The subscriptions that each map is in. */
    private final Map<String, List<Long>> uses = new HashMap<>();

    private final Set<String> all = Collections.unmodifiableSet(uses.keySet());
    private final Set<String> told = new HashSet<>();
    private final Set<String> toldView = Collections.unmodifiableSet(told);
    /** The last selections that were told and are no more, as many as may end at once. */
    private final LinkedHashSet<String> ended = new LinkedHashSet<>();

    /** The partitions of which changes were passed on, or read again, while there was a selection. */
    private final BitSet passed = new BitSet(0);

    private int mapCount;
    private int selectionCount;

    int count() {
        return mapsById.size();
    }

    /** Whether they would be more than a client may have, with these. */
    boolean areTooMany(Collection<String> more) {
        return mapCount + more.size() > MAPS_MAX || selectionCount + selections(more) > SELECTIONS_MAX;
    }

    private static int selections(Collection<String> names) {
        return (int) names.stream().filter(Selection::isName).count();
    }

    boolean has(long subId) {
        return mapsById.containsKey(subId);
    }

    boolean has(long subId, String map) {
        return mapsById.getOrDefault(subId, Set.of()).contains(map);
    }

    /** The maps of all subscriptions, as they are at any time. */
    Set<String> maps() {
        return all;
    }

    /**
     * The maps whose changes are passed on, as they are at any time: from when the hub tells every one of them. Of a selection an earlier
     * one could bring an entry, and nobody would tell that it has left.
     */
    Set<String> told() {
        return toldView;
    }

    /** The hub tells every change of these maps from now on; returns whether one of them is a selection that was not told so far. */
    boolean tell(Set<String> maps) {
        boolean isNewSelection = false;
        for (String map : maps) {
            isNewSelection |= told.add(map) && Selection.isName(map);
        }
        return isNewSelection;
    }

    /** A change of a partition is passed on. */
    void pass(int partition) {
        if (selectionCount > 0) {
            passed.set(partition);
        }
    }

    /** All of a frame is. */
    void pass(SharedFrame frame) {
        if (selectionCount > 0) {
            frame.addPartitionsTo(passed);
        }
    }

    /** The partitions in which changes of one of these selections may be on their way to the client still, from before it ended. */
    BitSet lingering(Set<String> maps) {
        return maps.stream().anyMatch(ended::contains) ? (BitSet) passed.clone() : new BitSet(0);
    }

    /** The subscriptions that a map is in. */
    List<Long> with(String map) {
        return List.copyOf(uses.getOrDefault(map, List.of()));
    }

    void begin(long subId, Set<String> maps) {
        mapsById.put(subId, maps);
        mapCount += maps.size();
        selectionCount += selections(maps);
        maps.forEach(
                map -> uses.computeIfAbsent(map, none -> new ArrayList<>(1)).add(subId));
    }

    /** Ends a subscription, if there is one; returns its maps that are in no other. */
    Optional<Set<String>> end(long subId) {
        return Optional.ofNullable(mapsById.remove(subId)).map(maps -> release(subId, maps));
    }

    private Set<String> release(long subId, Set<String> maps) {
        mapCount -= maps.size();
        selectionCount -= selections(maps);
        Set<String> unused = new HashSet<>();
        for (String map : maps) {
            List<Long> subIds = Objects.requireNonNull(uses.get(map));
            subIds.remove(Long.valueOf(subId));
            if (subIds.isEmpty()) {
                uses.remove(map);
                unused.add(map);
                tellNoMore(map);
            }
        }
        return unused;
    }

    private void tellNoMore(String map) {
        if (told.remove(map) && Selection.isName(map)) {
            ended.addLast(map);
            if (ended.size() > SELECTIONS_MAX) {
                ended.removeFirst();
            }
        }
    }
}

package io.topgun.node.hub;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Who on this node wants to know of which maps. */
final class Interests {
    private final Map<String, Set<Subscriber>> byMap = new HashMap<>();
    /** How many maps each wants: all are told of each partition that moves, and may have many maps each. */
    private final Map<Subscriber, Integer> counts = new LinkedHashMap<>();

    private Set<String> changed = new HashSet<>();

    void add(Subscriber subscriber, Set<String> maps) {
        changed.addAll(maps);
        for (String map : maps) {
            if (byMap.computeIfAbsent(map, none -> new LinkedHashSet<>()).add(subscriber)) {
                counts.merge(subscriber, 1, Integer::sum);
            }
        }
    }

    void remove(Subscriber subscriber, Set<String> maps) {
        changed.addAll(maps);
        for (String map : maps) {
            byMap.computeIfPresent(map, (name, subscribers) -> {
                if (subscribers.remove(subscriber)) {
                    counts.computeIfPresent(subscriber, (same, count) -> count == 1 ? null : count - 1);
                }
                return subscribers.isEmpty() ? null : subscribers;
            });
        }
    }

    /** Every map that somebody wants. */
    Set<String> maps() {
        return Collections.unmodifiableSet(byMap.keySet());
    }

    /** The maps that somebody has come to want, or wants no more, since this was called last. */
    Set<String> takeChanged() {
        Set<String> taken = changed;
        changed = new HashSet<>();
        return taken;
    }

    /** Everybody who wants any map. */
    Set<Subscriber> all() {
        return Collections.unmodifiableSet(counts.keySet());
    }

    /** Those who are to be told, each once. */
    Set<Subscriber> of(SharedFrame frame) {
        return frame.maps().isEmpty() ? all() : of(frame.maps());
    }

    private Set<Subscriber> of(Set<String> maps) {
        if (maps.size() == 1) {
            return byMap.getOrDefault(maps.iterator().next(), Set.of());
        }
        Set<Subscriber> some = new HashSet<>();
        for (String map : maps) {
            some.addAll(byMap.getOrDefault(map, Set.of()));
        }
        return some;
    }
}

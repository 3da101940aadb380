package io.topgun.node.hub;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

    /** Those who want the same ones of some maps. */
    record Audience(Set<String> maps, Collection<Subscriber> subscribers) {}

    /**
     * Who wants any of some maps, each in one audience; good until interests change.
     *
     * @param withOthers whether those who want none of them are one, too
     */
    List<Audience> audiences(Set<String> maps, boolean withOthers) {
        if (maps.size() == 1 && !withOthers) {
            Set<Subscriber> some = byMap.get(maps.iterator().next());
            return some == null ? List.of() : List.of(new Audience(maps, some));
        }
        Wanted nothing = new Wanted(null, "");
        Map<Subscriber, Wanted> wanted = new LinkedHashMap<>();
        if (withOthers) {
            all().forEach(one -> wanted.put(one, nothing));
        }
        for (String map : maps) {
            for (Subscriber one : byMap.getOrDefault(map, Set.of())) {
                wanted.put(one, wanted.getOrDefault(one, nothing).and(map));
            }
        }
        Map<Wanted, Audience> audiences = new LinkedHashMap<>();
        wanted.forEach((one, some) ->
                audiences.computeIfAbsent(some, Wanted::audience).subscribers().add(one));
        return List.copyOf(audiences.values());
    }

    /** The maps that somebody wants of those that were gone through: one object for all who want the same, so no sets are compared. */
    private static final class Wanted {
        private final @Nullable Wanted before;
        private final String last;
        private @Nullable Wanted next;

        Wanted(@Nullable Wanted before, String last) {
            this.before = before;
            this.last = last;
        }

        Wanted and(String map) {
            if (next == null || !next.last.equals(map)) {
                next = new Wanted(this, map);
            }
            return next;
        }

        Audience audience() {
            Set<String> maps = new HashSet<>();
            for (Wanted at = this; at.before != null; at = at.before) {
                maps.add(at.last);
            }
            return new Audience(maps, new ArrayList<>(1));
        }
    }
}

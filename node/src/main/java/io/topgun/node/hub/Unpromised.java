package io.topgun.node.hub;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The interests that wait for the promise of other hubs: thousands, where a node is silent and its clients come here. */
final class Unpromised {
    private final Map<Subscriber, Map<Long, Hub.Interest>> bySubscriber = new LinkedHashMap<>();

    void add(Hub.Interest interest) {
        bySubscriber
                .computeIfAbsent(interest.subscriber(), none -> new LinkedHashMap<>())
                .put(interest.tag(), interest);
    }

    void remove(Hub.NoInterest gone) {
        bySubscriber.computeIfPresent(gone.subscriber(), (subscriber, own) -> {
            gone.tag().ifPresentOrElse(own::remove, own::clear);
            return own.isEmpty() ? null : own;
        });
    }

    /** Takes those whose maps are promised by now; of each subscriber in their order. */
    List<Hub.Interest> take(Predicate<Set<String>> arePromised) {
        List<Hub.Interest> taken = new ArrayList<>();
        bySubscriber.values().removeIf(own -> {
            own.values().removeIf(one -> arePromised.test(one.maps()) && taken.add(one));
            return own.isEmpty();
        });
        return taken;
    }
}

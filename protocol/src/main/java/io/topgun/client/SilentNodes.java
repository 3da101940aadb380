package io.topgun.client;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The nodes that have not answered a request in time. They are asked last for a while: else each request would wait for them again. */
final class SilentNodes {
    /** By then a client has given up its own connection to such a node, and so asks another one first. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Map<URI, Long> sinceNanos = new ConcurrentHashMap<>();

    void add(URI node) {
        sinceNanos.put(node, System.nanoTime());
    }

    /** It has answered. */
    void remove(URI node) {
        sinceNanos.remove(node);
    }

    /** The same nodes in the same order, but for the silent ones. */
    List<URI> last(List<URI> nodes) {
        sinceNanos.values().removeIf(since -> System.nanoTime() - since >= KEPT_NANOS);
        Set<URI> silent = Set.copyOf(sinceNanos.keySet());
        return nodes.stream().sorted(Comparator.comparing(silent::contains)).toList();
    }
}

package io.topgun.node.hub;

import io.topgun.node.cluster.NodeInfo;
import java.util.HashMap;
import java.util.Map;

/** The numbers by which this node's clients know each run of a store; 0 is its own. */
final class Refs {
    private record Store(long id, long incarnation) {}

    private final Map<Store, Integer> byStore = new HashMap<>();
    private long nextEpoch;

    Refs(NodeInfo own) {
        of(own);
    }

    /** A node as a source that is none of those before. */
    Source newSource(NodeInfo node) {
        return new Source(node.id(), node.storeId(), node.incarnation(), of(node), nextEpoch++);
    }

    private int of(NodeInfo node) {
        int next = byStore.size();
        return byStore.computeIfAbsent(new Store(node.storeId(), node.incarnation()), none -> next);
    }
}

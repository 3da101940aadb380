package io.topgun.node.cluster;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** The addresses of nodes that are or were members, and have neither left on their own account nor come back at another one. */
public final class KnownNodes {
    /** The store that was seen at each; empty for those from before this node started. */
    private final Map<String, OptionalLong> stores = new HashMap<>();

    /** Those who have left with a fault: one that is given a new disk knows nobody, and has to be called. */
    private final Set<String> failed = new HashSet<>();

    private List<NodeInfo> before = List.of();

    /** Some that this node was told of, or knew when it last ran. */
    void add(Collection<String> addresses) {
        addresses.forEach(address -> stores.putIfAbsent(address, OptionalLong.empty()));
    }

    /** Takes note of who is there. */
    public void see(ClusterView view) {
        for (NodeInfo node : before) {
            String address = node.id().address();
            if (node.isLeaving()) {
                stores.remove(address);
            }
            if (!node.leavesWithBadDisk()) {
                failed.remove(address);
            } else {
                failed.add(address);
            }
        }
        before = view.nodes();
        view.nodes().forEach(node -> stores.values().removeIf(OptionalLong.of(node.storeId())::equals));
        view.nodes().forEach(node -> stores.put(node.id().address(), OptionalLong.of(node.storeId())));
    }

    /** How many are no members, as of the last look. */
    public int lost() {
        return stores.size()
                - (int) before.stream()
                        .map(node -> node.id().address())
                        .distinct()
                        .count();
    }

    /** Those at which no member answers. */
    Set<String> missing(ClusterView view) {
        Set<String> missing = new HashSet<>(stores.keySet());
        missing.addAll(failed);
        view.nodes().stream()
                .filter(NodeInfo::isReachable)
                .forEach(node -> missing.remove(node.id().address()));
        return missing;
    }
}

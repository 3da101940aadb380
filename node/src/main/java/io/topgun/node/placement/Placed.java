package io.topgun.node.placement;

import io.topgun.node.cluster.NodeInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.sharding.ShardRegion;

/**
 * What sharding has placed.
 *
 * @param open addresses of the nodes that the coordinators of all stripes have heard of
 * @param numbers of the slots on each node, by its address and the partition
 * @param empty slots that have a place and no replica, with the node's address
 */
record Placed(Set<String> open, Map<String, Map<Integer, Integer>> numbers, Map<Slot, String> empty) {
    /** By what the coordinator of each stripe tells of its regions; one that has not answered tells of none. */
    static Placed of(List<Map<Address, ShardRegion.ShardRegionStats>> stripes) {
        Placed placed = new Placed(new HashSet<>(), new HashMap<>(), new HashMap<>());
        stripes.forEach(regions -> regions.forEach((node, region) -> placed.add(node.toString(), region)));
        stripes.getFirst().keySet().stream()
                .filter(node -> stripes.stream().allMatch(regions -> regions.containsKey(node)))
                .forEach(node -> placed.open.add(node.toString()));
        return placed;
    }

    private void add(String node, ShardRegion.ShardRegionStats region) {
        region.getStats().forEach((shard, entities) -> {
            Slot slot = Slot.of(shard);
            numbers.computeIfAbsent(node, none -> new HashMap<>()).put(slot.partition(), slot.replica());
            if (entities.equals(0)) {
                empty.put(slot, node);
            }
        });
    }

    boolean isOpen(NodeInfo node) {
        return open.contains(node.id().address());
    }

    /** The slot of a partition that has its place on a node; -1 if there is none. */
    int slot(NodeInfo node, int partition) {
        return numbers.getOrDefault(node.id().address(), Map.of()).getOrDefault(partition, -1);
    }
}

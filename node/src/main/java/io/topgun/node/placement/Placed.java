package io.topgun.node.placement;

import io.topgun.node.cluster.NodeInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.sharding.ShardRegion;

/**
 * What sharding has placed.
 *
 * @param open addresses of the nodes that the coordinator of each stripe has heard of
 * @param numbers of the slots on each node, by its address and the partition
 * @param empty slots that have a place and no replica, with the node's address
 */
record Placed(List<Set<String>> open, Map<String, Map<Integer, Integer>> numbers, Map<Slot, String> empty) {
    /** By what the coordinator of each stripe tells of its regions; one that has not answered tells of none. */
    static Placed of(List<Map<Address, ShardRegion.ShardRegionStats>> stripes) {
        Placed placed = new Placed(new ArrayList<>(), new HashMap<>(), new HashMap<>());
        for (Map<Address, ShardRegion.ShardRegionStats> regions : stripes) {
            placed.open.add(regions.keySet().stream().map(Address::toString).collect(Collectors.toSet()));
            regions.forEach((node, region) -> placed.add(node.toString(), region));
        }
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

    /** The nodes that can be given a slot of a partition. */
    Predicate<NodeInfo> openTo(int partition) {
        Set<String> nodes = open.get(Stripes.of(partition, open.size()));
        return node -> nodes.contains(node.id().address());
    }

    /** Whether a slot has its place on any node. */
    boolean has(Slot slot) {
        return numbers.values().stream().anyMatch(own -> own.getOrDefault(slot.partition(), -1) == slot.replica());
    }

    /** The slot of a partition that has its place on a node; -1 if there is none. */
    int slot(NodeInfo node, int partition) {
        return numbers.getOrDefault(node.id().address(), Map.of()).getOrDefault(partition, -1);
    }
}

package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Replicas;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.sharding.ShardRegion.ShardRegionStats;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.HashSet;

class PlacedTest {
    private static final Address FIRST = AddressFromURIString.parse(SeenNodes.address(1));
    private static final Address SECOND = AddressFromURIString.parse(SeenNodes.address(2));

    private static ShardRegionStats region(String slot, int replicas) {
        return new ShardRegionStats(new scala.collection.immutable.Map.Map1<>(slot, replicas), new HashSet<>());
    }

    private static List<Integer> openTo(Address address, Placed placed) {
        NodeInfo node = new NodeInfo(new NodeId(address.toString(), 1), 1, 1, "", true, false, Replicas.NONE);
        return IntStream.range(0, 6)
                .filter(partition -> placed.openTo(partition).test(node))
                .boxed()
                .toList();
    }

    @Test
    void shouldGiveANodeSlotsOfTheStripesThatKnowItWhenOthersDoNotOrAreSilent() {
        Placed placed = Placed.of(List.of(
                Map.of(FIRST, region("0#0", 1), SECOND, region("0#1", 0)), Map.of(FIRST, region("1#2", 1)), Map.of()));

        assertEquals(List.of(0, 1, 3, 4), openTo(FIRST, placed));
        assertEquals(List.of(0, 3), openTo(SECOND, placed));
        assertEquals(Map.of(FIRST.toString(), Map.of(0, 0, 1, 2), SECOND.toString(), Map.of(0, 1)), placed.numbers());
        assertEquals(Map.of(new Slot(0, 1), SECOND.toString()), placed.empty());
    }
}

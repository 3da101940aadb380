package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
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

    @Test
    void shouldKnowTheSlotsOfANodeAndGiveItNoneWhenAStripeHasNotHeardOfIt() {
        Placed placed = Placed.of(
                List.of(Map.of(FIRST, region("0#0", 1), SECOND, region("0#1", 0)), Map.of(FIRST, region("1#2", 1))));

        assertEquals(Set.of(FIRST.toString()), placed.open());
        assertEquals(Map.of(FIRST.toString(), Map.of(0, 0, 1, 2), SECOND.toString(), Map.of(0, 1)), placed.numbers());
        assertEquals(Map.of(new Slot(0, 1), SECOND.toString()), placed.empty());
    }
}

package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardHomeAllocated;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardHomeDeallocated;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardRegionProxyRegistered;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$ShardRegionRegistered;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$State;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$State$;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Test;

class HomesSerializerTest {
    /** All slots on three nodes; a fourth has none yet, one is on its way. */
    private static ShardCoordinator$Internal$State state(Regions node) {
        ActorRef own = Adapter.toClassic(node.kit.createTestProbe().ref());
        List<ActorRef> regions = List.of(node.of(3), own, node.of(2), node.of(4));
        var state = ShardCoordinator$Internal$State$.MODULE$.empty().withRememberEntities(true);
        for (ActorRef region : regions) {
            state = state.updated(new ShardCoordinator$Internal$ShardRegionRegistered(region));
        }
        for (int i = 0; i < 3 * Partitions.COUNT; i++) {
            state = state.updated(
                    new ShardCoordinator$Internal$ShardHomeAllocated(new Slot(i / 3, i % 3).id(), regions.get(i % 3)));
        }
        return state.updated(new ShardCoordinator$Internal$ShardHomeDeallocated(new Slot(7, 1).id()))
                .updated(new ShardCoordinator$Internal$ShardRegionProxyRegistered(node.of(5)));
    }

    @Test
    void shouldBeTheSameStateAndTheSameBytesWhenItHasBeenToAnotherNode() {
        try (Regions one = new Regions();
                Regions other = new Regions()) {
            Serialization here = SerializationExtension.get(one.system);
            Serialization there = SerializationExtension.get(other.system);
            var state = state(one);
            byte[] sent = here.serialize(state).get();
            byte[] back =
                    there.serialize(there.deserialize(sent, 271005, "H1").get()).get();
            assertArrayEquals(sent, back);
            assertEquals(state, here.deserialize(back, 271005, "H1").get());
            assertTrue(sent.length < 6_000, sent.length + " bytes");
        }
    }
}

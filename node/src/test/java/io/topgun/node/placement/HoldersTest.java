package io.topgun.node.placement;

import static io.topgun.node.cluster.ReplicaState.LIVE;
import static io.topgun.node.cluster.ReplicaState.RETURNING;
import static io.topgun.node.cluster.ReplicaState.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Roster;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 2 had everything by the roster, as one tells it that came late and knows of no lost disk. */
class HoldersTest extends SeenNodes {
    private final Holders holders =
            new Holders(() -> Optional.of(new Roster(6, Map.of(address(1), all(LIVE), address(2), all(LIVE)))));

    private int count() {
        holders.observe(view());
        return holders.count(0);
    }

    @Test
    void shouldNotCountOneThatCameEmptyWhenItWasGivenAnotherPartitionSince() {
        empty(1);
        assertEquals(1, count());
        nodes.computeIfPresent(1, (number, node) -> node.with(Replicas.NONE.with(7, LIVE)));
        assertEquals(1, count());
    }

    @Test
    void shouldCountItAgainOnceTheClusterWasWhole() {
        empty(1);
        count();
        live(1, 0);
        live(2, 1);
        count();
        nodes.remove(2);
        missWhatOthersHave(1);
        assertEquals(2, count());
    }

    @Test
    void shouldTellWhomAFailedStoreWaitsForThatOthersHaveGoneOnWithout() {
        node(3, 1, true, RETURNING, 0);
        nodes.computeIfPresent(3, (number, node) -> node.failed(1));
        count();
        assertEquals(
                2,
                holders.awaited(view(), waiting -> OptionalLong.empty()).nodes().size());
    }

    /** A restored store is in its first incarnation, too. */
    @Test
    void shouldCountItsOwnNodeWhenThatHadNotToldOfItsDiskYet() {
        haveAllTold = false;
        empty(1);
        count();
        haveAllTold = true;
        node(1, 1, false, STORED, -1);
        assertEquals(2, count());
    }
}

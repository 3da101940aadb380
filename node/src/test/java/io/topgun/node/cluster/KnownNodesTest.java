package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KnownNodesTest {
    private static final NodeInfo SELF = node("a", 1);

    private final KnownNodes known = new KnownNodes();

    private static NodeInfo node(String address, long storeId) {
        return new NodeInfo(new NodeId(address, 1), storeId, 1, "", true, false, Replicas.NONE);
    }

    private Set<String> missingOf(NodeInfo... nodes) {
        ClusterView view = new ClusterView(SELF.id(), List.of(nodes));
        known.see(view);
        return known.missing(view);
    }

    @Test
    void shouldMissWhoDoesNotAnswerOrIsLostButNotWhoHasLeft() {
        assertEquals(
                Set.of("b"),
                missingOf(SELF, node("b", 2).reachable(false), node("c", 3).leaving()));
        assertEquals(0, known.lost());
        assertEquals(Set.of("b"), missingOf(SELF));
        assertEquals(1, known.lost());
    }

    /** Or each restart behind a kill would add one that is called on for good. */
    @Test
    void shouldNotMissANodeThatIsBackAtAnotherAddress() {
        missingOf(SELF, node("b", 2));
        assertEquals(Set.of("b"), missingOf(SELF, node("b", 2).reachable(false), node("c", 2)));
        assertEquals(Set.of(), missingOf(SELF, node("c", 2)));
        assertEquals(0, known.lost());
    }

    @Test
    void shouldMissANodeWhenItHasLeftAsItsDiskFailed() {
        missingOf(SELF, node("b", 2).leaving().fault("I/O error"));
        assertEquals(Set.of("b"), missingOf(SELF));
        assertEquals(0, known.lost(), "it does not go on elsewhere");
        missingOf(SELF, node("b", 3).leaving());
        assertEquals(Set.of(), missingOf(SELF));
    }
}

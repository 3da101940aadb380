package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
    private static final Replicas ALL_LIVE = new Replicas(String.valueOf(ReplicaState.LIVE.letter())
            .repeat(Replicas.NONE.letters().length()));

    private static NodeInfo node(int number, boolean isReachable, Replicas replicas) {
        NodeId id = new NodeId("pekko://topgun@127.0.0." + number + ":7270", number);
        return new NodeInfo(id, number, 1, "http://127.0.0." + number + ":8080", isReachable, false, replicas);
    }

    private static ClusterStatus status(int replicas, NodeInfo... nodes) {
        return new ClusterStatus(new ClusterView(nodes[0].id(), List.of(nodes)), replicas, Awaited.NOBODY, Map.of());
    }

    @Test
    void shouldSayThatAllIsWell() {
        assertEquals(
                """
                http://127.0.0.1:8080 (asked): 271 live
                http://127.0.0.2:8080: 271 live
                All 271 partitions have 2 live replicas.
                """, status(2, node(1, true, ALL_LIVE), node(2, true, ALL_LIVE)).inWords());
    }

    /** Who restarts or empties one node after the other goes on by this. */
    @Test
    void shouldNotSaySoWhileANodeIsGoneOrSilentOrLeaves() {
        NodeInfo first = node(1, true, ALL_LIVE);
        assertTrue(status(2, first).inWords().endsWith("For 2 replicas the cluster lacks 1 node.\n"));
        String few = "271 of 271 partitions have fewer than 2 live replicas: 0-270\n";
        assertTrue(status(2, first, node(2, false, ALL_LIVE)).inWords().endsWith(few));
        assertTrue(status(2, first, node(2, true, ALL_LIVE).leaving()).inWords().endsWith(few));
        NodeInfo hanging = node(2, true, ALL_LIVE).fault(NodeInfo.HANGS);
        assertTrue(status(2, first, hanging).inWords().endsWith(few));
        NodeInfo behind = node(2, true, ALL_LIVE).fault(NodeInfo.CONGESTED);
        assertTrue(status(2, first, behind).inWords().endsWith(few));
        assertEquals(1, status(2, first, hanging).view().keepingUp(0), "nor does the metric");
    }

    @Test
    void shouldNotSaySoWhileALinkIsFailing() throws IOException {
        NodeInfo first = node(1, true, ALL_LIVE);
        NodeInfo second = node(2, true, ALL_LIVE);
        ClusterView view = new ClusterView(first.id(), List.of(first, second));
        ClusterStatus status = new ClusterStatus(view, 2, Awaited.NOBODY, Map.of(second.id(), Set.of(first.id())));
        assertEquals("""
                http://127.0.0.1:8080 (asked): 271 live
                http://127.0.0.2:8080: 271 live; messages do not get to or from 127.0.0.1:7270
                271 of 271 partitions have fewer than 2 live replicas: 0-270
                """, status.inWords());
        JsonNode json = new ObjectMapper().readTree(status.inJson());
        assertEquals(first.id().address(), json.at("/nodes/1/failingLinks/0").textValue());
    }

    @Test
    void shouldTellProgramsTooWhenNodesAreGone() throws IOException {
        JsonNode json =
                new ObjectMapper().readTree(status(3, node(1, true, ALL_LIVE)).inJson());
        assertEquals(2, json.get("lackingNodes").intValue());
        assertTrue(json.get("complete").booleanValue());
    }

    @Test
    void shouldSayThatItDoesNotKnowAllWhenItHasNotJoined() throws IOException {
        NodeInfo own = node(1, true, Replicas.NONE);
        ClusterStatus status =
                new ClusterStatus(new ClusterView(own.id(), List.of(own), false), 3, Awaited.NOBODY, Map.of());
        assertTrue(status.inWords().contains("no member yet"));
        assertFalse(new ObjectMapper().readTree(status.inJson()).get("complete").booleanValue());
    }

    @Test
    void shouldSayWhatIsMissingWhere() {
        Replicas some = ALL_LIVE.with(3, ReplicaState.NEW)
                .with(4, ReplicaState.RETURNING)
                .with(9, ReplicaState.STORED);
        Replicas others = ALL_LIVE.with(9, ReplicaState.ABSENT);
        assertEquals("""
                http://127.0.0.1:8080 (asked): 268 live, 2 catching up, 1 on disk only
                http://127.0.0.2:8080: 270 live
                No live replica: 9
                3 of 271 partitions have fewer than 2 live replicas: 3-4, 9
                """, status(2, node(1, true, some), node(2, true, others)).inWords());
    }

    @Test
    void shouldSayWhyANodeTakesNoWritesAndForWhomPartitionsWait() throws IOException {
        NodeInfo full = node(1, true, ALL_LIVE.with(9, ReplicaState.STORED))
                .fault("no space")
                .leaving();
        Awaited awaited = new Awaited(List.of("127.0.0.2:7270"), 1, OptionalLong.of(600_000));
        ClusterStatus status = new ClusterStatus(new ClusterView(full.id(), List.of(full)), 2, awaited, Map.of());
        assertEquals("""
                http://127.0.0.1:8080 (asked): leaving, 270 live, 1 on disk only; takes no writes: no space
                No live replica: 9; 1 wait up to 10 min for 127.0.0.2:7270
                271 of 271 partitions have fewer than 1 live replicas: 0-270
                For 2 replicas the cluster lacks 1 node.
                """, status.inWords());
        JsonNode json = new ObjectMapper().readTree(status.inJson());
        assertEquals("no space", json.get("nodes").get(0).get("fault").textValue());
        assertEquals(
                "{\"nodes\":[\"127.0.0.2:7270\"],\"partitions\":1,\"leftSeconds\":600}",
                json.get("awaited").toString());
    }

    @Test
    void shouldTellProgramsTheSame() throws IOException {
        Replicas some = ALL_LIVE.with(3, ReplicaState.NEW);
        JsonNode json = new ObjectMapper()
                .readTree(
                        status(2, node(1, true, some), node(2, true, ALL_LIVE)).inJson());
        assertEquals(2, json.get("nodes").size());
        assertEquals(270, json.get("nodes").get(0).get("live").intValue());
        assertTrue(json.get("nodes").get(0).get("reachable").booleanValue());
        assertEquals("[3]", json.get("underReplicated").toString());
        assertEquals("[]", json.get("withoutLiveReplica").toString());
        assertEquals(271, json.get("partitions").size());
        JsonNode partition = json.get("partitions").get(3);
        assertEquals("[0]", partition.get("new").toString());
        assertEquals("[1]", partition.get("live").toString());
    }

    @Test
    void shouldPutNeighboursTogether() {
        assertEquals("", ClusterStatus.ranges(List.of()));
        assertEquals("0, 2-3, 5-7, 9", ClusterStatus.ranges(List.of(0, 2, 3, 5, 6, 7, 9)));
    }
}

package io.topgun.node.commands;

import static io.topgun.node.cluster.ReplicaState.LIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.Awaited;
import io.topgun.node.cluster.ClusterStatus;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupCommandTest {
    @Test
    void shouldNotLeaveTlsForAnAddressThatANodeTells() {
        assertTrue(BackupCommand.flaw("http://10.0.0.1:8080", "https://grid", List.of())
                .isPresent());
        assertEquals(Optional.empty(), BackupCommand.flaw("https://one.grid", "https://grid", List.of()));
        assertEquals(Optional.empty(), BackupCommand.flaw("http://10.0.0.1:8080", "http://grid", List.of()));
    }

    /** Of nodes that have every partition in these states, of which two shall be live. */
    private static Optional<String> doubt(ReplicaState... states) throws IOException {
        List<NodeInfo> nodes = new ArrayList<>();
        for (ReplicaState state : states) {
            Replicas all = new Replicas(String.valueOf(state.letter()).repeat(Partitions.COUNT));
            nodes.add(
                    new NodeInfo(new NodeId("n" + nodes.size(), 1), 1, 1, "http://" + nodes.size(), true, false, all));
        }
        ClusterView view = new ClusterView(nodes.getFirst().id(), nodes);
        return BackupCommand.doubt(
                new ObjectMapper().readTree(new ClusterStatus(view, 2, Awaited.NOBODY, Map.of()).inJson()));
    }

    @Test
    void shouldWarnOfCopiesThatAreBehindOrTooFew() throws IOException {
        assertEquals(Optional.empty(), doubt(LIVE, LIVE, ReplicaState.HANDED_OVER));
        for (ReplicaState behind : List.of(ReplicaState.NEW, ReplicaState.RETURNING, ReplicaState.STORED)) {
            assertTrue(doubt(LIVE, LIVE, behind).orElseThrow().startsWith("http://2 has not caught up"));
        }
        assertTrue(doubt(LIVE, ReplicaState.ABSENT).orElseThrow().startsWith("271 partitions"));
    }

    @Test
    void shouldNotTakeOneAddressForTwoNodes() {
        assertTrue(BackupCommand.flaw("http://grid", "http://grid", List.of("http://grid"))
                .isPresent());
    }
}

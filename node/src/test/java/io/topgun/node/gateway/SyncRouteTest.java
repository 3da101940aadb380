package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Replicas;
import io.topgun.protocol.Level;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SyncRouteTest {
    private static NodeInfo node(String name, boolean isReachable) {
        return new NodeInfo(new NodeId(name, 1), 1, 1, "http://" + name, isReachable, false, Replicas.NONE);
    }

    private static ClusterView view(String... nodes) {
        return new ClusterView(
                new NodeId(nodes[0], 1),
                Stream.of(nodes).map(name -> node(name, true)).toList());
    }

    @Test
    void shouldTellNoAddressWhileThereWasNoOtherNode() {
        assertEquals(List.of(), SyncRoute.addresses(view("b"), List.of()));
    }

    @Test
    void shouldTellTheOthersWhenItIsCutOffFromThem() {
        ClusterView cut =
                new ClusterView(new NodeId("a", 1), List.of(node("a", true), node("b", false), node("c", false)));
        assertEquals(List.of("http://a", "http://b", "http://c"), SyncRoute.addresses(cut, List.of()));
    }

    @Test
    void shouldTellThoseWhoLeaveOnlyWhenAllDo() {
        List<String> both = List.of("http://a", "http://b");
        NodeId own = new NodeId("a", 1);
        ClusterView one = new ClusterView(own, List.of(leaving("a"), node("b", true)));
        assertEquals(List.of("http://b"), SyncRoute.addresses(one, both));
        ClusterView all = new ClusterView(own, List.of(leaving("a"), leaving("b")));
        assertEquals(both, SyncRoute.addresses(all, List.of("http://b")));
    }

    @Test
    void shouldTellNothingOfTheOthersWhomItSeesGoWhenItIsDowned() {
        ClusterView downed = new ClusterView(new NodeId("a", 1), List.of(leaving("a")), false);
        assertTrue(SyncRoute.isOut(downed, 3));
        assertFalse(SyncRoute.isOut(view("a"), 3), "they have left");
        ClusterView joining = new ClusterView(new NodeId("a", 1), view("a", "b").nodes(), false);
        assertFalse(SyncRoute.isOut(joining, 1));
    }

    @Test
    void shouldRememberWhoWasLostUntilItIsBackButNotWhoHasLeft() {
        NodeId own = new NodeId("a", 1);
        List<String> all = SyncRoute.addresses(view("a", "b", "c"), List.of());
        ClusterView leaving = new ClusterView(own, List.of(node("a", true), leaving("b"), node("c", false)));
        assertEquals(List.of(), SyncRoute.lost(leaving, all, List.of()));
        List<String> lost = SyncRoute.lost(view("a"), SyncRoute.addresses(leaving, all), List.of());
        assertEquals(List.of("http://c"), lost);
        assertEquals(lost, SyncRoute.lost(view("a", "d"), List.of("http://a"), lost));
        assertEquals(List.of(), SyncRoute.lost(view("a", "c"), List.of("http://a"), lost));
    }

    private static Level level(Level alone, NodeInfo... others) {
        List<NodeInfo> all =
                Stream.concat(Stream.of(node("a", true)), Stream.of(others)).toList();
        return SyncRoute.level(new ClusterView(new NodeId("a", 1), all), alone);
    }

    @Test
    void shouldPromiseASecondDiskOnlyWhereOneMayTakeWrites() {
        NodeInfo failed = node("b", true).failed(1);
        NodeInfo failedOfAnEarlierVersion = leaving("b").fault("no space left on device");
        assertEquals(Level.PERSISTED, level(Level.PERSISTED));
        assertEquals(Level.PERSISTED, level(Level.PERSISTED, failed));
        assertEquals(Level.PERSISTED, level(Level.PERSISTED, failedOfAnEarlierVersion));
        assertEquals(Level.REPLICATED, level(Level.PERSISTED, failed, node("c", true)));
        assertEquals(Level.REPLICATED, level(Level.PERSISTED, leaving("b").fault(NodeInfo.HANGS)));
        assertEquals(Level.APPLIED, level(Level.APPLIED, node("b", true)));
    }

    private static NodeInfo leaving(String name) {
        return new NodeInfo(new NodeId(name, 1), 1, 1, "http://" + name, true, true, Replicas.NONE);
    }

    @Test
    void shouldTellItsOwnAddressWhenTheOtherNodesHaveLeft() {
        List<String> both = SyncRoute.addresses(view("b", "a"), List.of());
        assertEquals(List.of("http://b", "http://a"), both);
        assertEquals(List.of("http://b"), SyncRoute.addresses(view("b"), both));
    }
}

package io.topgun.node.cluster;

import static io.topgun.node.cluster.ReplicaState.ABSENT;
import static io.topgun.node.cluster.ReplicaState.HANDED_OVER;
import static io.topgun.node.cluster.ReplicaState.LIVE;
import static io.topgun.node.cluster.ReplicaState.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Partitions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** As node b keeps it. */
class RosterTest {
    private static final Roster KEPT = new Roster(5, Map.of("a", all(LIVE), "b", all(STORED)));

    private static Replicas all(ReplicaState state) {
        return new Replicas(String.valueOf(state.letter()).repeat(Partitions.COUNT));
    }

    private static NodeId id(String address) {
        return new NodeId(address, 1);
    }

    private static NodeInfo node(String address, ReplicaState state) {
        return new NodeInfo(id(address), 1, 2, "", true, false, all(state));
    }

    private static ClusterView view(NodeInfo... nodes) {
        return new ClusterView(id("b"), List.of(nodes));
    }

    private static Roster brief(long generation) {
        return new Roster(generation, Map.of());
    }

    @Test
    void shouldBeNoneWhenItsNodeWasAlwaysAlone() {
        assertEquals(Roster.NONE, Roster.NONE.after(view(node("b", LIVE)), Map.of(), false));
    }

    @Test
    void shouldKeepTheOthersAndItsGenerationWhenItIsLeftAlone() {
        assertEquals(
                new Roster(5, Map.of("a", all(LIVE), "b", all(LIVE))),
                KEPT.after(view(node("b", LIVE)), Map.of(), false));
    }

    @Test
    void shouldKeepUpWithTheOthersAndPassThemOnlyWhenTheMembersChange() {
        ClusterView same = view(node("a", LIVE).leaving(), node("b", LIVE));
        assertEquals(8, KEPT.after(same, Map.of(id("a"), brief(8)), false).generation());
        ClusterView other = view(node("b", LIVE), node("c", LIVE));
        assertEquals(9, KEPT.after(other, Map.of(id("c"), brief(8)), false).generation());
    }

    @Test
    void shouldNameWhoComesEmptyOrWentBeforeButNoDiskThatMayHaveMoved() {
        ClusterView view = view(node("b", STORED), node("empty", ABSENT), node("moved", STORED), node("old", STORED));
        Map<NodeId, Roster> told = Map.of(id("empty"), Roster.NONE, id("moved"), Roster.NONE, id("old"), brief(4));
        assertEquals(
                Set.of("a", "b", "empty", "old"),
                KEPT.after(view, told, false).had().keySet());
    }

    /** Else the others would take it for one that went before. */
    @Test
    void shouldTellNothingOfWhatItHasLearntWhenItHasMoved() {
        ClusterView view = view(node("a", HANDED_OVER), node("b", STORED));
        Roster theirs = new Roster(5, Map.of("a", all(HANDED_OVER), "former", all(LIVE)));
        Map<NodeId, Roster> told = Map.of(id("a"), theirs);
        assertEquals(theirs, Roster.NONE.after(view, told, false));
        assertEquals(Roster.NONE, theirs.toTell(view, told));
    }

    @Test
    void shouldBeToldInFullByOneNodeAndOnlyWhereItIsNeeded() {
        NodeInfo first = node("a", STORED);
        NodeInfo self = node("b", STORED);
        NodeInfo last = node("c", STORED);
        ClusterView view = view(first, self, last);
        Map<NodeId, Roster> firstBehind = Map.of(id("a"), brief(4), id("c"), brief(5));
        assertEquals(KEPT, KEPT.toTell(view, firstBehind));
        assertEquals(brief(5), KEPT.toTell(view, Map.of(id("a"), brief(4), id("c"), KEPT)));
        assertEquals(brief(5), KEPT.toTell(view(first, self, node("c", LIVE)), firstBehind));
        assertEquals(brief(5), KEPT.toTell(view, Map.of(id("a"), brief(4), id("c"), brief(6))));
        assertEquals(brief(5), KEPT.toTell(view(self, last), Map.of(id("c"), brief(5))));
        Map<NodeId, Roster> lastBehind = Map.of(id("a"), brief(5), id("c"), brief(4));
        assertEquals(brief(5), KEPT.toTell(view, lastBehind));
        assertEquals(KEPT, KEPT.toTell(view(first.reachable(false), self, last), lastBehind));
    }

    @Test
    void shouldStayBehindTheOthersWhenItsNodeLeaves() {
        ClusterView view = view(node("a", LIVE), node("b", HANDED_OVER).leaving());
        assertEquals(
                new Roster(5, Map.of("a", all(LIVE), "b", all(HANDED_OVER))),
                KEPT.after(view, Map.of(id("a"), brief(6)), false));
    }

    /** As behind an upgrade, when all have the first. */
    @Test
    void shouldTrustTheDiskOfAStrangerOfTheSameGeneration() {
        assertEquals(KEPT, KEPT.after(view(node("b", STORED), node("c", STORED)), Map.of(id("c"), brief(5)), false));
    }

    @Test
    void shouldNotCountOnItsOwnNodeWhenOnlyTheStoreWasRemoved() {
        ClusterView view = view(new NodeInfo(id("b"), 1, 1, "", true, false, Replicas.NONE));
        assertEquals(Replicas.NONE, KEPT.after(view, Map.of(), false).had().get("b"));
        assertEquals(KEPT, KEPT.after(new ClusterView(id("b"), view.nodes(), false), Map.of(), false));
    }

    @Test
    void shouldNotCountOnAnotherNodeWhoseStoreHasFailed() {
        ClusterView view = view(node("a", LIVE).fault("no space").leaving(), node("b", LIVE));
        assertEquals(
                Replicas.NONE,
                KEPT.after(view, Map.of(id("a"), brief(5)), false).had().get("a"));
    }

    /** Its disk takes no roster either, so it comes back with one in which it has everything. */
    @Test
    void shouldPassThatOfANodeWhoseStoreHasFailedOnce() {
        ClusterView view = view(node("a", LIVE).fault("no space").leaving(), node("b", LIVE));
        Map<NodeId, Roster> told = Map.of(id("a"), brief(5));
        Roster without = KEPT.after(view, told, false);
        assertEquals(6, without.generation());
        assertEquals(without, without.after(view, told, false));
    }
}

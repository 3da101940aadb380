package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Memory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Replicas;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VotersTest {
    private static NodeInfo node(long store, boolean isReachable, boolean isLeaving) {
        return new NodeInfo(
                new NodeId("pekko://topgun@10.0.0." + store + ":7270", store),
                store,
                1,
                "",
                isReachable,
                isLeaving,
                Replicas.NONE);
    }

    private static NodeInfo faulty(long store, boolean isLeaving, String fault) {
        NodeId id = node(store, true, false).id();
        return new NodeInfo(id, store, 1, "", true, isLeaving, false, Memory.UNKNOWN, fault, 0, false, Replicas.NONE);
    }

    /** Nodes by the numbers of their stores; those below zero are about to leave. */
    static ClusterView cluster(long... stores) {
        List<NodeInfo> nodes = LongStream.of(stores)
                .mapToObj(store -> node(Math.abs(store), true, store < 0))
                .toList();
        return new ClusterView(nodes.getFirst().id(), nodes);
    }

    private static Optional<Set<Long>> set(Long... voters) {
        return Optional.of(Set.copyOf(Arrays.asList(voters)));
    }

    @Test
    void shouldHaveThreeOrFiveVoteOnceTheyAreThere() {
        assertEquals(Optional.empty(), Voters.next(Set.of(1L), cluster(1)));
        assertEquals(Optional.empty(), Voters.next(Set.of(1L), cluster(1, 2)));
        assertEquals(set(1L, 2L, 3L), Voters.next(Set.of(1L), cluster(1, 2, 3)));
        assertEquals(Optional.empty(), Voters.next(Set.of(1L, 2L, 3L), cluster(1, 2, 3, 4)));
        assertEquals(set(1L, 2L, 3L, 4L, 5L), Voters.next(Set.of(1L, 2L, 3L), cluster(1, 2, 3, 4, 5, 6, 7)));
        assertEquals(Optional.empty(), Voters.next(Set.of(1L, 2L, 3L, 4L, 5L), cluster(1, 2, 3, 4, 5, 6, 7)));
    }

    @Test
    void shouldNotInviteWhoCannotBeReached() {
        ClusterView view = new ClusterView(
                new NodeId("pekko://topgun@10.0.0.1:7270", 1),
                List.of(node(1, true, false), node(2, false, false), node(3, true, false)));

        assertEquals(Optional.empty(), Voters.next(Set.of(1L), view));
    }

    @Test
    void shouldLeaveVotersAsTheyAreWhileOneIsAway() {
        assertEquals(Optional.empty(), Voters.next(Set.of(1L, 2L, 3L), cluster(1, 2)));
        assertEquals(Optional.empty(), Voters.next(Set.of(1L, 2L, 3L, 4L, 5L), cluster(1, 2, 3, 4)));
    }

    @Test
    void shouldReplaceOneThatIsGoneByOneThatIsThere() {
        assertEquals(set(1L, 2L, 9L), Voters.next(Set.of(1L, 2L, 3L), cluster(1, 2, 9)));
    }

    @Test
    void shouldDoWithFewerWhenOthersGo() {
        assertEquals(set(1L, 2L, 3L), Voters.next(Set.of(1L, 2L, 3L, 4L, 5L), cluster(1, 2, 3)));
        assertEquals(set(1L), Voters.next(Set.of(1L, 2L, 3L), cluster(1, -2)));
    }

    @Test
    void shouldLeaveVotersAsTheyAreWhenAllStopAtOnce() {
        assertEquals(Optional.empty(), Voters.next(Set.of(1L, 2L, 3L), cluster(-1, -2, -3)));
    }

    @Test
    void shouldNotStayAtTwoOfWhomBothAreNeeded() {
        assertEquals(set(1L), Voters.next(Set.of(1L, 2L), cluster(1, 2)));
        ClusterView leaving = cluster(-1, -2);
        assertEquals(
                set(2L),
                Voters.next(
                        Set.of(1L, 2L),
                        new ClusterView(leaving.nodes().getLast().id(), leaving.nodes())));
        assertEquals(set(2L), Voters.next(Set.of(1L, 2L), cluster(-1, 2)));
        assertEquals(set(1L, 2L, 3L), Voters.next(Set.of(1L, 2L), cluster(1, 2, 3)));
    }

    @Test
    void shouldChangeOnlyWithAMajorityBeforeAndBehind() {
        Set<Long> three = Set.of(1L, 2L, 3L);
        assertTrue(Voters.mayChange(three, Set.of(1L, 2L), Set.of(1L, 2L)));
        assertFalse(Voters.mayChange(three, Set.of(1L, 2L), Set.of(1L, 3L)));
        assertFalse(Voters.mayChange(Set.of(1L, 2L), Set.of(1L), Set.of(1L)));
        assertTrue(Voters.mayChange(three, Set.of(1L, 2L, 3L, 4L), Set.of(1L, 2L)));
        assertFalse(Voters.mayChange(three, Set.of(1L, 2L, 3L, 4L), Set.of(1L, 4L)));
    }

    @Test
    void shouldChangeOneAtATimeAndFirstWhoIsGone() {
        ClusterView view = cluster(1, 2, -3, 9);
        Set<Long> wanted = Set.of(1L, 2L, 9L);

        assertEquals(Optional.of(4L), Voters.step(Set.of(1L, 2L, 3L, 4L), wanted, 1, view));
        assertEquals(Optional.of(9L), Voters.step(Set.of(1L, 2L, 3L), wanted, 1, view));
        assertEquals(Optional.of(3L), Voters.step(Set.of(1L, 2L, 3L, 9L), wanted, 1, view));
        assertEquals(Optional.empty(), Voters.step(Set.of(1L, 2L, 3L, 9L), wanted, 3, view));
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "3, 2"})
    void shouldFirstLetGoOfAVoterWhoseStoreHasFailed(long failed, long sound) {
        NodeInfo leader = node(1, true, false);
        NodeInfo full = faulty(failed, true, "no space left");
        List<NodeInfo> nodes = Stream.of(leader, full, node(sound, true, true))
                .sorted(Comparator.comparingLong(NodeInfo::storeId))
                .toList();
        Set<Long> voters = Set.of(1L, 2L, 3L);

        assertEquals(Optional.of(failed), Voters.step(voters, Set.of(1L), 1, new ClusterView(leader.id(), nodes)));
        // It may still agree, and one that is gone does not.
        ClusterView without = new ClusterView(leader.id(), List.of(leader, full));
        assertEquals(Optional.of(sound), Voters.step(voters, Set.of(1L), 1, without));
    }

    @Test
    void shouldNotCountOnAVoterWhoseDiskHangsWhenAnotherLeaves() {
        List<NodeInfo> nodes = List.of(
                node(1, true, true), faulty(2, false, NodeInfo.HANGS), node(3, true, false), node(4, true, false));
        ClusterView view = new ClusterView(nodes.getFirst().id(), nodes);

        assertEquals(List.of(3L, 4L), Voters.heirs(Set.of(1L, 2L, 3L, 4L), view, Map.of(2L, 9L)));
        assertEquals(List.of(2L), Voters.heirs(Set.of(1L, 2L), view, Map.of()));
        assertFalse(Voters.areEnough(Set.of(1L, 2L, 3L, 4L), view));
        assertTrue(Voters.areEnough(Set.of(2L, 3L, 4L), view));
    }

    @Test
    void shouldNotCountOnAVoterThatIsSilentWhenAnotherLeaves() {
        List<NodeInfo> nodes = List.of(node(1, true, true), node(2, false, false), node(3, true, false));
        assertFalse(Voters.areEnough(
                Set.of(1L, 2L, 3L), new ClusterView(nodes.getFirst().id(), nodes)));
    }

    @Test
    void shouldHandOnToTheFurthestOfThoseThatAnswer() {
        List<NodeInfo> nodes =
                List.of(node(1, true, true), node(2, false, false), node(3, true, false), node(4, true, false));
        ClusterView view = new ClusterView(nodes.getFirst().id(), nodes);

        assertEquals(
                List.of(4L, 3L), Voters.heirs(Set.of(1L, 2L, 3L, 4L), view, Map.of(1L, 9L, 2L, 9L, 3L, 7L, 4L, 8L)));
    }

    @Test
    void shouldTakeAVoterWhoseLogHasFailedForGone() {
        Set<Long> voters = Set.of(1L, 2L, 3L);
        assertEquals(Optional.empty(), Voters.next(voters, secondWithoutLog(1, 2, 3)));
        assertEquals(set(1L, 3L, 4L), Voters.next(voters, secondWithoutLog(1, 2, 3, 4)));
        assertEquals(Optional.of(2L), Voters.step(voters, Set.of(1L, 3L, 4L), 1, secondWithoutLog(1, 2, 3, 4)));
        assertEquals(List.of(1L, 3L), Voters.heirs(voters, secondWithoutLog(1, 2, 3), Map.of()));
        assertFalse(Voters.areEnough(voters, secondWithoutLog(1, 2, -3)));
        assertFalse(Voters.areEnough(voters, secondWithoutLog(-1, 2, -3)));
    }

    private static ClusterView secondWithoutLog(long... stores) {
        ClusterView view = cluster(stores);
        return new ClusterView(
                view.self(),
                view.nodes().stream()
                        .map(node -> node.lockLogFailed(node.storeId() == 2))
                        .toList());
    }

    /** The one that is gone would not get it back. */
    @Test
    void shouldGiveNoVoteToANodeWhoseDiskHangs() {
        List<NodeInfo> nodes = List.of(node(1, true, false), node(2, true, false), faulty(3, false, NodeInfo.HANGS));
        ClusterView view = new ClusterView(nodes.getFirst().id(), nodes);

        assertEquals(Optional.empty(), Voters.next(Set.of(1L, 2L, 4L), view));
    }

    @Test
    void shouldHaveWhoLeavesWaitWhileItsVoteIsMissed() {
        assertTrue(Voters.areEnough(Set.of(1L, 2L, 3L), cluster(1, 2, -3)));
        assertFalse(Voters.areEnough(Set.of(1L, 2L, 3L), cluster(1, -2)));
        assertTrue(Voters.areEnough(Set.of(1L), cluster(1, -2)));
        assertTrue(Voters.areEnough(Set.of(1L, 2L, 3L), cluster(-1, -2, -3)));
        List<NodeInfo> nodes = List.of(node(1, true, true), node(2, true, false).failed(1));
        assertFalse(
                Voters.areEnough(Set.of(1L), new ClusterView(nodes.getFirst().id(), nodes)));
        assertTrue(Voters.areEnough(Set.of(2L), new ClusterView(nodes.getLast().id(), nodes)));
    }
}

package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is to be started as nodes come and go. */
class VacanciesTest extends SeenNodes {
    /** A third node has copied it since, which is not noted while another partition is live nowhere. */
    @Test
    void shouldLeaveNoPartitionWithOneReplicaWhenTheLastWhoHadItGoesLateInTheWaitForAnother() {
        restarted(1, 2);
        live(2, 1);
        live(3, 0);
        empty(4);
        missWhatOthersHave(2);
        missWhatOthersHave(3);
        missing();
        nowMs = 2 * GRACE_MS;
        nodes.remove(2);
        assertEquals(Set.of(1), missing());
    }

    @Test
    void shouldStartAsManyAsThereAreNodesForAndNoMoreThanWanted() {
        empty(1);
        assertEquals(Set.of(0), missing());
        empty(2);
        assertEquals(Set.of(0, 1), missing());
        empty(3);
        empty(4);
        assertEquals(Set.of(0, 1, 2), missing());
        ClusterView view = view();
        assertEquals(
                3 * Partitions.COUNT,
                vacancies
                        .missing(view, partition -> node -> true, (node, partition) -> -1)
                        .size());
        assertEquals(
                Partitions.COUNT,
                vacancies
                        .missing(view, partition -> node -> node.storeId() == 2, (node, partition) -> -1)
                        .size());
    }

    @Test
    void shouldStartTheSlotsOfOtherPartitionsWhenTheCoordinatorOfSomeHasNotAnswered() {
        empty(1);
        missing();

        List<Slot> missing = vacancies.missing(view(), partition -> node -> partition == 5, this::slot);

        assertEquals(List.of(new Slot(5, 0)), missing);
        assertTrue(vacancies.isWanted(4, view(), false));
    }

    @Test
    void shouldTakeNumbersThatAreFree() {
        live(1, 1);
        live(2, 3);
        empty(3);
        assertEquals(Set.of(0), missing());
    }

    /** It would ask for a number that another node has, and for the right one only when its patience is over. */
    @Test
    void shouldStartNothingUntilItHasHeardOfTheOthers() {
        node(1, 2, false, ReplicaState.STORED, -1);
        haveAllTold = false;
        assertEquals(Set.of(), missing());
        live(2, 0);
        live(3, 1);
        haveAllTold = true;
        assertEquals(Set.of(2), missing());
    }

    @Test
    void shouldGoOnWhenALaterMemberHasNotToldOfItself() {
        live(1, 0);
        missing();
        empty(2);
        haveAllTold = false;
        assertEquals(Set.of(1), missing());
    }

    @Test
    void shouldGoOnMissingTheSameSlotWhenNoNodeHasSaidWhatItHas() {
        live(1, 1);
        live(2, 2);
        live(3, 3);
        assertEquals(Set.of(), missing());
        empty(3);

        assertEquals(Set.of(), missing(node -> false));

        assertEquals(Set.of(3), missing());
    }

    @Test
    void shouldNotStartAgainWhatIsAboutToRun() {
        node(1, 1, false, ReplicaState.ABSENT, 0);
        assertEquals(Set.of(), missing());
    }

    @Test
    void shouldStartNoReplicaBesideThoseOfANodeThatIsTooBusyToSayWhatItHas() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        assertEquals(Set.of(), missing(node -> node.storeId() != 3));
    }

    @Test
    void shouldKeepThePlaceOfANodeThatIsAwayForTheGrace() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        assertEquals(Set.of(), missing());
        nodes.remove(3);
        nowMs += 1;
        assertEquals(Set.of(), missing());
        nowMs += GRACE_MS - 1;
        assertEquals(Set.of(), missing());
        nowMs += 1;
        assertEquals(Set.of(2), missing());
    }

    @Test
    void shouldNotTakeASlotThatCannotStartOnAHangingDiskForTheSecondReplica() {
        live(1, 0);
        live(2, 1);
        node(3, 1, false, ReplicaState.ABSENT, 2);
        trouble(3, NodeInfo.HANGS);
        empty(4);
        assertEquals(Set.of(), missing());
        node(2, 1, true, ReplicaState.LIVE, 1);
        assertEquals(Set.of(3), missing());
        nodes.remove(4);
        assertEquals(Set.of(), missing(), "nobody could take it");
    }

    @ParameterizedTest
    @ValueSource(strings = {NodeInfo.HANGS, NodeInfo.CONGESTED})
    void shouldKeepNoPlaceWhereOneOfTheTwoThatAreLeftLags(String fault) {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        trouble(3, fault);
        empty(4);
        assertEquals(Set.of(), missing());
        node(2, 1, true, ReplicaState.LIVE, 1);
        assertEquals(Set.of(3), missing());
        trouble(4, fault);
        assertEquals(Set.of(), missing(), "a copy there would be no better");
    }

    /** The one that leaves waits for a second that keeps up. */
    @Test
    void shouldKeepNoPlaceWhereTwoOfTheThreeThatAreLeftLag() {
        vacancies = vacancies(Map.of(), 1, 4);
        for (int number = 1; number <= 4; number++) {
            live(number, number - 1);
        }
        trouble(3, NodeInfo.HANGS);
        trouble(4, NodeInfo.CONGESTED);
        empty(5);
        assertEquals(Set.of(), missing());
        node(2, 1, true, ReplicaState.LIVE, 1);
        assertEquals(Set.of(4), missing());
    }

    /** They copy from it and wait for no disk; one more would be asked for in each round, whatever the memory. */
    @Test
    void shouldStartNoMoreForAnOlderCopyWhileNewOnesReadFromANodeThatLeaves() {
        node(1, 1, true, ReplicaState.LIVE, 0);
        node(2, 1, false, ReplicaState.NEW, 1);
        node(3, 1, false, ReplicaState.NEW, 2);
        node(4, 1, false, ReplicaState.NEW, 3);
        node(5, 1, false, ReplicaState.HANDED_OVER, -1);
        assertEquals(Set.of(), missing());
        nodes.remove(1);
        missing();
        nowMs += RECOVERY_MS;
        assertEquals(Set.of(0), missing());
    }

    @ParameterizedTest
    @EnumSource(names = {"ABSENT", "HANDED_OVER"})
    void shouldHaveACopyReadForWhichNewOnesWaitBesideASlotThatCannotStart(ReplicaState unstarted) {
        restarted(5);
        node(1, 1, false, ReplicaState.NEW, 0);
        node(2, 1, false, ReplicaState.NEW, 1);
        node(3, 1, false, unstarted, 2);
        trouble(3, NodeInfo.HANGS);
        node(4, 1, false, ReplicaState.HANDED_OVER, -1);
        missing();
        nowMs += RECOVERY_MS - 1;
        assertEquals(Set.of(), missing(), "who had it last may come");
        nowMs += 1;
        assertEquals(Set.of(3), missing());
    }

    @Test
    void shouldGiveANodeItsReplicaBackAtOnce() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        missing();
        nodes.remove(3);
        missing();
        node(3, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(2), missing());
    }

    /** As with a cluster port of 0, or in a container. */
    @Test
    void shouldGiveANodeItsReplicaBackAtOnceWhenItHasAnotherAddress() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        missing();
        nodes.remove(3);
        assertEquals(Set.of(), missing());
        NodeId elsewhere = new NodeId("pekko://topgun@127.0.0.3:40001", 2);
        nodes.put(4, new NodeInfo(elsewhere, 3, 2, "", true, false, all(ReplicaState.HANDED_OVER)));
        slots.remove(3);
        assertEquals(Set.of(2), missing());
    }

    @Test
    void shouldWaitForNobodyWhereOneReplicaIsLeft() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        missing();
        nodes.remove(2);
        nodes.remove(3);
        assertEquals(Set.of(1), missing());
    }

    /** The one that was read first had a part only, and all wait for the other. */
    @Test
    void shouldReadOneDiskAfterTheOtherWhileAllReplicasAreNew() {
        for (int number = 1; number <= 4; number++) {
            node(number, 1, false, ReplicaState.NEW, number - 1);
        }
        node(5, 1, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(4), missing());
    }

    @Test
    void shouldBeginWithWhatOnlyNodesHaveThatLeave() {
        node(1, 1, true, ReplicaState.LIVE, 0);
        live(2, 1);
        empty(3);
        missWhatOthersHave(2);
        assertEquals(Set.of(Partitions.COUNT - 1), partitionsToStart());
        live(2, 1);
        assertEquals(Partitions.COUNT, partitionsToStart().size());
    }

    private Set<Integer> partitionsToStart() {
        vacancies.observe(view(), nowMs);
        return vacancies.missing(view(), partition -> node -> true, this::slot).stream()
                .map(Slot::partition)
                .collect(Collectors.toSet());
    }

    @Test
    void shouldKeepThePlaceOfANodeThatLeavesFromWhenItIsGone() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        missing();
        node(3, 1, true, ReplicaState.LIVE, 2);
        assertEquals(Set.of(), missing());
        nowMs += GRACE_MS;
        node(3, 1, true, ReplicaState.STORED, -1);
        assertEquals(Set.of(), missing());
        nodes.remove(3);
        nowMs += GRACE_MS - 1;
        assertEquals(Set.of(), missing());
        nowMs += 1;
        assertEquals(Set.of(2), missing());
    }

    /** Its store takes no writes, and it serves reads until somebody comes. */
    @Test
    void shouldGiveUpThePlaceOfANodeThatLeavesAndStays() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        missing();
        node(3, 1, true, ReplicaState.RETURNING, 2);
        assertEquals(Set.of(), missing());
        for (nowMs = GRACE_MS; nowMs < 3 * GRACE_MS; nowMs += GRACE_MS) {
            assertEquals(Set.of(), missing());
        }
        for (; nowMs < 9 * GRACE_MS; nowMs += GRACE_MS) {
            assertEquals(Set.of(3), missing());
        }
    }

    @Test
    void shouldMakeAReplicaElsewhereWhileTwoLeaveThatHaveMostOfThem() {
        live(1, 0);
        empty(4);
        node(2, 1, true, ReplicaState.LIVE, 1);
        node(3, 1, true, ReplicaState.LIVE, 2);
        assertEquals(Set.of(3), missing());
    }

    /** It would come back beside another number, as one too many. */
    @Test
    void shouldAskForTheSlotThatIsOnItsWay() {
        live(1, 0);
        live(2, 2);
        live(3, 3);
        missing();
        node(3, 1, false, ReplicaState.HANDED_OVER, -1);
        assertEquals(Set.of(3), missing());
    }

    /** Its last changes may be on its disk only. */
    @Test
    void shouldReadWhatANodeHasThatDiedAndWasReplacedMeanwhile() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        node(4, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(3), missing());
        assertEquals(Set.of(), missing(node -> node.storeId() != 4), "it takes no slots yet");
        node(4, 2, false, ReplicaState.HANDED_OVER, -1);
        assertEquals(Set.of(), missing());
    }

    @Test
    void shouldStartWhatNewReplicasWaitFor() {
        node(1, 1, false, ReplicaState.NEW, 0);
        node(2, 1, false, ReplicaState.NEW, 1);
        node(3, 1, false, ReplicaState.NEW, 2);
        node(4, 1, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(3), missing());
    }
}

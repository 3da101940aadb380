package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.Awaited;
import io.topgun.node.cluster.Memory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is to be started when all nodes were stopped, or all that had a partition are gone. */
class LostNodesTest extends SeenNodes {
    @Test
    void shouldKeepThePlaceOfANodeThatWasAwayBeforeThisOneStarted() {
        restarted(1, 2, 3);
        live(1, 0);
        live(2, 1);
        empty(4);
        assertEquals(Set.of(), missing());
        nowMs = GRACE_MS;
        assertEquals(Set.of(2), missing());
    }

    @Test
    void shouldStartNothingInThePlaceOfWhatNodesHaveThatAreStillToCome() {
        restarted(3, 4, 5);
        empty(1);
        empty(2);
        assertEquals(Set.of(), missing(), "it would be live and empty");
        nowMs = GRACE_MS;
        assertEquals(Set.of(), missing());
        assertEquals(awaited(RECOVERY_MS - GRACE_MS, 3, 4, 5), vacancies.awaited());
        node(3, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
        assertEquals(Awaited.NOBODY, vacancies.awaited(), "one will do");
        nodes.remove(3);
        nowMs += RECOVERY_MS;
        assertEquals(Set.of(0, 1), missing(), "they are given up");
    }

    @Test
    void shouldWaitTheWholeTimeForAPartitionThatIsLostWhileAnotherIsWaitedFor() {
        live(1, 0);
        live(2, 1);
        empty(3);
        empty(4);
        missing();
        missWhatOthersHave(1);
        missWhatOthersHave(2);
        missing();
        nowMs = RECOVERY_MS - 1;
        nodes.keySet().removeAll(Set.of(1, 2));
        missing();
        assertEquals(awaited(1, 1, 2), vacancies.awaited(), "the log is to tell of the first, too");
        nowMs = RECOVERY_MS;
        assertEquals(Set.of(), missing(), "it would be live and empty");
        assertEquals(awaited(RECOVERY_MS - 1, 1, 2), vacancies.awaited());
        nowMs += RECOVERY_MS - 1;
        assertEquals(Set.of(0, 1), missing(), "they are given up");
    }

    /** Who had it is known only once all partitions are live again. */
    @Test
    void shouldNotWaitOnceMoreForThoseThatAPartitionHasGoneOnWithout() {
        restarted(3, 4, 5);
        nowMs = RECOVERY_MS;
        live(1, 0);
        missWhatOthersHave(1);
        missing();
        node(1, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
    }

    @Test
    void shouldReadTheDiskOfAnHeirFirstThoughANodeHangsThatHasNothingOfIt() {
        restarted(2, 3, 4);
        node(2, 2, false, ReplicaState.HANDED_OVER, -1);
        node(3, 2, false, ReplicaState.STORED, -1);
        empty(5);
        trouble(5, NodeInfo.HANGS);
        assertEquals(Set.of(0), missing());
    }

    /** They wait for its disk, and the other that had it may stay away for a grace of hours. */
    @Test
    void shouldReadTheDiskOfANodeThatIsBackThoughNewReplicasHaveAllSlots() {
        restarted(4, 5, 6);
        IntStream.rangeClosed(1, 3).forEach(number -> node(number, 2, false, ReplicaState.NEW, number - 1));
        node(4, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(3), missing());
    }

    /** They have their slots long before they have read a large store, and the disk that is read first is live with what it has. */
    @Test
    void shouldReadTheDiskOfANodeThatWasReplacedOnlyWhenOneOfItsHeirsHasReadItsOwn() {
        restarted(3, 4, 5);
        IntStream.rangeClosed(3, 5).forEach(number -> node(number, 2, false, ReplicaState.STORED, number - 3));
        node(1, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(), missing());
        node(3, 2, false, ReplicaState.LIVE, 0);
        assertEquals(Set.of(3), missing());
    }

    @Test
    void shouldReadNoOlderCopyBeforeThatOfAnHeirWhoTakesNoSlotsYet() {
        restarted(3);
        node(3, 2, false, ReplicaState.STORED, -1);
        node(2, 2, false, ReplicaState.NEW, 0);
        IntStream.rangeClosed(4, 5).forEach(number -> node(number, 2, false, ReplicaState.NEW, number - 3));
        node(1, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(), missing(node -> node.storeId() != 3));
    }

    @Test
    void shouldReadAnOlderCopyBesideNewReplicasWhenTheDiskOfTheOnlyHeirHangs() {
        restarted(3);
        node(3, 2, false, ReplicaState.STORED, 0);
        trouble(3, NodeInfo.HANGS);
        IntStream.rangeClosed(4, 5).forEach(number -> node(number, 2, false, ReplicaState.NEW, number - 3));
        node(1, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(3), missing());
    }

    /** It may be the last of all that were stopped, and be gone before anything is copied. */
    @Test
    void shouldWaitForThoseWhoHadItThoughItIsLiveOnANodeThatLeaves() {
        restarted(1, 3, 4);
        node(1, 2, true, ReplicaState.LIVE, 0);
        missWhatOthersHave(1);
        empty(2);
        assertEquals(Set.of(), missing());
    }

    @Test
    void shouldCountTheWaitFromWhenItHasJoined() {
        restarted(3, 4, 5);
        empty(1);
        haveAllTold = false;
        nowMs = 2 * RECOVERY_MS;
        missing();
        empty(2);
        haveAllTold = true;
        assertEquals(Set.of(), missing());
        nowMs += RECOVERY_MS;
        assertEquals(Set.of(0, 1), missing());
    }

    @Test
    void shouldNotTakeTheDiskOfANodeThatWasReplacedForThatOfAnHeir() {
        restarted(1, 2, 3);
        node(1, 2, false, ReplicaState.HANDED_OVER, -1);
        node(4, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(), missing());
    }

    /** Its regions register only behind that, and its replicas would be copied to another node meanwhile. */
    @Test
    void shouldKeepThePlaceOfANodeThatIsBackUntilItTakesSlots() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        missing();
        nodes.remove(3);
        missing();
        node(3, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(), missing(node -> node.storeId() != 3));
        assertEquals(Set.of(2), missing());
        nowMs = GRACE_MS;
        assertEquals(Set.of(2), missing(node -> node.storeId() != 3));
    }

    @ParameterizedTest
    @EnumSource(names = {"ABSENT", "HANDED_OVER", "STORED"})
    void shouldWantNoMoreWhatWasAskedForWhenTheOnlyOneToReadFromGoes(ReplicaState elsewhere) {
        live(1, 0);
        node(2, 1, false, elsewhere, -1);
        assertEquals(Set.of(1), missing());
        assertTrue(vacancies.isWanted(0, view(), false));
        node(1, 1, true, ReplicaState.STORED, -1);
        assertFalse(vacancies.isWanted(0, view(), true), "also before the next look");
        nodes.remove(1);
        missing();
        assertFalse(vacancies.isWanted(0, view(), true));
        nowMs += RECOVERY_MS;
        missing();
        assertTrue(vacancies.isWanted(0, view(), false), "it is given up");
    }

    @Test
    void shouldStartFirstWhereItIsStoredWhenAllHaveBeenStopped() {
        restarted(3, 4, 5);
        empty(1);
        empty(2);
        node(3, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
        node(3, 2, false, ReplicaState.LIVE, 0);
        missWhatOthersHave(3);
        assertEquals(Set.of(), missing(), "the others are about to come");
        node(4, 2, false, ReplicaState.STORED, -1);
        node(5, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(1, 2), missing());
    }

    @Test
    void shouldNotWaitLongForANodeThatMayHaveIt() {
        restarted(3, 4, 5);
        empty(1);
        node(3, 2, false, ReplicaState.LIVE, 0);
        nowMs = GRACE_MS;
        assertEquals(Set.of(1), missing());
    }

    /** It would be live with nothing, as it has never seen the one that had all. */
    @Test
    void shouldStartNoneBesideOneThatWaitsForWhoHadAll() {
        live(1, 0);
        node(2, 1, false, ReplicaState.NEW, 1);
        empty(3);
        missing();
        nodes.remove(1);
        for (nowMs = 0; nowMs < RECOVERY_MS; nowMs += GRACE_MS) {
            assertEquals(Set.of(), missing());
            assertEquals(awaited(RECOVERY_MS - nowMs, 1), vacancies.awaited());
        }
        node(1, 2, false, ReplicaState.STORED, -1);
        assertEquals(2, missing().size());
    }

    @Test
    void shouldNotWaitForWhatWasNeverWritten() {
        restarted(1, 4, 5);
        nodes.put(1, new NodeInfo(new NodeId(address(1), 2), 1, 2, "", true, false, Replicas.NONE)); // no new disk
        empty(2);
        assertEquals(Set.of(0), missing(), "the first has come");
    }

    @Test
    void shouldWaitForThoseWhoHaveItWhenAllOfThemAreLostAtOnce() {
        live(1, 0);
        live(2, 1);
        live(3, 2);
        empty(4);
        empty(5);
        missing();
        nodes.keySet().removeAll(Set.of(1, 2, 3));
        assertEquals(Set.of(), missing());
        nowMs = GRACE_MS;
        assertEquals(Set.of(), missing());
        node(2, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
        node(2, 2, false, ReplicaState.LIVE, 0);
        assertEquals(Set.of(1, 2), missing());
    }

    /** It was moved away from the first node, whose copy is older. */
    @ParameterizedTest
    @ValueSource(longs = {0, GRACE_MS})
    void shouldNotTakeAnOldCopyForWhatOthersHave(long backMs) {
        restarted(3, 4, 5);
        node(1, 2, false, ReplicaState.HANDED_OVER, -1);
        empty(2);
        assertEquals(Set.of(), missing());
        nowMs = backMs;
        node(3, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
        node(3, 2, false, ReplicaState.STORED, 0);
        assertEquals(Set.of(), missing(), "it reads its disk");
    }

    @Test
    void shouldReadWhatWasGivenUpWhenItIsBackAfterAll() {
        restarted(4, 5);
        empty(1);
        empty(2);
        empty(3);
        nowMs = RECOVERY_MS;
        assertEquals(Set.of(0, 1, 2), missing());
        live(1, 0);
        live(2, 1);
        live(3, 2);
        assertEquals(Set.of(), missing());
        node(4, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(3), missing());
        live(4, 3);
        assertEquals(Set.of(), missing());
    }

    @Test
    void shouldReadEveryOlderCopyThoughThereIsNoMemoryWhenAllAreGivenUpWhoHadIt() {
        restarted(4, 5);
        node(1, 2, false, ReplicaState.HANDED_OVER, -1);
        node(2, 2, false, ReplicaState.HANDED_OVER, -1);
        empty(3);
        nodes.replaceAll((number, node) -> node.with(new Memory(1L << 30, 1L << 30, 0)));
        nowMs = RECOVERY_MS;
        assertEquals(Set.of(0, 1), missing());
    }

    @Test
    void shouldTrustTheDisksOfNodesWhoseAddressesAreNew() {
        restarted(3, 4, 5);
        empty(1);
        node(7, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
    }

    /** Each tells that it stops before its replicas do. */
    @Test
    void shouldNotTakeNodesThatStopTogetherForThoseWhoHaveIt() {
        live(1, 0);
        live(2, 1);
        missing();
        node(1, 1, true, ReplicaState.STORED, -1);
        node(2, 1, true, ReplicaState.LIVE, 1);
        missing();
        nodes.remove(2);
        node(1, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(1), missing());
    }

    @Test
    void shouldKnowWhoHadItSinceTheNodeWasStarted() {
        restarted(1, 4, 5);
        live(2, 0);
        live(3, 1);
        empty(1);
        nowMs = GRACE_MS;
        assertEquals(Set.of(2), missing());
        nodes.keySet().removeAll(Set.of(2, 3));
        assertEquals(Set.of(), missing(), "the first had it long ago");
    }

    /** The first was stopped, then the second. What that handed over may have got to the fourth, of which the first does not know. */
    @ParameterizedTest
    @CsvSource({"3, STORED", "4, STORED", "3, HANDED_OVER"})
    void shouldWaitForAnHeirWhenNodesWereStoppedOneByOne(int next, ReplicaState brought) {
        Replicas live = all(ReplicaState.LIVE);
        Replicas another =
                Replicas.NONE.with(1, ReplicaState.NEW); // with none it would pass for a node that was replaced
        vacancies =
                vacancies(Map.of(address(1), Replicas.NONE, address(2), live, address(3), live, address(4), another));
        node(1, 2, false, ReplicaState.HANDED_OVER, -1);
        node(2, 2, false, ReplicaState.HANDED_OVER, -1);
        nowMs = GRACE_MS;
        assertEquals(Set.of(), missing());
        assertEquals(awaited(RECOVERY_MS - GRACE_MS, 3), vacancies.awaited());
        node(next, 2, false, brought, -1);
        assertFalse(missing().isEmpty());
    }

    @Test
    void shouldStartNoSlotForAHolderOfWhichShardingHasNotHeardYet() {
        restarted(3, 4, 5);
        node(1, 2, false, ReplicaState.HANDED_OVER, -1);
        node(3, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(), missing(node -> node.storeId() == 1), "it would go to the older copy");
    }

    @Test
    void shouldBeginFromBackupsOnlyWithAllNodesHoweverLateAndThenGoOnWithFewer() {
        vacancies = vacancies(Map.of(), 3, 3);
        empty(1);
        node(2, 2, false, ReplicaState.HANDED_OVER, -1);
        nowMs = 2 * RECOVERY_MS;
        assertEquals(Set.of(), missing());
        assertTrue(vacancies.whyNotBegun().orElseThrow().contains("2 of the 3 nodes"));
        node(3, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
        live(3, 0);
        nodes.remove(2);
        assertEquals(Set.of(1), missing());
    }

    @Test
    void shouldNotWaitForTheInitialSizeWhenItKnowsWhoHadWhat() {
        vacancies = vacancies(Map.of(address(1), all(ReplicaState.LIVE)), 3, 3);
        node(1, 2, false, ReplicaState.STORED, -1);
        assertEquals(Set.of(0), missing());
    }
}

package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.ReplicaState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** For whom a copy waits that is older than the retention; most of what new replicas wait for is in {@link FollowingTest}. */
class PrecedenceTest {
    private static final long AGAIN_MS = 5_000;
    private static final long RECOVERY_MS = 900_000;
    private static final long START_MS = 1_000_000;

    private final Precedence precedence = new Precedence(new Patience(AGAIN_MS, RECOVERY_MS, node -> 0));

    private void siblingIs(ReplicaState state, long afterMs) {
        precedence.siblings(List.of(sibling(state, Sibling.Store.WORKS)), true, START_MS + afterMs);
    }

    private static Sibling sibling(ReplicaState state, Sibling.Store store) {
        return new Sibling(new NodeId(store.name(), 1), 1, 1, state, true, false, store);
    }

    private boolean isFirst(long afterMs) {
        return precedence.isFirst(Recovered.OLD_COPY, START_MS + afterMs);
    }

    @Test
    void shouldWaitAMinuteForADiskThatIsStillToBeRead() {
        siblingIs(ReplicaState.STORED, 0);
        assertTrue(precedence.isFirst(Recovered.COPY, START_MS));
        siblingIs(ReplicaState.STORED, 30_000);
        assertFalse(isFirst(59_999));
        assertTrue(isFirst(60_000));
    }

    @Test
    void shouldGoOnSoonBesideOneThatWaitsToo() {
        siblingIs(ReplicaState.STORED, 0);
        siblingIs(ReplicaState.RETURNING, 20_000);
        siblingIs(ReplicaState.RETURNING, 22_000);
        assertFalse(isFirst(20_000 + AGAIN_MS - 1));
        assertTrue(isFirst(20_000 + AGAIN_MS));
    }

    @Test
    void shouldTakeWhatABackupHasOfAPartitionThatHadMovedForAnOldCopy() {
        PartitionState state = Histories.state().apply(Histories.lasting("m", 1));
        assertEquals(Recovered.COPY, Recovered.of(state, 2, START_MS, Duration.ofDays(30)));
        state.apply(new Event.HandedOver(1));
        assertEquals(Recovered.COPY, Recovered.of(state, 1, START_MS, Duration.ofDays(30)));
        assertEquals(Recovered.OLD_COPY, Recovered.of(state, 2, START_MS, Duration.ofDays(30)));
    }

    /** Its node counts as leaving, and is given no replica that would read it. */
    @ParameterizedTest
    @EnumSource(names = {"HANDED_OVER", "STORED"})
    void shouldNotWaitForGoodForWhatIsUnreadOnAFailedStore(ReplicaState unread) {
        siblingIs(unread, 0);
        long failedMs = START_MS + 10 * RECOVERY_MS;
        assertFalse(precedence.isFirst(Recovered.NOTHING, failedMs));

        List<Sibling> failed = List.of(sibling(unread, Sibling.Store.FAILED_BEFORE));
        precedence.siblings(failed, true, failedMs);
        precedence.siblings(failed, false, failedMs + 1_000); // a node joins
        precedence.siblings(failed, true, failedMs + 2_000);
        assertFalse(precedence.isFirst(Recovered.NOTHING, failedMs + RECOVERY_MS - 1));
        assertTrue(precedence.isFirst(Recovered.NOTHING, failedMs + RECOVERY_MS));
    }

    @Test
    void shouldNotWaitForOneThatHasNothing() {
        siblingIs(ReplicaState.NEW, 0);
        assertTrue(isFirst(0));
    }
}

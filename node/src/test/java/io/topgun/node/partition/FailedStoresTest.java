package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Memory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which of three replicas is read where stores fail: those that take writes, or else the one that has failed last. */
class FailedStoresTest {
    private static final long TICK_MS = 2_000;
    private static final int RECOVERY_TICKS = 50;
    private static final Patience PATIENCE = new Patience(5_000, RECOVERY_TICKS * TICK_MS, node -> 0);

    private final Replica a = new Replica(1);
    private final Replica b = new Replica(2);
    private final Replica c = new Replica(3);
    private final List<Replica> up = new ArrayList<>(List.of(a, b, c));
    private long nowMs = 1;

    private final class Replica {
        final int number;
        final PartitionState state = Histories.state();
        Following following = new Following(Recovered.COPY, PATIENCE);
        long storeId;
        long failedMs;
        /** Whether it waits for its journal to be read. */
        boolean isStored;

        Replica(int number) {
            this.number = number;
            this.storeId = number;
        }

        void fail() {
            failedMs = nowMs;
        }

        void recover() {
            isStored = false;
            following = following.again(Recovered.COPY);
        }

        char letter() {
            return (isStored ? ReplicaState.STORED : following.own()).letter();
        }

        NodeInfo info() {
            Replicas all = new Replicas(String.valueOf(letter()).repeat(Partitions.COUNT));
            NodeId id = new NodeId("node-" + number, 1);
            return new NodeInfo(
                    id, storeId, 1, "", true, failedMs > 0, false, Memory.UNKNOWN, "", failedMs, false, all);
        }

        void look(List<NodeInfo> nodes) {
            following.siblings(Sibling.of(new ClusterView(info().id(), nodes), 0), true, state, nowMs);
            if (failedMs > 0) {
                following.stepBack(nowMs);
            }
            following.tick(state, nowMs);
        }
    }

    @BeforeEach
    void allAreLive() {
        assertEquals("LLL", after(1));
    }

    /** What each is behind so many ticks, in each of which all see what the others were before it. */
    private String after(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            nowMs += TICK_MS;
            List<NodeInfo> nodes = up.stream().map(Replica::info).toList();
            up.stream().filter(replica -> !replica.isStored).forEach(replica -> replica.look(nodes));
        }
        return up.stream().map(replica -> String.valueOf(replica.letter())).collect(Collectors.joining());
    }

    private void twoFailInTurn() {
        a.fail();
        assertEquals("rLL", after(100));
        b.fail();
        assertEquals("rrL", after(100));
    }

    @Test
    void shouldWaitForTheLastWhichRecoversAnewAsItFails() {
        twoFailInTurn();
        c.fail();
        c.isStored = true;
        assertEquals("rrs", after(25));
        c.recover();
        assertEquals("rrL", after(1));
        assertEquals("rrL", after(100));
    }

    @Test
    void shouldWaitForOneThatIsGoneAndThenReadTheLastOfThoseThatAreLeft() {
        twoFailInTurn();
        up.remove(c);
        assertEquals("rr", after(RECOVERY_TICKS));
        assertEquals("rL", after(2));
        assertEquals("rL", after(100));
    }

    @Test
    void shouldWaitNoLongerThanOthersHaveGoneOn() {
        a.fail();
        assertEquals("rLL", after(3));
        up.removeAll(List.of(b, c));
        assertEquals("r", after(3));
        assertEquals("L", after(1));
    }

    /** As a disk that hangs for minutes before it tells of an error. */
    @Test
    void shouldGiveWayToTheLastHoweverLateItIsRead() {
        twoFailInTurn();
        c.isStored = true;
        assertEquals("rLs", after(100));
        c.fail();
        c.recover();
        assertEquals("rrL", after(2));
        assertEquals("rrL", after(100));
    }

    @Test
    void shouldGiveWayAgainToOneThatTakesWrites() {
        twoFailInTurn();
        up.remove(c);
        assertEquals("rL", after(100));
        up.add(c);
        assertEquals("rrL", after(1));
    }

    @Test
    void shouldNotWaitForOneThatIsBackWithNothing() {
        twoFailInTurn();
        c.storeId = 33;
        c.following = new Following(Recovered.NOTHING, PATIENCE);
        assertEquals("rLn", after(2));
    }

    /** The one that is back waits for whoever may have something, and its node is not ready meanwhile. */
    @Test
    void shouldNotWaitForAllWhereOneIsBackThatNeverHadAnything() {
        a.fail();
        assertEquals("rLL", after(100));
        up.remove(c);
        b.following = new Following(Recovered.NOTHING, PATIENCE);
        assertEquals("Ln", after(2));
    }

    @Test
    void shouldWaitForTheOtherWhereOneIsBackWithANewDisk() {
        a.fail();
        assertEquals("rLL", after(100));
        up.remove(c);
        b.storeId = 22;
        b.following = new Following(Recovered.NOTHING, PATIENCE);
        assertEquals("rn", after(25));
    }

    @Test
    void shouldWaitThoughANewOneHasBegunToCopyElsewhere() {
        twoFailInTurn();
        Replica heir = new Replica(4);
        heir.following = new Following(Recovered.NOTHING, PATIENCE);
        up.add(heir);
        assertEquals("rrLn", after(1));
        c.isStored = true;
        assertEquals("rrsn", after(25));
    }

    @Test
    void shouldHaveOneThatTakesWritesCatchUpWithThoseThatHaveFailedWhileItsDiskHung() {
        c.isStored = true;
        a.fail();
        b.fail();
        assertEquals("rLs", after(100));
        c.recover();
        assertEquals("rLr", after(1));
    }

    @Test
    void shouldAgreeOnOneWhereAllFailAtOnceAndNotWaitForIt() {
        up.forEach(Replica::fail);
        assertEquals("rrL", after(1));
        assertEquals("rrL", after(100));
        up.remove(c);
        assertEquals("rL", after(2));
    }

    @Test
    void shouldNotGiveWayToOneThatHasNotCaughtUpSinceItsNodeWasStarted() {
        twoFailInTurn();
        up.remove(c);
        assertEquals("rL", after(100));
        Replica returned = new Replica(3);
        up.add(returned);
        returned.fail();
        assertEquals("rLr", after(100));
    }
}

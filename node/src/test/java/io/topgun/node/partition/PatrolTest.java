package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.ReplicaState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When siblings are compared with. */
class PatrolTest {
    private static final Sibling A = sibling("pekko://a", ReplicaState.LIVE);
    private static final Sibling B = sibling("pekko://b", ReplicaState.LIVE);

    private final Patrol patrol = new Patrol(30, sibling -> true);

    private static Sibling sibling(String address, ReplicaState state) {
        return new Sibling(new NodeId(address, 1), 1, 1, state, true, false, Sibling.Store.WORKS);
    }

    private List<Optional<Sibling>> next(long nowMs, boolean isQuiet) {
        return List.of(patrol.next(nowMs, isQuiet), patrol.next(nowMs, isQuiet), patrol.next(nowMs, isQuiet));
    }

    private static List<Optional<Sibling>> both() {
        return List.of(Optional.of(A), Optional.of(B), Optional.empty());
    }

    private static List<Optional<Sibling>> none() {
        return List.of(Optional.empty(), Optional.empty(), Optional.empty());
    }

    @Test
    void shouldCompareWithEveryLiveSiblingAtOnceWhenTheyHaveChanged() {
        patrol.siblings(List.of(A, sibling("pekko://c", ReplicaState.NEW), B));
        assertEquals(both(), next(0, false));
        patrol.siblings(List.of(A, B));
        assertEquals(both(), next(1, false));
    }

    /** What it has shipped to the other one alone it ships no more. */
    @Test
    void shouldCompareWithTheOthersWhenTheDiskOfOneHangsAndWithAllWhenItGoesOn() {
        patrol.siblings(List.of(A, B));
        assertEquals(both(), next(0, false));
        patrol.siblings(List.of(new Sibling(A.id(), 1, 1, ReplicaState.LIVE, true, true, Sibling.Store.WORKS), B));
        assertEquals(List.of(Optional.of(B), Optional.empty(), Optional.empty()), next(1, false));
        patrol.siblings(List.of(A, B));
        assertEquals(both(), next(2, false));
    }

    @Test
    void shouldNotCompareForOneThatCatchesUp() {
        patrol.siblings(List.of(A, B));
        assertEquals(both(), next(0, false));
        patrol.siblings(List.of(A, B, sibling("pekko://c", ReplicaState.STORED)));
        patrol.siblings(List.of(A, B, sibling("pekko://c", ReplicaState.RETURNING)));
        assertEquals(none(), next(1, false));
    }

    @Test
    void shouldCompareOnceWithOneThatStaysReturning() {
        Sibling stuck = sibling("pekko://c", ReplicaState.RETURNING);
        patrol.siblings(List.of(A, B));
        assertEquals(both(), next(0, true));
        patrol.siblings(List.of(A, B, stuck));
        List<Optional<Sibling>> all = List.of(Optional.of(A), Optional.of(B), Optional.of(stuck));
        assertEquals(all, next(30, true));
        assertEquals(all, next(60, true), "that came to nothing");
        patrol.compared(stuck);
        patrol.siblings(List.of(A, B, stuck));
        assertEquals(both(), next(90, true));
    }

    @Test
    void shouldCompareAgainWhenItIsTime() {
        patrol.siblings(List.of(A, B));
        assertEquals(both(), next(0, true));
        assertEquals(none(), next(29, true));
        assertEquals(both(), next(30, true));
    }

    @Test
    void shouldCompareHalfAsOftenWhileItIsWrittenTo() {
        patrol.siblings(List.of(A, B));
        assertEquals(both(), next(0, false));
        assertEquals(none(), next(59, false));
        assertEquals(both(), next(60, false));
        assertEquals(both(), next(90, true));
    }
}

package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import io.topgun.protocol.Prefixes;
import io.topgun.protocol.ProtocolException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** From where a map is asked for on the next connection: a position that says too much loses the changes before it for good. */
class NextConnectionTest {
    private static final String KEY = "k";
    private static final int PARTITION = Partitions.of(KEY);
    private static final Message.Store FIRST = new Message.Store(0, 77, 1);
    private static final Message.Store OTHER = new Message.Store(0, 78, 1);
    private static final Position LEFT_AT = new Position(77, 1, 5);
    private static final Position NOWHERE = new Position(0, 0, 0);

    private final Subscriptions subscriptions = new Subscriptions(new Receding(() -> 0));
    private final Replica replica =
            TestReplicas.create("m", MapKind.VALUES, new ClientClock(() -> 200, () -> 0, "me"), TestTurns.create());

    @BeforeEach
    void catchUp() {
        subscriptions.add(replica);
        subscriptions.on(FIRST);
        snapshot(LEFT_AT.seq());
    }

    private static List<Entry> change(long seq) {
        return List.of(new Entry("m", KEY, ValueCell.set(Stamp.of(seq, 0, "w"), new byte[] {1}, Life.FOREVER)));
    }

    private void snapshot(long seq) {
        subscriptions.on(new Message.Snapshot(0, PARTITION, 0, seq, false, change(seq), OptionalLong.empty()));
    }

    private void delta(long seq) {
        subscriptions.on(new Message.Delta(PARTITION, 0, seq, change(seq)));
    }

    private void beginRepair() {
        subscriptions.on(new NodeSlice("m", PARTITION).digest(0, Prefixes.WIDTH_MAX));
    }

    /** Gives the positions that the client states. */
    private Map<Integer, Position> reconnect() {
        subscriptions.goOffline();
        return ((Message.Subscribe) subscriptions.goLive().getFirst()).positions();
    }

    private void reconnectTo(Message.Store store) {
        reconnect();
        subscriptions.on(store);
    }

    private void assertResumesAt(Position position) {
        assertEquals(Map.of(PARTITION, position), reconnect());
    }

    @Test
    void shouldStayWhereItWasWhenALiveChangeOvertakesWhatItHasMissed() {
        reconnectTo(FIRST);
        delta(9);
        assertResumesAt(LEFT_AT);
    }

    @Test
    void shouldMoveOnWithLiveChangesWhenItHasMissedNothing() {
        reconnectTo(new Message.Store(0, 77, 2));
        subscriptions.on(new Message.Synced(0));
        delta(9);
        assertResumesAt(new Position(77, 2, 9));
    }

    @Test
    void shouldNotTakeItsPositionForOneOfAnotherStore() {
        reconnectTo(OTHER);
        subscriptions.on(new Message.Synced(0));
        assertResumesAt(LEFT_AT);
    }

    /** The first store may never get that change, and would not tell the client so. */
    @Test
    void shouldHaveNoPositionWhenAChangeOfAnotherStoreIsMerged() {
        reconnectTo(OTHER);
        delta(9);
        assertResumesAt(NOWHERE);
    }

    /** The repair may have taken away what only the first store has. */
    @Test
    void shouldHaveNoPositionWhenARepairByAnotherStoreIsCutShort() {
        reconnectTo(OTHER);
        beginRepair();
        assertResumesAt(NOWHERE);
    }

    @Test
    void shouldKeepItsPositionWhenARepairByItsOwnStoreIsCutShort() {
        reconnectTo(FIRST);
        beginRepair();
        assertResumesAt(LEFT_AT);
    }

    @Test
    void shouldNotWaitForARepairOfTheConnectionBefore() {
        beginRepair();
        reconnectTo(FIRST);
        assertEquals(List.of(), subscriptions.takeQuestions());
        snapshot(9);
        subscriptions.on(new Message.Synced(0));
        assertTrue(replica.isComplete());
    }

    @Test
    void shouldNotKnowAStoreByTheNumberThatTheConnectionBeforeGaveIt() {
        reconnect();
        assertThrows(ProtocolException.class, () -> delta(9));
    }
}

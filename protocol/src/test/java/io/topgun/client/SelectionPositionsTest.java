package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that holds an entry of a selection states no position behind the change by which that has left. */
class SelectionPositionsTest {
    private static final String NAME = "jobs?{\"state\":\"running\"}";
    private static final String KEY = "job";
    private static final int PARTITION = Partitions.of(KEY);
    private static final Cell RUNNING = running(1);

    private final Receding receding = new Receding(() -> 0);
    private final Subscriptions subscriptions = new Subscriptions(receding);
    private final Replica replica = new OpenMap("jobs", MapKind.VALUES, receding)
            .open(NAME, new ClientClock(() -> 200, () -> 0, "me"), TestTurns.create());
    private long subId;

    private static Cell running(long ms) {
        byte[] value = new CborWriter().text("running").toByteArray();
        return FieldsCell.set(Stamp.of(ms, 0, "w"), Life.FOREVER, new String[] {"state"}, value);
    }

    @BeforeEach
    void subscribe() {
        subId = ((Message.Subscribe) subscriptions.add(replica)).subId();
        subscriptions.on(new Message.Store(0, 77, 1));
    }

    private void tell(long seq, Cell cell) {
        subscriptions.on(new Message.Delta(PARTITION, 0, seq, List.of(new Entry(NAME, KEY, cell))));
    }

    /** Without the entry, which has left by then. */
    private void endChunks(long seq) {
        subscriptions.on(new Message.Snapshot(subId, PARTITION, 0, seq, false, List.of(), OptionalLong.empty()));
    }

    private void repairWhileItComes() {
        subscriptions.on(
                new Message.Digest(subId, NAME, PARTITION, 0, 11, 0, Long.BYTES, List.of(1L), OptionalLong.empty()));
        tell(9, RUNNING);
        subscriptions.on(new Message.Buckets(subId, NAME, PARTITION, 0, List.of(0), List.of()));
    }

    private Optional<Long> seq() {
        return replica.slice(PARTITION).position().map(Position::seq);
    }

    @Test
    void shouldHaveThatOfTheLastChunkIfNothingCameBefore() {
        endChunks(11);
        assertEquals(Optional.of(11L), seq());
    }

    @Test
    void shouldHaveNoneBehindAChunkThatMayHaveOvertakenTheNewsThatAnEntryLeft() {
        tell(9, RUNNING);
        endChunks(11);
        assertEquals(Optional.empty(), seq());
        tell(10, FieldsCell.delete(Stamp.of(2, 0, "w")));
        assertEquals(Optional.of(10L), seq());
    }

    @Test
    void shouldHaveNoneBehindARepairThatMayHaveOvertakenIt() {
        repairWhileItComes();
        assertEquals(Optional.empty(), seq());
        tell(10, FieldsCell.delete(Stamp.of(2, 0, "w")));
        assertEquals(Optional.of(10L), seq());
    }

    @Test
    void shouldKeepThatOfAChangeBehindARepairThoughChunksAreStillToCome() {
        repairWhileItComes();
        tell(11, running(3));
        endChunks(12);
        assertEquals(Optional.of(11L), seq());
    }

    /** The next node forwards what the one before was ahead of, and reads from the position that it was told. */
    @Test
    void shouldHaveNoneBehindAChunkThatGoesOnFromAPositionWhichItHasLeftSince() {
        endChunks(11);
        subscriptions.goOffline();
        tell(9, RUNNING);
        endChunks(12);
        assertEquals(Optional.empty(), seq());
    }

    @Test
    void shouldGoBackToAChangeThatBringsAnEntryBehindALaterChunk() {
        endChunks(11);
        tell(9, RUNNING);
        assertEquals(Optional.of(9L), seq());
    }
}

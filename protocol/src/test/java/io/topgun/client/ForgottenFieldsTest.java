package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An entry that comes back into a selection does so without a field that was removed, and forgotten, while it was out. */
class ForgottenFieldsTest {
    private static final String NAME = "m?{\"s\":1}";
    private static final String KEY = "k";
    private static final int PARTITION = Partitions.of(KEY);
    private static final OptionalLong FRONTIER_MS = OptionalLong.of(100);
    private static final Cell ENTRY = set(new String[] {"a", "s"}, new byte[] {7, 1});
    private static final Cell BASE = set(new String[] {}, new byte[] {});
    private static final Cell FAREWELL = BASE.merge(update(150, (byte) 0xf7));
    private static final Cell BACK = BASE.merge(update(160, (byte) 1));

    private final Receding receding = new Receding(() -> 0);
    private final Subscriptions subscriptions = new Subscriptions(receding);
    private final Replica replica = open();

    private static Cell set(String[] names, byte[] values) {
        return FieldsCell.set(Stamp.of(10, 0, "w"), Life.FOREVER, names, values);
    }

    private static Cell update(long ms, byte value) {
        return FieldsCell.update(Stamp.of(ms, 0, "w"), new String[] {"s"}, new byte[] {value});
    }

    private Replica open() {
        return new OpenMap("m", MapKind.VALUES, receding)
                .open(NAME, new ClientClock(() -> 200, () -> 0, "me"), TestTurns.create());
    }

    private static List<Entry> entries(Cell cell) {
        return List.of(new Entry(NAME, KEY, cell));
    }

    private void tell(long seq, Cell cell) {
        subscriptions.on(new Message.Delta(PARTITION, 0, seq, entries(cell)));
    }

    @BeforeEach
    void subscribe() {
        subscriptions.add(replica);
        subscriptions.on(new Message.Store(0, 77, 1));
    }

    @Test
    void shouldNotShowItWhereTheEntryLeftDuringARepairAndIsBackBeforeTheNextConnectionHasReadIt() {
        tell(1, ENTRY);
        subscriptions.on(
                new Message.Digest(0, NAME, PARTITION, 0, 2, 0, Long.BYTES, List.of(1L), OptionalLong.empty()));
        tell(3, FAREWELL);
        subscriptions.on(new Message.Buckets(0, NAME, PARTITION, 0, List.of(0), List.of()));
        subscriptions.goOffline();
        Message.Subscribe again = (Message.Subscribe) subscriptions.goLive().getFirst();
        assertEquals(Map.of(), again.positions());
        subscriptions.on(new Message.Store(0, 77, 1));
        tell(8, BACK);
        subscriptions.on(new Message.Snapshot(0, PARTITION, 0, 9, false, entries(BACK), FRONTIER_MS));
        assertEquals(Optional.of(BACK), replica.visible(KEY));
    }

    /** Nothing has changed since the release, so nothing tells the frontier again. */
    @Test
    void shouldNotShowItByAHandleThatWasReleasedAndIsLiveAgain() {
        subscriptions.on(new Message.Snapshot(0, PARTITION, 0, 1, false, entries(ENTRY), FRONTIER_MS));
        subscriptions.remove(replica);
        Replica resumed = open();
        resumed.resume(replica);
        subscriptions.add(resumed);
        subscriptions.on(new Message.Synced(1));
        tell(2, FAREWELL);
        tell(4, BACK);
        assertEquals(Optional.of(BACK), resumed.visible(KEY));
    }
}

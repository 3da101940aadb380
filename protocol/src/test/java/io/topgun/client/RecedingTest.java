package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.topgun.client.repair.Slice;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecedingTest {
    private static final String KEY = "k";
    private static final Cell SHOWN = ValueCell.set(Stamp.of(100, 0, "w"), new byte[] {1}, Life.FOREVER);

    private long elapsedMs;
    private final Receding receding = new Receding(() -> elapsedMs);
    private final Replica replica =
            TestReplicas.create("m", MapKind.VALUES, new ClientClock(() -> 200, () -> 0, "me"), TestTurns.create());
    private final Slice slice = replica.slice(Partitions.of(KEY));

    private void lose(long frontierMs) {
        lose(SHOWN, frontierMs);
    }

    private void lose(Cell shown, long frontierMs) {
        slice.put(KEY, shown);
        lose(KEY, shown, frontierMs);
    }

    private void lose(String key, Cell shown, long frontierMs) {
        receding.of(replica).replacing(key, shown, Optional.empty(), frontierMs);
        replica.slice(Partitions.of(key)).remove(key);
    }

    @Test
    void shouldShowForAWhileWhatTheNewStoreDoesNotHaveYet() {
        lose(0);
        replica.complete();
        elapsedMs = 9_999;
        receding.drop();
        assertEquals(Optional.of(SHOWN), replica.cell(KEY));
        elapsedMs = 10_000;
        receding.drop();
        assertEquals(Optional.empty(), replica.cell(KEY));
    }

    /** The walk has passed the overlay and one of the slices. */
    @Test
    void shouldShowItToWhoWalksTheMapJustThen() {
        List<String> keys = List.of("a", "b", "c");
        keys.forEach(key -> replica.slice(Partitions.of(key)).put(key, SHOWN));
        List<String> walked = new ArrayList<>();
        Walk.over(replica, (key, cell) -> {
            if (walked.isEmpty()) {
                keys.forEach(lost -> lose(lost, SHOWN, 0));
            }
            walked.add(key);
        });
        assertEquals(keys, walked.stream().sorted().toList());
    }

    /** He may be between the overlay and the slice. */
    @Test
    void shouldShowItToWhoReadsItJustThen() {
        AtomicReference<String> next = new AtomicReference<>(KEY);
        slice.put(KEY, SHOWN);
        CompletableFuture<Void> repair = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 20_000; i++) {
                String key = KEY + i;
                replica.slice(Partitions.of(key)).put(key, SHOWN);
                next.set(key);
                lose(key, SHOWN, 0);
            }
        });
        while (!repair.isDone()) {
            assertEquals(Optional.of(SHOWN), replica.cell(next.get()));
        }
        repair.join();
    }

    @Test
    void shouldShowWhatIsFetchedAgainForAsLongAgain() {
        replica.complete();
        receding.showAhead(replica, KEY, SHOWN);
        elapsedMs = 9_999;
        receding.showAhead(replica, KEY, SHOWN);
        elapsedMs = 10_000;
        receding.drop();
        assertEquals(Optional.of(SHOWN), replica.cell(KEY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"its end", "a new connection", "two minutes"})
    void shouldShowItOnWhileChangesLag(String until) {
        Subscriptions subscriptions = new Subscriptions(receding);
        lose(0);
        replica.complete();
        subscriptions.on(new Message.Lag(true));
        elapsedMs = 60_000;
        receding.drop();
        assertEquals(Optional.of(SHOWN), replica.cell(KEY));

        switch (until) {
            case "its end" -> subscriptions.on(new Message.Lag(false));
            case "a new connection" -> subscriptions.goLive();
            default -> elapsedMs = 130_000;
        }
        receding.drop();
        assertEquals(Optional.empty(), replica.cell(KEY));
    }

    @Test
    void shouldNotShowWhatMayHaveBeenRemovedAndForgotten() {
        lose(100);
        assertEquals(Optional.empty(), replica.cell(KEY));
    }

    @Test
    void shouldShowWhatWasCountedHoweverOldAsThatIsNeverForgotten() {
        Cell counter = CounterCell.share(Stamp.of(100, 0, "w"), 1, 0);
        lose(counter, 100);
        assertEquals(Optional.of(counter), replica.cell(KEY));
    }

    @Test
    void shouldShowItOnWhenTheNewStoreIsLostToo() {
        lose(0);
        replica.interrupt();
        elapsedMs = 60_000;
        receding.drop();
        replica.complete();
        elapsedMs += 9_999;
        receding.drop();
        assertEquals(Optional.of(SHOWN), replica.cell(KEY));
    }

    @Test
    void shouldShowInASelectionWhatWasFetchedWhenOnlyTheWholeMapHasItYet() {
        EntryCodec<Object> codec =
                new EntryCodec<>(ClientSettings.of("http://a").mapper(), Object.class);
        Map<String, String> entry = Map.of("list", "todo");
        Cell cell = codec.set(entry, stamp -> Life.FOREVER, Optional.empty(), Limits.defaults())
                .apply(Stamp.of(100, 0, "w"));
        slice.put(KEY, cell);
        String name = codec.select("m", entry, Limits.defaults()).name();
        Replica selection = replica.map().open(name, new ClientClock(() -> 200, () -> 0, "me"), TestTurns.create());

        receding.showAhead(selection, KEY, cell);

        assertEquals(Optional.of(cell), selection.visible(KEY));
    }

    /** Each acknowledged write of a selection leaves a whole copy of its entry. */
    @Test
    void shouldKeepOfAKeyOnlyWhatNothingLaterHolds() {
        replica.complete();
        Cell changed = FieldsCell.set(Stamp.of(101, 0, "w"), Life.FOREVER, new String[] {"a"}, new byte[] {2});
        Cell other = FieldsCell.update(Stamp.of(102, 0, "w"), new String[] {"b"}, new byte[] {3});
        WeakReference<Cell> first =
                keep(FieldsCell.set(Stamp.of(100, 0, "w"), Life.FOREVER, new String[] {"a"}, new byte[] {1}));
        keep(other);
        WeakReference<Cell> second = keep(FieldsCell.update(Stamp.of(100, 1, "w"), new String[] {"a"}, new byte[] {9}));
        keep(changed);

        replica.refresh(KEY);

        assertEquals(Optional.of(Kinds.merge(changed, other)), replica.cell(KEY));
        System.gc();
        assertNull(first.get());
        assertNull(second.get());
    }

    private WeakReference<Cell> keep(Cell cell) {
        receding.keep(replica, KEY, cell, false);
        return new WeakReference<>(cell);
    }
}

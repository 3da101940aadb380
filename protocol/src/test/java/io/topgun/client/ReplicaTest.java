package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.repair.Slice;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

class ReplicaTest {
    private static final String KEY = "k";
    private static final byte[] VALUE = {1};

    private long nowMs = 1_000;
    private final Replica replica = create();
    private final Set<String> told = new HashSet<>();

    private Replica create() {
        return TestReplicas.create(
                "m", MapKind.VALUES, new ClientClock(() -> nowMs, () -> 0, "me"), TestTurns.create());
    }

    private record Pending(Cell cell) implements Replica.Delta {}

    /** Whatever is written, confirmed, taken back, sent by others or replaced by a repair, in whichever order. */
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void showsWhatIsConfirmedAndAllThatLiesOverIt(@ForAll long seed) {
        Random random = new Random(seed);
        Replica replica = create();
        Slice slice = replica.slice(Partitions.of(KEY));
        List<Pending> pending = new ArrayList<>();
        for (int step = 0; step < 40; step++) {
            Cell cell = cell(random, step);
            switch (pending.isEmpty() ? random.nextInt(4) : random.nextInt(6)) {
                case 0, 1 -> {
                    pending.add(new Pending(cell));
                    replica.lay(KEY, pending.getLast());
                }
                case 2 -> slice.merge(KEY, cell);
                case 3 -> slice.put(KEY, cell);
                case 4 -> replica.confirm(KEY, pending.remove(random.nextInt(pending.size())));
                default -> {
                    replica.lift(KEY, pending.remove(random.nextInt(pending.size())));
                    replica.refresh(KEY);
                }
            }
            Optional<Cell> expected = Stream.concat(
                            slice.get(KEY).stream(), pending.stream().map(Pending::cell))
                    .reduce(Kinds::merge);
            assertEquals(expected, replica.cell(KEY), "seed " + seed + ", step " + step);
        }
    }

    private static Cell cell(Random random, int step) {
        Stamp stamp = Stamp.of(1 + random.nextInt(50), step, "w");
        String[] names = {"f" + random.nextInt(3)};
        return switch (random.nextInt(8)) {
            case 0 -> ValueCell.set(stamp, VALUE, Life.FOREVER);
            case 1 -> FieldsCell.delete(stamp);
            case 2, 3 -> FieldsCell.set(stamp, Life.FOREVER, names, VALUE);
            default -> FieldsCell.update(stamp, names, VALUE);
        };
    }

    @Test
    void shouldTellOfAWriteOnceAndNotAgainWhenItIsConfirmed() {
        Runnable end = replica.listeners().add(told::addAll);
        Pending write = new Pending(ValueCell.set(Stamp.of(1, 0, "me"), VALUE, Life.FOREVER));
        replica.lay(KEY, write);
        assertEquals(Set.of(KEY), replica.takeChanged());
        replica.slice(Partitions.of(KEY)).merge(KEY, write.cell()); // as others are told
        replica.confirm(KEY, write);
        assertEquals(Set.of(), replica.takeChanged());
        end.run();
        replica.listeners().tell(Set.of(KEY));
        assertEquals(Set.of(), told);
    }

    @Test
    void shouldTellOfAnEntryWhoseTimeIsOver() {
        replica.slice(Partitions.of(KEY)).merge(KEY, ValueCell.set(Stamp.of(1, 0, "w"), VALUE, Life.until(2_000)));
        assertEquals(Set.of(KEY), replica.takeChanged());
        replica.expire();
        assertEquals(Set.of(), replica.takeChanged());
        nowMs = 2_000;
        replica.expire();
        assertEquals(Set.of(KEY), replica.takeChanged());
        assertFalse(replica.visible(KEY).isPresent());
        nowMs = 1_999; // it was ahead
        replica.expire();
        assertEquals(Set.of(KEY), replica.takeChanged());
        assertTrue(replica.visible(KEY).isPresent());
        nowMs = 2_000;
        replica.expire();
        assertEquals(Set.of(KEY), replica.takeChanged());
        replica.slice(Partitions.of(KEY)).prune(3_000);
        assertEquals(0, replica.slice(Partitions.of(KEY)).size());
        assertEquals(Set.of(), replica.takeChanged());
    }

    @Test
    void shouldNotTellOfAnEntryThatWasOverBeforeItCame() {
        replica.slice(Partitions.of(KEY)).merge(KEY, ValueCell.set(Stamp.of(1, 0, "w"), VALUE, Life.until(500)));
        replica.expire();
        assertEquals(Set.of(), replica.takeChanged());
    }

    @Test
    void shouldTellOfATouchOnlyWhereItBringsAnEntryBack() {
        Slice slice = replica.slice(Partitions.of(KEY));
        Cell idle = FieldsCell.set(Stamp.of(1_000, 0, "w"), Life.of(0, 500, 1_000), new String[] {"f"}, VALUE);
        slice.merge(KEY, idle);
        assertEquals(Set.of(KEY), replica.takeChanged());
        slice.merge(KEY, EntryCodec.touch(idle, 1_400));
        nowMs = 1_800;
        replica.expire();
        assertEquals(Set.of(), replica.takeChanged());
        nowMs = 2_000;
        slice.merge(KEY, EntryCodec.touch(idle, 2_000));
        assertEquals(Set.of(KEY), replica.takeChanged());
    }

    /** As where it was read through a selection. */
    @Test
    void shouldShowNoEmptyObjectForAnOwnTouchOfOneThatItLacks() {
        Cell idle = FieldsCell.set(Stamp.of(900, 0, "w"), Life.of(0, 500, 900), new String[] {"f"}, VALUE);
        Pending touch = new Pending(EntryCodec.touch(idle, nowMs));
        replica.map().lay(KEY, touch);
        assertEquals(Optional.empty(), replica.cell(KEY));
        replica.map().confirm(KEY, touch, false);
        assertEquals(Optional.empty(), replica.cell(KEY));
    }

    @Test
    void shouldNotSetItsClockByATouch() {
        ClientClock clock = new ClientClock(() -> nowMs, () -> 0, "me");
        Cell idle = FieldsCell.set(Stamp.of(900, 0, "w"), Life.of(0, 500, 900), new String[] {"f"}, VALUE);
        clock.observe(EntryCodec.touch(idle, nowMs + 50_000));
        assertEquals(nowMs, clock.next().ms());
    }

    @Test
    void shouldTellOfARemovalOnceAndNotWhenItsTombstoneGoes() {
        Slice slice = replica.slice(Partitions.of(KEY));
        slice.merge(KEY, ValueCell.set(Stamp.of(1, 0, "w"), VALUE, Life.FOREVER));
        slice.merge(KEY, ValueCell.remove(Stamp.of(2, 0, "w")));
        assertEquals(Set.of(KEY), replica.takeChanged());
        slice.prune(100);
        assertEquals(0, slice.size());
        assertEquals(Set.of(), replica.takeChanged());
    }

    /** The token, or the node's settings, may have been put right. */
    @Test
    void shouldBeSyncedAfterAllWhenTheServerServesTheMapAgain() {
        replica.fail(new ProtocolException(ErrorCode.FORBIDDEN, "no right"));
        assertTrue(replica.synced().isCompletedExceptionally());
        replica.complete();
        replica.synced().join();
    }

    @Test
    void shouldTellTheOthersWhenAListenerThrows() {
        replica.listeners().add(keys -> throwUndeclared(new IOException("as a listener in Kotlin may")));
        replica.listeners().add(told::addAll);
        replica.listeners().tell(Set.of(KEY));
        assertEquals(Set.of(KEY), told);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUndeclared(Throwable checked) throws T {
        throw (T) checked;
    }

    private static Cell valueAt(long ms) {
        return ValueCell.set(Stamp.of(ms, 0, "w"), new byte[] {(byte) ms}, Life.FOREVER);
    }

    @Test
    void shouldWalkEachEntryOnceAndAsOwnWritesLeaveIt() {
        for (String key : List.of("kept", "changed", "removed")) {
            replica.slice(Partitions.of(key)).merge(key, valueAt(1));
        }
        replica.lay("changed", new Pending(valueAt(2)));
        replica.lay("removed", new Pending(ValueCell.remove(Stamp.of(2, 0, "w"))));
        List<Map.Entry<String, Cell>> walked = new ArrayList<>();
        Walk.over(replica, (key, cell) -> walked.add(Map.entry(key, cell)));
        walked.sort(Map.Entry.comparingByKey());
        assertEquals(List.of(Map.entry("changed", valueAt(2)), Map.entry("kept", valueAt(1))), walked);
    }

    @Test
    void shouldTellOfAWriteThatIsTakenBack() {
        Pending write = new Pending(valueAt(1));
        replica.lay(KEY, write);
        replica.takeChanged();
        replica.lift(KEY, write);
        replica.refresh(KEY);
        assertEquals(Set.of(KEY), replica.takeChanged());
    }

    @Test
    void shouldTellOfAChangeThatOutranksAWriteThatWaits() {
        replica.lay(KEY, new Pending(valueAt(1)));
        replica.takeChanged();
        replica.slice(Partitions.of(KEY)).merge(KEY, valueAt(2));
        assertEquals(Set.of(KEY), replica.takeChanged());
    }
}

package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Entry;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition of an application that has a map for each user. */
class ManyMapsTest {
    private static final int MAPS = 5_000;
    private static final int NEVER = Integer.MAX_VALUE;

    private static Event everybodyWrites(long ms) {
        return Histories.merged(IntStream.range(0, MAPS)
                .mapToObj(user -> new Entry("notes:" + user, "k", Histories.value(ms, 1)))
                .toList());
    }

    private static Sides equalSides() {
        Sides sides = new Sides();
        sides.apply(sides.source, everybodyWrites(100));
        sides.apply(sides.own, everybodyWrites(100));
        return sides;
    }

    @Provide
    Arbitrary<List<Histories.Step>> histories() {
        return Histories.steps().list().ofMaxSize(40);
    }

    @Provide
    Arbitrary<Integer> askedEvery() {
        return Arbitraries.of(1, 2, 7);
    }

    @Property(tries = 300)
    void digestsThatAreKeptUpAreThoseOfAStateThatIsAskedForTheFirstTime(
            @ForAll("histories") List<Histories.Step> history, @ForAll("askedEvery") int askedEvery) {
        PartitionState state = Histories.state();
        for (Histories.Step step : history) {
            Histories.event(state, step).ifPresent(state::apply);
            if (state.seq() % askedEvery == 0) {
                assertArrayEquals(restored(state).bucketDigests(), state.bucketDigests());
            }
        }
    }

    @Property(tries = 300)
    void soIsTheFootprint(@ForAll("histories") List<Histories.Step> history) {
        PartitionState state = Histories.state();
        for (Histories.Step step : history) {
            Histories.event(state, step).ifPresent(state::apply);
            assertEquals(restored(state).heapBytes(), state.heapBytes());
            assertEquals(state.isEmpty(), state.heapBytes() == 0);
        }
    }

    private static PartitionState restored(PartitionState state) {
        PartitionState.Unsaved all = state.unsaved();
        return PartitionState.restored(new CellCodec(), Histories.SIP, all.mark(), all.rows());
    }

    @Test
    void shouldKeepTheDigestsUpWhenAnEntryIsDropped() {
        PartitionState state = Histories.filled("m", 3);
        state.bucketDigests();
        state.apply(new Event.Repaired(List.of(new Repair.Address("m", "k2")), List.of(), new byte[0]));
        assertArrayEquals(Histories.filled("m", 2).bucketDigests(), state.bucketDigests());
        assertEquals(Histories.filled("m", 2).heapBytes(), state.heapBytes());
    }

    @Test
    void shouldLookOnlyAtTheMapsThatHaveChanged() {
        Slices slices = new Slices(new CellCodec(), Histories.SIP);
        everybodyWrites(100).entries().forEach(entry -> slices.merge(entry, 1, 0));
        slices.merge(new Entry("notes:7", "k", Histories.value(200, 2)), 2, 0);
        slices.merge(new Entry("notes:3", "k", Histories.value(200, 2)), 3, 0);
        assertEquals(
                List.of("notes:3", "notes:7"),
                slices.changedBehind(1).stream().map(Slice::map).toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 1 << 18})
    void shouldBeToldOfFewMapsWhenFewDiffer(int bytesMax) {
        Sides sides = equalSides();
        sides.apply(sides.source, Histories.merged("notes:7", "k", Histories.value(200, 2)));
        sides.apply(sides.source, Histories.merged("notes:new", "k", Histories.value(200, 2)));
        sides.repair(Repair.Keep.ALL, bytesMax, NEVER, new Random(1));
        assertEquals(Histories.content(sides.source), Histories.content(sides.own));
        assertTrue(sides.bytes < 3L * MAPS, sides.bytes + " bytes");
    }

    @Test
    void shouldGiveUpOnlyWhatTheSiblingHasForgottenWhenItWasAway() {
        Sides sides = equalSides();
        sides.apply(sides.own, Histories.merged("notes:gone", "k", Histories.value(100, 1)));
        sides.apply(sides.source, new Event.FrontierAdvanced(300));
        sides.repair(Repair.Keep.FRESH, 1 << 18, NEVER, new Random(1));
        Map<String, ?> content = Histories.content(sides.own);
        assertEquals(Histories.content(sides.source), content);
        assertEquals(MAPS, content.size());
        assertTrue(sides.exchanges < 10, sides.exchanges + " exchanges");
    }

    @Test
    void shouldTakeFewRoundTripsWhenAllDiffer() {
        Sides sides = new Sides();
        sides.apply(sides.own, everybodyWrites(100));
        sides.apply(sides.source, everybodyWrites(200));
        sides.repair(Repair.Keep.ALL, 1 << 18, NEVER, new Random(1));
        assertEquals(Histories.content(sides.source), Histories.content(sides.own));
        assertTrue(sides.exchanges < MAPS / 100, sides.exchanges + " exchanges");
    }

    /** An answer holds the digests of all maps or one change, and each map has moved to the end of the log before it is reached. */
    @Test
    void shouldGetAllMapsWhenTheyChangeFasterThanTheyAreRead() {
        Sides sides = new Sides();
        int bytesMax = 300;
        String key = "k".repeat(bytesMax);
        for (int round = 1; round <= 100; round++) {
            Cell value = Histories.value(round, 1);
            sides.live.add(() -> IntStream.range(0, 10)
                    .forEach(user -> sides.apply(sides.source, Histories.merged("notes:" + user, key, value))));
        }
        sides.live.remove().run();
        sides.repair(Repair.Keep.ALL, bytesMax, NEVER, new Random(1));
        assertEquals(sides.source.maps(), sides.own.maps());
        assertFalse(sides.live.isEmpty(), "it has waited for the writes to end");
    }
}

package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.merged;
import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.CborItems;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Shares;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How far entries may grow, and how much of them is taken at once. */
class BoundsTest {
    private static final byte[] ONE = {1};
    private static final byte[] TWO = {2};
    private static final byte[] REMOVED = {CborItems.UNDEFINED};

    private final PartitionState state = Histories.state();

    private static Op op(long id, String key, Cell delta) {
        return new Op(id, "m", key, delta);
    }

    private static FieldsCell update(long ms, String name, byte[] value) {
        return FieldsCell.update(Stamp.of(ms, 0, "w"), new String[] {name}, value);
    }

    private Admission.Decision decide(Op... ops) {
        return Histories.decide(state, List.of(ops));
    }

    private List<ErrorCode> refused(Op... ops) {
        return decide(ops).verdicts().getFirst().refused().stream()
                .map(Rejection::code)
                .toList();
    }

    @Test
    void shouldRefuseTheFieldThatWouldMakeAnEntryTooLarge() {
        int most = Limits.defaults().fieldsMax();
        String[] names = IntStream.range(0, most)
                .mapToObj(i -> String.valueOf(10_000 + i))
                .toArray(String[]::new);
        byte[] ones = new byte[most];
        state.apply(merged("m", "k", FieldsCell.set(Stamp.of(1, 0, "w"), Life.FOREVER, names, ones)));
        assertEquals(List.of(), refused(op(1, "k", update(2, names[0], ONE))));
        assertEquals(List.of(ErrorCode.TOO_MANY_FIELDS), refused(op(1, "k", update(2, "one-more", ONE))));
    }

    private static Limits few(int fields, int tags) {
        Limits all = Limits.defaults();
        return new Limits(
                all.frameBytesMax(),
                all.opsPerFrameMax(),
                all.mapNameBytesMax(),
                all.keyBytesMax(),
                all.valueBytesMax(),
                fields,
                tags,
                all.sharesMax(),
                all.depthMax(),
                all.subscriptionsMax(),
                all.mapsPerSubscribeMax(),
                all.clockAheadMsMax());
    }

    /** Decides and applies an operation; as what it was refused. */
    private List<ErrorCode> write(Limits limits, Op op) {
        Admission.Decision decision =
                state.admission(limits, false).decide(List.of(Histories.frame(List.of(op), Long.MAX_VALUE)));
        decision.effects().forEach(entry -> state.apply(merged(entry.map(), entry.key(), entry.cell())));
        return decision.verdicts().getFirst().refused().stream()
                .map(Rejection::code)
                .toList();
    }

    /** As where each user who is there has a field, or a place in a queue: users come and go. */
    @Test
    void shouldTakeFieldsAndTagsInThePlaceOfRemovedOnes() {
        Limits few = few(2, 2);
        for (int i = 0; i < 20; i++) {
            String name = "user" + i;
            assertEquals(List.of(), write(few, op(1, "k", update(10 * i + 1, name, ONE))));
            assertEquals(List.of(), write(few, op(1, "k", update(10 * i + 2, name, REMOVED))));
            Stamp added = Stamp.of(10 * i + 1, 0, "w");
            assertEquals(List.of(), write(few, op(1, "set", OrCell.add(added, ONE))));
            assertEquals(List.of(), write(few, op(1, "set", OrCell.remove(List.of(added), 10 * i + 2))));
        }
    }

    /** It was made too large by a merge, or by limits that were greater. */
    @Test
    void shouldLetAnEntryThatIsTooLargeChangeAndShrinkButNotGrow() {
        for (String name : List.of("a", "b", "c")) {
            state.apply(merged("m", "k", update(1, name, ONE)));
        }
        Limits few = few(2, 2);
        assertEquals(List.of(), write(few, op(1, "k", update(2, "a", TWO))));
        assertEquals(List.of(ErrorCode.TOO_MANY_FIELDS), write(few, op(1, "k", update(2, "d", ONE))));
        assertEquals(List.of(), write(few, op(1, "k", update(2, "b", REMOVED))));
    }

    @Test
    void shouldRefuseWhatWouldMakeAnEntryTooLargeToBeSent() {
        byte[] large = new CborWriter().text("x".repeat(200_000)).toByteArray();
        int taken = 0;
        while (write(Limits.defaults(), op(1, "k", update(taken + 1, "f" + taken, large)))
                .isEmpty()) {
            taken++;
        }
        assertEquals(4 * Limits.defaults().frameBytesMax() / 200_000, taken);
        assertEquals(List.of(), write(Limits.defaults(), op(1, "k", update(99, "f0", ONE))));
    }

    /** Each with a writer of its own, which is most of what it takes on the wire. */
    @Test
    void shouldRefuseRemovedFieldsBeforeTheyAreMoreThanAJavaClientTakes() {
        for (int first = 0;
                write(Limits.defaults(), op(1, "k", removalsFrom(first))).isEmpty(); ) {
            first += 10_000;
        }
        Entry entry = new Entry("m", "k", state.cell("m", "k").orElseThrow());
        int bytes = BlockCodec.toBytes(List.of(entry)).length;
        assertTrue(bytes < 8 << 20, bytes + " bytes");
    }

    private static Cell removalsFrom(int first) {
        String[] names = IntStream.range(first, first + 10_000)
                .mapToObj(i -> Integer.toString(36 * 36 * 36 + i, 36))
                .toArray(String[]::new);
        Stamp[] stamps =
                Arrays.stream(names).map(name -> Stamp.of(1, 0, name.repeat(8))).toArray(Stamp[]::new);
        byte[] removed = new byte[names.length];
        Arrays.fill(removed, CborItems.UNDEFINED);
        return FieldsCell.of(Optional.empty(), names, removed, stamps);
    }

    private List<ErrorCode> writeWhileFull(String key, Cell delta) {
        return state
                .admission(Limits.defaults(), true)
                .decide(List.of(Histories.frame(List.of(op(1, key, delta)), Long.MAX_VALUE)))
                .verdicts()
                .getFirst()
                .refused()
                .stream()
                .map(Rejection::code)
                .toList();
    }

    @Test
    void shouldTakeNothingButRemovalsWhileThereIsNoMemory() {
        Stamp first = Stamp.of(1, 0, "w");
        Stamp second = Stamp.of(2, 0, "w");
        state.apply(merged("m", "value", value(1, 1)));
        state.apply(merged("m", "fields", update(1, "f", ONE)));
        state.apply(merged("m", "set", OrCell.add(first, ONE)));
        state.apply(merged("m", "counter", CounterCell.share(first, 1, 0)));
        List<ErrorCode> later = List.of(ErrorCode.NOT_PERSISTED);
        assertEquals(later, writeWhileFull("value", value(2, 2)));
        assertEquals(later, writeWhileFull("fields", update(2, "f", TWO)));
        assertEquals(later, writeWhileFull("set", OrCell.add(second, ONE)));
        assertEquals(later, writeWhileFull("counter", CounterCell.share(second, 2, 0)));
        assertEquals(List.of(), writeWhileFull("value", ValueCell.remove(second)));
        assertEquals(List.of(), writeWhileFull("fields", FieldsCell.delete(second)));
        assertEquals(List.of(), writeWhileFull("set", OrCell.remove(List.of(first), 2)));
    }

    /** Removals are kept for as long as somebody may be away, so they could fill what memory there is as well. */
    @Test
    void shouldTakeNoRemovalThatAddsSomethingWhileThereIsNoMemory() {
        Stamp stamp = Stamp.of(2, 0, "w");
        state.apply(merged("m", "k", update(1, "f", ONE)));
        state.apply(merged("m", "set", OrCell.add(Stamp.of(1, 0, "w"), ONE)));
        List<ErrorCode> later = List.of(ErrorCode.NOT_PERSISTED);
        assertEquals(later, writeWhileFull("never there", FieldsCell.delete(stamp)));
        assertEquals(later, writeWhileFull("set", OrCell.remove(List.of(stamp), 2)));
        byte[] large = new CborWriter().text("x".repeat(1_000)).toByteArray();
        Cell withMore = FieldsCell.delete(stamp).merge(update(3, "more", large));
        assertEquals(later, writeWhileFull("k", withMore));
    }

    /** A reader is sent whole changes, and a turn takes as long as all that it copies. */
    @Test
    void shouldMakeSeveralChangesOfManyLargeEntriesAndNotTakeAllAtOnce() {
        byte[] large = new CborWriter().text("x".repeat(200_000)).toByteArray();
        for (int i = 0; i < 10; i++) {
            state.apply(merged("m", "k" + i, update(1, "text", large)));
        }
        Op[] small = IntStream.range(0, 10)
                .mapToObj(i -> op(i, "k" + i, update(2, "n", ONE)))
                .toArray(Op[]::new);
        assertEquals(
                List.of(6, 4), decide(small).changes().stream().map(List::size).toList());
        Op[] many = IntStream.range(0, 2_000)
                .mapToObj(i -> op(i, "k0", update(2 + i, "n", ONE)))
                .toArray(Op[]::new);
        List<ErrorCode> refused = refused(many);
        assertEquals(Set.of(ErrorCode.OVERLOADED), Set.copyOf(refused));
        assertEquals(2_000 - (256 << 20) / 200_000, refused.size(), 2, "all behind 256 MiB");
        Op[] withOthers = Arrays.copyOf(many, many.length + 2);
        withOthers[many.length] = op(many.length, "small", update(2, "n", ONE));
        withOthers[many.length + 1] = op(many.length + 1, "k1", update(2, "n", ONE));
        assertEquals(refused.size() + 1, refused(withOthers).size(), "of other entries the large one only");
    }

    /** Names that no other entry has may take 25 times what they are reckoned at, and a Java client takes no message of over 16 MiB. */
    @Test
    void shouldCountTheNamesOfFieldsForTheSizeOfAChange() {
        Op[] small = new Op[100];
        for (int i = 0; i < small.length; i++) {
            int entry = i;
            String[] names = IntStream.range(0, 1_000)
                    .mapToObj(field -> "%03d%04d".formatted(entry, field) + "\u4e00".repeat(57))
                    .toArray(String[]::new);
            Cell object = FieldsCell.set(Stamp.of(1, 0, "w"), Life.FOREVER, names, new byte[names.length]);
            state.apply(merged("m", "k" + i, object));
            small[i] = op(i, "k" + i, update(2, "n", ONE));
        }
        int most = decide(small).changes().stream().mapToInt(List::size).max().orElseThrow();
        assertEquals(15, most, "of 190 kB each");
    }

    private static CounterCell shares(int count, long plus) {
        long[] times = new long[count];
        String[] writers = new String[count];
        long[] amounts = new long[count];
        for (int i = 0; i < count; i++) {
            times[i] = Stamp.time(i + 1, 0);
            writers[i] = "w";
            amounts[i] = plus;
        }
        return CounterCell.of(Optional.empty(), Shares.of(times, writers, amounts, new long[count]));
    }

    @Test
    void shouldRefuseTheShareThatWouldMakeACounterTooLarge() {
        int most = Limits.defaults().sharesMax();
        state.apply(merged("m", "k", shares(most, 1)));
        assertEquals(List.of(), refused(op(1, "k", CounterCell.share(Stamp.of(1, 0, "w"), 2, 0))));
        CounterCell oneMore = CounterCell.share(Stamp.of(most + 1, 0, "w"), 1, 0);
        assertEquals(List.of(ErrorCode.TOO_MANY_FIELDS), refused(op(1, "k", oneMore)));
    }

    @Test
    void shouldRefuseToAddToACounterPastTheGreatestNumber() {
        state.apply(merged("m", "k", CounterCell.share(Stamp.of(1, 0, "w"), CounterCell.SUM_MAX - 1, 0)));
        CounterCell two = CounterCell.share(Stamp.of(2, 0, "v"), 2, 0);
        assertEquals(List.of(), refused(op(1, "k", CounterCell.share(Stamp.of(2, 0, "v"), 1, 7))));
        assertEquals(List.of(ErrorCode.INVALID_VALUE), refused(op(1, "k", two)));
        assertEquals(List.of(ErrorCode.INVALID_VALUE), refused(op(1, "new", shares(3, CounterCell.SUM_MAX))));
        state.apply(merged("m", "k", two));
        CounterCell down = CounterCell.share(Stamp.of(3, 0, "v"), 0, 1);
        assertEquals(List.of(), refused(op(1, "k", down)), "or it could never come down again");
    }
}

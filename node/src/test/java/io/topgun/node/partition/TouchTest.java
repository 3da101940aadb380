package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The touch of an object has none of its fields, and must not take the place of one that has them. */
class TouchTest {
    private static final long IDLE_MS = 1_000;

    private final PartitionState state = Histories.state();

    private static FieldsCell object(long ms) {
        return FieldsCell.set(Stamp.of(ms, 0, "w"), Life.of(0, IDLE_MS, ms), new String[] {"a"}, new byte[] {1});
    }

    private static FieldsCell touch(long ms, long touchedMs) {
        return FieldsCell.set(Stamp.of(ms, 0, "w"), Life.of(0, IDLE_MS, touchedMs), new String[0], new byte[0]);
    }

    private List<ErrorCode> refused(Cell... deltas) {
        List<Op> ops =
                Stream.of(deltas).map(delta -> new Op(1, "m", "k", delta)).toList();
        return Histories.decide(state, ops).verdicts().getFirst().refused().stream()
                .map(Rejection::code)
                .toList();
    }

    @Test
    void shouldBeRefusedWhereItsObjectIsLostAsBehindARestore() {
        assertEquals(List.of(ErrorCode.STALE), refused(touch(200, 300)));
        state.apply(Histories.merged("m", "k", object(100)));
        assertEquals(List.of(ErrorCode.STALE), refused(touch(200, 300)));
    }

    @Test
    void shouldBeSentAgainWhereTheReplicaStillCatchesUp() {
        Apply frame = Histories.frame(List.of(new Op(1, "m", "k", touch(200, 300))), Long.MAX_VALUE);
        assertEquals(List.of(), Apply.refuseOlder(List.of(frame), 100));
        assertEquals(
                ErrorCode.NOT_PERSISTED,
                frame.submission().rejections().getFirst().code());
    }

    @Test
    void shouldBeTakenBehindItsObjectOrALaterOne() {
        assertEquals(List.of(), refused(object(200), touch(200, 300), touch(100, 300)));
    }

    @Test
    void shouldNotPutAValueInThePlaceOfALaterObject() {
        Cell touched = ValueCell.set(Stamp.of(100, 0, "w"), new byte[] {1}, Life.of(0, IDLE_MS, 300));
        assertEquals(List.of(ErrorCode.KIND_MISMATCH), refused(object(200), touched));
    }

    @Test
    void shouldNotKeepALaterValueFromThePlaceOfItsObject() {
        Cell later = ValueCell.set(Stamp.of(200, 0, "x"), new byte[] {1}, Life.FOREVER);
        assertEquals(List.of(), refused(object(100), touch(100, 300), later));
    }

    /** A reader or a sibling may get it before the object, and would show an empty one. */
    @Test
    void shouldBePassedOnWithTheFieldsOfItsObject() {
        state.apply(Histories.merged("m", "k", object(200)));
        List<Entry> effects = Histories.decide(state, List.of(new Op(1, "m", "k", touch(200, 300))))
                .effects();
        assertEquals(List.of(new Entry("m", "k", object(200).merge(touch(200, 300)))), effects);
    }

    /** It was made at a sibling that had not heard of the change yet. */
    @Test
    void shouldNotShowWhoHasGotAnEntryWhatWasChangedAsItWasHandedOver() {
        Cell handedOver =
                object(200).merge(FieldsCell.update(Stamp.of(250, 0, "w"), new String[] {"a"}, new byte[] {2}));
        Cell touched = object(200).merge(touch(200, 300));
        assertEquals(List.of(handedOver.merge(touched)), NewOwnerTest.told("m?{\"a\":2}", handedOver, touched));
    }

    @Test
    void shouldBePutOffWhereAFewBytesWouldHaveMuchWritten() {
        byte[] large = new CborWriter().text("x".repeat(100_000)).toByteArray();
        Cell object = FieldsCell.set(Stamp.of(200, 0, "w"), Life.of(0, IDLE_MS, 200), new String[] {"a"}, large);
        List<Op> touches = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            state.apply(Histories.merged("m", "k" + i, object));
            touches.add(new Op(i, "m", "k" + i, touch(200, 300)));
        }
        state.apply(Histories.merged("m", "small", object(200)));
        touches.add(new Op(100, "m", "small", touch(200, 300)));
        Admission.Decision decision = Histories.decide(state, touches);
        assertEquals(
                List.of("k0", "k1", "small"),
                decision.effects().stream().map(Entry::key).toList());
        assertEquals(
                Collections.nCopies(98, ErrorCode.OVERLOADED),
                decision.verdicts().getFirst().refused().stream()
                        .map(Rejection::code)
                        .toList());
    }

    @Test
    void shouldNotBeMistakenForAnObjectWithoutFields() {
        assertEquals(List.of(), refused(touch(200, 200)));
    }
}

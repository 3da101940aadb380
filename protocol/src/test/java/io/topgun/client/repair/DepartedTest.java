package io.topgun.client.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.Selection;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DepartedTest {
    private final Departed departed =
            new Departed(Selection.of("cards?{\"list\":1}").orElseThrow());

    private static FieldsCell card(long ms) {
        return FieldsCell.set(Stamp.of(ms, 0, "w"), Life.FOREVER, new String[] {"list"}, new byte[] {1});
    }

    @Test
    void shouldShowAnOwnObjectOnlyWhenItIsSetBehindTheValueAsWhichItsEntryHasLeft() {
        ValueCell farewell = ValueCell.remove(Stamp.of(200, 0, "w"));
        departed.put("k", Optional.of(card(100)), farewell);
        assertEquals(Optional.of(ObjectValues.toValue(card(300))), departed.behind("k", card(300)));
        FieldsCell update = FieldsCell.update(Stamp.of(300, 0, "w"), new String[] {"text"}, new byte[] {2});
        assertEquals(Optional.empty(), departed.behind("k", card(100).merge(update)));
    }

    /** A selection from which an entry has left as the removal of a value, which outranks any object. */
    private static Slice leftAsValue() {
        Slice slice = new Slice(new CellCodec(), (key, before, after, delta) -> {}, Selection.of("cards?{\"list\":1}"));
        slice.merge("k", ValueCell.remove(Stamp.of(200, 0, "w")));
        return slice;
    }

    @Test
    void shouldTakeAnObjectInThePlaceOfAValueWhenTheFrontierHasPassedItsRemoval() {
        Slice slice = leftAsValue();
        slice.prune(250);
        slice.merge("k", card(300));
        assertEquals(Optional.of(card(300)), slice.get("k"));
    }

    /** The store that is read from then on may never have had it. */
    @Test
    void shouldForgetHowAnEntryHasLeftWhenARepairBegins() {
        Slice slice = leftAsValue();
        slice.beginRepair();
        slice.merge("k", card(300));
        assertEquals(Optional.of(card(300)), slice.get("k"));
    }
}

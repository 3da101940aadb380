package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What Ada is told of an entry that was Bob's, and has been cleared and given to her. */
class NewOwnerTest {
    private static final FieldsCell BOBS = FieldsCell.set(Stamp.of(1, 0, "w"), Life.FOREVER, new String[0], new byte[0])
            .merge(update(2, "owner", "bob"))
            .merge(update(2, "secret", "his"));
    private static final FieldsCell ADAS = BOBS.merge(update(5, "owner", "ada")).merge(update(5, "secret", ""));

    private static FieldsCell update(long ms, String field, String text) {
        return FieldsCell.update(
                Stamp.of(ms, 0, "w"),
                new String[] {field},
                new CborWriter().text(text).toByteArray());
    }

    private static List<Cell> told(FieldsCell change) {
        return told("m?{\"owner\":\"ada\"}", ADAS, change);
    }

    /** What the readers of a selection of the map {@code m} are told of an entry that stays in it. */
    static List<Cell> told(String selection, Cell before, Cell change) {
        Selections selections = new Selections();
        selections.add(List.of(selection));
        List<Cell> told = new ArrayList<>();
        Entry entry = new Entry("m", "k", change);
        selections.tell(entry, Optional.of(before), Optional.of(before.merge(change)), new Selections.Readers() {
            @Override
            public void tell(Entry one) {
                told.add(one.cell());
            }

            @Override
            public void readAgain() {
                throw new AssertionError("the entry stays");
            }
        });
        return told;
    }

    @Test
    void shouldTellAnUpdateAsItIsWhenAllOfItCounts() {
        FieldsCell change = update(3, "seen", "yes").merge(update(6, "secret", "hers"));
        assertEquals(List.of(change), told(change));
    }

    @Test
    void shouldTellNothingThatWasWrittenOverWhenAnUpdateComesLate() {
        FieldsCell late = update(3, "seen", "yes").merge(update(3, "secret", "his, too"));
        assertEquals(List.of(ADAS.merge(late)), told(late));
    }

    @Test
    void shouldTellNothingThatWasWrittenOverWhenASiblingShipsTheObject() {
        FieldsCell shipped = BOBS.merge(update(3, "seen", "yes"));
        assertEquals(List.of(ADAS.merge(shipped)), told(shipped));
    }
}

package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class FieldIndexTest {
    private static final String[] FIELDS = {"a", "b", "c", "d", "e"};
    /** By more sets of fields than a slice keeps indexes for. */
    private static final List<Selection> SELECTIONS = Stream.of(
                    "\"a\":1", "\"a\":2", "\"b\":1", "\"c\":0", "\"d\":1", "\"e\":2", "\"a\":1,\"b\":2")
            .map(FieldIndexTest::selection)
            .toList();

    private static Selection selection(String fields) {
        return Selection.of("m?{" + fields + "}").orElseThrow();
    }

    @Property(tries = 100)
    void aSelectionIsWhatALookAtEveryRowFindsInTheSameOrder(@ForAll long seed) {
        Random random = new Random(seed);
        Slice slice = new Slice("m", new CellCodec(), Histories.SIP);
        int keys = 30 + random.nextInt(60);
        int selections = 1 + random.nextInt(SELECTIONS.size());
        for (int seq = 1; seq <= 300; seq++) {
            if (random.nextInt(100) == 0) {
                slice.prune(seq, (key, kept, changedSeq) -> {});
            }
            if (random.nextInt(10) == 0) {
                slice.drop("k" + random.nextInt(keys), (key, kept, changedSeq) -> {});
            }
            for (int cells = random.nextInt(4); cells > 0; cells--) {
                slice.merge("k" + random.nextInt(keys), cell(Stamp.of(seq, cells, "w"), random), seq, 0);
            }
            if (random.nextInt(3) == 0) {
                Selection selection = SELECTIONS.get(random.nextInt(selections));
                long from = random.nextBoolean() ? 0 : random.nextInt(seq + 1);
                assertEquals(
                        rows(slice.changedBehind(from), selection::has),
                        rows(slice.changedBehind(from, selection), cell -> true));
            }
        }
    }

    private static Cell cell(Stamp stamp, Random random) {
        byte[] values = new byte[FIELDS.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (byte) random.nextInt(3);
        }
        return switch (random.nextInt(8)) {
            case 0 -> FieldsCell.delete(stamp);
            case 1, 2, 3 -> FieldsCell.update(stamp, new String[] {FIELDS[random.nextInt(2)]}, new byte[] {values[0]});
            default -> FieldsCell.set(stamp, Life.FOREVER, FIELDS, values);
        };
    }

    private static List<List<Object>> rows(Slice.Walk walk, Predicate<Cell> which) {
        List<List<Object>> rows = new ArrayList<>();
        while (walk.hasNext()) {
            long seq = walk.seq();
            var entry = walk.next();
            if (which.test(entry.cell())) {
                rows.add(List.of(seq, entry.key(), entry.cell()));
            }
        }
        return rows;
    }

    private static Cell ownedBy(String owner) {
        byte[] value = new CborWriter().text(owner).toByteArray();
        return FieldsCell.set(Stamp.of(1, 0, "w"), Life.FOREVER, new String[] {"owner"}, value);
    }

    @Test
    void shouldFindNobodyElsesRowThatHasTheSameHash() {
        Selection own = selection("\"owner\":\"aA\"");
        assertEquals(
                own.values().hashCode(), selection("\"owner\":\"BB\"").values().hashCode());
        RowTable rows = new RowTable(Histories.SIP);
        rows.add("k", rows.hash("k"), ownedBy("BB"), RowTable.NO_DIGEST, 1);
        assertNull(new FieldIndex(own.fields(), rows).behind(0, own).next());
    }

    @Test
    void shouldBeWornWhenItsRowsHaveChangedAgainAndAgain() {
        Selection own = selection("\"owner\":\"ada\"");
        RowTable rows = new RowTable(Histories.SIP);
        rows.add("k", rows.hash("k"), ownedBy("ada"), RowTable.NO_DIGEST, 1);
        FieldIndex index = new FieldIndex(own.fields(), rows);
        for (int seq = 2; seq <= 4; seq++) {
            assertFalse(index.isWorn());
            rows.change(Objects.requireNonNull(rows.first()), ownedBy("ada"), RowTable.NO_DIGEST, seq);
            index.behind(0, own);
        }
        assertTrue(index.isWorn());
    }
}

package io.topgun.persistence.rocksdb;

import static io.topgun.persistence.rocksdb.RowsSnapshotTest.bytes;
import static io.topgun.persistence.rocksdb.RowsSnapshotTest.changes;
import static io.topgun.persistence.rocksdb.RowsSnapshotTest.map;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is left of an id that was cleared, and how that is told from one that has events. */
class ClearTest {
    @TempDir
    Path dir;

    private static void fill(TestSystem system, String id) {
        new JournalProbe(system, id).writeTexts(1, 5);
        new SnapshotProbe(system, id)
                .save(3, changes("h").put(bytes("a"), bytes("1")).build());
        new SnapshotProbe(system, id).save(2, "ordinary");
    }

    private static boolean isClear(TestSystem system, String id) {
        return system.persistence().isClear(id);
    }

    private static void assertIsClear(TestSystem system) {
        SelectedSnapshot loaded = new SnapshotProbe(system, "p").load().orElseThrow();
        assertEquals(5, loaded.metadata().sequenceNr());
        assertEquals("up to 5", new String(((StoredRows) loaded.snapshot()).header(), UTF_8));
        assertEquals(Map.of(), map(loaded.snapshot()));
        JournalProbe.Replay replay = new JournalProbe(system, "p").replay();
        assertEquals(List.of(), replay.events());
        assertEquals(5, replay.highest());
        assertTrue(isClear(system, "p"));
    }

    @Test
    void shouldLeaveAHeaderAndTheNumbers() {
        try (TestSystem system = new TestSystem(dir)) {
            fill(system, "p");
            fill(system, "p-longer");
            assertFalse(isClear(system, "p"));
            system.persistence().clear("p", highest -> bytes("up to " + highest));
            assertIsClear(system);
            SelectedSnapshot other =
                    new SnapshotProbe(system, "p-longer").load().orElseThrow();
            assertEquals(Map.of("a", "1"), map(other.snapshot()));
        }
        try (TestSystem again = new TestSystem(dir)) {
            assertIsClear(again);
            new JournalProbe(again, "p").writeTexts(6, 7);
            assertEquals(List.of(6L, 7L), new JournalProbe(again, "p").replay().numbers());
            assertFalse(isClear(again, "p"));
            new SnapshotProbe(again, "p")
                    .save(7, changes("h").put(bytes("b"), bytes("2")).build());
            assertEquals(
                    Map.of("b", "2"),
                    map(new SnapshotProbe(again, "p").load().orElseThrow().snapshot()));
        }
    }

    @Test
    void shouldGiveAnEventUnlessItIsDeleted() {
        try (TestSystem system = new TestSystem(dir)) {
            JournalProbe journal = new JournalProbe(system, "p");
            assertEquals(Optional.empty(), system.persistence().event("p", 3));
            journal.writeTexts(1, 3);
            assertEquals(
                    Optional.of(journal.replay().events().getLast().payload()),
                    system.persistence().event("p", 3));
            journal.deleteTo(Long.MAX_VALUE);
            assertEquals(Optional.empty(), system.persistence().event("p", 3));
        }
    }

    @Test
    void shouldFindNothingOfAnIdThatNeverWas() {
        try (TestSystem system = new TestSystem(dir)) {
            assertTrue(isClear(system, "nobody"));
        }
    }
}

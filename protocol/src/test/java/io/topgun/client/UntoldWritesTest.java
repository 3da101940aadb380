package io.topgun.client;

import static io.topgun.client.Board.KEY;
import static io.topgun.client.Board.TODO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Message;
import io.topgun.protocol.Selection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What selections show of an own write between its ACK and its DELTA. */
class UntoldWritesTest {
    private final Board board = new Board();

    private void writeAndAnswer(Function<Stamp, Cell> delta) {
        board.write(board.todos, KEY, delta);
        board.answer(true);
    }

    @Test
    void shouldMoveAnEntryWithWhatWasJustWrittenToIt() {
        board.goLive();
        writeAndAnswer(board.set(TODO));
        writeAndAnswer(board.update(Map.of("text", "Oat milk")));
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.assertShown(Optional.empty(), Optional.of(Map.of("list", "doing", "text", "Oat milk")));
    }

    @Test
    void shouldNotMoveWhatAnotherHasRemovedSince() {
        board.goLive();
        writeAndAnswer(board.set(TODO));
        board.happen(EntryCodec.delete(Optional.empty()));
        board.tell();
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldNotShowWhatItHasDeletedWhenAnEarlierChangeBringsItIntoAnotherSelection() {
        board.happen(board.set(TODO));
        board.tell();
        board.goLive();
        board.happen(board.update(Map.of("list", "doing")));
        writeAndAnswer(EntryCodec.delete(Optional.empty()));
        board.subscriptions.on(board.node.changes.remove());
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldShowItOverAChunkThatWasReadBefore() {
        board.happen(board.set(TODO));
        board.node.changes.clear();
        Message chunk = board.node.chunk(0, KEY);
        board.goLive();
        writeAndAnswer(board.update(Map.of("text", "Oat milk")));
        board.subscriptions.on(chunk);
        board.assertShown(Optional.of(Map.of("list", "todo", "text", "Oat milk")), Optional.empty());
    }

    @Test
    void shouldHaveInMindOnlyTheLastOfManyWritesThatNoSelectionShows() {
        board.goLive();
        int textBytes = 100_000;
        int writes = RecentWrites.BYTES_MAX / textBytes + 1;
        for (int i = 0; i < writes; i++) {
            board.write(board.todos, "k" + i, board.set(Map.of("list", "done", "text", "x".repeat(textBytes))));
            board.answer(true);
        }
        assertEquals(Optional.empty(), board.receding.recent().get(board.map, "k0"));
        assertTrue(board.receding.recent().get(board.map, "k" + writes / 10).isPresent());
    }

    @Test
    void shouldNotMoveBackWhatWasRemovedInAnotherSelection() {
        board.goLive();
        board.happen(board.set(TODO));
        board.happen(board.update(Map.of("list", "doing")));
        board.happen(EntryCodec.delete(Optional.empty()));
        board.tell();
        board.write(board.todos, KEY, board.update(Map.of("list", "todo")));
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldLetGoOfAWriteThatHasLostThoughThisClientWritesOn() {
        board.goLive();
        board.write(board.todos, KEY, board.set(TODO));
        board.happen(board.set(Map.of("list", "done", "text", "Another")));
        board.answer(true);
        for (int seconds = 0; seconds < 12; seconds += 4) {
            writeAndAnswer(board.update(Map.of("text", seconds)));
            board.nowMs += 4_000;
            board.receding.drop();
        }
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldLetGoOfWhatAnotherSelectionHasTakenFromSuchAWrite() {
        board.goLive();
        board.write(board.todos, KEY, board.set(TODO));
        board.happen(EntryCodec.delete(Optional.empty()));
        board.answer(true);
        for (int seconds = 0; seconds < 24; seconds += 4) {
            writeAndAnswer(board.update(Map.of("list", "doing", "text", seconds)));
            board.nowMs += 4_000;
            board.receding.drop();
        }
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldLetGoOfItUnderAMoveThatWaitsForItsAnswer() {
        board.goLive();
        board.write(board.todos, KEY, board.set(TODO));
        board.happen(EntryCodec.delete(Optional.empty()));
        board.answer(true);
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.nowMs += 10_000;
        board.receding.drop();
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldLetGoOfItInASelectionThatIsLetGoOf() {
        board.goLive();
        board.write(board.todos, KEY, board.set(TODO));
        board.happen(EntryCodec.delete(Optional.empty()));
        board.answer(true);
        board.map.close(board.todos);
        board.nowMs += 10_000;
        board.receding.drop();
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldKeepNothingForASelectionThatIsLetGoOf() {
        board.happen(board.set(Map.of("list", "todo", "text", "Older")));
        board.tell();
        board.goLive();
        writeAndAnswer(board.set(TODO));
        board.map.close(board.todos);
        assertEquals(Optional.empty(), board.receding.shown(board.todos, KEY));
        assertEquals(Optional.of(TODO), board.get(board.todos));
    }

    @Test
    @Timeout(20) // to merge all anew for each took 70 s
    void shouldTakeManyWritesToAnEntryThatAnotherHasReplaced() {
        board.happen(board.set(TODO));
        board.happen(board.set(Map.of("list", "done", "text", "Another")));
        board.tell();
        for (int i = 0; i < 20_000; i++) {
            board.write(board.todos, KEY, board.update(Map.of("text", i)));
        }
        board.assertShown(Optional.empty(), Optional.empty());
    }

    /** Who writes alone to a board of which all lists are open reads what was written last, however late that is told. */
    @Property(tries = 500, shrinking = ShrinkingMode.OFF)
    void aLoneWriterReadsItsWrites(@ForAll long seed) {
        Random random = new Random(seed);
        Board some = new Board();
        some.happen(some.set(TODO));
        some.tell();
        some.goLive();
        Cell written = Objects.requireNonNull(some.node.cells.get(KEY));
        for (int step = 0; step < 30; step++) {
            switch (random.nextInt(3)) {
                case 0 -> {
                    Function<Stamp, Cell> delta = some.any(random, "todo", "doing");
                    some.write(random.nextBoolean() ? some.todos : some.doings, KEY, delta);
                    written = Kinds.merge(written, delta.apply(Stamp.of(some.nowMs, 0, "me")));
                }
                case 1 -> some.answer(true);
                default -> Optional.ofNullable(some.node.changes.poll()).ifPresent(some.subscriptions::on);
            }
            for (Replica replica : List.of(some.todos, some.doings)) {
                Optional<Cell> selected =
                        Optional.of(written).filter(Selection.of(replica.name()).orElseThrow()::has);
                assertEquals(selected.flatMap(some.codec::read), some.get(replica), "seed " + seed);
            }
        }
    }
}

package io.topgun.client;

import static io.topgun.client.Board.KEY;
import static io.topgun.client.Board.TODO;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Message;
import io.topgun.protocol.Selection;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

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

    /** Who writes alone reads what was written last, however late acknowledgements, changes and chunks come. */
    @Property(tries = 500, shrinking = ShrinkingMode.OFF)
    void aLoneWriterReadsItsWrites(@ForAll long seed) {
        Random random = new Random(seed);
        Board some = new Board();
        some.happen(some.set(TODO));
        Cell written = some.node.cells.get(KEY);
        Deque<Message> load = new ArrayDeque<>(List.of(
                some.node.chunk(0, KEY), some.node.chunk(1, KEY), new Message.Synced(0), new Message.Synced(1)));
        some.node.changes.clear();
        some.connect();
        for (int step = 0; step < 30; step++) {
            switch (random.nextInt(4)) {
                case 0 -> {
                    Function<Stamp, Cell> delta = some.any(random);
                    some.write(random.nextBoolean() ? some.todos : some.doings, KEY, delta);
                    written = Kinds.merge(written, delta.apply(Stamp.of(some.nowMs, 0, "me")));
                }
                case 1 -> some.answer(true);
                case 2 -> Optional.ofNullable(load.poll()).ifPresent(some.subscriptions::on);
                default -> Optional.ofNullable(some.node.changes.poll()).ifPresent(some.subscriptions::on);
            }
            for (Replica replica : load.isEmpty() ? List.of(some.todos, some.doings) : List.<Replica>of()) {
                Optional<Cell> selected =
                        Optional.of(written).filter(Selection.of(replica.name()).orElseThrow()::has);
                assertEquals(selected.flatMap(some.codec::read), some.get(replica), "seed " + seed);
            }
        }
    }
}

package io.topgun.client;

import static io.topgun.client.Board.KEY;
import static io.topgun.client.Board.TODO;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.CborItems;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Run;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What selections make of the copy that one of them still has of a card that has left it. */
class DepartedCardTest {
    private final Board board = new Board();

    private void write(Function<Stamp, Cell> delta, boolean isOverruled) {
        board.write(board.todos, KEY, delta);
        board.answer(true, op -> isOverruled);
    }

    private void pass(int ms) {
        board.nowMs += ms;
        board.receding.drop();
    }

    private void leaveForDone() {
        board.goLive();
        board.happen(board.set(TODO));
        board.happen(board.update(Map.of("list", "done")));
        board.tell();
    }

    private static Function<Stamp, Cell> removeNote() {
        return stamp -> FieldsCell.update(stamp, new String[] {"note"}, new byte[] {CborItems.UNDEFINED});
    }

    private void prune() {
        List.of(board.todos, board.doings)
                .forEach(list -> list.slice(Partitions.of(KEY)).prune(board.nowMs));
    }

    private void assertNoValueToWriteBack() {
        for (Replica list : List.of(board.todos, board.doings)) {
            assertEquals(
                    Optional.empty(),
                    list.known(KEY).filter(cell -> cell instanceof ValueCell && cell.isVisible(board.nowMs)));
        }
    }

    @Test
    void shouldLetGoOfAMoveThatHasLostUntoldThoughThisClientWritesOn() {
        leaveForDone();
        board.write(board.todos, KEY, board.update(Map.of("list", "todo")));
        board.happen(board.update(Map.of("list", "archive")));
        board.answer(true); // it loses at another replica
        for (int seconds = 0; seconds < 600; seconds += 4) {
            write(board.update(Map.of("text", seconds)), false);
            board.tell();
            pass(4_000);
        }
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldNotShowAnOverruledMoveUnderAnEditThatWaits() {
        leaveForDone();
        board.write(board.todos, KEY, board.update(Map.of("list", "todo")));
        board.happen(board.update(Map.of("list", "archive")));
        board.answer(true, op -> true);
        board.assertShown(Optional.empty(), Optional.empty());
        board.write(board.todos, KEY, board.update(Map.of("text", "Oat milk")));
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldNotBringBackAPrunedFieldFromTheListThatItHasLeft() {
        board.goLive();
        board.happen(board.set(Map.of("list", "todo", "text", "Buy milk", "note", "Removed")));
        board.happen(board.update(Map.of("list", "doing")));
        board.happen(removeNote());
        board.tell();
        pass(100_000);
        prune();
        board.assertShown(Optional.empty(), Optional.of(Board.DOING));
        write(board.update(Map.of("text", "Oat milk")), false);
        board.tell();
        board.assertShown(Optional.empty(), Optional.of(Map.of("list", "doing", "text", "Oat milk")));
    }

    @Test
    void shouldNotWriteBackAValueThatHasLostWhereAnObjectHasLeftBefore() {
        leaveForDone();
        board.happen(board.asValue(Board.DOING));
        board.tell();
        board.write(board.doings, KEY, board.asValue(Map.of("list", "doing", "text", "Oat milk")));
        board.happen(ValueCell::remove);
        board.answer(true, op -> true);
        board.tell();
        assertNoValueToWriteBack();
    }

    @Test
    void shouldNotWriteBackAValueThatItKnowsToBeDeleted() {
        leaveForDone();
        board.happen(board.asValue(Board.DOING));
        board.tell();
        write(board.asValue(Map.of("list", "doing", "text", "Oat milk")), false);
        board.happen(ValueCell::remove);
        board.tell();
        board.assertShown(Optional.empty(), Optional.empty());
        assertNoValueToWriteBack();
    }

    @Test
    void shouldGoOnFromAWriteThatIsOverruledWhileAnEarlierOneStillWaits() {
        board.goLive();
        board.happen(board.asValue(TODO));
        board.happen(ValueCell::remove);
        board.tell();
        Map<String, Object> later = Map.of("list", "done", "text", "Oat milk");
        board.write(board.todos, KEY, board.set(Board.DOING));
        board.write(board.todos, KEY, board.asValue(later));
        var sent = (Message.Ops) board.sender.nextFrame().orElseThrow();
        List<Run> last = List.of(new Run(sent.ops().getLast().id(), 1));
        board.sender.onAck(
                new Message.Ack(Level.PERSISTED, last, List.of(), board.nowMs, last, List.of()), board.nowMs);
        assertEquals(Optional.of(later), board.todos.known(KEY).flatMap(board.codec::read));
    }

    @Test
    void shouldBeReadWhileAnObjectAndItsUpdateWaitOverTheFarewellOfAValue() {
        board.goLive();
        board.happen(board.set(TODO));
        board.tell();
        board.happen(board.asValue(Board.DOING));
        board.write(
                board.todos,
                KEY,
                board.codec.set(TODO, at -> Life.of(0, 60_000, at.ms()), Optional.empty(), Limits.defaults()));
        board.write(board.todos, KEY, board.update(Map.of("text", "Oat milk")));
        board.tell();
        board.nowMs += 1_000;
        assertDoesNotThrow(() -> board.sender.touch(board.todos, KEY));
    }
}

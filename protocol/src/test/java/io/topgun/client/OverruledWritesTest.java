package io.topgun.client;

import static io.topgun.client.Board.DOING;
import static io.topgun.client.Board.KEY;
import static io.topgun.client.Board.TODO;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Run;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What selections show of an own write that its ACK names as overruled. */
class OverruledWritesTest {
    private static final Map<String, Object> OAT = Map.of("list", "todo", "text", "Oat milk");

    private final Board board = new Board();

    private void begin(Function<Stamp, Cell> card) {
        board.happen(card);
        board.tell();
        board.goLive();
    }

    private void write(Function<Stamp, Cell> delta, boolean isOverruled) {
        board.write(board.todos, KEY, delta);
        board.answer(true, op -> isOverruled);
    }

    /** As a repair does. */
    private void compareAway() {
        board.todos.slice(Partitions.of(KEY)).remove(KEY);
    }

    @Test
    void shouldBringItsEntryIntoNoSelection() {
        begin(board.set(TODO));
        write(board.update(Map.of("list", "doing")), true);
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldBringNoNewEntryInEither() {
        board.goLive();
        write(board.set(TODO), true);
        board.assertShown(Optional.empty(), Optional.empty());
        write(board.asValue(TODO), true);
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldNotBringItInWithALaterWriteThatStands() {
        begin(board.set(TODO));
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.write(board.todos, KEY, board.update(Map.of("text", "Oat milk")));
        board.answer(true, op -> ((FieldsCell) op.delta()).value("list").isPresent());
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldNotStayUnderALaterWriteThatStillWaits() {
        board.goLive();
        board.write(board.todos, KEY, board.set(TODO));
        List<Run> sent = List.of(new Run(board.sender.waiting().iterator().next().id, 1));
        var unused = board.sender.nextFrame();
        board.write(board.todos, KEY, board.update(Map.of("text", "Oat milk")));
        board.sender.onAck(
                new Message.Ack(Level.PERSISTED, sent, List.of(), board.nowMs, sent, List.of()), board.nowMs);
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldShowTheMoveThatIsMadeAgain() {
        begin(board.set(TODO));
        write(board.update(Map.of("list", "doing")), true);
        write(board.update(Map.of("list", "doing")), false);
        board.assertShown(Optional.empty(), Optional.of(DOING));
    }

    @Test
    void shouldLeaveAMoveThatStandsInViewUnderAnEditThatStands() {
        begin(board.set(TODO));
        write(board.update(Map.of("note", "Lost")), true);
        write(board.update(Map.of("list", "doing")), false);
        write(board.update(Map.of("text", "Oat milk")), false);
        board.assertShown(Optional.empty(), Optional.of(Map.of("list", "doing", "text", "Oat milk", "note", "Lost")));
    }

    @Test
    void shouldStayOverAnOlderChangeForAsLongAsNoNodeCanTellMore() {
        board.goLive();
        board.happen(board.asValue(TODO));
        write(board.asValue(OAT), true);
        board.subscriptions.on(board.node.changes.remove());
        board.todos.interrupt();
        board.nowMs += 10_000;
        board.receding.drop();
        assertEquals(Optional.of(OAT), board.todos.known(KEY).flatMap(board.codec::read));
    }

    @Test
    void shouldStillOutdoAnOwnMoveBeforeIt() {
        begin(board.set(TODO));
        write(board.update(Map.of("list", "doing")), false);
        write(board.update(Map.of("list", "done", "text", "Oat milk")), true);
        board.assertShown(Optional.empty(), Optional.empty());
    }

    /** An update of an object that is kept as a value would write that back. */
    @Test
    void shouldBringBackNothingOlder() {
        begin(board.asValue(TODO));
        write(board.asValue(OAT), true);
        board.assertShown(Optional.of(OAT), Optional.empty());
        write(ValueCell::remove, true);
        assertEquals(Optional.empty(), board.todos.known(KEY).filter(cell -> cell.isVisible(board.nowMs)));
    }

    @Test
    void shouldTakeEarlierOwnWritesOutOfViewWithIt() {
        board.goLive();
        write(board.asValue(TODO), false);
        write(board.asValue(OAT), true);
        board.assertShown(Optional.empty(), Optional.empty());
        board.tell();
        assertEquals(Optional.of(OAT), board.todos.known(KEY).flatMap(board.codec::read));
    }

    @Test
    void shouldHaveNoUpdateGoOnFromAChangeThatIsOlderAndComesLater() {
        begin(board.asValue(TODO));
        board.happen(board.asValue(DOING));
        write(ValueCell::remove, true);
        board.subscriptions.on(board.node.changes.remove());
        for (Replica selection : List.of(board.todos, board.doings)) {
            assertEquals(Optional.empty(), selection.known(KEY).filter(cell -> cell.isVisible(board.nowMs)));
        }
        board.nowMs += 10_000;
        board.receding.drop();
        assertEquals(Optional.empty(), board.receding.recent().get(board.map, KEY));
    }

    @Test
    void shouldGoWithItsEntryWhenAComparisonTakesThatAway() {
        begin(board.asValue(TODO));
        write(board.asValue(OAT), true);
        compareAway();
        assertEquals(Optional.empty(), board.todos.known(KEY));
    }

    @Test
    void shouldTakeNoLaterWriteWithItThatStands() {
        begin(board.asValue(TODO));
        write(board.asValue(TODO), true);
        write(board.asValue(OAT), false);
        compareAway();
        board.assertShown(Optional.of(OAT), Optional.empty());
    }

    @Test
    void shouldNotStayOverAnEarlierWriteThatIsKeptInView() {
        begin(board.set(TODO));
        write(EntryCodec.delete(Optional.empty()), false);
        board.tell();
        write(board.set(TODO), true);
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldStayInTheWholeMapUntilWhatHasOutdoneItIsThere() {
        Replica all = board.map.open("todos", board.clock, board.turns);
        board.goLive();
        write(board.set(TODO), true);
        assertEquals(Optional.of(TODO), board.get(all));
        board.assertShown(Optional.empty(), Optional.empty());
    }
}

package io.topgun.client;

import static io.topgun.client.Board.DOING;
import static io.topgun.client.Board.KEY;
import static io.topgun.client.Board.TODO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Prefixes;
import io.topgun.protocol.Selection;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

/** What a client shows of selections, whatever it, others and the server do, in whichever order it comes to know. */
class SelectionsTest {
    private final Board board = new Board();

    private void begin() {
        board.happen(board.set(TODO));
        board.tell();
        board.assertShown(Optional.of(TODO), Optional.empty());
        board.todos.takeChanged();
    }

    @Test
    void shouldFollowAnEntryThatOthersMove() {
        begin();
        board.happen(board.update(Map.of("list", "doing")));
        board.tell();
        board.assertShown(Optional.empty(), Optional.of(DOING));
        assertEquals(Set.of(KEY), board.todos.takeChanged());
        assertEquals(Set.of(KEY), board.doings.takeChanged());
        board.happen(board.update(Map.of("list", "todo")));
        board.tell();
        board.assertShown(Optional.of(TODO), Optional.empty());
        assertEquals(Set.of(KEY), board.todos.takeChanged());
    }

    @Test
    void shouldNotBringBackWhatHasLeftWhenAnOlderChunkComesBehind() {
        board.happen(board.set(TODO));
        Message chunk = board.node.chunk(0, KEY);
        board.node.changes.clear(); // from before the subscription
        board.happen(board.update(Map.of("list", "doing")));
        board.tell();
        board.subscriptions.on(chunk);
        board.assertShown(Optional.empty(), Optional.of(DOING));
        assertEquals(0, board.todos.slice(Partitions.of(KEY)).size());
        assertEquals(Set.of(), board.todos.takeChanged());
    }

    @Test
    void shouldHaveAllOfAnEntryWhoseChangeOvertakesItsChunk() {
        board.happen(board.set(TODO));
        Message chunk = board.node.chunk(0, KEY);
        board.node.changes.clear();
        board.happen(board.update(Map.of("text", "Buy oat milk")));
        board.tell();
        board.assertShown(Optional.empty(), Optional.empty());
        board.subscriptions.on(chunk);
        board.assertShown(Optional.of(Map.of("list", "todo", "text", "Buy oat milk")), Optional.empty());
    }

    @Test
    void shouldShowAtOnceWhatIsMovedOfflineAndGoOnWhenItIsConfirmed() {
        begin();
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.assertShown(Optional.empty(), Optional.of(DOING));
        assertEquals(Set.of(KEY), board.todos.takeChanged());
        assertEquals(Set.of(KEY), board.doings.takeChanged());
        board.goLive();
        board.answer(true);
        board.assertShown(Optional.empty(), Optional.of(DOING));
        board.tell();
        board.nowMs += 10_000;
        board.receding.drop();
        board.assertShown(Optional.empty(), Optional.of(DOING));
        assertEquals(Set.of(), board.todos.takeChanged());
        assertEquals(Set.of(), board.doings.takeChanged());
    }

    @Test
    void shouldFollowWhatOthersChangeInAnEntryThatIsMovedOffline() {
        begin();
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.happen(board.update(Map.of("text", "Buy oat milk")));
        board.tell();
        board.assertShown(Optional.empty(), Optional.of(Map.of("list", "doing", "text", "Buy oat milk")));
    }

    @Test
    void shouldShowWhatWasConfirmedUntilTheServerCanSendIt() {
        begin();
        board.goLive();
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.answer(true);
        board.subscriptions.goOffline();
        board.nowMs += 3_600_000;
        board.receding.drop();
        board.assertShown(Optional.empty(), Optional.of(DOING));
    }

    @Test
    void shouldBringBackWhatWasMovedWhenThatIsRefused() {
        begin();
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.goLive();
        board.answer(false);
        board.assertShown(Optional.of(TODO), Optional.empty());
        assertEquals(Set.of(KEY), board.todos.takeChanged());
        assertEquals(Set.of(KEY), board.doings.takeChanged());
    }

    @Test
    void shouldShowAgainAtOnceWhatIsTakenBackAfterItLeft() {
        begin();
        board.goLive();
        board.write(board.todos, KEY, board.update(Map.of("list", "done")));
        board.answer(true);
        board.tell();
        board.nowMs += 10_000;
        board.receding.drop();
        board.assertShown(Optional.empty(), Optional.empty());
        board.write(board.todos, KEY, board.update(Map.of("list", "todo")));
        board.assertShown(Optional.of(TODO), Optional.empty());
    }

    @Test
    void shouldShowNoPartOfAnEntryThatOthersReplacedWhenItLeft() {
        begin();
        board.happen(board.set(Map.of("list", "done", "text", "a secret")));
        board.tell();
        board.write(board.todos, KEY, board.update(Map.of("list", "todo")));
        board.assertShown(Optional.empty(), Optional.empty());
        board.goLive();
        board.answer(true);
        board.assertShown(Optional.empty(), Optional.empty());
        board.tell();
        board.assertShown(Optional.of(Map.of("list", "todo", "text", "a secret")), Optional.empty());
    }

    /** What was confirmed is shown on for a while, but not over what others have done since. */
    @Test
    void shouldShowNoPartOfItBehindAnEarlierOwnWriteEither() {
        begin();
        board.happen(board.set(Map.of("list", "done", "text", "Another")));
        board.tell();
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.write(board.todos, KEY, board.update(Map.of("list", "todo")));
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldShowAnOwnUpdateOverAChunkThatAnotherOnesChangeHasOvertaken() {
        board.happen(board.set(TODO));
        Message chunk = board.node.chunk(0, KEY);
        board.node.changes.clear();
        board.happen(board.update(Map.of("text", "Theirs")));
        board.tell();
        board.write(board.todos, KEY, board.update(Map.of("text", "Mine")));
        board.subscriptions.on(chunk);
        board.assertShown(Optional.of(Map.of("list", "todo", "text", "Mine")), Optional.empty());
    }

    @Test
    void shouldNotShowOnWhatOthersRemoveOrReplace() {
        board.goLive();
        for (Function<Stamp, Cell> change :
                List.<Function<Stamp, Cell>>of(FieldsCell::delete, board.set(Map.of("list", "done")))) {
            board.write(board.todos, KEY, board.set(TODO));
            board.answer(true);
            board.tell();
            board.assertShown(Optional.of(TODO), Optional.empty());
            board.happen(change);
            board.tell();
            board.assertShown(Optional.empty(), Optional.empty());
        }
    }

    /** Else what is written next would lose against it, and nobody would know. */
    @Test
    void shouldWriteBehindWhatLeftIt() {
        begin();
        board.happen(KEY, board.update(Map.of("list", "done")), -5_000); // by a clock that is ahead
        board.tell();
        board.goLive();
        board.write(board.todos, KEY, board.update(Map.of("list", "todo")));
        board.answer(true);
        board.tell();
        board.assertShown(Optional.of(TODO), Optional.empty());
    }

    @Test
    void shouldShowWhatIsWrittenAlreadyInASelectionThatIsOpenedLater() {
        begin();
        board.write(board.todos, KEY, board.update(Map.of("done", true)));
        Selection done = board.codec.select("todos", Map.of("done", true), Limits.defaults());
        Replica later = board.map.open(done.name(), board.clock, board.turns);
        assertTrue(later.visible(KEY).isPresent());
    }

    @Test
    void shouldNotHaveARepairBringBackWhatLeavesMeanwhile() {
        board.happen(board.set(TODO));
        board.node.changes.clear();
        board.goLive();
        NodeSlice before = new NodeSlice(board.todo.name(), Partitions.of(KEY));
        before.cells.putAll(board.node.cells);
        board.subscriptions.on(before.digest(0, Prefixes.WIDTH_MAX));
        Message answer = before.answer(board.subscriptions.takeQuestions().getFirst(), 1_000);
        board.happen(board.update(Map.of("list", "doing")));
        board.tell();
        board.subscriptions.on(answer);
        board.assertShown(Optional.empty(), Optional.of(DOING));
        assertEquals(0, board.todos.slice(Partitions.of(KEY)).size());
    }

    /** The connection may be too slow for all changes, or a message between nodes be lost: a digest comes in their place. */
    @Test
    void shouldNotKeepWhatCameDuringARepairAndLeftWithoutAWord() {
        board.happen(board.set(TODO));
        board.goLive();
        NodeSlice selected = new NodeSlice(board.todo.name(), Partitions.of(KEY));
        selected.cells.putAll(board.node.cells);
        board.subscriptions.on(selected.digest(0, Prefixes.WIDTH_MAX));
        List<Message> questions = board.subscriptions.takeQuestions();
        board.tell();
        selected.cells.clear();
        board.subscriptions.on(selected.digest(0, Prefixes.WIDTH_MAX));
        while (!questions.isEmpty()) {
            questions.forEach(question -> board.subscriptions.on(selected.answer(question, 1_000)));
            questions = board.subscriptions.takeQuestions();
        }
        assertEquals(Optional.empty(), board.get(board.todos));
    }

    @Test
    void shouldLetGoAtOnceWhatAnotherStoreHasNotSelected() {
        begin();
        board.goLive();
        NodeSlice other = new NodeSlice(board.todo.name(), Partitions.of(KEY));
        other.ref = 1;
        board.subscriptions.on(new Message.Store(1, 101, 1));
        board.subscriptions.on(other.digest(0, Prefixes.WIDTH_MAX));
        board.subscriptions.on(other.answer(board.subscriptions.takeQuestions().getFirst(), 1_000));
        board.assertShown(Optional.empty(), Optional.empty());
    }

    @Test
    void shouldShowWhatWasWrittenNoLongerThanForAWhileWhereTheServerRefusesTheSelection() {
        board.goLive();
        board.subscriptions.on(new Message.Error(ErrorCode.FORBIDDEN, "why", OptionalLong.of(0)));
        board.write(board.todos, KEY, board.set(TODO));
        board.answer(true);
        board.assertShown(Optional.of(TODO), Optional.empty());
        board.nowMs += 10_000;
        board.receding.drop();
        board.assertShown(Optional.empty(), Optional.empty());
    }

    /** Whatever is written by whom, taken or refused, and in whichever order it is told. */
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void endsWithWhatTheNodeHasSelected(@ForAll long seed) {
        Random random = new Random(seed);
        Board some = new Board();
        some.happen(some.set(TODO));
        Deque<Message> chunks = new ArrayDeque<>(List.of(some.node.chunk(0, KEY), some.node.chunk(1, KEY)));
        some.node.changes.clear();
        some.goLive();
        for (int step = 0; step < 30; step++) {
            Replica replica = random.nextBoolean() ? some.todos : some.doings;
            switch (random.nextInt(8)) {
                case 0, 1 -> some.happen(KEY, some.any(random, "todo", "doing", "done"), random.nextInt(5));
                case 2, 3 -> some.write(replica, KEY, some.any(random, "todo", "doing", "done"));
                case 4 -> some.answer(random.nextInt(4) > 0, op -> random.nextInt(3) == 0);
                case 5 -> Optional.ofNullable(chunks.poll()).ifPresent(some.subscriptions::on);
                default -> Optional.ofNullable(some.node.changes.poll()).ifPresent(some.subscriptions::on);
            }
            some.get(replica).ifPresent(card -> assertEquals(2, ((Map<?, ?>) card).size(), "seed " + seed));
        }
        some.answer(true);
        chunks.forEach(some.subscriptions::on);
        some.tell();
        some.nowMs += 10_000;
        some.receding.drop();
        for (Replica replica : List.of(some.todos, some.doings)) {
            Optional<Cell> selected = Optional.ofNullable(some.node.cells.get(KEY))
                    .filter(Selection.of(replica.name()).orElseThrow()::has);
            assertEquals(selected, replica.slice(Partitions.of(KEY)).get(KEY), "seed " + seed);
            assertEquals(selected, replica.cell(KEY), "seed " + seed);
        }
    }
}

package io.topgun.client;

import static io.topgun.client.Board.DOING;
import static io.topgun.client.Board.KEY;
import static io.topgun.client.Board.TODO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a thread reads while a turn is half done. */
class MidTurnTest {
    private static final String FIRST = IntStream.range(0, 2_000)
            .mapToObj(i -> "k" + i)
            .min(Comparator.comparingInt(Partitions::of))
            .orElseThrow();

    private final Board board = new Board();

    private void begin() {
        board.happen(board.set(TODO));
        board.happen(FIRST, board.set(DOING), 0);
        board.tell();
        board.goLive();
    }

    private Set<Optional<Object>> seenWhileTold(Replica list) {
        Set<Optional<Object>> seen = new HashSet<>();
        board.meanwhile =
                () -> seen.add(list.cell(KEY).filter(cell -> cell.isVisible(0)).flatMap(board.codec::read));
        board.tell();
        board.meanwhile.run();
        return seen;
    }

    /** Runs something behind the first partition. */
    private static List<String> walk(Replica replica, Runnable meanwhile) {
        List<String> keys = new ArrayList<>();
        Walk.over(replica, (key, cell) -> {
            if (keys.isEmpty()) {
                meanwhile.run();
            }
            keys.add(key);
        });
        return keys;
    }

    private void deleteWhatAnotherHasMoved() {
        begin();
        board.happen(board.set(DOING));
        board.write(board.todos, KEY, FieldsCell::delete);
        board.answer(true);
    }

    @Test
    void shouldNotShowForAMomentWhatAnOwnWriteHasRemoved() {
        deleteWhatAnotherHasMoved();
        assertEquals(Set.of(Optional.empty()), seenWhileTold(board.doings));
    }

    @Test
    void shouldNotShowItToWhoWalksEither() {
        deleteWhatAnotherHasMoved();
        assertEquals(List.of(FIRST), walk(board.doings, () -> board.subscriptions.on(board.node.changes.remove())));
    }

    @Test
    void shouldShowAnOwnMoveAllAlongThatAnotherMakesToo() {
        begin();
        board.write(board.todos, KEY, board.update(Map.of("list", "doing")));
        board.happen(board.update(Map.of("list", "doing")));
        assertEquals(Set.of(Optional.of(DOING)), seenWhileTold(board.doings));
    }

    @Test
    void shouldWalkAnEntryOfAMapThatAnOwnWriteKeeps() {
        Replica map = TestReplicas.create("m", MapKind.VALUES, board.clock, board.turns);
        Cell old = ValueCell.set(Stamp.of(100, 0, "w"), new byte[] {1}, Life.FOREVER);
        List.of(FIRST, KEY).forEach(key -> map.slice(Partitions.of(key)).put(key, old));
        assertEquals(List.of(FIRST, KEY), walk(map, () -> {
            board.write(map, KEY, stamp -> ValueCell.set(stamp, new byte[] {2}, Life.FOREVER));
            map.slice(Partitions.of(KEY)).merge(KEY, ValueCell.remove(Stamp.of(101, 0, "w")));
            assertTrue(map.visible(KEY).isPresent());
        }));
    }

    @Test
    void shouldWalkAnEntryOfASelectionThatAnOwnWriteKeeps() {
        begin();
        board.happen(board.set(DOING));
        board.tell();
        board.happen(board.update(Map.of("list", "done")));
        assertEquals(List.of(FIRST, KEY), walk(board.doings, () -> {
            board.write(board.doings, KEY, board.set(DOING));
            board.tell();
            assertEquals(Optional.of(DOING), board.get(board.doings));
        }));
    }

    @Test
    void shouldShowNoWriteThatHasLostOnceItsFutureIsDone() {
        board.goLive();
        CompletableFuture<Optional<Object>> seen =
                board.sender.submit(board.todos, KEY, board.set(DOING)).thenApply(level -> board.get(board.doings));
        long id = ((Message.Ops) board.sender.nextFrame().orElseThrow())
                .ops()
                .getFirst()
                .id();
        board.write(board.todos, KEY, board.update(Map.of("text", "Buy oat milk")));
        List<Run> lost = List.of(new Run(id, 1));
        board.sender.onAck(
                new Message.Ack(Level.PERSISTED, lost, List.of(), board.nowMs, lost, List.of()), board.nowMs);
        assertEquals(Optional.empty(), board.get(board.doings));
        assertEquals(Optional.empty(), seen.join());
    }

    @Test
    void shouldShowTheKeyOfAWriteAllAlongThatOpensAHandleAgain() {
        ClientCore core = new ClientCore(ClientSettings.of("http://a"));
        Cell old = ValueCell.set(Stamp.of(100, 0, "w"), new byte[] {1}, Life.FOREVER);
        for (int i = 0; i < 500; i++) {
            String name = "m" + i;
            LiveMap<Object> handle = new LiveMap<>(core.replica(name, MapKind.VALUES), Object.class, core);
            handle.replica.slice(Partitions.of(KEY)).put(KEY, old);
            core.release(name);
            core.replica(name, MapKind.VALUES);
            CompletableFuture<Void> write = CompletableFuture.runAsync(() -> core.openIfReleased(handle, KEY));
            while (!write.isDone()) {
                assertTrue(handle.has(KEY), name);
            }
        }
        core.close();
    }
}

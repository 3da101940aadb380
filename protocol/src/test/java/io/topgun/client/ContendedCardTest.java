package io.topgun.client;

import static io.topgun.client.Board.DOING;
import static io.topgun.client.Board.KEY;
import static io.topgun.client.Board.TODO;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Limits;
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.Op;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;

/** Laws of what two lists show of a card that somebody else writes, too, however late that is told. */
@PropertyDefaults(tries = 500, shrinking = ShrinkingMode.OFF)
class ContendedCardTest {
    /** A history that breaks a law may be one in 100,000, and would fail a change that has nothing to do with it. */
    private static final String SEED = "1";

    @Property(seed = SEED)
    void nothingIsShownThatAnOwnWriteHasReplaced(@ForAll long seed, @ForAll boolean isValue) {
        History history = new History(seed, isValue, "todo", "doing", "done");
        for (int step = 0; step < 30; step++) {
            history.contend();
            history.assertNoneOlder();
        }
    }

    @Property(seed = SEED)
    void whoHasHeardOfAllIsShownWhatTheNodeHas(@ForAll long seed, @ForAll boolean isValue) {
        History history = new History(seed, isValue, "todo", "doing", "done");
        history.contendForAWhile();
        history.rest();
        history.assertShowsAll();
    }

    @Property(seed = SEED)
    void whoSetsACardAnewReadsItsWrites(@ForAll long seed) {
        History history = new History(seed, false, "todo", "doing");
        history.contendForAWhile();
        history.write(history.board.set(TODO));
        history.assertReadsItsWrites();
    }

    /** A list that knows nothing of a value writes an object in its place, which is refused and sent again as one. */
    @Property(seed = SEED)
    void whoSetsAValueAnewIsShownItAtOnce(@ForAll long seed) {
        History history = new History(seed, true, "todo", "doing", "done");
        history.contendForAWhile();
        Board board = history.board;
        Optional<Cell> known = board.doings.known(KEY);
        board.write(board.doings, KEY, board.codec.set(DOING, stamp -> Life.FOREVER, known, Limits.defaults()));
        assertEquals(Optional.of(DOING), board.get(board.doings), history.log::toString);
        assertEquals(Optional.empty(), board.get(board.todos), history.log::toString);
    }

    @Property(seed = SEED)
    void whoHasHeardOfAllReadsItsWrites(@ForAll long seed) {
        History history = new History(seed, false, "todo", "doing");
        history.contendForAWhile();
        history.rest();
        history.assertReadsItsWrites();
    }

    private static final class History {
        final Board board = new Board();
        final List<String> log = new ArrayList<>();
        private final List<Replica> lists = List.of(board.todos, board.doings);
        private final Random random;
        private final boolean isValue;
        private final List<String> names;
        private Optional<Cell> own = Optional.empty();

        History(long seed, boolean isValue, String... names) {
            this.names = List.of(names);
            this.random = new Random(seed);
            this.isValue = isValue;
            board.happen(ofItsKind(board.set(TODO)));
            board.tell();
            board.goLive();
        }

        void contendForAWhile() {
            for (int steps = random.nextInt(20); steps > 0; steps--) {
                contend();
            }
        }

        void contend() {
            if (random.nextInt(4) == 0) {
                Function<Stamp, Cell> delta = any();
                board.happen(delta);
                log.add("other " + describe(delta));
            } else {
                goOnAlone();
            }
        }

        private void goOnAlone() {
            switch (random.nextInt(3)) {
                case 0 -> write(any());
                case 1 -> answer();
                default ->
                    Optional.ofNullable(board.node.changes.poll()).ifPresent(change -> {
                        board.subscriptions.on(change);
                        log.add("tell");
                    });
            }
        }

        void write(Function<Stamp, Cell> delta) {
            board.write(lists.get(random.nextInt(2)), KEY, delta);
            own = Optional.of(withOwn(delta.apply(Stamp.of(board.nowMs, 0, "me"))));
            log.add("own " + describe(delta));
        }

        void answer() {
            board.answer(true, op -> {
                boolean isOverruled = isOverruled(op);
                log.add(isOverruled ? "overruled" : "stands");
                return isOverruled;
            });
        }

        void rest() {
            answer();
            board.tell();
            log.add("tell all");
        }

        /** What an update would write back. */
        private Optional<Cell> valueKnown(Replica list) {
            return list.known(KEY).filter(cell -> cell instanceof ValueCell && cell.isVisible(board.nowMs));
        }

        void assertNoneOlder() {
            for (Replica list : lists) {
                assertEquals(list.visible(KEY).map(this::withOwn).flatMap(this::read), board.get(list), log::toString);
                valueKnown(list).ifPresent(known -> assertEquals(withOwn(known), known, log::toString));
            }
        }

        void assertReadsItsWrites() {
            for (int step = 0; step < 20; step++) {
                assertShowsAll();
                goOnAlone();
            }
        }

        void assertShowsAll() {
            Optional<Cell> all = Optional.of(withOwn(entry()));
            for (Replica list : lists) {
                Optional<Cell> selected = all.filter(Selection.of(list.name()).orElseThrow()::has);
                assertEquals(selected.flatMap(board.codec::read), board.get(list), log::toString);
            }
        }

        private Optional<Object> read(Cell cell) {
            return cell.isVisible(board.nowMs) ? board.codec.read(cell) : Optional.empty();
        }

        private Cell entry() {
            return Objects.requireNonNull(board.node.cells.get(KEY));
        }

        private Cell withOwn(Cell cell) {
            return own.map(written -> Kinds.merge(cell, written)).orElse(cell);
        }

        /** The node is asked right behind each write, so all that is later there is of the other writer. */
        private boolean isOverruled(Op op) {
            if (!(op.delta() instanceof FieldsCell write && entry() instanceof FieldsCell object)) {
                return !op.delta().equals(entry());
            }
            if (write.hasBase() ? !write.base().equals(object.base()) : isRemovedByTheOther(object)) {
                return true;
            }
            List<String> names = List.of(object.names());
            for (int field = 0; field < write.size(); field++) {
                int at = names.indexOf(write.names()[field]);
                if (at < 0 || !Objects.equals(write.ownStamp(field), object.ownStamp(at))) {
                    return true;
                }
            }
            return false;
        }

        private static boolean isRemovedByTheOther(FieldsCell object) {
            return !object.isPresent() && !object.baseWriter().equals("me");
        }

        private Function<Stamp, Cell> any() {
            String list = names.get(random.nextInt(names.size()));
            int text = log.size();
            return switch (random.nextInt(isValue ? 3 : 7)) {
                case 0 -> isValue ? ValueCell::remove : FieldsCell::delete;
                case 1, 2 -> ofItsKind(board.set(Map.of("list", list, "text", text)));
                case 3 -> board.update(Map.of("text", text));
                case 4 -> board.update(Map.of("note", text));
                default -> board.update(Map.of("list", list));
            };
        }

        private Function<Stamp, Cell> ofItsKind(Function<Stamp, Cell> set) {
            return isValue ? set.andThen(cell -> ObjectValues.toValue((FieldsCell) cell)) : set;
        }

        private String describe(Function<Stamp, Cell> delta) {
            Cell cell = delta.apply(Stamp.of(2, 0, "w"));
            if (cell instanceof FieldsCell update && !update.hasBase()) {
                Cell empty = board.set(Map.of()).apply(Stamp.of(1, 0, "w"));
                return "update " + board.codec.read(empty.merge(update)).orElseThrow();
            }
            return read(cell).map(object -> "set " + object).orElse("delete");
        }
    }
}

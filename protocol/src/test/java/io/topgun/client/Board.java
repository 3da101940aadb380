package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.logging.Logger;

/** A client with two lists of a map and the node that serves it, which hear of each other only when they are told to. */
final class Board {
    static final String KEY = "milk";
    static final Map<String, Object> TODO = Map.of("list", "todo", "text", "Buy milk");
    static final Map<String, Object> DOING = Map.of("list", "doing", "text", "Buy milk");
    /** Thousands of refusals are told there. */
    private static final Logger LOG = Logger.getLogger(OpenMap.class.getName());

    static {
        LOG.setLevel(java.util.logging.Level.OFF);
    }

    final EntryCodec<Object> codec =
            new EntryCodec<>(ClientSettings.of("http://a").mapper(), Object.class);
    final Selection todo = codec.select("todos", Map.of("list", "todo"), Limits.defaults());
    final Selection doing = codec.select("todos", Map.of("list", "doing"), Limits.defaults());
    final SelectingNode node = new SelectingNode(List.of(todo, doing));
    long nowMs = 1_700_000_000_000L;
    /** As another thread in the midst of a turn: the clock is read behind each change of what is shown. */
    Runnable meanwhile = () -> {};

    final ClientClock clock = new ClientClock(this::readClock, () -> 0, "me");
    final Turns turns = TestTurns.create();
    final Receding receding = new Receding(() -> nowMs);
    final Subscriptions subscriptions = new Subscriptions(receding);
    final Sender sender = new Sender(clock, Optional.empty(), turns, new Random(1));
    final OpenMap map = new OpenMap("todos", MapKind.VALUES, receding);
    final Replica todos = map.open(todo.name(), clock, turns);
    final Replica doings = map.open(doing.name(), clock, turns);
    private int stamps;

    Board() {
        subscriptions.add(todos);
        subscriptions.add(doings);
        subscriptions.on(new Message.Store(0, 100, 1));
    }

    private long readClock() {
        meanwhile.run();
        return nowMs;
    }

    void goLive() {
        sender.goLive(new Message.Welcome(3, nowMs, "n", 271, Level.PERSISTED, Level.PERSISTED, Limits.defaults()));
        subscriptions.on(new Message.Synced(0));
        subscriptions.on(new Message.Synced(1));
    }

    Function<Stamp, Cell> set(Map<String, ?> object) {
        return codec.set(object, stamp -> Life.FOREVER, Optional.empty(), Limits.defaults());
    }

    Function<Stamp, Cell> asValue(Map<String, Object> object) {
        return set(object).andThen(cell -> ObjectValues.toValue((FieldsCell) cell));
    }

    Function<Stamp, Cell> update(Map<String, ?> fields) {
        return codec.update(fields, Limits.defaults());
    }

    void write(Replica replica, String key, Function<Stamp, Cell> delta) {
        nowMs++;
        var unused = sender.submit(replica, key, delta);
    }

    /** Somebody else has written, who may have been offline. */
    void happen(String key, Function<Stamp, Cell> delta, int msAgo) {
        nowMs++;
        node.write(key, delta.apply(Stamp.of(nowMs - msAgo, stamps++ & Stamp.COUNTER_MAX, "w")));
    }

    void happen(Function<Stamp, Cell> delta) {
        happen(KEY, delta, 0);
    }

    /** The node takes, or refuses, what the client sends. What changes by that is told later. */
    void answer(boolean takes) {
        answer(takes, op -> false);
    }

    /** The same where it tells which have lost, of each once it has taken it. */
    void answer(boolean takes, Predicate<Op> isOverruled) {
        sender.wake(nowMs + 60_000); // an update that was refused beside its object is sent again
        sender.nextFrame().map(frame -> ((Message.Ops) frame).ops()).ifPresent(ops -> {
            List<Run> taken = takes ? Run.of(ops.stream().mapToLong(Op::id).toArray()) : List.of();
            List<Rejection> refused = takes
                    ? List.of()
                    : ops.stream()
                            .map(op -> new Rejection(op.id(), ErrorCode.FORBIDDEN, "why"))
                            .toList();
            List<Run> overruled = new ArrayList<>();
            for (Op op : ops) {
                assertEquals("todos", op.map());
                if (takes) {
                    node.write(op.key(), op.delta());
                    if (isOverruled.test(op)) {
                        overruled.add(new Run(op.id(), 1));
                    }
                }
            }
            sender.onAck(new Message.Ack(Level.PERSISTED, taken, refused, nowMs, overruled, List.of()), nowMs);
        });
    }

    void tell() {
        while (!node.changes.isEmpty()) {
            subscriptions.on(node.changes.remove());
        }
    }

    Optional<Object> get(Replica replica) {
        return replica.visible(KEY).flatMap(codec::read);
    }

    void assertShown(Optional<Object> inTodo, Optional<Object> inDoing) {
        assertEquals(List.of(inTodo, inDoing), List.of(get(todos), get(doings)));
    }

    /** Any write to a card of two fields. */
    Function<Stamp, Cell> any(Random random, String... lists) {
        String list = lists[random.nextInt(lists.length)];
        return switch (random.nextInt(6)) {
            case 0 -> EntryCodec.delete(Optional.empty());
            case 1, 2 -> set(Map.of("list", list, "text", random.nextInt(100)));
            case 3 -> update(Map.of("text", random.nextInt(100)));
            default -> update(Map.of("list", list));
        };
    }
}

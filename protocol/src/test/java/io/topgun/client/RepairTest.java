package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import io.topgun.protocol.Prefixes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

/**
 * Whatever a client and a node hold, whatever changes while they compare, and in whichever order answers and changes arrive: at the end
 * the client holds what the node does.
 */
class RepairTest {
    private static final String MAP = "m";
    private static final int PARTITION = Partitions.of("k0");
    /** Of one partition, enough for digests at two depths. */
    private static final List<String> KEYS = IntStream.range(0, 300_000)
            .mapToObj(i -> "k" + i)
            .filter(key -> Partitions.of(key) == PARTITION)
            .toList();

    private static final List<Integer> SIZES = List.of(0, 5, 30, 55, 100, 300, KEYS.size());

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void endsWithWhatTheNodeHas(@ForAll long seed) {
        new Exchange(seed, 30, false).proveEqual();
    }

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void endsWithWhatTheLastStoreHas(@ForAll long seed) {
        new Exchange(seed, 30, true).proveEqual();
    }

    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void asksForDigestsOnceWhereNothingChangesMeanwhile(@ForAll long seed) {
        Exchange exchange = new Exchange(seed, 0, false);
        exchange.proveEqual();
        long digests = exchange.asked.stream()
                .filter(question -> question instanceof Message.Fetch fetch
                        && fetch.buckets().isEmpty())
                .count();
        assertTrue(
                digests <= 2, () -> exchange.asked.toString()); // more than one only if cut digests are equal by chance
    }

    @Test
    void shouldTellFewCellsApartWhereOtherPartitionsAreRepairedToo() {
        Replica replica = TestReplicas.create(
                MAP, MapKind.VALUES, new ClientClock(() -> 1_000, () -> 0, "me"), TestTurns.create());
        Subscriptions subscriptions = new Subscriptions(new Receding(() -> 0));
        subscriptions.add(replica);
        subscriptions.goLive();
        subscriptions.on(new Message.Store(0, 100, 1));
        subscriptions.takeQuestions();
        for (int partition = 0; partition < 3; partition++) {
            for (String key : KEYS.subList(0, 16)) {
                replica.slice(partition).merge(key, FieldsCell.delete(Stamp.of(1, 0, "w")));
            }
            subscriptions.on(new NodeSlice(MAP, partition).digest(0, Prefixes.WIDTH_MAX));
        }
        assertEquals(
                List.of(false, false, true),
                subscriptions.takeQuestions().stream()
                        .map(question -> ((Message.Fetch) question).width().isPresent())
                        .toList());
    }

    /** A client that has asked a node for what that has. */
    private static final class Repairing {
        final NodeSlice node = new NodeSlice(MAP, PARTITION);
        final ClientClock clock = new ClientClock(() -> 1_000, () -> 0, "me");
        final Replica replica = TestReplicas.create(MAP, MapKind.VALUES, clock, TestTurns.create());
        final Subscriptions subscriptions = new Subscriptions(new Receding(() -> 0));
        /** Of the cells that the answers have brought. */
        final List<String> fetched = new ArrayList<>();

        /** It has nothing. */
        Repairing(Cell cell) {
            this(List.of(), node -> node.write("k0", cell));
        }

        /** Both had the same objects under some keys, before it missed something. */
        Repairing(List<String> keys, Consumer<NodeSlice> missed) {
            for (String key : keys) {
                node.write(key, object(1));
                replica.slice(PARTITION).merge(key, object(1));
            }
            subscriptions.add(replica);
            subscriptions.goLive();
            subscriptions.on(new Message.Store(0, 100, 1));
            replica.slice(PARTITION).reach(new Position(100, 1, 0));
            missed.accept(node);
            subscriptions.on(node.digest(0, Prefixes.WIDTH_MAX));
        }

        void end() {
            end(question -> {});
        }

        void end(Consumer<Message> beforeAnswer) {
            Deque<Message> questions = new ArrayDeque<>(subscriptions.takeQuestions());
            while (!questions.isEmpty()) {
                beforeAnswer.accept(questions.peek());
                Message answer = node.answer(questions.remove(), 1_000);
                entries(answer).forEach(entry -> fetched.add(entry.key()));
                subscriptions.on(answer);
                questions.addAll(subscriptions.takeQuestions());
            }
            assertTrue(replica.slice(PARTITION).isCaughtUp());
        }

        private static List<Entry> entries(Message answer) {
            return switch (answer) {
                case Message.Buckets buckets -> buckets.entries();
                case Message.Cells cells -> cells.entries();
                default -> List.of();
            };
        }
    }

    private static Cell object(long ms) {
        return FieldsCell.set(Stamp.of(ms, 0, "w"), Life.FOREVER, new String[] {"f"}, new byte[] {1});
    }

    /** The client never learns of the removal, as the node has forgotten it when it answers. */
    @Test
    void shouldNotKeepALiveChangeThatAForgottenRemovalHasOverruled() {
        Repairing it = new Repairing(FieldsCell.delete(Stamp.of(12, 0, "w")));
        String[] names = {"f"};
        Cell ofASibling = FieldsCell.set(Stamp.of(4, 0, "w"), Life.FOREVER, names, new byte[] {1})
                .merge(FieldsCell.update(Stamp.of(13, 0, "w"), names, new byte[] {2}));
        it.subscriptions.on(it.node.write("k0", ofASibling));
        it.subscriptions.on(it.node.advanceFrontier(14));
        it.end();
        assertEquals(Optional.empty(), it.replica.cell("k0"));
    }

    @Test
    void shouldNotKeepSuchAChangeWhenOnlyADigestTellsOfTheFrontier() {
        Cell removal = FieldsCell.delete(Stamp.of(12, 0, "w"));
        Repairing it = new Repairing(KEYS.subList(1, 100), node -> node.write("k0", removal));
        Cell ofASibling = object(4).merge(FieldsCell.update(Stamp.of(13, 0, "w"), new String[] {"f"}, new byte[] {2}));
        it.subscriptions.on(it.node.write("k0", ofASibling));
        it.node.advanceFrontier(14);
        it.end();
        assertEquals(Optional.empty(), it.replica.cell("k0"));
    }

    /** The second round, by whole buckets, would put right whatever the first one gets wrong: only what is fetched shows it. */
    @Test
    void shouldFetchOnlyTheCellsThatDifferWhenBucketsAreLarge() {
        String changed = KEYS.get(1);
        String forgotten = KEYS.get(2);
        Repairing it = new Repairing(KEYS.subList(0, 1_000), node -> {
            node.write(changed, object(2));
            node.cells.remove(forgotten);
        });
        it.end();
        assertEquals(List.of(changed), it.fetched);
        assertEquals(Optional.of(object(2)), it.replica.cell(changed));
        assertEquals(Optional.empty(), it.replica.cell(forgotten));
    }

    @Test
    void shouldGoOnShowingAnEntryThatChangesAgainBeforeItIsPicked() {
        String busy = KEYS.get(1);
        String forgotten = KEYS.get(2);
        Repairing it = new Repairing(KEYS.subList(0, 1_000), node -> {
            node.write(busy, object(2));
            node.cells.remove(forgotten);
        });
        it.end(question -> {
            assertTrue(it.replica.cell(busy).isPresent());
            if (question instanceof Message.Pick) {
                it.node.write(busy, object(3)); // that change waits behind the answers
            }
        });
        assertEquals(Optional.of(object(3)), it.replica.cell(busy));
        assertEquals(Optional.empty(), it.replica.cell(forgotten));
    }

    /** Else a write would lose against what the application has read before it. */
    @Test
    void shouldStampLaterThanWhatARepairHasBroughtFromAClockThatIsAhead() {
        Repairing it = new Repairing(object(30_000));
        it.end();
        assertTrue(it.clock.next().compareTo(Stamp.of(30_000, 0, "w")) > 0);
    }

    @Test
    void shouldGoOnShowingAnOwnWriteThatAnotherReplicaHasAcknowledged() {
        Repairing it = new Repairing(FieldsCell.delete(Stamp.of(12, 0, "w")));
        Cell own = FieldsCell.set(Stamp.of(900, 0, "me"), Life.FOREVER, new String[] {"f"}, new byte[] {1});
        it.replica.confirm("k0", () -> own);
        it.subscriptions.on(it.node.advanceFrontier(1));
        it.end();
        assertEquals(Optional.of(own), it.replica.cell("k0"));
    }

    /** What came from a node, and to which question it is the answer. */
    private record Answer(Optional<Message> question, Message message) {}

    private static final class Exchange {
        final Random random;
        final Replica replica;
        final Subscriptions subscriptions;
        final List<Message> asked = new ArrayList<>();
        private final boolean moves;
        private final List<String> keys;
        private final Deque<Message> questions = new ArrayDeque<>();
        private final Deque<Answer> answers = new ArrayDeque<>();
        private final Deque<Message> changes = new ArrayDeque<>();
        private NodeSlice node = new NodeSlice(MAP, PARTITION);
        private int stamps;
        private int live;

        Exchange(long seed, int live, boolean moves) {
            this.random = new Random(seed);
            this.live = live;
            this.moves = moves;
            this.keys = KEYS.subList(0, SIZES.get(random.nextInt(SIZES.size())));
            ClientClock clock = new ClientClock(() -> 1_000, () -> 0, "me");
            replica = TestReplicas.create(MAP, MapKind.VALUES, clock, TestTurns.create());
            subscriptions = new Subscriptions(new Receding(() -> 0));
            subscriptions.add(replica);
            fill();
            subscriptions.goLive();
            open(0);
            while (step()) {
                questions.addAll(subscriptions.takeQuestions());
            }
            subscriptions.on(node.advanceFrontier(node.frontierMs));
        }

        private void fill() {
            int differing = random.nextInt(60);
            for (String key : keys) {
                Cell cell = delta(1);
                int fate = random.nextInt(100);
                if (fate >= differing / 3) {
                    replica.slice(PARTITION).merge(key, cell);
                }
                if (fate < differing / 3 || fate >= 2 * differing / 3) {
                    node.write(key, fate < differing ? cell.merge(delta(2)) : cell);
                }
            }
        }

        private void open(int ref) {
            node.ref = ref;
            subscriptions.on(new Message.Store(ref, 100 + ref, 1));
            subscriptions.on(node.digest(0, Prefixes.WIDTH_MAX));
            subscriptions.on(new Message.Synced(0));
            questions.addAll(subscriptions.takeQuestions());
        }

        private boolean step() {
            List<Runnable> possible = new ArrayList<>();
            if (live > 0) {
                possible.add(this::change);
            }
            if (!answers.isEmpty()) {
                possible.add(() -> subscriptions.on(answers.remove().message()));
            }
            if (!changes.isEmpty()) {
                possible.add(() -> subscriptions.on(changes.remove()));
            }
            if (!questions.isEmpty()) {
                possible.add(this::answer);
            }
            if (!possible.isEmpty()) {
                possible.get(random.nextInt(possible.size())).run();
            }
            return !possible.isEmpty();
        }

        private void answer() {
            Message question = questions.remove();
            asked.add(question);
            int most = List.of(1, 5, 1_000).get(random.nextInt(3));
            answers.add(new Answer(Optional.of(question), node.answer(question, most)));
        }

        private void change() {
            live--;
            int kind = random.nextInt(20);
            if (kind >= 16 && moves) {
                move();
            } else if (kind < 4) {
                // The client reads too slowly: what is on its way is let go, and forgotten before it is read again.
                changes.clear();
                answers.add(new Answer(Optional.empty(), node.digest(0, Prefixes.WIDTH_MAX)));
            } else if (kind < 8) {
                changes.add(node.advanceFrontier(node.frontierMs + random.nextInt(2)));
            } else {
                String key = KEYS.get(random.nextInt(Math.max(1, keys.size())));
                changes.add(node.write(key, delta(100 + random.nextInt(9))));
            }
        }

        /** Another store serves the partition, which lacks some and has others. What was asked is answered by it. */
        private void move() {
            NodeSlice other = new NodeSlice(MAP, PARTITION);
            Map.copyOf(node.cells).forEach((key, cell) -> {
                if (random.nextInt(10) > 0) {
                    other.write(key, random.nextInt(10) > 0 ? cell : cell.merge(delta(90)));
                }
            });
            other.advanceFrontier(node.frontierMs);
            answers.forEach(answer -> answer.question().ifPresent(questions::addFirst));
            answers.clear();
            changes.clear();
            int ref = node.ref + 1;
            node = other;
            open(ref);
        }

        /** Some delta, never the same twice. */
        private Cell delta(long ms) {
            Stamp stamp = Stamp.of(ms, stamps++ & Stamp.COUNTER_MAX, "w");
            String[] names = {"f" + random.nextInt(3)};
            byte[] values = {(byte) random.nextInt(24)};
            return switch (random.nextInt(6)) {
                case 0 -> FieldsCell.delete(stamp);
                case 1, 2 -> FieldsCell.update(stamp, names, values);
                default -> FieldsCell.set(stamp, Life.FOREVER, names, values);
            };
        }

        void proveEqual() {
            assertEquals(node.root(), replica.slice(PARTITION).root());
            Position reached = new Position(100 + node.ref, 1, node.seq);
            assertEquals(Optional.of(reached), replica.slice(PARTITION).position());
            assertTrue(replica.isComplete());
        }
    }
}

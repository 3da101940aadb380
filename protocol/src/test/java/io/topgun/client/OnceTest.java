package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.repair.Slice;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * Whatever happens between a client and its server, what is added to a counter or a set is there once, and what is refused is not. The
 * server is under the test's hand: what it has taken into memory only goes when it is killed.
 */
class OnceTest {
    private static final long HOUR_MS = 3_600_000;
    private static final String KEY = "k";
    private static final long[] CLOCKS_MS = {-HOUR_MS, 0, 50_000, 90_000, HOUR_MS, 30 * HOUR_MS};
    private static final long[] SERVER_CLOCKS_MS = {-90_000, -1_000, 0};
    private static final long[] WAITS_MS = {1, 500, 40_000, HOUR_MS, 10 * HOUR_MS};

    /** Thousands of refusals are told there. */
    private static final Logger LOG = Logger.getLogger(OpenMap.class.getName());

    static {
        LOG.setLevel(java.util.logging.Level.OFF);
    }

    /** What an application did to a set. */
    private record Edit(byte value, boolean isAdd, CompletableFuture<Level> result) {}

    private static final class Bench {
        private final Random random;
        private long nowMs = 1_800_000_000_000L;
        private long aheadMs;
        private long serverAheadMs;
        private boolean live;

        private final ClientClock clock = new ClientClock(() -> nowMs + aheadMs, () -> 0, "me");
        private final Turns turns = TestTurns.create();
        private final Replica counters = TestReplicas.create("counters", MapKind.COUNTERS, clock, turns);
        private final Replica sets = TestReplicas.create("sets", MapKind.SETS, clock, turns);
        private final Sender sender;
        private final Map<CompletableFuture<Level>, Long> counted = new HashMap<>();
        private final List<Edit> edits = new ArrayList<>();

        /** What was sent and not answered, by frames. */
        private final Deque<List<Op>> frames = new ArrayDeque<>();

        private final Map<String, Cell> memory = new HashMap<>();
        private final Map<String, Cell> disk = new HashMap<>();
        private final Set<Long> acknowledged = new HashSet<>();

        Bench(long seed) {
            random = new Random(seed);
            sender = new Sender(clock, Optional.of(Level.PERSISTED), turns, random);
        }

        private long pick(long[] some) {
            return some[random.nextInt(some.length)];
        }

        void act() {
            switch (random.nextInt(22)) {
                case 0, 1, 2, 3 -> count(1 + random.nextInt(3));
                case 4 -> count(-1 - random.nextInt(3));
                case 5, 6 -> edit(true);
                case 7, 8 -> edit(false);
                case 9, 10, 11, 12, 13 -> answer(true);
                case 14 -> breakOff();
                case 15 -> {
                    breakOff();
                    memory.clear();
                    memory.putAll(disk);
                }
                case 16, 17, 18 -> connect();
                case 19 -> aheadMs = pick(CLOCKS_MS);
                case 20 -> serverAheadMs = pick(SERVER_CLOCKS_MS);
                default -> passTime(pick(WAITS_MS));
            }
            flush();
        }

        void count(long by) {
            counted.put(sender.count(counters, KEY, Count.of(by)), by);
        }

        private void edit(boolean isAdd) {
            byte[] value = {(byte) random.nextInt(3)};
            CompletableFuture<Level> result =
                    isAdd ? sender.submit(sets, KEY, stamp -> OrCell.add(stamp, value)) : remove(value);
            edits.add(new Edit(value[0], isAdd, result));
        }

        private CompletableFuture<Level> remove(byte[] value) {
            return LiveOrMap.seen(sets, KEY, own -> Arrays.equals(own, value))
                    .map(seen -> sender.remove(sets, KEY, seen).orElseThrow())
                    .orElseGet(() -> sender.afterRemovals(sets, KEY));
        }

        private void flush() {
            for (Optional<Message> frame = sender.nextFrame(); frame.isPresent(); frame = sender.nextFrame()) {
                frames.add(((Message.Ops) frame.get()).ops());
            }
        }

        private void passTime(long ms) {
            nowMs += ms;
            sender.wake(nowMs);
        }

        private void connect() {
            if (!live) {
                live = true;
                clock.correct(nowMs + serverAheadMs, 0);
                List.of(counters, sets).forEach(this::repair);
                sender.goLive(new Message.Welcome(
                        3,
                        nowMs + serverAheadMs,
                        "n",
                        Partitions.COUNT,
                        Level.PERSISTED,
                        Level.PERSISTED,
                        Limits.defaults()));
            }
        }

        private void repair(Replica replica) {
            Slice slice = replica.slice(Partitions.of(KEY));
            Cell there = memory.get(replica.name());
            if (there == null) {
                slice.remove(KEY);
            } else {
                slice.put(KEY, there);
            }
        }

        /** The server may have taken what was on its way. */
        private void breakOff() {
            if (live && !frames.isEmpty() && random.nextBoolean()) {
                frames.getFirst().forEach(op -> decide(op, false));
            }
            frames.clear();
            live = false;
            sender.goOffline();
        }

        private void answer(boolean isMoody) {
            if (frames.isEmpty()) {
                return;
            }
            List<Op> frame = frames.remove();
            List<Rejection> rejections = new ArrayList<>();
            List<Op> taken = new ArrayList<>();
            for (Op op : frame) {
                decide(op, isMoody)
                        .ifPresentOrElse(
                                code -> rejections.add(new Rejection(op.id(), code, "why")), () -> taken.add(op));
            }
            Level level = isMoody && random.nextInt(4) == 0 ? Level.APPLIED : Level.PERSISTED;
            if (level == Level.PERSISTED) {
                disk.putAll(memory);
            }
            taken.forEach(op -> acknowledged.add(op.id()));
            List<Run> runs = Run.of(taken.stream().mapToLong(Op::id).toArray());
            sender.onAck(new Message.Ack(level, runs, rejections, nowMs + serverAheadMs), nowMs);
        }

        /** Takes an operation, or says why not. What it has is never refused, nor what it had, nor a removal. */
        private Optional<ErrorCode> decide(Op op, boolean isMoody) {
            Cell before = memory.get(op.map());
            if (before != null && Cells.contains(before, op.delta())) {
                return Optional.empty();
            }
            if (op.delta().newestMs()
                    > nowMs + serverAheadMs + Limits.defaults().clockAheadMsMax()) {
                return Optional.of(ErrorCode.FUTURE_STAMP);
            }
            int mood = isMoody ? random.nextInt(8) : 7;
            if (mood == 0 && !acknowledged.contains(op.id()) && op.delta().isVisible(nowMs)) {
                return Optional.of(ErrorCode.STALE);
            }
            if (mood == 1) {
                return Optional.of(ErrorCode.OVERLOADED);
            }
            memory.merge(op.map(), op.delta(), Kinds::merge);
            return mood == 2 ? Optional.of(ErrorCode.NOT_PERSISTED) : Optional.empty();
        }

        /** Until everything is decided, by a server that takes all. */
        void settle() {
            aheadMs = 0;
            serverAheadMs = 0;
            connect();
            for (int round = 0; !isSettled(); round++) {
                assertTrue(round < 500, "something is never decided");
                flush();
                answer(false);
                passTime(40_000);
            }
            frames.clear();
            passTime(HOUR_MS);
            assertEquals(Optional.empty(), sender.nextFrame(), "all is decided, and something is sent again");
        }

        private boolean isSettled() {
            return counted.keySet().stream().allMatch(CompletableFuture::isDone)
                    && edits.stream().allMatch(edit -> edit.result.isDone());
        }

        long sum() {
            return counted.entrySet().stream()
                    .filter(add -> !add.getKey().isCompletedExceptionally())
                    .mapToLong(Map.Entry::getValue)
                    .sum();
        }

        Set<Byte> values() {
            Set<Byte> values = new TreeSet<>();
            for (Edit edit : edits) {
                if (edit.isAdd && !edit.result.isCompletedExceptionally()) {
                    values.add(edit.value);
                } else if (!edit.isAdd && !edit.result.isCompletedExceptionally()) {
                    values.remove(edit.value);
                }
            }
            return values;
        }
    }

    private static long sumOf(Optional<Cell> cell) {
        return cell.map(counter -> ((CounterCell) counter).value()).orElse(0L);
    }

    private static Set<Byte> valuesOf(Optional<Cell> cell) {
        Set<Byte> values = new TreeSet<>();
        cell.ifPresent(set -> ((OrCell) set).values().forEach(value -> values.add(value[0])));
        return values;
    }

    @Property(tries = 3_000, shrinking = ShrinkingMode.OFF)
    void whatIsAddedIsThereOnceAndWhatIsRefusedIsNot(@ForAll long seed) {
        Bench bench = new Bench(seed);
        for (int step = 0; step < 60; step++) {
            bench.act();
        }
        bench.settle();
        assertEquals(bench.sum(), sumOf(Optional.ofNullable(bench.memory.get("counters"))), "seed " + seed);
        assertEquals(bench.sum(), sumOf(bench.counters.cell(KEY)), "seen, seed " + seed);
        assertEquals(bench.values(), valuesOf(Optional.ofNullable(bench.memory.get("sets"))), "seed " + seed);
        assertEquals(bench.values(), valuesOf(bench.sets.cell(KEY)), "seen, seed " + seed);
    }
}

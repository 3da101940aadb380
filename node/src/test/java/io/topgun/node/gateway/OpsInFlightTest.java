package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.hub.Source;
import io.topgun.node.hub.Subscriber;
import io.topgun.node.partition.Allowed;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.SharedChunk;
import io.topgun.node.partition.Verdict;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Position;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OpsInFlightTest {
    private final Map<Integer, Apply> submitted = new HashMap<>();
    private final List<OpsInFlight.Frame> done = new ArrayList<>();

    private Optional<String> fault = Optional.empty();

    private final AtomicLong bytesInFlight = new AtomicLong();

    private final Grid grid = new Grid() {
        @Override
        public AtomicLong bytesInFlight() {
            return bytesInFlight;
        }

        @Override
        public Optional<String> fault() {
            return fault;
        }

        @Override
        public void submit(int partition, Apply apply) {
            submitted.put(partition, apply);
        }

        @Override
        public void ask(Source source, int partition, PartitionReplica.Command question) {
            throw new AssertionError("operations ask nothing");
        }

        @Override
        public long delayMs(Source source) {
            return 0;
        }

        @Override
        public boolean goesOnFrom(Source source, int partition, Position earlier) {
            throw new AssertionError("operations look at no log");
        }

        @Override
        public boolean endsWith(Source source, int partition, long seq) {
            throw new AssertionError("operations look at no log");
        }

        @Override
        public Optional<SharedChunk> recent(Source source, int partition, Set<String> maps, Cursor from) {
            throw new AssertionError("operations read nothing");
        }

        @Override
        public List<ReadReply> known(Source source, int partition, Set<String> maps, Cursor from) {
            throw new AssertionError("operations read nothing");
        }

        @Override
        public void interest(Subscriber subscriber, long tag, Set<String> maps) {}

        @Override
        public void noInterest(Subscriber subscriber, OptionalLong tag, Set<String> maps) {}
    };

    private final OpsInFlight inFlight = new OpsInFlight(grid, done::add);

    private static Op op(long id, long ms) {
        return new Op(id, "m", "k" + id, ValueCell.set(Stamp.of(ms, 0, "w"), new byte[] {1}, Life.FOREVER));
    }

    private static Message.Ops frame(List<Op> ops, Rejection... rejections) {
        return new Message.Ops(Level.PERSISTED, ops, List.of(rejections));
    }

    private static Message.Ops frame(long firstId, int count) {
        return frame(LongStream.range(firstId, firstId + count)
                .mapToObj(id -> op(id, 1))
                .toList());
    }

    private Message.Ack ack() {
        return inFlight.done(done.removeFirst(), 99);
    }

    private Message.Ack ackAtOnce(Message.Ops frame) {
        OpsInFlight.Frame refused = inFlight.submit(frame, Allowed.ALL, 10).orElseThrow();
        assertEquals(List.of(), done);
        return inFlight.done(refused, 99);
    }

    @Test
    void shouldGiveEachOperationToThePartitionOfItsKeyInOrder() {
        inFlight.submit(frame(0, 1000), Allowed.ALL, 10);
        int count = 0;
        for (Map.Entry<Integer, Apply> entry : submitted.entrySet()) {
            long before = -1;
            for (Op op : entry.getValue().ops()) {
                assertEquals(entry.getKey(), Partitions.of(op.key()));
                assertTrue(op.id() > before);
                before = op.id();
                count++;
            }
        }
        assertEquals(1000, count);
    }

    @Test
    void shouldAcknowledgeOnceWhenEveryPartitionIsDone() {
        inFlight.submit(frame(5, 100), Allowed.ALL, 10);
        assertTrue(inFlight.isFull(100));
        assertFalse(inFlight.isFull(101));
        assertTrue(bytesInFlight.get() > 0);
        List<Apply> all = List.copyOf(submitted.values());
        all.subList(1, all.size()).forEach(apply -> apply.complete(Verdict.TAKEN, Level.PERSISTED));
        assertEquals(List.of(), done);
        all.getFirst().complete(Verdict.TAKEN, Level.PERSISTED);
        assertEquals(new Message.Ack(Level.PERSISTED, List.of(new Run(5, 100)), List.of(), 99), ack());
        assertFalse(inFlight.isFull(1));
        assertEquals(0, bytesInFlight.get());
    }

    @Test
    void shouldBeFullOfFewLargeOperationsUntilTheyAreDone() {
        ValueCell large = ValueCell.set(Stamp.of(1, 0, "w"), new byte[1 << 20], Life.FOREVER);
        for (int id = 0; id < 16; id++) {
            assertFalse(inFlight.isFull(1_000));
            inFlight.submit(frame(List.of(new Op(id, "m", "k", large))), Allowed.ALL, 10);
        }
        assertTrue(inFlight.isFull(1_000));
        submitted.values().forEach(last -> last.complete(Verdict.TAKEN, Level.PERSISTED));
        ack();
        assertFalse(inFlight.isFull(1_000));
    }

    @Test
    void shouldKeepNoCellOfAFrameThatWaitsToBeAcknowledged() {
        inFlight.submit(frame(5, 1), Allowed.ALL, 10);
        WeakReference<Op> op =
                new WeakReference<>(submitted.values().iterator().next().ops().getFirst());
        submitted.values().forEach(apply -> apply.complete(Verdict.TAKEN, Level.PERSISTED));
        submitted.clear();
        System.gc();
        assertTrue(op.refersTo(null));
        assertEquals(List.of(new Run(5, 1)), ack().runs());
    }

    @Test
    void shouldNameWhatHasTheLevelAskedForWhereAnotherPartitionHasNot() {
        inFlight.submit(frame(1, 4), Allowed.ALL, 10);
        Apply below = Objects.requireNonNull(submitted.remove(Partitions.of("k2")));
        Objects.requireNonNull(submitted.remove(Partitions.of("k4"))).refuse(ErrorCode.OVERLOADED, "busy");
        submitted.values().forEach(apply -> apply.complete(Verdict.TAKEN, Level.PERSISTED));
        below.complete(Verdict.TAKEN, Level.APPLIED);
        Message.Ack ack = ack();
        assertEquals(Level.APPLIED, ack.level());
        assertEquals(List.of(new Run(1, 3)), ack.runs());
        assertEquals(List.of(new Run(1, 1), new Run(3, 1)), ack.reached());
    }

    @Test
    void shouldNameWhatIsOverruledInAllPartitionsAmongTheAccepted() {
        inFlight.submit(frame(List.of(op(9, 1), op(1, 1), op(2, 1), op(5, 1))), Allowed.ALL, 10);
        for (Apply apply : submitted.values()) {
            List<Long> overruled =
                    apply.ops().stream().map(Op::id).filter(id -> id != 5).toList();
            apply.complete(new Verdict(List.of(), overruled), Level.PERSISTED);
        }
        Message.Ack ack = ack();
        assertEquals(List.of(new Run(9, 1), new Run(1, 2), new Run(5, 1)), ack.runs());
        assertEquals(List.of(new Run(1, 2), new Run(9, 1)), ack.overruled());
    }

    @Test
    void shouldTellRefusedOperationsApartFromAccepted() {
        Rejection undecodable = new Rejection(4, ErrorCode.INVALID_VALUE, "");
        inFlight.submit(frame(List.of(op(1, 1), op(2, 1), op(5, 1)), undecodable), Allowed.ALL, 10);
        Rejection stale = new Rejection(2, ErrorCode.STALE, "");
        submitted
                .values()
                .forEach(apply -> apply.complete(
                        apply.ops().stream().anyMatch(op -> op.id() == 2)
                                ? Verdict.refusing(List.of(stale))
                                : Verdict.TAKEN,
                        Level.PERSISTED));
        Message.Ack ack = ack();
        assertEquals(List.of(new Run(1, 1), new Run(5, 1)), ack.runs());
        assertEquals(
                Map.of(2L, ErrorCode.STALE, 4L, ErrorCode.INVALID_VALUE),
                ack.rejections().stream().collect(java.util.stream.Collectors.toMap(Rejection::opId, Rejection::code)));
    }

    @Test
    void shouldAnswerAtOnceWhenNothingIsLeftToDo() {
        assertEquals(new Message.Ack(Level.PERSISTED, List.of(), List.of(), 99), ackAtOnce(frame(List.of())));
        assertFalse(inFlight.isFull(1));
        assertEquals(0, bytesInFlight.get());
        assertEquals(Map.of(), submitted);
    }

    /** Whether it has what comes from the future already, only the partition knows. */
    @Test
    void shouldLeaveStampsToThePartition() {
        inFlight.submit(frame(List.of(op(1, 11))), Allowed.ALL, 10);
        Apply apply = submitted.values().iterator().next();
        assertEquals(List.of(op(1, 11)), apply.ops());
        assertEquals(10, apply.stampMsMax());
    }

    @Test
    void shouldRefuseAllWhileTheNodeTakesNoOperations() {
        fault = Optional.of("the clock is out of bounds");
        Rejection wrong = new Rejection(9, ErrorCode.INVALID_KEY, "");
        Message.Ack ack = ackAtOnce(frame(List.of(op(1, 1), op(2, 1_000)), wrong));
        assertEquals(
                List.of(
                        wrong,
                        new Rejection(1, ErrorCode.NOT_PERSISTED, "the clock is out of bounds"),
                        new Rejection(2, ErrorCode.NOT_PERSISTED, "the clock is out of bounds")),
                ack.rejections());
        assertEquals(Map.of(), submitted);
        assertFalse(inFlight.isFull(1));
        assertEquals(0, bytesInFlight.get());
    }
}

package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Run;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What becomes of writes that wait: above all when the server is another one, or can do more than it could. */
class WaitingWritesTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    private final ClientClock clock = new ClientClock(() -> NOW_MS, () -> 0, "me");
    private final Turns turns = TestTurns.create();
    private final Replica replica = TestReplicas.create("m", MapKind.VALUES, clock, turns);
    private final Sender sender = new Sender(clock, Optional.of(Level.REPLICATED), turns, new Random(1));

    private CompletableFuture<Level> set(String key, int bytes) {
        return sender.submit(replica, key, stamp -> ValueCell.set(stamp, new byte[bytes], Life.FOREVER));
    }

    private Op send(String key) {
        var unused = set(key, 1);
        return nextOps().getFirst();
    }

    private void goLive(Level highest, Limits limits) {
        sender.goLive(new Message.Welcome(3, NOW_MS, "n", 271, Level.APPLIED, highest, limits));
    }

    private List<Op> nextOps() {
        return sender.nextFrame().map(frame -> ((Message.Ops) frame).ops()).orElse(List.of());
    }

    private void accept(Level level, Op op) {
        sender.onAck(new Message.Ack(level, List.of(new Run(op.id(), 1)), List.of(), NOW_MS), 0);
    }

    /** As when a second node has joined: else the first write would never be done. */
    @Test
    void shouldSendAgainWhatIsBelowTheLevelWantedWhenTheServerShowsThatItGetsThere() {
        goLive(Level.PERSISTED, Limits.defaults());
        Op below = send("below");
        accept(Level.PERSISTED, below);
        send("on its way");
        accept(Level.REPLICATED, send("there"));
        assertEquals(List.of(below), nextOps());
    }

    /** Sent again together, they would be told the level of a partition with one replica for as long as it has. */
    @Test
    void shouldConfirmWhatHasTheLevelWantedThoughItsFrameHasNot() {
        goLive(Level.REPLICATED, Limits.defaults());
        CompletableFuture<Level> below = set("below", 1);
        CompletableFuture<Level> there = set("there", 1);
        List<Op> ops = nextOps();
        List<Run> all = List.of(new Run(ops.getFirst().id(), 2));
        List<Run> reached = List.of(new Run(ops.getLast().id(), 1));
        sender.onAck(new Message.Ack(Level.PERSISTED, all, List.of(), NOW_MS, List.of(), reached), 0);
        assertEquals(Level.REPLICATED, there.getNow(Level.APPLIED));
        assertFalse(below.isDone());
        sender.hurry();
        assertEquals(List.of(ops.getFirst()), nextOps());
    }

    /** Else each connection would add a round of repeats to those that go on. */
    @Test
    void shouldSendAgainOnlyWhenTheLastWaitIsOver() {
        goLive(Level.REPLICATED, Limits.defaults());
        Op op = send("a");
        accept(Level.PERSISTED, op);
        sender.goOffline();
        goLive(Level.REPLICATED, Limits.defaults());
        assertEquals(List.of(op), nextOps());
        sender.onAck(new Message.Ack(Level.PERSISTED, List.of(new Run(op.id(), 1)), List.of(), NOW_MS), 1_500);
        sender.wake(2_000);
        assertEquals(List.of(), nextOps());
        sender.wake(5_500);
        assertEquals(List.of(op), nextOps());
    }

    /** A client that is being closed waits while there is more. */
    @Test
    void shouldHaveMoreToConfirmOfWhatIsTakenOnlyWhenTheServerCanDoBetter() {
        goLive(Level.PERSISTED, Limits.defaults());
        Op op = send("a");
        assertTrue(sender.hasMoreToConfirm());
        accept(Level.PERSISTED, op);
        assertFalse(sender.hasMoreToConfirm());
        sender.goOffline();
        goLive(Level.REPLICATED, Limits.defaults());
        accept(Level.PERSISTED, nextOps().getFirst());
        assertTrue(sender.hasMoreToConfirm());
    }

    @Test
    void shouldSendFirstToTheNextNodeWhatNoneHasTaken() {
        goLive(Level.PERSISTED, Limits.defaults());
        Op taken = send("taken");
        accept(Level.PERSISTED, taken);
        Op unanswered = send("unanswered");
        sender.goOffline();
        goLive(Level.PERSISTED, Limits.defaults());
        assertEquals(List.of(unanswered, taken), nextOps());
    }

    /** It would end every connection on which it is sent, and no write behind it would get through. */
    @Test
    void shouldRefuseWhatIsTooLargeForTheFramesOfTheServerThatIsReached() {
        int frameBytesMax = 16_384;
        CompletableFuture<Level> large = set("large", frameBytesMax);
        var unused = set("small", 1);
        goLive(Level.REPLICATED, new Limits(frameBytesMax, 10, 128, 128, 1_024, 10, 10, 10, 10, 10, 10, 60_000));
        assertTrue(large.isCompletedExceptionally());
        assertEquals(Optional.empty(), replica.visible("large"));
        assertEquals(List.of("small"), nextOps().stream().map(Op::key).toList());
    }

    @Test
    void shouldShowWhatIsAddedToACountThatWaits() {
        Replica counters = TestReplicas.create("c", MapKind.COUNTERS, clock, turns);
        var unused = sender.count(counters, "a", Count.of(2));
        unused = sender.count(counters, "a", Count.of(3));
        assertEquals(Count.of(5), Count.of((CounterCell) counters.visible("a").orElseThrow()));
    }
}

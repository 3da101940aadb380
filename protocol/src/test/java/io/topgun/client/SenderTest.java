package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SenderTest {
    private static final long SERVER_MS = 1_700_000_000_000L;
    private static final long DAY_MS = 86_400_000;

    private long wallMs = SERVER_MS;
    private final ClientClock clock = new ClientClock(() -> wallMs, () -> 0, "me");
    private final Turns turns = TestTurns.create();
    private final Replica replica = TestReplicas.create("m", MapKind.VALUES, clock, turns);
    private final Sender sender = new Sender(clock, Optional.of(Level.PERSISTED), turns, new Random(1));
    private final EntryCodec<Object> codec =
            new EntryCodec<>(ClientSettings.of("http://a").mapper(), Object.class);

    private CompletableFuture<Level> set(String key, Object value) {
        return sender.submit(
                replica, key, codec.set(value, stamp -> Life.FOREVER, replica.cell(key), Limits.defaults()));
    }

    private void write(String key, Object value) {
        var unused = set(key, value);
    }

    private Optional<Object> get(String key) {
        return replica.visible(key).flatMap(codec::read);
    }

    private void goLive(Level highest) {
        clock.correct(SERVER_MS, 0);
        sender.goLive(new Message.Welcome(3, SERVER_MS, "n", 271, Level.APPLIED, highest, Limits.defaults()));
    }

    private void goLive(long serverMs, Limits limits) {
        sender.goLive(new Message.Welcome(3, serverMs, "n", 271, Level.APPLIED, Level.PERSISTED, limits));
    }

    private List<Op> nextOps() {
        return sender.nextFrame().map(frame -> ((Message.Ops) frame).ops()).orElse(List.of());
    }

    private void accept(Level level, List<Op> ops, long nowMs) {
        List<Run> runs = Run.of(ops.stream().mapToLong(Op::id).toArray());
        sender.onAck(new Message.Ack(level, runs, List.of(), SERVER_MS), nowMs);
    }

    private void reject(ErrorCode code, List<Op> ops) {
        List<Rejection> rejections =
                ops.stream().map(op -> new Rejection(op.id(), code, "why")).toList();
        sender.onAck(new Message.Ack(Level.PERSISTED, List.of(), rejections, SERVER_MS), 0);
    }

    private static void assertNearServer(List<Op> ops) {
        for (Op op : ops) {
            long ms = ((ValueCell) op.delta()).stamp().ms();
            assertTrue(Math.abs(ms - SERVER_MS) < 1_000, () -> "stamped " + ms);
        }
    }

    @Test
    void shouldShowAWriteAtOnceAndBeDoneWhenTheServerHasIt() {
        CompletableFuture<Level> write = set("a", 1);
        assertEquals(Optional.of(1), get("a"));
        assertEquals(List.of(), nextOps()); // no connection
        goLive(Level.PERSISTED);
        List<Op> ops = nextOps();
        assertEquals(1, ops.size());
        assertFalse(write.isDone());
        accept(Level.PERSISTED, ops, 0);
        assertEquals(Level.PERSISTED, write.join());
        assertEquals(Optional.of(1), get("a"));
    }

    @Test
    void shouldTakeBackWhatIsRefused() {
        goLive(Level.PERSISTED);
        write("a", 1);
        accept(Level.PERSISTED, nextOps(), 0);
        CompletableFuture<Level> write = set("a", 2);
        reject(ErrorCode.STALE, nextOps());
        assertEquals(Optional.of(1), get("a"));
        CompletionException refused = assertThrows(CompletionException.class, write::join);
        assertEquals(
                ErrorCode.STALE,
                assertInstanceOf(ProtocolException.class, refused.getCause()).code());
    }

    private CompletableFuture<Level> update(Replica by, String key) {
        return sender.submit(by, key, codec.update(Map.of("text", "later"), Limits.defaults()));
    }

    @Test
    void shouldSendAgainAnUpdateThatIsForbiddenAsItHasOvertakenItsObject() {
        goLive(Level.PERSISTED);
        write("a", Map.of("owner", "ada"));
        reject(ErrorCode.OVERLOADED, nextOps());
        Replica part = replica.map().open("m?{\"owner\":\"ada\"}", clock, turns);
        CompletableFuture<Level> update = update(part, "a");
        List<Op> early = nextOps();
        sender.wake(DAY_MS);
        accept(Level.PERSISTED, nextOps(), 0);
        reject(ErrorCode.FORBIDDEN, early);
        assertFalse(update.isDone());
        sender.wake(DAY_MS);
        reject(ErrorCode.FORBIDDEN, nextOps());
        assertTrue(update.isCompletedExceptionally());
    }

    @Test
    void shouldSendAgainATouchThatHasOvertakenItsObject() {
        goLive(Level.PERSISTED);
        var unused = sender.submit(
                replica, "a", at -> FieldsCell.set(at, Life.of(0, DAY_MS, at.ms()), new String[0], new byte[0]));
        reject(ErrorCode.OVERLOADED, nextOps());
        wallMs += 1_000;
        sender.touch(replica, "a");
        reject(ErrorCode.STALE, nextOps());
        sender.wake(DAY_MS);
        assertEquals(2, nextOps().size());
    }

    @Test
    void shouldShowNothingOfATouchWhoseObjectWasRefused() {
        goLive(Level.PERSISTED);
        var unused = sender.submit(
                replica,
                "a",
                at -> FieldsCell.set(at, Life.of(0, DAY_MS, at.ms()), new String[] {"f"}, new byte[] {1}));
        List<Op> object = nextOps();
        wallMs += 1_000;
        sender.touch(replica, "a");
        reject(ErrorCode.FORBIDDEN, object);
        assertEquals(Optional.empty(), replica.cell("a"));
    }

    @Test
    void shouldSendAgainInOrderWhatWasNotTaken() {
        goLive(Level.PERSISTED);
        IntStream.range(0, 20).forEach(i -> write("k" + i, i));
        List<Op> ops = nextOps();
        reject(ErrorCode.OVERLOADED, ops);
        sender.wake(DAY_MS);
        assertEquals(ops, nextOps());
        reject(ErrorCode.OVERLOADED, ops);
        sender.hurry();
        assertEquals(ops, nextOps(), "a client that is closed has no time for a back-off");
    }

    @Test
    void shouldSendAgainInOrderWhenTheConnectionWasLost() {
        goLive(Level.PERSISTED);
        write("a", 1);
        List<Op> lost = nextOps();
        write("b", 2);
        sender.goOffline();
        assertEquals(List.of(), nextOps());
        goLive(Level.PERSISTED);
        List<Op> again = nextOps();
        assertEquals(List.of("a", "b"), again.stream().map(Op::key).toList());
        assertEquals(lost.getFirst(), again.getFirst());
    }

    @Test
    void shouldSendAtOnceToTheNextNodeWhatOneHasPutOff() {
        goLive(Level.PERSISTED);
        write("a", 1);
        List<Op> ops = nextOps();
        reject(ErrorCode.NOT_PERSISTED, ops);
        sender.goOffline();
        goLive(Level.PERSISTED);
        assertEquals(ops, nextOps());
    }

    @Test
    void shouldStampAgainInOrderWhatAWrongClockMade() {
        wallMs = SERVER_MS + DAY_MS;
        write("a", 1);
        write("a", 2);
        goLive(Level.PERSISTED);
        write("a", 3);
        assertEquals(Optional.of(3), get("a"));
        List<Op> ops = nextOps();
        assertNearServer(ops);
        List<Stamp> stamps =
                ops.stream().map(op -> ((ValueCell) op.delta()).stamp()).toList();
        assertEquals(stamps.stream().sorted().distinct().toList(), stamps);
    }

    @Test
    void shouldMoveWhatAClockStampedThatWasBehindBeforeTheFirstContact() {
        wallMs = SERVER_MS - DAY_MS;
        var unused = sender.submit(
                replica, "a", stamp -> ValueCell.set(stamp, new byte[] {1}, Life.until(stamp.ms() + 60_000)));
        wallMs += 30_000;
        write("a", 2);
        long behindMs = clock.learn(SERVER_MS, 0);
        assertEquals(DAY_MS - 30_000, behindMs);
        sender.postdate(behindMs);
        goLive(SERVER_MS, Limits.defaults());
        write("a", 3);
        assertEquals(Optional.of(3), get("a"));
        List<ValueCell> cells =
                nextOps().stream().map(op -> (ValueCell) op.delta()).toList();
        assertEquals(
                List.of(SERVER_MS - 30_000, SERVER_MS),
                cells.stream().limit(2).map(cell -> cell.stamp().ms()).toList());
        assertEquals(SERVER_MS + 30_000, cells.getFirst().life().endMs());
        assertEquals(0, clock.learn(SERVER_MS + DAY_MS, 0), "it knew the time");
    }

    @Test
    void shouldLearnTheTimeWhenAStampIsFromTheFuture() {
        goLive(Level.PERSISTED);
        wallMs = SERVER_MS + DAY_MS; // somebody has set the clock
        CompletableFuture<Level> write = set("a", 1);
        reject(ErrorCode.FUTURE_STAMP, nextOps());
        assertEquals(List.of(), nextOps());
        sender.wake(1_000);
        List<Op> again = nextOps();
        assertNearServer(again);
        accept(Level.PERSISTED, again, 0);
        assertEquals(Level.PERSISTED, write.join());
    }

    @Test
    void shouldSendAgainLaterWhatTheServerDidNotTake() {
        goLive(Level.PERSISTED);
        write("a", 1);
        reject(ErrorCode.OVERLOADED, nextOps());
        assertEquals(List.of(), nextOps());
        sender.wake(250);
        assertEquals(1, nextOps().size());
    }

    @Test
    void shouldRepeatWhatIsBelowTheLevelWantedUntilItIsThere() {
        goLive(Level.PERSISTED);
        CompletableFuture<Level> write = set("a", 1);
        accept(Level.APPLIED, nextOps(), 0);
        sender.wake(999);
        assertEquals(List.of(), nextOps());
        sender.wake(2_000);
        accept(Level.REPLICATED, nextOps(), 0);
        assertEquals(Level.REPLICATED, write.join());
    }

    @Test
    void shouldAskNoServerAgainThatCannotReachTheLevelWanted() {
        goLive(Level.APPLIED);
        CompletableFuture<Level> write = set("a", 1);
        accept(Level.APPLIED, nextOps(), 0);
        accept(Level.PERSISTED, List.of(), 0); // as of a frame that was refused
        sender.wake(100_000);
        assertEquals(List.of(), nextOps());
        sender.goOffline();
        goLive(Level.PERSISTED);
        accept(Level.PERSISTED, nextOps(), 0);
        assertEquals(Level.PERSISTED, write.join());
    }

    @Test
    void shouldSendAnObjectAsValueWhereTheServerHasHadAValue() {
        goLive(Level.PERSISTED);
        Object object = Map.of("text", "x", "done", false);
        var unused = sender.submit(
                replica, "a", codec.set(object, at -> Life.of(0, DAY_MS, at.ms()), Optional.empty(), sender.limits()));
        write("a", Map.of("text", "later"));
        reject(ErrorCode.KIND_MISMATCH, nextOps().subList(0, 1));
        assertEquals(
                Optional.of(object),
                codec.read(
                        assertInstanceOf(ValueCell.class, nextOps().getFirst().delta())));
        assertEquals(Optional.of(Map.of("text", "later")), get("a"));
    }

    @Test
    void shouldTakeBackManyWritesOfOneKeyInLittleTime() {
        for (int i = 0; i < 60_000; i++) {
            write("a", i);
        }
        ProtocolException why = new ProtocolException(ErrorCode.NOT_PERSISTED, "closed");
        assertTimeout(Duration.ofSeconds(5), () -> sender.fail(why));
        assertEquals(Optional.empty(), get("a"));
    }

    @Test
    void shouldRefuseWhatIsMoreThanMayWait() {
        String large = "x".repeat(250_000);
        int count = 0;
        while (count < 1_000 && !isRefused(count, large)) {
            count++;
        }
        assertTrue(Math.abs(Outbox.BYTES_MAX / large.length() - count) <= 2, "refused the write " + count);
        assertEquals(Optional.empty(), get("k" + count));
    }

    private boolean isRefused(int count, String value) {
        try {
            write("k" + count, value);
            return false;
        } catch (ProtocolException e) {
            assertEquals(ErrorCode.OVERLOADED, e.code());
            return true;
        }
    }

    @Test
    void shouldKeepOneTouchOfAnEntryThatIsReadWhileThereIsNoConnection() {
        var unused = sender.submit(
                replica, "a", stamp -> ValueCell.set(stamp, new byte[] {1}, Life.of(0, DAY_MS, stamp.ms())));
        for (int times = 1; times <= 1_000; times++) {
            wallMs += 1_000;
            sender.touch(replica, "a");
        }
        assertEquals(
                SERVER_MS + 1_000_000,
                Cells.lifeOf(replica.cell("a").orElseThrow()).touchedMs());
        goLive(wallMs, Limits.defaults());
        assertEquals(2, nextOps().size());
    }

    @Test
    void shouldTouchNothingAgainThatItHasNoRightToWrite() {
        goLive(Level.PERSISTED);
        var unused = sender.submit(
                replica, "a", stamp -> ValueCell.set(stamp, new byte[] {1}, Life.of(0, DAY_MS, stamp.ms())));
        accept(Level.PERSISTED, nextOps(), wallMs);
        for (int times = 0; times < 3; times++) {
            wallMs += 1_000;
            sender.touch(replica, "a");
            List<Op> ops = nextOps();
            assertEquals(times == 0 ? 1 : 0, ops.size());
            reject(ErrorCode.FORBIDDEN, ops);
        }
    }

    @Test
    void shouldGoOnTouchingWhatItMayNotMakeAnythingOf() {
        goLive(Level.PERSISTED);
        var unused = sender.submit(
                replica, "a", stamp -> ValueCell.set(stamp, new byte[] {1}, Life.of(0, DAY_MS, stamp.ms())));
        accept(Level.PERSISTED, nextOps(), wallMs);
        write("a", "another's");
        reject(ErrorCode.FORBIDDEN, nextOps());
        wallMs += 1_000;
        sender.touch(replica, "a");
        assertEquals(1, nextOps().size());
    }

    @Test
    void shouldSendFramesThatTheServerTakes() {
        for (int i = 0; i < 100; i++) {
            write("k" + i, "x".repeat(1_000));
        }
        goLive(SERVER_MS, new Limits(32_768, 10_000, 128, 1_024, 16_384, 1_024, 1_024, 1_024, 32, 1, 1, 60_000));
        assertTrue(nextOps().size() < 33);
    }

    @Test
    void shouldNotRunAheadOfTimeWhenWritesAreConfirmedFasterThanItPasses() {
        goLive(Level.PERSISTED);
        for (int i = 0; i < 1_000; i++) {
            write("a", i);
            accept(Level.PERSISTED, nextOps(), 0);
        }
        assertEquals(SERVER_MS, clock.lastMs());
    }
}

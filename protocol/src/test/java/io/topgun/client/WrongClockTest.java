package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client writes, and touches, before it learns that its clock is wrong. */
class WrongClockTest {
    private static final long SERVER_MS = 1_700_000_000_000L;
    private static final long IDLE_MS = 60_000;
    private static final long HOUR_MS = 3_600_000;

    private long wallMs;
    private long elapsedMs;
    private final ClientClock clock = new ClientClock(() -> wallMs, () -> elapsedMs, "me");
    private final Turns turns = TestTurns.create();
    private final Replica replica = TestReplicas.create("m", MapKind.VALUES, clock, turns);
    private final Sender sender = new Sender(clock, Optional.empty(), turns, new Random(1));
    private final EntryCodec<Object> codec =
            new EntryCodec<>(ClientSettings.of("http://a").mapper(), Object.class);

    static Stream<Object> values() {
        return Stream.of("text", Map.of("name", "x"));
    }

    private void set(Object value) {
        set(replica, value);
    }

    private void set(Replica by, Object value) {
        var unused = sender.submit(
                by, "a", codec.set(value, at -> Life.of(0, IDLE_MS, at.ms()), Optional.empty(), Limits.defaults()));
    }

    /** Reads it for twice its idle time, until the clock shows a time. */
    private void setAndRead(Object value, long untilMs) {
        wallMs = untilMs - 2 * IDLE_MS;
        set(value);
        while (wallMs < untilMs) {
            wallMs += IDLE_MS / 2;
            sender.touch(replica, "a");
        }
    }

    private List<Cell> connect() {
        long behindMs = clock.learn(SERVER_MS, 0);
        if (behindMs > 0) {
            sender.postdate(behindMs);
        }
        sender.goLive(new Message.Welcome(3, SERVER_MS, "n", 271, Level.APPLIED, Level.APPLIED, Limits.defaults()));
        return nextOps().stream().map(Op::delta).toList();
    }

    private List<Op> nextOps() {
        return sender.nextFrame().map(frame -> ((Message.Ops) frame).ops()).orElse(List.of());
    }

    private void refuseAsFuture(List<Op> ops) {
        List<Rejection> rejections = ops.stream()
                .map(op -> new Rejection(op.id(), ErrorCode.FUTURE_STAMP, ""))
                .toList();
        sender.onAck(new Message.Ack(Level.APPLIED, List.of(), rejections, SERVER_MS), 0);
    }

    private void assertIsThere(Object value, List<Cell> sent) {
        Cell stored = sent.stream().reduce(Cell::merge).orElseThrow();
        assertEquals(Optional.of(value), codec.read(stored));
        assertEquals((double) IDLE_MS, (double) (Cells.lifeOf(stored).endMs() - SERVER_MS), 1.0);
        assertEquals(Optional.of(stored), replica.visible("a"));
    }

    /** That goes by HTTP, and may be answered before the greeting is. */
    @ParameterizedTest
    @ValueSource(longs = {30_000, HOUR_MS})
    void shouldMoveWhatWasWrittenBeforeAFetch(long behindMs) {
        wallMs = SERVER_MS - behindMs;
        set("before");
        clock.observe(Stamp.time(SERVER_MS - 5_000, 0));
        set("behind");

        List<Stamp> stamps = connect().stream().map(Cells::setAt).toList();

        assertEquals(
                List.of(SERVER_MS, SERVER_MS), stamps.stream().map(Stamp::ms).toList());
        assertTrue(stamps.getFirst().compareTo(stamps.getLast()) < 0);
        assertEquals(Optional.of("behind"), replica.visible("a").flatMap(codec::read));
    }

    @ParameterizedTest
    @MethodSource("values")
    void shouldKeepWhatItHoldsWhereTheClockWasAhead(Object value) {
        setAndRead(value, SERVER_MS + HOUR_MS);
        assertIsThere(value, connect());
    }

    @ParameterizedTest
    @MethodSource("values")
    void shouldNotBeIdleWhereTheClockWasBehind(Object value) {
        setAndRead(value, SERVER_MS - HOUR_MS);
        assertIsThere(value, connect());
    }

    @Test
    void shouldTouchWhatOthersHaveSetAtTheRightTimeWhereTheClockWasAhead() {
        Life life = Life.of(0, 2 * HOUR_MS, SERVER_MS - 1);
        replica.slice(Partitions.of("a")).merge("a", ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, life));
        for (wallMs = SERVER_MS + HOUR_MS; wallMs < SERVER_MS + HOUR_MS + 2; wallMs++) {
            sender.touch(replica, "a");
        }
        assertEquals(
                List.of(SERVER_MS),
                connect().stream().map(touch -> Cells.lifeOf(touch).touchedMs()).toList());
    }

    /** The server refuses a touch whose object it has refused; an empty object it would take. */
    @Test
    void shouldStayATouchThoughItIsStampedAnewInTheMillisecondOfItsObject() {
        setAndRead(Map.of("name", "x"), SERVER_MS + HOUR_MS);
        assertTrue(((FieldsCell) connect().getLast()).isTouch());
    }

    @Test
    void shouldKeepTheOrderOfWritesThatAreRefusedInSeveralAnswers() {
        wallMs = SERVER_MS;
        connect();
        wallMs += HOUR_MS;
        set("a");
        List<Op> first = nextOps();
        set("ab");
        List<Op> second = nextOps();
        refuseAsFuture(first);
        set("abc");
        assertEquals(List.of(), nextOps());
        refuseAsFuture(second);
        sender.wake(HOUR_MS);
        assertIsThere("abc", nextOps().stream().map(Op::delta).toList());
    }

    @Test
    void shouldGoOnWithoutAServerThoughAClockThatWasAheadIsSetRight() {
        wallMs = SERVER_MS + HOUR_MS;
        connect();
        elapsedMs += IDLE_MS;
        wallMs = SERVER_MS + IDLE_MS;
        assertEquals(SERVER_MS + IDLE_MS, clock.next().ms());
    }

    @Test
    void shouldStampAgainBehindAWriteThatIsAheadByLittleAndKeepsItsStamp() {
        wallMs = SERVER_MS + Limits.defaults().clockAheadMsMax() / 2;
        set("first");
        wallMs += HOUR_MS;
        set("second");
        assertEquals(Optional.of("second"), last(connect()));
    }

    /** A selection has no cell of a confirmed write from which the clock could learn of it. */
    @Test
    void shouldStampAgainBehindAWriteToASelectionThatIsConfirmed() {
        Replica part = new OpenMap("n", MapKind.VALUES, new Receding(() -> 0)).open("n?{\"f\":1}", clock, turns);
        wallMs = SERVER_MS;
        connect();
        wallMs += Limits.defaults().clockAheadMsMax() / 2;
        set(part, "first");
        Op first = nextOps().getFirst();
        sender.onAck(new Message.Ack(Level.APPLIED, List.of(new Run(first.id(), 1)), List.of(), SERVER_MS), 0);
        sender.goOffline();
        wallMs += HOUR_MS;
        set(part, "second");
        assertEquals(
                Optional.of("second"), last(List.of(first.delta(), connect().getFirst())));
    }

    /** Under a later stamp it would outdo what others have written since; under an earlier one, what follows would lose to its first copy. */
    @Test
    void shouldKeepTheStampOfWhatANodeWithALaterClockHasTaken() {
        wallMs = SERVER_MS + 90_000;
        sender.goLive(new Message.Welcome(3, wallMs, "n", 271, Level.REPLICATED, Level.PERSISTED, Limits.defaults()));
        set("unanswered");
        set("taken");
        List<Op> before = nextOps();
        sender.onAck(
                new Message.Ack(
                        Level.PERSISTED, List.of(new Run(before.getLast().id(), 1)), List.of(), wallMs),
                0);
        sender.goOffline();
        wallMs++;
        set("last");

        List<Cell> sent = connect();

        assertTrue(sent.containsAll(before.stream().map(Op::delta).toList()));
        assertEquals(Optional.of("last"), last(sent));
    }

    @Test
    void shouldWriteBehindWhatWasMovedWhereTheClockWasBehind() {
        wallMs = SERVER_MS - HOUR_MS;
        set("first");
        set("second");
        List<Cell> sent = new ArrayList<>(connect());
        set("third");
        sent.add(nextOps().getFirst().delta());
        assertEquals(Optional.of("third"), last(sent));
    }

    @Test
    void shouldComeBackFromTheFutureThoughNoWriteWaits() {
        wallMs = SERVER_MS + HOUR_MS;
        clock.next();
        connect();
        assertEquals(SERVER_MS, clock.next().ms());
    }

    @Test
    void shouldHaveTheTimeOfTheServerThoughItHasRunForLongBeforeTheContact() {
        wallMs = SERVER_MS;
        elapsedMs = HOUR_MS;
        connect();
        assertEquals(SERVER_MS, clock.nowMs());
    }

    private Optional<Object> last(List<Cell> sent) {
        return sent.stream().reduce(Cell::merge).flatMap(codec::read);
    }
}

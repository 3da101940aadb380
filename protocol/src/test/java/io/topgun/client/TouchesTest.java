package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Op;
import io.topgun.protocol.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Touches that wait for a connection. That of a value has all of the value. */
class TouchesTest {
    private static final long DAY_MS = 86_400_000;
    private static final Limits LIMITS =
            new Limits(32_768, 10_000, 128, 1_024, 24_576, 1_024, 1_024, 1_024, 32, 1, 1, 60_000);

    private long wallMs = 1_700_000_000_000L;
    private final ClientClock clock = new ClientClock(() -> wallMs, () -> 0, "me");
    private final Turns turns = TestTurns.create();
    private final Replica replica = TestReplicas.create("m", MapKind.VALUES, clock, turns);
    private final Sender sender = new Sender(clock, Optional.empty(), turns, new Random(1));

    private void setAndRead(String text) {
        byte[] value = new CborWriter().text(text).toByteArray();
        var unused = sender.submit(replica, "a", at -> ValueCell.set(at, value, Life.of(0, DAY_MS, at.ms())));
        wallMs += 1_000;
        sender.touch(replica, "a");
    }

    @Test
    void shouldLeaveRoomForWritesAndMakeLaterTheTouchesThatHadNone() {
        byte[] value = new CborWriter().text("x".repeat(20_000)).toByteArray();
        int sessions = (int) (Outbox.BYTES_MAX / value.length);
        sender.goLive(new Message.Welcome(3, wallMs, "n", 271, Level.APPLIED, Level.APPLIED, LIMITS));
        for (int i = 0; i < sessions; i++) {
            var unused = sender.submit(replica, "k" + i, at -> ValueCell.set(at, value, Life.of(0, DAY_MS, at.ms())));
            acknowledgeAll();
        }
        wallMs += DAY_MS / 2;
        long readMs = wallMs;
        for (int i = 0; i < sessions; i++) {
            sender.touch(replica, "k" + i);
        }
        assertDoesNotThrow(() -> sender.submit(replica, "login", at -> ValueCell.set(at, value, Life.FOREVER)));

        wallMs += DAY_MS * 3 / 4; // those that wait for room have ended meanwhile
        for (int tick = 0; tick < 3; tick++) {
            acknowledgeAll();
            assertEquals(tick < 2, sender.hasMoreToConfirm(), "a client that is closed waits for them");
            sender.wake(0);
        }
        for (int i = 0; i < sessions; i++) {
            assertEquals(
                    Optional.of(readMs),
                    replica.visible("k" + i).map(it -> Cells.lifeOf(it).touchedMs()));
        }
    }

    private void acknowledgeAll() {
        for (Optional<Message> frame = sender.nextFrame(); frame.isPresent(); frame = sender.nextFrame()) {
            List<Run> runs = ((Message.Ops) frame.get())
                    .ops().stream().map(op -> new Run(op.id(), 1)).toList();
            sender.onAck(new Message.Ack(Level.APPLIED, runs, List.of(), wallMs), 0);
        }
    }

    @Test
    void shouldSendFramesThatTheServerTakesWhenAValueGrowsBehindATouchThatWaits() {
        setAndRead("x");
        setAndRead("x".repeat(20_000));
        sender.goLive(new Message.Welcome(3, wallMs, "n", 271, Level.APPLIED, Level.APPLIED, LIMITS));

        List<Op> sent = new ArrayList<>();
        for (Optional<Message> frame = sender.nextFrame(); frame.isPresent(); frame = sender.nextFrame()) {
            int bytes = MessageCodec.encode(frame.get()).length;
            assertTrue(bytes <= LIMITS.frameBytesMax(), "a frame of " + bytes + " bytes");
            sent.addAll(((Message.Ops) frame.get()).ops());
        }
        assertEquals(wallMs, Cells.lifeOf(sent.getLast().delta()).touchedMs());
    }
}

package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Run;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is reckoned for a write is given back, or a client that runs for long would refuse all with an empty outbox. */
class OutboxRoomTest {
    private static final long NOW_MS = 1_700_000_000_000L;
    private final ClientClock clock = new ClientClock(() -> NOW_MS, () -> NOW_MS, "me");
    private final Turns turns = TestTurns.create();
    private final Replica replica = TestReplicas.create("m", MapKind.VALUES, clock, turns);
    private final Sender sender = new Sender(clock, Optional.empty(), turns, new Random(1));
    private final EntryCodec<Object> codec =
            new EntryCodec<>(ClientSettings.of("http://a").mapper(), Object.class);

    private CompletableFuture<Level> send(String key, Object value) {
        var write = sender.submit(
                replica, key, codec.set(value, stamp -> Life.FOREVER, replica.cell(key), Limits.defaults()));
        assertTrue(sender.nextFrame().isPresent());
        return write;
    }

    @Test
    void shouldTakeAnyNumberOfWritesOneAfterAnotherWhenLittleRoomIsLeft() {
        sender.goLive(
                new Message.Welcome(3, NOW_MS, "n", Partitions.COUNT, Level.APPLIED, Level.APPLIED, Limits.defaults()));
        String large = "x".repeat(250_000);
        long unanswered = Outbox.BYTES_MAX / large.length() - 2;
        for (long id = 0; id < unanswered; id++) {
            var unused = send("k" + id, large);
        }
        for (long id = unanswered; id < 20_000; id++) {
            CompletableFuture<Level> write = send("small", id);
            sender.onAck(new Message.Ack(Level.APPLIED, List.of(new Run(id, 1)), List.of(), NOW_MS), 0);
            assertEquals(Level.APPLIED, write.resultNow());
        }
    }
}

package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Run;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What is reckoned for a write is given back, or a client that runs for long would refuse all with an empty outbox. */
class OutboxRoomTest {
    private long nowMs = 1_700_000_000_000L;
    private final ClientClock clock = new ClientClock(() -> nowMs, () -> nowMs, "me");
    private final Turns turns = TestTurns.create();
    private final Replica replica = TestReplicas.create("m", MapKind.VALUES, clock, turns);
    private final Sender sender = new Sender(clock, Optional.empty(), turns, new Random(1));
    private final EntryCodec<Object> codec =
            new EntryCodec<>(ClientSettings.of("http://a").mapper(), Object.class);

    @Test
    void shouldTakeMoreCallsOneAfterAnotherThanItHoldsAtOnce() {
        Limits limits = Limits.defaults();
        sender.goLive(new Message.Welcome(3, nowMs, "n", Partitions.COUNT, Level.APPLIED, Level.APPLIED, limits));
        for (long id = 0; id <= Outbox.BYTES_MAX / Outbox.PER_CALL_BYTES; id++) {
            var write = sender.submit(replica, "k", codec.set(id, stamp -> Life.FOREVER, replica.cell("k"), limits));
            var unused = sender.nextFrame();
            sender.onAck(new Message.Ack(Level.APPLIED, List.of(new Run(id, 1)), List.of(), nowMs++), 0);
            assertEquals(Level.APPLIED, write.resultNow());
        }
    }
}

package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.OrCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a server has of a set once it has acknowledged a removal. */
class SetRemovalTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    private final ClientClock clock = new ClientClock(() -> NOW_MS, () -> 0, "me");
    private final Turns turns = TestTurns.create();
    private final Replica sets = TestReplicas.create("s", MapKind.SETS, clock, turns);
    private final Sender sender = new Sender(clock, Optional.of(Level.PERSISTED), turns, new Random(1));
    private final List<OrCell> taken = new ArrayList<>();

    private Op sent() {
        return ((Message.Ops) sender.nextFrame().orElseThrow()).ops().getFirst();
    }

    private Op add() {
        var unused = sender.submit(sets, "a", stamp -> OrCell.add(stamp, new byte[] {1}));
        return sent();
    }

    private Op remove() {
        sender.remove(sets, "a", LiveOrMap.seen(sets, "a", value -> true).orElseThrow());
        return sent();
    }

    private void take(Op op) {
        taken.add((OrCell) op.delta());
        sender.onAck(new Message.Ack(Level.PERSISTED, List.of(new Run(op.id(), 1)), List.of(), NOW_MS), 0);
    }

    private void putOff(Op op) {
        List<Rejection> rejections = List.of(new Rejection(op.id(), ErrorCode.OVERLOADED, "busy"));
        sender.onAck(new Message.Ack(Level.PERSISTED, List.of(), rejections, NOW_MS), 0);
    }

    /** The client may end before the first removal is sent again. */
    @Test
    void shouldRemoveFromASetAlsoWhatOnlyAnEarlierRemovalHides() {
        sender.goLive(new Message.Welcome(3, NOW_MS, "n", 271, Level.APPLIED, Level.PERSISTED, Limits.defaults()));
        take(add());
        putOff(remove());
        take(add());
        take(remove());

        OrCell atServer = taken.stream().reduce(OrCell::merge).orElseThrow();
        assertEquals(List.of(), atServer.values());
    }
}

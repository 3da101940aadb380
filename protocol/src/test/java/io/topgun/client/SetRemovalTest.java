package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
    private static final long DAY_MS = 86_400_000;

    private long wallMs = NOW_MS;
    private final ClientClock clock = new ClientClock(() -> wallMs, () -> 0, "me");
    private final Turns turns = TestTurns.create();
    private final Replica sets = TestReplicas.create("s", MapKind.SETS, clock, turns);
    private final Sender sender = new Sender(clock, Optional.of(Level.PERSISTED), turns, new Random(1));
    private final List<OrCell> taken = new ArrayList<>();

    private void goLive(long serverMs) {
        clock.correct(serverMs, 0);
        sender.goLive(new Message.Welcome(3, serverMs, "n", 271, Level.APPLIED, Level.PERSISTED, Limits.defaults()));
    }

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

    private void reject(ErrorCode code, Op op) {
        List<Rejection> rejections = List.of(new Rejection(op.id(), code, "why"));
        sender.onAck(new Message.Ack(Level.PERSISTED, List.of(), rejections, NOW_MS), 0);
    }

    /** The client may end before the first removal is sent again. */
    @Test
    void shouldRemoveFromASetAlsoWhatOnlyAnEarlierRemovalHides() {
        goLive(NOW_MS);
        take(add());
        reject(ErrorCode.OVERLOADED, remove());
        take(add());
        take(remove());

        OrCell atServer = taken.stream().reduce(OrCell::merge).orElseThrow();
        assertEquals(List.of(), atServer.values());
    }

    @Test
    void shouldNotTakeALaterTagForTheRefusedOneThatWasToBeRemoved() {
        goLive(NOW_MS);
        Op refused = add();
        var unused =
                sender.remove(sets, "a", (OrCell) sets.cell("a").orElseThrow()).orElseThrow();
        reject(ErrorCode.STALE, refused);
        assertEquals(1, ((Message.Ops) sender.nextFrame().orElseThrow()).ops().size());
        sender.goOffline();
        goLive(NOW_MS - DAY_MS); // so a stamp that no server has is given once more, a day later
        wallMs += DAY_MS;
        unused = sender.submit(sets, "a", stamp -> OrCell.add(stamp, new byte[] {2}));
        assertTrue(sets.visible("a").isPresent());
    }

    @Test
    void shouldNotRemoveByANameThatATagHasNoMore() {
        var unused = sender.submit(sets, "a", stamp -> OrCell.add(stamp, new byte[] {1}));
        OrCell before = (OrCell) sets.cell("a").orElseThrow();
        goLive(NOW_MS - DAY_MS);
        assertEquals(Optional.empty(), sender.remove(sets, "a", before));
        assertTrue(
                sender.remove(sets, "a", (OrCell) sets.cell("a").orElseThrow()).isPresent());
        assertFalse(sets.visible("a").isPresent());
    }

    @Test
    void shouldGoOnHidingATagThatIsStampedAgainWhileItsRemovalWaits() {
        goLive(NOW_MS);
        wallMs += DAY_MS;
        add();
        sender.goOffline();
        goLive(NOW_MS); // the tag keeps its name, as a server may have it
        Op again = sent();
        sender.remove(sets, "a", (OrCell) sets.cell("a").orElseThrow());
        reject(ErrorCode.FUTURE_STAMP, again);
        assertFalse(sets.visible("a").isPresent());
    }
}

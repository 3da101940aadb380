package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where a map stands that DELTAs have nothing of. */
class QuietMapsTest {
    private static final int PARTITION = 3;

    private final Subscriptions subscriptions = new Subscriptions(new Receding(() -> 0));
    private final Replica replica =
            TestReplicas.create("m", MapKind.VALUES, new ClientClock(this::nowMs, () -> 0, "me"), TestTurns.create());
    private long subId;
    private boolean isFailing;

    /** A merge asks for it. */
    private long nowMs() {
        if (isFailing) {
            throw new IllegalStateException("as when the application has used up the heap");
        }
        return 200;
    }

    @BeforeEach
    void subscribe() {
        subId = ((Message.Subscribe) subscriptions.add(replica)).subId();
        subscriptions.on(new Message.Store(0, 77, 1));
        subscriptions.on(new Message.Store(1, 78, 1));
    }

    private void snapshot(long seq) {
        subscriptions.on(new Message.Snapshot(subId, PARTITION, 0, seq, false, List.of(), OptionalLong.empty()));
    }

    private void digest(long seq, long root) {
        subscriptions.on(
                new Message.Digest(subId, "m", PARTITION, 0, seq, 0, Long.BYTES, List.of(root), OptionalLong.empty()));
    }

    private void delta(int ref, long seq) {
        subscriptions.on(new Message.Delta(PARTITION, ref, seq, List.of()));
    }

    private long seq() {
        return replica.slice(PARTITION).position().orElseThrow().seq();
    }

    private long resumesAt() {
        subscriptions.goOffline();
        return seq();
    }

    @Test
    void shouldBeLeftAloneUntilTheConnectionEnds() {
        snapshot(5);
        delta(0, 6);
        delta(0, 6);
        delta(0, 9);
        assertEquals(5, seq());
        assertEquals(9, resumesAt());
    }

    @Test
    void shouldStandAtTheLastDeltaWhenReleased() {
        snapshot(5);
        delta(0, 9);
        subscriptions.remove(replica);
        assertEquals(9, seq());
    }

    @Test
    void shouldResumeAtTheLatestOfItsOwnStore() {
        snapshot(5);
        delta(0, 9);
        delta(0, 7);
        delta(1, 20);
        assertEquals(9, resumesAt());
    }

    @Test
    void shouldNotBeMovedByWhatCameBeforeItsSnapshot() {
        delta(0, 9);
        snapshot(5);
        assertEquals(5, resumesAt());
    }

    @Test
    void shouldNotBeMovedByWhatCameBeforeItsDigest() {
        delta(0, 9);
        digest(5, replica.slice(PARTITION).root());
        assertEquals(5, resumesAt());
    }

    @Test
    void shouldNotBeMovedByWhatCameDuringItsRepair() {
        digest(5, 123);
        delta(0, 9);
        Message.Fetch fetch = (Message.Fetch) subscriptions.takeQuestions().getFirst();
        subscriptions.on(new Message.Buckets(subId, "m", PARTITION, fetch.depth(), fetch.buckets(), List.of()));
        assertEquals(5, resumesAt());
    }

    @Test
    void shouldNotBeMovedByWhatCameBeforeItWasSynced() {
        replica.slice(PARTITION).reach(new Position(77, 1, 5));
        replica.slice(PARTITION).fallBehind();
        delta(0, 9);
        subscriptions.on(new Message.Synced(subId));
        assertEquals(5, resumesAt());
    }

    @Test
    void shouldNotBeMovedByWhatCouldNotBeMerged() {
        snapshot(5);
        List<Entry> entries = List.of(new Entry("m", "k", ValueCell.remove(Stamp.of(1, 0, "w"))));
        isFailing = true;
        assertThrows(IllegalStateException.class, () -> subscriptions.on(new Message.Delta(PARTITION, 0, 9, entries)));
        assertEquals(5, resumesAt());
    }
}

package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A session on an event loop that has more to read for its clients than it gets through. */
class SessionTurnsTest {
    private static final int ENTRY_BYTES = 4 << 10;
    private static final List<Entry> LARGE = List.of(new Entry(
            "m",
            "k",
            ValueCell.set(
                    Stamp.of(1, 0, "w"),
                    new CborWriter().bytes(new byte[ENTRY_BYTES]).toByteArray(),
                    Life.FOREVER)));

    private final SessionPeer peer = new SessionPeer(128 << 10, 100_000, 8);

    private List<Message> answerAll(List<Entry> entries) {
        List<Message> got = new ArrayList<>(peer.pollAll());
        while (!peer.asked.isEmpty()) {
            SessionPeer.Asked asked = peer.asked.removeFirst();
            peer.session.onRead(
                    SessionPeer.chunk((PartitionReplica.Read) asked.question(), asked.partition(), 1, entries));
            got.addAll(peer.pollAll());
        }
        return got;
    }

    private void subscribeInACrowd() {
        peer.loop.isCrowded = true;
        peer.subscribe(1, List.of("m"), Map.of());
    }

    @Test
    void shouldOpenASmallMapWithoutATurn() {
        subscribeInACrowd();
        assertEquals(new Message.Synced(1), answerAll(List.of()).getLast());
    }

    @Test
    void shouldReadNothingBeforeItIsLetInBehindAnotherNewcomer() {
        peer.loop.turns.share(() -> {}).begin();
        peer.subscribe(1, List.of("m"), Map.of());
        assertEquals(List.of(), answerAll(List.of()));
        peer.loop.round();
        assertEquals(new Message.Synced(1), answerAll(List.of()).getLast());
    }

    @Test
    void shouldNotLineUpIfItHasMissedNothing() {
        peer.loop.turns.share(() -> {}).begin();
        peer.ends = (source, partition, seq) -> true;
        Map<Integer, Position> positions = new HashMap<>();
        while (positions.size() < Partitions.COUNT) {
            positions.put(positions.size(), new Position(SessionPeer.STORE, SessionPeer.INCARNATION, 1));
        }
        peer.subscribe(1, List.of("m"), positions);
        assertEquals(List.of(new Message.Synced(1)), peer.pollAll());
        assertEquals(0, peer.loop.turns.waiting());
    }

    @Test
    void shouldAskForWhatATurnCoversAndNoMore() {
        subscribeInACrowd();
        answerAll(LARGE);
        peer.loop.nowMs += Turns.CROWDED_TURN_MS;
        peer.loop.round();
        assertEquals(Turns.TURN_BYTES / ENTRY_BYTES, answerAll(LARGE).size());
        peer.loop.relieve();
        assertEquals(new Message.Synced(1), answerAll(LARGE).getLast());
    }

    @Test
    void shouldTakeTurnsForWhatOthersWereToldToo() {
        peer.recent = (source, partition, from) ->
                Optional.of(new ReadReply.Chunk(-1, partition, Cursor.at(1), false, LARGE, 0));
        subscribeInACrowd();
        assertEquals(Turns.SPARSE_BYTES / ENTRY_BYTES, peer.pollAll().size());
    }

    @Test
    void shouldTellLiveChangesWhileItWaits() {
        peer.subscribed(2, "live");
        subscribeInACrowd();
        answerAll(LARGE);
        Entry entry = Changes.entry("live", "k", 1);
        peer.session.onChanges(Changes.frame(Changes.change(0, 2, entry)));
        assertEquals(List.of(new Message.Delta(0, 0, 2, List.of(entry))), peer.pollAll());
    }

    @Test
    void shouldLeaveTheLineWhenItIsGone() {
        subscribeInACrowd();
        answerAll(LARGE);
        assertEquals(1, peer.loop.turns.waiting());
        peer.session.onGone();
        assertEquals(0, peer.loop.turns.waiting());
    }
}

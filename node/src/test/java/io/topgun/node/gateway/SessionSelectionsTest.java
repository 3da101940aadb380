package io.topgun.node.gateway;

import static io.topgun.node.gateway.Changes.change;
import static io.topgun.node.gateway.Changes.entry;
import static io.topgun.node.gateway.Changes.frame;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.hub.SharedDelta;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nobody is told that an entry has entered a selection unless he will be told that it leaves: a read from the start takes nothing away. */
class SessionSelectionsTest {
    private static final String NEW = "jobs?{\"state\":\"new\"}";
    private static final String RUNNING = "jobs?{\"state\":\"running\"}";

    private final SessionPeer peer = SessionPeer.peeking(1_000, 1_000, 4, 8 << 10);
    private final List<Long> waitingForHub = new ArrayList<>();

    @BeforeEach
    void readNewJobs() {
        peer.subscribed(1, NEW);
        peer.told = waitingForHub::add;
    }

    /** One change has both, where somebody else reads the other selection. */
    private void startJob() {
        peer.session.onChanges(frame(change(0, 9, entry(NEW, "job", 1), entry(RUNNING, "job", 1))));
    }

    private List<String> mapsOfDeltas() {
        return peer.pollAll().stream()
                .filter(Message.Delta.class::isInstance)
                .flatMap(delta -> ((Message.Delta) delta).entries().stream())
                .map(Entry::map)
                .toList();
    }

    private PartitionReplica.Read firstRead() {
        return (PartitionReplica.Read) peer.asked.removeFirst().question();
    }

    @Test
    void shouldTellNothingOfOneForWhichTheHubHasNotAnswered() {
        peer.subscribe(2, List.of(RUNNING), Map.of());
        startJob();
        assertEquals(List.of(NEW), mapsOfDeltas());
    }

    @Test
    void shouldReadAgainWhatHasWaitedForTheSocketSinceBefore() {
        startJob();
        peer.subscribe(2, List.of(RUNNING), Map.of());
        peer.tellInterest(waitingForHub.getFirst());
        assertEquals(List.of(), mapsOfDeltas());
        PartitionReplica.Read again = firstRead();
        assertEquals(Cursor.at(8), again.from());
        assertEquals(Set.of(NEW, RUNNING), again.maps());
    }

    @Test
    void shouldReadAgainWhatWasOmittedAndLetNothingOvertakeIt() {
        peer.session.onChanges(frame(SharedDelta.of(new Change.Omitted(0, 9, Set.of(NEW)), SessionPeer.OWN)));
        peer.session.onChanges(frame(change(0, 10, entry(NEW, "next", 1))));
        assertEquals(List.of(), mapsOfDeltas());
        assertEquals(Cursor.at(8), firstRead().from());
    }

    @Test
    void shouldNotReadAgainBeforeAChunkHasComeThatMayBringWhatHasLeftSince() {
        peer.subscribe(2, List.of(RUNNING), Map.of());
        peer.tellInterest(waitingForHub.getFirst());
        PartitionReplica.Read chunk = firstRead();
        peer.session.onChanges(frame(SharedDelta.of(new Change.Omitted(0, 9, Set.of(RUNNING)), SessionPeer.OWN)));
        SessionPeer.Asked other = peer.asked.removeFirst(); // so there is room for a question
        peer.session.onRead(
                SessionPeer.chunk((PartitionReplica.Read) other.question(), other.partition(), 0, List.of()));
        peer.pollAll();
        assertTrue(peer.asked.stream().noneMatch(asked -> asked.partition() == 0));
        peer.session.onRead(SessionPeer.chunk(chunk, 0, 5, List.of(entry(RUNNING, "job", 1))));
        peer.pollAll();
        assertTrue(peer.asked.stream().anyMatch(asked -> asked.partition() == 0));
    }

    @Test
    void shouldPassOnNothingThatWasReadBefore() {
        peer.subscribe(2, List.of(RUNNING), Map.of());
        for (int seq = 1; peer.asked.isEmpty(); seq++) { // until they are too many, and are let go
            for (int i = 0; i < 100; i++) {
                peer.session.onChanges(frame(change(0, seq * 100L + i, entry(NEW, "job", 1))));
            }
            peer.pollAll();
        }
        PartitionReplica.Read early = firstRead();
        peer.tellInterest(waitingForHub.getFirst());
        peer.session.onRead(SessionPeer.chunk(early, 0, 1_000, List.of(entry(RUNNING, "job", 1))));
        assertEquals(List.of(), mapsOfDeltas());
    }

    @Test
    void shouldNotTellOfOneThatIsOpenedAgainWhatWaitedBefore() {
        startJob();
        peer.receive(new Message.Unsubscribe(1));
        peer.subscribe(2, List.of(NEW), Map.of());
        peer.tellInterest(waitingForHub.getFirst());
        assertEquals(List.of(), mapsOfDeltas());
    }

    @Test
    void shouldNotTellOfOneThatIsOpenedAgainWhatWasBeingReadBefore() {
        peer.session.onChanges(frame(SharedDelta.of(new Change.Omitted(0, 9, Set.of(NEW)), SessionPeer.OWN)));
        peer.pollAll();
        PartitionReplica.Read early = firstRead();
        peer.receive(new Message.Unsubscribe(1));
        peer.subscribe(2, List.of(NEW), Map.of());
        peer.tellInterest(waitingForHub.getFirst());

        peer.session.onRead(SessionPeer.chunk(early, 0, 9, List.of(entry(NEW, "job", 1))));

        assertEquals(List.of(), mapsOfDeltas());
        assertTrue(peer.asked.stream()
                .anyMatch(asked -> asked.question() instanceof PartitionReplica.Read again
                        && again.from().equals(early.from())));
    }

    /** What was on its way then reaches a client that has opened it anew, and has said that it has nothing. */
    @Test
    void shouldCompareOneThatIsOpenedAgain() {
        startJob();
        peer.pollAll();
        peer.receive(new Message.Unsubscribe(1));
        peer.subscribe(2, List.of(NEW), Map.of());
        peer.tellInterest(waitingForHub.getFirst());
        assertEquals(Cursor.NOWHERE, firstRead().from());
    }

    @Test
    void shouldCompareItWhereItWasBeingReadAgainThoughNoChangeOfItWasTold() {
        peer.receive(new Message.Unsubscribe(1));
        peer.told = peer::tellInterest;
        peer.subscribed(2, "jobs");
        peer.session.onChanges(frame(change(0, 9, entry("jobs", "job", 1))));
        peer.subscribe(3, List.of(RUNNING), Map.of());
        peer.receive(new Message.Unsubscribe(3));
        peer.asked.forEach(one -> peer.session.onRead(
                SessionPeer.chunk((PartitionReplica.Read) one.question(), one.partition(), 9, List.of())));
        peer.asked.clear();
        peer.pollAll();
        peer.subscribe(4, List.of(RUNNING), Map.of());
        assertEquals(Cursor.NOWHERE, firstRead().from());
    }

    /** As each time that a page shows it again: a comparison would search all of the map. */
    @Test
    void shouldResumeOneThatIsOpenedAgainWhereNothingWasToldOfIt() {
        peer.session.onChanges(frame(change(1, 9, entry(NEW, "job", 1))));
        peer.pollAll();
        peer.receive(new Message.Unsubscribe(1));
        Position at = new Position(SessionPeer.STORE, SessionPeer.INCARNATION, 11);
        peer.subscribe(2, List.of(NEW), Map.of(0, at, 1, at));
        peer.tellInterest(waitingForHub.getFirst());
        assertEquals(Cursor.at(11), firstRead().from());
        assertEquals(Cursor.NOWHERE, firstRead().from());
    }

    @Test
    void shouldReadAnotherOneFromTheStart() {
        startJob();
        peer.pollAll();
        peer.receive(new Message.Unsubscribe(1));
        peer.subscribe(2, List.of(RUNNING), Map.of());
        peer.tellInterest(waitingForHub.getFirst());
        assertEquals(Cursor.START, firstRead().from());
    }
}

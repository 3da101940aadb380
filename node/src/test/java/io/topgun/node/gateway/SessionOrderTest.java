package io.topgun.node.gateway;

import static io.topgun.node.gateway.Changes.change;
import static io.topgun.node.gateway.Changes.entry;
import static io.topgun.node.gateway.Changes.frame;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.hub.SharedDelta;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No change overtakes an answer of its partition, and none waits for those of others. */
class SessionOrderTest {
    private static final Message BUCKETS = new Message.Buckets(1, "m", 0, 0, List.of(0), List.of());
    private static final Message DELTA = new Message.Delta(0, 0, 9, List.of(entry("m", "k", 1)));

    private final SessionPeer peer = new SessionPeer(1_000, 1_000, 4);

    @BeforeEach
    void subscribe() {
        peer.subscribed(1, "m");
    }

    private PartitionReplica.ReadBuckets fetch(long subId, String map) {
        peer.receive(new Message.Fetch(subId, map, 0, 0, List.of(0)));
        return (PartitionReplica.ReadBuckets) peer.asked.removeLast().question();
    }

    private void answer(PartitionReplica.ReadBuckets read) {
        peer.session.onRead(new ReadReply.Buckets(read.tag(), 0, "m", 0, List.of(0), List.of()));
    }

    private void changeOne(int partition) {
        peer.session.onChanges(frame(change(partition, 9, entry("m", "k", 1))));
    }

    private void omitOne() {
        peer.session.onChanges(frame(SharedDelta.of(new Change.Omitted(0, 9, Set.of("m")), SessionPeer.OWN)));
        peer.pollAll();
    }

    @Test
    void shouldSendAChangeBehindTheAnswerAndThoseOfOtherPartitionsAtOnce() {
        PartitionReplica.ReadBuckets read = fetch(1, "m");
        changeOne(0);
        changeOne(1);
        assertEquals(List.of(new Message.Delta(1, 0, 9, List.of(entry("m", "k", 1)))), peer.pollAll());
        answer(read);
        assertEquals(List.of(BUCKETS, DELTA), peer.pollAll());
    }

    @Test
    void shouldNotHaveItWaitForWhatIsAskedLater() {
        PartitionReplica.ReadBuckets read = fetch(1, "m");
        changeOne(0);
        answer(read);
        fetch(1, "m");
        changeOne(1);
        assertEquals(List.of(BUCKETS, DELTA), peer.pollAll().subList(0, 2));
    }

    @Test
    void shouldNotHaveItWaitForAnAnswerThatNobodyWantsAnyMore() {
        peer.subscribed(2, "n");
        fetch(2, "n");
        changeOne(0);
        peer.receive(new Message.Unsubscribe(2));
        assertEquals(List.of(DELTA), peer.pollAll());
    }

    @Test
    void shouldTellOfALagWhileTheAnswerDoesNotCome() {
        fetch(1, "m");
        changeOne(0);
        peer.pollAll();
        peer.nowMs += HeldChanges.TOLD_AFTER_MS;
        assertEquals(List.of(new Message.Lag(true)), peer.pollAll());
    }

    @Test
    void shouldReadAgainOnlyBehindTheAnswer() {
        PartitionReplica.ReadBuckets read = fetch(1, "m");
        omitOne();
        assertEquals(List.of(), peer.asked);
        answer(read);
        assertEquals(1, peer.asked.size());
    }

    @Test
    void shouldReadOnOnlyBehindIt() {
        omitOne();
        PartitionReplica.Read first =
                (PartitionReplica.Read) peer.asked.removeFirst().question();
        PartitionReplica.ReadBuckets read = fetch(1, "m");
        peer.session.onRead(new ReadReply.Chunk(first.tag(), 0, Cursor.at(9), true, List.of(), 0));
        peer.pollAll();
        assertEquals(List.of(), peer.asked);
        answer(read);
        assertEquals(1, peer.asked.size());
    }

    @Test
    void shouldAskAgainForWhatWasLostOnlyBehindIt() {
        omitOne();
        peer.asked.clear();
        peer.session.askAgain();
        PartitionReplica.ReadBuckets read = fetch(1, "m");
        peer.session.askAgain();
        assertEquals(List.of(), peer.asked);
        answer(read);
        assertEquals(1, peer.asked.size());
        peer.session.askAgain();
        peer.session.askAgain();
        assertEquals(1, peer.asked.size(), "it is waited for longer than the first time");
    }

    /** By them the client would take itself to be caught up, and changes would move its position past one that it was not told. */
    @Test
    void shouldNotGiveAMapThatIsOpenedAgainDigestsFromBefore() {
        peer.switchTo(0, Optional.of(SessionPeer.other(1)));
        PartitionReplica.Read before =
                (PartitionReplica.Read) peer.asked.removeFirst().question();
        peer.receive(new Message.Unsubscribe(1));
        peer.subscribe(2, List.of("m"), Map.of());
        peer.session.onRead(new ReadReply.Digests(before.tag(), 0, "m", 8, 0, 8, new long[1], 0));
        assertEquals(
                List.of(),
                peer.pollAll().stream().filter(Message.Digest.class::isInstance).toList());
    }

    @Test
    void shouldReadAgainForAMapThatWasOpenedMeanwhileOnlyBehindItsChunk() {
        omitOne();
        PartitionReplica.Read first =
                (PartitionReplica.Read) peer.asked.removeFirst().question();
        peer.subscribe(2, List.of("n"), Map.of());
        peer.session.onRead(SessionPeer.chunk(first, 0, 9, List.of()));
        assertEquals(1, peer.asked.stream().filter(one -> one.partition() == 0).count());
    }
}

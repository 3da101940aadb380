package io.topgun.node.gateway;

import static io.topgun.node.gateway.Changes.change;
import static io.topgun.node.gateway.Changes.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.hub.Source;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An event loop that the hub gives more than it gets through. */
class NewsTest {
    private final SessionPeer peer = new SessionPeer(1 << 20, 1 << 20, 8);
    private int overflows;

    @BeforeEach
    void subscribe() {
        peer.subscribe(1, List.of("m"), Map.of());
        while (!peer.asked.isEmpty()) {
            SessionPeer.Asked asked = peer.asked.removeFirst();
            peer.session.onRead(
                    new ReadReply.Chunk(read(asked).tag(), asked.partition(), Cursor.at(0), false, List.of(), 0));
            peer.pollAll();
        }
    }

    private static PartitionReplica.Read read(SessionPeer.Asked asked) {
        return (PartitionReplica.Read) asked.question();
    }

    private static SharedFrame frame(String map, int partition, long seq) {
        return Changes.frame(List.of(change(partition, seq, entry(map, "k" + seq, seq))));
    }

    private List<Map.Entry<Integer, Cursor>> askedBehind(News news) {
        news.tell(peer.session);
        peer.pollAll();
        return peer.asked.stream()
                .map(asked -> Map.entry(asked.partition(), read(asked).from()))
                .toList();
    }

    @Test
    void shouldWakeTheLoopOnceForAllThatWaits() {
        News news = new News(10, 1 << 20, () -> overflows++);
        assertTrue(news.add(frame("m", 0, 1)));
        assertFalse(news.add(Session::ping));
        assertFalse(news.add(frame("m", 1, 1)));
        news.tell(peer.session);
        assertEquals(
                2,
                peer.pollAll().stream().filter(Message.Delta.class::isInstance).count());
        assertTrue(news.add(Session::ping));
        assertEquals(0, overflows);
    }

    @ParameterizedTest
    @CsvSource({"1, 1000000", "1000, 1"})
    void shouldHaveReadAgainWhatComesBeyondItsBound(int framesMax, int bytesMax) {
        News news = new News(framesMax, bytesMax, () -> overflows++);
        news.add(frame("m", 0, 1));
        news.add(frame("closed", 1, 5));
        for (int seq = 6; seq < 100; seq++) {
            news.add(frame("m", 1, seq));
        }
        assertEquals(List.of(Map.entry(0, Cursor.at(0)), Map.entry(1, Cursor.at(4))), askedBehind(news));
        assertEquals(1, overflows);
    }

    @Test
    void shouldHaveAPartitionReadAgainEachTimeItsChangesAreLetGo() {
        News news = new News(1, 1 << 20, () -> {});
        for (int seq : List.of(1, 3)) {
            news.add(frame("m", 0, seq));
            news.add(frame("m", 0, seq + 1));
            assertEquals(List.of(Map.entry(0, Cursor.at(seq - 1))), askedBehind(news));
            peer.session.onRead(SessionPeer.chunk(read(peer.asked.removeFirst()), 0, seq + 1, List.of()));
            peer.pollAll();
        }
    }

    @Test
    void shouldTellOfAPartitionAgainWhenItHasAnotherSource() {
        News news = new News(1, 1 << 20, () -> {});
        Source before = new Source(SessionPeer.OWN.node(), SessionPeer.STORE, SessionPeer.INCARNATION, 0, 9);
        news.add(frame("m", 0, 1));
        news.add(Changes.frame(List.of(
                SharedDelta.of(change(1, 70, entry("m", "k", 1)).change(), before))));
        news.add(session -> peer.switchTo(1, Optional.of(SessionPeer.OWN)));
        news.add(frame("m", 1, 5));
        assertEquals(List.of(Map.entry(0, Cursor.at(0)), Map.entry(1, Cursor.at(4))), askedBehind(news));
    }
}

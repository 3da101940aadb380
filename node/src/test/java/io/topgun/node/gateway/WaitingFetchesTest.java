package io.topgun.node.gateway;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.gateway.Questions.Purpose;
import io.topgun.node.gateway.Questions.Question;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Message;
import io.topgun.protocol.Prefixes;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class WaitingFetchesTest {
    private final WaitingFetches fetches = new WaitingFetches();
    private final Pace pace = new Pace(1 << 20, 1 << 20, () -> 0);
    private final ActorRef<ReadReply> replies = TestInbox.<ReadReply>create().getRef();

    private static Question fetch(long subId, int partition) {
        return new Question(partition, new Purpose.Fetch(subId, 0, tag -> new PartitionReplica.Start()));
    }

    private List<Integer> takeAll() {
        return Stream.generate(fetches::take)
                .takeWhile(Optional::isPresent)
                .map(next -> next.orElseThrow().partition())
                .toList();
    }

    @Test
    void shouldGiveThoseOfEachSubscriptionInTurn() {
        List.of(1, 2, 3).forEach(partition -> fetches.add(0, 0, fetch(7, partition)));
        fetches.add(0, 0, fetch(8, 4));
        fetches.putBack(fetch(7, 0));
        assertEquals(List.of(0, 4, 1, 2, 3), takeAll());
    }

    @Test
    void shouldWeighABucketOfAPickThoughItHasNoPrefix() {
        List<Prefixes> empty = Collections.nCopies(4_096, new Prefixes(0, List.of()));
        Message.Pick pick = new Message.Pick(7, "m", 0, 3, 1, empty);
        for (int picks = 0; picks < 4; picks++) {
            assertFalse(fetches.isFull());
            fetches.add(3, empty.size(), new Question(0, Purpose.Fetch.of(pick, pace, replies)));
        }
        assertTrue(fetches.isFull());
    }

    /** As a list they take ten times their bytes on the wire, and 300 FETCHes wait for as long as their client answers no ping. */
    @Test
    void shouldNotKeepTheListOfBuckets() {
        Queue<Message.Fetch> frame = new ArrayDeque<>(List.of(new Message.Fetch(7, "m", 0, 3, List.of(4_095, 3))));
        WeakReference<List<Integer>> list = new WeakReference<>(frame.element().buckets());
        Purpose.Fetch waiting = Purpose.Fetch.of(frame.remove(), pace, replies);
        await().until(() -> {
            System.gc();
            return list.refersTo(null);
        });
        var read = (PartitionReplica.ReadBuckets) waiting.question().apply(1);
        assertEquals(List.of(4_095, 3), read.buckets());
    }

    @Test
    void shouldForgetThoseOfOneThatEnds() {
        fetches.add(0, 0, fetch(7, 1));
        fetches.add(0, 0, fetch(8, 2));
        fetches.end(7);
        fetches.end(9);
        assertEquals(List.of(2), takeAll());
    }
}

package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class HeadTest {
    private static final ActorRef<ReadReply> NOBODY =
            TestInbox.<ReadReply>create().getRef();

    @Provide
    Arbitrary<List<Histories.Step>> histories() {
        return Histories.steps().list().ofMaxSize(25);
    }

    /** The state is ahead of the head while the journal has a change in hand. */
    @Property(tries = 200)
    void whatItAnswersTheReplicaDidWhenItWasMoved(@ForAll("histories") List<Histories.Step> history) {
        PartitionState state = Histories.state();
        PartitionState published = Histories.state();
        Head head = new Head();
        head.moveTo(state);
        for (Histories.Step step : history) {
            Histories.event(state, step).ifPresent(event -> {
                state.apply(event);
                assertAnswersAs(published, head);
                published.apply(event);
                head.moveTo(state);
                assertAnswersAs(published, head);
            });
        }
    }

    private static void assertAnswersAs(PartitionState state, Head head) {
        List<Cursor> cursors = new ArrayList<>(List.of(Cursor.START));
        IntStream.rangeClosed(-1, (int) state.seq() + 1).mapToObj(Cursor::at).forEach(cursors::add);
        for (Set<String> maps : List.of(Set.of("a"), Set.of("b", "none"), Set.of("none"))) {
            for (Cursor from : cursors) {
                List<ReadReply> told = head.ofAbsent(7, maps, from);
                List<ReadReply> asked = new ArrayList<>();
                new Reader(7, state).read(new PartitionReplica.Read(-1, maps, from, 1_000, NOBODY), asked::add);
                if (!told.isEmpty() || maps.equals(Set.of("none"))) {
                    assertEquals(comparable(asked), comparable(told));
                }
            }
        }
    }

    private static List<Object> comparable(List<ReadReply> replies) {
        return replies.stream()
                .map(reply -> reply instanceof ReadReply.Digests it
                        ? List.of(
                                it.partition(),
                                it.map(),
                                it.seq(),
                                it.depth(),
                                it.width(),
                                Arrays.toString(it.digests()),
                                it.frontierMs())
                        : reply)
                .toList();
    }

    @Test
    void shouldAnswerNothingBeforeItWasMoved() {
        assertEquals(List.of(), new Head().ofAbsent(7, Set.of("m"), Cursor.START));
    }

    @Test
    void shouldAnswerForNoMapThatIsThereAndNearlyAllOthersHoweverManyCome() {
        PartitionState state = Histories.state();
        Head head = new Head();
        for (int users = 1; users <= 10_000; users++) {
            state.apply(Histories.merged("notes:" + users, "k", Histories.value(100, 1)));
            head.moveTo(state);
            assertEquals(0, answered(head, users, 1));
        }
        assertEquals(0, answered(head, 1, 10_000));
        assertTrue(answered(head, 10_001, 10_000) > 9_500);
    }

    private static long answered(Head head, int firstUser, int users) {
        return IntStream.range(firstUser, firstUser + users)
                .filter(user ->
                        !head.ofAbsent(7, Set.of("notes:" + user), Cursor.START).isEmpty())
                .count();
    }
}

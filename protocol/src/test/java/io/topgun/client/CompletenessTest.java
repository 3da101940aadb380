package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Message;
import io.topgun.protocol.Prefixes;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a replica has all that the server has. */
class CompletenessTest {
    private static final String KEY = "k";

    private final Replica replica =
            TestReplicas.create("m", MapKind.VALUES, new ClientClock(() -> 1_000, () -> 0, "me"), TestTurns.create());
    private final Subscriptions subscriptions = new Subscriptions(new Receding(() -> 0));
    private final NodeSlice node = new NodeSlice("m", Partitions.of(KEY));

    @BeforeEach
    void goLive() {
        subscriptions.add(replica);
        subscriptions.goLive();
        subscriptions.on(new Message.Store(0, 100, 1));
        subscriptions.on(new Message.Synced(0));
        assertTrue(replica.isComplete());
    }

    @Test
    void shouldNotBeCompleteWhileWhatWasLetGoIsMissing() {
        node.write(KEY, ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.FOREVER));
        subscriptions.on(node.digest(0, Prefixes.WIDTH_MAX));
        assertFalse(replica.isComplete());
        for (Message question : subscriptions.takeQuestions()) {
            subscriptions.on(node.answer(question, 1_000));
        }
        assertTrue(replica.visible(KEY).isPresent());
        assertTrue(replica.isComplete());
    }

    @Test
    void shouldAskAgainForWhatWasTooManyWhenAnotherIsLetGo() {
        Replica late = TestReplicas.create(
                "n", MapKind.VALUES, new ClientClock(() -> 1_000, () -> 0, "me"), TestTurns.create());
        Message subscribe = subscriptions.add(late);
        subscriptions.on(new Message.Error(ErrorCode.TOO_MANY, "why", OptionalLong.of(1)));
        assertEquals(List.of(new Message.Unsubscribe(0), subscribe), subscriptions.remove(replica));
        assertNotEquals(subscribe, subscriptions.add(replica), "under an id that is in use");
        assertEquals(List.of(new Message.Unsubscribe(1)), subscriptions.remove(late));
    }

    @Test
    void shouldAskOnceMoreForWhatWasTooManyWhereRoomWasMadeBeforeThatWasTold() {
        Message subscribe = subscriptions.add(TestReplicas.create(
                "n", MapKind.VALUES, new ClientClock(() -> 1_000, () -> 0, "me"), TestTurns.create()));
        subscriptions.remove(replica);
        for (List<Message> asked : List.of(List.of(subscribe), List.<Message>of())) {
            subscriptions.on(new Message.Error(ErrorCode.TOO_MANY, "why", OptionalLong.of(1)));
            assertEquals(asked, subscriptions.takeQuestions());
        }
    }

    @Test
    void shouldNotBeCompleteWhenTheServerDoesNotServeTheMap() {
        subscriptions.on(new Message.Error(ErrorCode.OVERLOADED, "why", OptionalLong.of(0)));
        assertFalse(replica.isComplete());
        assertEquals(0, subscriptions.takeQuestions().size());
    }
}

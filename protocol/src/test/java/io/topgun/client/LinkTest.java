package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.protocol.Addresses;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.FramePeer;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.ProtocolException;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A link that tries no node by itself: the test says what comes of each. */
class LinkTest {
    private final ProtocolException refusal = new ProtocolException(ErrorCode.UNAUTHENTICATED, "token");

    private long nowMs;
    private final ClientCore client = new ClientCore(ClientSettings.of("http://a"));
    private final LiveMap<Object> map = new LiveMap<>(client.replica("m", MapKind.VALUES), Object.class, client);
    private final Link link = link();

    private Link link() {
        var never = new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
        never.shutdown();
        Addresses addresses =
                new Addresses(List.of(URI.create("ws://a/sync"), URI.create("ws://b/sync")), new Random(1));
        return new Link(addresses, client, new Turns(never, Runnable::run), new Random(1), () -> nowMs);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private void goLive() {
        Limits limits = Limits.defaults();
        link.onLive(new Message.Welcome(3, 0, "n", Partitions.COUNT, Level.APPLIED, Level.APPLIED, limits), 0);
    }

    /** What was written is not refused yet, and what is written now waits, too. */
    private void assertWaiting(CompletableFuture<Level> write) {
        assertFalse(write.isDone() || map.set("b", 1).isDone());
    }

    /** One of them may have been started with another token. */
    @Test
    void shouldFailWhatWaitsAtOnceWhenAllNodesRefuseAClientThatNoneHasEverTaken() {
        CompletableFuture<Level> write = map.set("a", 1);
        link.onRefused(refusal);
        assertWaiting(write);
        link.onRefused(refusal);
        assertRefused(write);
    }

    @Test
    void shouldTryOnWhenOneNodeRefusesAndAnotherCannotBeReached() {
        CompletableFuture<Level> write = map.set("a", 1);
        link.onLost("down");
        link.onRefused(refusal);
        assertWaiting(write);
        link.onRefused(refusal);
        link.onRefused(refusal);
        assertRefused(write);
    }

    private void assertRefused(CompletableFuture<Level> write) {
        ExecutionException failure = assertThrows(ExecutionException.class, () -> write.get(10, TimeUnit.SECONDS));
        assertEquals(refusal, assertInstanceOf(ProtocolException.class, failure.getCause()));
    }

    /** The first node to be back after an outage may not have the new settings yet. */
    @Test
    void shouldNotCountARefusalFromBeforeAnOutage() {
        goLive();
        CompletableFuture<Level> write = map.set("a", 1);
        link.onRefused(refusal);
        nowMs += Link.REFUSED_MS_MAX + 1;
        link.onRefused(refusal);
        assertWaiting(write);
    }

    @Test
    void shouldFailWhatWaitsWhenNodesHaveRefusedTheClientForLongAndNoneHasTakenIt() {
        goLive();
        CompletableFuture<Level> write = map.set("a", 1);
        link.onRefused(refusal);
        nowMs += Link.REFUSED_MS_MAX - 1;
        link.onRefused(refusal);
        assertWaiting(write);
        goLive();
        nowMs++;
        link.onRefused(refusal);
        assertWaiting(write);
        nowMs += Link.REFUSED_MS_MAX;
        link.onLost("as one of several nodes may be gone");
        assertWaiting(write);
        link.onRefused(refusal);
        assertRefused(write);
    }

    @Test
    void shouldSendAgainWhatWasUnderWayWhenItIsMoved() throws IOException {
        goLive();
        var unused = map.set("a", 1);
        assertTrue(client.write(Sender::nextFrame).isPresent());
        try (FramePeer mute = new FramePeer()) {
            link.move(link.nodes().getFirst(), URI.create("ws://127.0.0.1:" + mute.port() + "/sync"));
            goLive();
            assertTrue(client.write(Sender::nextFrame).isPresent());
            link.close();
        }
    }

    /** Has the node that the link is at greet it; a goes on alone. Gives where the link is then, and whether it is live. */
    private String greet() {
        String node = link.nodes().getFirst().getHost();
        return greet(node, node.equals("a") ? Level.PERSISTED : Level.REPLICATED);
    }

    private String greet(String node, Level highest) {
        link.onLive(new Message.Welcome(3, 0, node, Partitions.COUNT, highest, highest, Limits.defaults()), 0);
        return (link.isLive() ? "at " : "to ") + link.nodes().getFirst().getHost();
    }

    private void moveToTheMajority() {
        link.onLost("down");
        assertEquals("at b", greet());
        link.onFrame(List.of(new Message.Nodes(List.of("http://b", "http://c"))));
    }

    @Test
    void shouldTryTheOthersOnceBeforeItStaysAtANodeThatGoesOnAlone() {
        moveToTheMajority();
        link.onLost("reset");
        link.onLost("c is down");
        assertEquals("to b", greet());
        assertEquals("at b", greet());
    }

    @Test
    void shouldComeBackToItAtOnceWhenNoOtherAnswers() {
        moveToTheMajority();
        link.onLost("down");
        link.onLost("down");
        assertEquals("to b", greet());
        link.onLost("down");
        link.onLost("down");
        assertTrue(link.isPromising(), "a client that is closed waits for it");
        assertEquals("at a", greet());
    }

    @Test
    void shouldStayAtItsNodeWhenThatIsLeftAlone() {
        assertEquals("at a", greet("a", Level.REPLICATED));
        link.onFrame(List.of(new Message.Nodes(List.of("http://a", "http://b", "http://c"))));
        assertEquals("at a", greet("a", Level.PERSISTED));
    }

    /** A client that is closed waits for its writes only so long. */
    @Test
    void shouldBePromisingWhenANodeIsLostRightBehindAnOutageAndAnotherIsLeft() {
        link.onLost("down");
        link.onLost("down");
        assertFalse(link.isPromising());
        goLive();
        link.onLost("down");
        assertTrue(link.isPromising());
    }
}

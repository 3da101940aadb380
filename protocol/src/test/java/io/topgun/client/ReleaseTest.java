package io.topgun.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonValue;
import com.sun.net.httpserver.HttpServer;
import io.topgun.crdt.Cell;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.FramePeer;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Position;
import io.topgun.protocol.ProtocolException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Maps that a client lets go of, as a rule one that never connects. */
class ReleaseTest {
    private final ClientCore client = new ClientCore(ClientSettings.of("http://a"));
    private final LiveMap<Object> map = open();

    private LiveMap<Object> open() {
        return new LiveMap<>(client.replica("m", MapKind.VALUES), Object.class, client);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldLetGoOfAMapAndMakeRoomForOneOfAnotherKind() {
        assertTrue(map.synced().cancel(false), "who has given up does not keep it");
        assertTrue(client.release("m"));
        assertFalse(client.release("m"));
        assertEquals(
                MapKind.COUNTERS, client.replica("m", MapKind.COUNTERS).map().kind());
        CompletableFuture<Void> synced = map.synced();
        assertThrows(ExecutionException.class, () -> synced.get(10, TimeUnit.SECONDS));
    }

    /** Two requests of one person, of which each releases the map at its end. */
    @Test
    void shouldKeepAMapUntilItIsSyncedForWhoWaitsOnAConnection() throws Exception {
        try (FramePeer peer = new FramePeer();
                TopGunClient shared = TopGunClient.connect("http://127.0.0.1:" + peer.port())) {
            ClosingTest.serve(peer, true);
            await().until(shared::isConnected);
            LiveMap<Object> own = shared.getMap("m", Object.class);
            shared.release("m");
            assertTrue(own.replica.isReleased(), "nobody waits");

            CompletableFuture<Void> synced = own.synced();
            shared.release("m");

            peer.send(ClosingTest.BINARY, MessageCodec.encode(new Message.Synced(1)));
            synced.get(10, TimeUnit.SECONDS);
            await().until(() -> own.replica.isReleased());

            LiveMap<Object> again = shared.getMap("m", Object.class);
            CompletableFuture<Boolean> isLetGo =
                    again.synced().thenApply(done -> shared.release("m") && again.replica.isReleased());
            peer.send(ClosingTest.BINARY, MessageCodec.encode(new Message.Synced(2)));
            assertTrue(isLetGo.get(10, TimeUnit.SECONDS), "at once: a client has a hundred selections at most");
        }
    }

    @Test
    void shouldKeepAMapForWhoWaitsUntilAllNodesWereTriedInVain() {
        CompletableFuture<Void> synced = map.synced();
        client.release("m");
        assertFalse(map.replica.isReleased());

        int closedPort = 1;
        try (TopGunClient alone = TopGunClient.connect("http://127.0.0.1:" + closedPort)) {
            CompletableFuture<Void> inVain = alone.getMap("m", Object.class).synced();
            alone.release("m");
            assertThrows(ExecutionException.class, () -> inVain.get(30, TimeUnit.SECONDS));
        }
        assertFalse(synced.isDone());
    }

    @Test
    void shouldKeepNoMapInMemoryForAListenerOfAnotherThatTakesLong() throws Exception {
        CountDownLatch told = new CountDownLatch(1);
        Semaphore goesOn = new Semaphore(0);
        map.subscribe(changes -> {
            told.countDown();
            goesOn.acquireUninterruptibly();
        });
        assertFalse(map.set("a", 1).isDone());
        told.await();

        WeakReference<Replica> other = new WeakReference<>(loaded("other"));
        client.release("other");

        await().until(() -> {
            System.gc();
            return other.refersTo(null);
        });
        goesOn.release();
    }

    private Replica loaded(String name) {
        Replica replica = client.replica(name, MapKind.VALUES);
        Cell entry = ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.FOREVER);
        replica.slice(Partitions.of("a")).merge("a", entry);
        return replica;
    }

    @Test
    void shouldKeepAMapWhileSomethingOfItIsUnsent() {
        LiveMap<Object> part = new LiveMap<>(client.selection("m", Object.class, Map.of("x", 1)), Object.class, client);
        CompletableFuture<Level> write = part.set("a", Map.of("x", 1));
        assertTrue(client.release("m"));
        assertTrue(client.release(part.name()));
        assertFalse(write.isDone());
        assertEquals(Optional.of(Map.of("x", 1)), open().get("a"));
        assertTrue(client.release(part.name()));
    }

    /** In a client that many threads share something is always unsent. */
    @Test
    void shouldLetGoOfASelectionWhileOthersWriteToItsMap() {
        assertFalse(map.set("a", Map.of("x", 1)).isDone());
        LiveMap<Object> part = new LiveMap<>(client.selection("m", Object.class, Map.of("x", 1)), Object.class, client);
        assertTrue(client.release(part.name()));
        assertFalse(client.release(part.name()));
        assertFalse(part.has("a"), "it may yet be refused");
        LiveMap<Object> again =
                new LiveMap<>(client.selection("m", Object.class, Map.of("x", 1)), Object.class, client);
        assertTrue(again.has("a"));
    }

    /** A service asks with each request whether it is ready, while its node is away. */
    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldEndManyWaitsInTimeThatGrowsWithTheirNumber() {
        Listeners listeners = new Listeners("m");
        CompletableFuture<Void> synced = new CompletableFuture<>();
        List<CompletableFuture<Void>> waits = Stream.generate(() -> listeners.await(synced, Runnable::run))
                .limit(200_000)
                .toList();
        waits.forEach(wait -> wait.complete(null));
        assertFalse(listeners.isAwaited());
    }

    /** As each request of a service may, for as long as no node is reached. */
    @Test
    void shouldKeepNothingOfWaitsThatWereGivenUp() {
        for (int i = 0; i < 1_000; i++) {
            map.synced().cancel(false);
        }
        assertEquals(1, map.replica.synced().getNumberOfDependents());
    }

    @Test
    void shouldKeepNoKeysOfWhatIsFetchedByAHandleThatWasReleased() {
        client.release("m");
        Receding receding = new Receding(() -> 0);
        Cell fetched = ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.FOREVER);
        assertEquals(Set.of(), client.write(sender -> {
            receding.showAhead(map.replica, "a", fetched);
            return map.replica.takeChanged();
        }));
        assertTrue(map.has("a"));
    }

    @Test
    void shouldKeepAMapThatIsWrittenToBeforeItWasLetGo() {
        assertFalse(map.set("a", 1).isDone());
        client.release("m");
        assertFalse(map.set("b", 2).isDone());
        LiveMap<Object> other = new LiveMap<>(client.replica("other", MapKind.VALUES), Object.class, client);
        assertFalse(other.set("a", 1).isDone());
        client.release("other");
        client.write(sender -> {
            sender.fail(new ProtocolException(ErrorCode.FORBIDDEN, "so that nothing waits"));
            client.tick();
            return sender;
        });
        assertTrue(other.replica.isReleased());
        assertFalse(map.replica.isReleased());
    }

    @Test
    void shouldKeepAMapWhileSomebodyIsSubscribed() {
        Runnable end = map.subscribe(changes -> {});
        assertTrue(client.release("m"));
        assertTrue(client.release("m"));
        end.run();
        assertTrue(client.release("m"));
        assertFalse(client.release("m"));
    }

    @Test
    void shouldTouchNothingThatIsReadInAMapFromBefore() {
        long touchedMs = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
        Cell entry = ValueCell.set(
                Stamp.of(touchedMs, 0, "w"),
                new byte[] {1},
                Life.of(0, 2 * Duration.ofDays(1).toMillis(), touchedMs));
        map.replica.slice(Partitions.of("a")).merge("a", entry);
        client.release("m");
        assertEquals(Optional.of(1), map.get("a"));
        assertTrue(client.write(Sender::waiting).isEmpty());
    }

    @Test
    void shouldBeLiveAgainWhenSomebodyWritesByOneFromBefore() {
        LiveOrMap<String> tags = new LiveOrMap<>(client.replica("tags", MapKind.SETS), String.class, client);
        client.release("tags");
        assertFalse(tags.add("k", "x").isDone());
        assertEquals(List.of("x"), tags.get("k"));
        assertFalse(tags.remove("k", "x").isDone());
        assertEquals(List.of(), tags.get("k"));
    }

    /** A value of an application that does something else when it is written. */
    private record Busy(Runnable meanwhile) {
        @JsonValue
        String value() {
            meanwhile.run();
            return "x";
        }
    }

    @Test
    void shouldShowAWriteWhoseMapIsLetGoWhileItsValueIsWritten() {
        LiveOrMap<Object> tags = new LiveOrMap<>(client.replica("tags", MapKind.SETS), Object.class, client);
        assertFalse(tags.add("k", new Busy(() -> client.release("tags"))).isDone());
        assertEquals(List.of("x"), tags.get("k"));
        assertFalse(tags.remove("k", "x").isDone());
    }

    @Test
    void shouldKeepAnUpdateOfAValueWhoseMapIsLetGoWhileItIsWritten() {
        byte[] empty = {(byte) 0xa0};
        map.replica.slice(Partitions.of("a")).merge("a", ValueCell.set(Stamp.of(1, 0, "w"), empty, Life.FOREVER));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Busy releasing = new Busy(() -> assertTrue(!isFirst.getAndSet(false) || client.release("m")));
        assertFalse(map.update("a", Map.of("first", releasing)).isDone());
        assertFalse(map.update("a", Map.of("second", 2)).isDone());
        assertEquals(Optional.of(Map.of("first", "x", "second", 2)), map.get("a"));
    }

    @Test
    void shouldRemoveFromASetWhatOneFromBeforeShows() {
        LiveOrMap<Integer> tags = new LiveOrMap<>(client.replica("tags", MapKind.SETS), Integer.class, client);
        List<String> keys = List.of("a", "b");
        keys.forEach(key ->
                tags.replica.slice(Partitions.of(key)).merge(key, OrCell.add(Stamp.of(1, 0, "w"), new byte[] {1})));
        client.release("tags");
        for (String key : keys) {
            assertEquals(List.of(1), tags.get(key));
            assertFalse(tags.remove(key, 1).isDone());
            assertEquals(List.of(), tags.get(key));
        }
    }

    @Test
    void shouldRemoveWhatOneFromBeforeShowsWhenTheMapWasOpenedAnewMeanwhile() {
        LiveOrMap<Integer> tags = new LiveOrMap<>(client.replica("tags", MapKind.SETS), Integer.class, client);
        tags.replica.slice(Partitions.of("a")).merge("a", OrCell.add(Stamp.of(1, 0, "w"), new byte[] {1}));
        client.release("tags");
        client.replica("tags", MapKind.SETS);
        assertEquals(List.of(1), tags.get("a"));
        assertFalse(tags.remove("a", 1).isDone());
        assertEquals(List.of(), tags.get("a"));
    }

    @Test
    void shouldGiveWhatWasFetchedThoughItsMapIsOpenedAgainMeanwhile() throws Exception {
        byte[] answer = BlockCodec.toBytes(
                List.of(new Entry("m", "a", ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {17}, Life.FOREVER))));
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/entry", exchange -> {
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        ClientCore asking = new ClientCore(
                ClientSettings.of("http://127.0.0.1:" + node.getAddress().getPort()));
        try {
            LiveMap<Object> before = new LiveMap<>(asking.replica("m", MapKind.VALUES), Object.class, asking);
            asking.release("m");
            CompletableFuture<Optional<Object>> fetched = before.fetch("a");
            assertFalse(before.set("other", 1).isDone());
            node.start();
            assertEquals(Optional.of(17), fetched.get(30, TimeUnit.SECONDS));
            assertEquals(Optional.of(17), before.get("a"));
        } finally {
            asking.close();
            node.stop(0);
        }
    }

    @Test
    void shouldAskOnlyForWhatOneFromBeforeHasMissed() {
        Position position = new Position(77, 1, 9);
        map.replica.slice(3).reach(position);
        client.release("m");
        map.subscribe(changes -> {});
        assertEquals(Optional.of(position), map.replica.slice(3).position());
        assertFalse(map.replica.slice(3).isCaughtUp());
    }

    @Test
    void shouldBeLiveAgainWhenSomebodySubscribesToOneFromBefore() throws Exception {
        map.replica
                .slice(Partitions.of("old"))
                .merge("old", ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.FOREVER));
        client.release("m");
        CompletableFuture<List<Change<Object>>> told = new CompletableFuture<>();
        map.subscribe(told::complete);
        assertFalse(open().set("a", 1).isDone());
        assertEquals(List.of(new Change<>("a", Optional.of(1))), told.get(10, TimeUnit.SECONDS));
        assertEquals(Optional.of(1), map.get("a"));
    }
}

package io.topgun.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.FramePeer;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Op;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.Run;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What becomes of writes for which nobody waits before the client is closed. */
class ClosingTest {
    static final int BINARY = 0x82;
    private static final Duration SOON = Duration.ofSeconds(5);

    /** Greets whoever connects, and acknowledges what is written if it is one that does. */
    static void serve(FramePeer peer, boolean acknowledges) {
        serve(peer, Level.PERSISTED, acknowledges ? Stream.generate(() -> Level.PERSISTED) : Stream.empty());
    }

    /** The same with the levels that it has reached, frame by frame. */
    private static void serve(FramePeer peer, Level highest, Stream<Level> reached) {
        Iterator<Level> levels = reached.iterator();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    for (Message message : MessageCodec.decode(peer.nextFrame(), Limits.defaults())) {
                        if (message instanceof Message.Hello) {
                            peer.send(BINARY, MessageCodec.encode(welcome(highest)));
                        } else if (message instanceof Message.Ops ops && levels.hasNext()) {
                            peer.send(BINARY, MessageCodec.encode(ack(ops, levels.next())));
                        }
                    }
                }
            } catch (IOException | ProtocolException | CompletionException e) {
                // The client has closed.
            }
        });
    }

    private static Message welcome(Level highest) {
        long nowMs = System.currentTimeMillis();
        return new Message.Welcome(3, nowMs, "n", Partitions.COUNT, highest, highest, Limits.defaults());
    }

    private static Message ack(Message.Ops message, Level level) {
        List<Run> runs = Run.of(message.ops().stream().mapToLong(Op::id).toArray());
        return new Message.Ack(level, runs, List.of(), System.currentTimeMillis());
    }

    private static TopGunClient connect(int port) {
        return TopGunClient.connect("http://127.0.0.1:" + port);
    }

    private static void assertLost(CompletableFuture<Level> write) {
        ExecutionException failure = assertThrows(ExecutionException.class, () -> write.get(10, TimeUnit.SECONDS));
        ProtocolException why = assertInstanceOf(ProtocolException.class, failure.getCause());
        assertEquals(ErrorCode.NOT_PERSISTED, why.code());
    }

    @Test
    void shouldCloseWhenTheServerHasWhatWasWritten() throws Exception {
        List<CompletableFuture<Level>> writes = new ArrayList<>();
        try (FramePeer peer = new FramePeer()) {
            serve(peer, true);
            try (TopGunClient client = connect(peer.port())) {
                LiveMap<Integer> map = client.getMap("m", Integer.class);
                for (int i = 0; i < 10; i++) {
                    writes.add(map.set("k" + i, i));
                }
            }
            for (CompletableFuture<Level> write : writes) {
                assertEquals(Level.PERSISTED, write.get(10, TimeUnit.SECONDS));
            }
        }
    }

    /** Its locks are about to be released, and who has one next would not find what is written under it now. */
    @Test
    void shouldTakeNoMoreWritesOnceItIsBeingClosed() throws Exception {
        try (FramePeer peer = new FramePeer()) {
            serve(peer, false);
            TopGunClient client = connect(peer.port());
            LiveMap<Integer> map = client.getMap("m", Integer.class);
            CompletableFuture<Level> before = map.set("a", 1);
            Thread closing = Thread.ofPlatform().start(client::close);

            await().atMost(SOON).until(() -> map.set("b", 2).isCompletedExceptionally());

            assertFalse(before.isDone());
            closing.interrupt();
            assertLost(before);
        }
    }

    @Test
    void shouldNotWaitForALevelThatTheServerCannotReach() throws Exception {
        try (FramePeer peer = new FramePeer()) {
            serve(peer, true);
            TopGunClient client = TopGunClient.connect(
                    ClientSettings.of("http://127.0.0.1:" + peer.port()).withAck(Level.REPLICATED));
            CompletableFuture<Level> write = client.getMap("m", Integer.class).set("a", 1);
            assertTimeout(SOON, client::close);
            assertLost(write);
        }
    }

    @Test
    void shouldWaitForALevelThatTheServerReachesLate() throws Exception {
        try (FramePeer peer = new FramePeer()) {
            serve(
                    peer,
                    Level.REPLICATED,
                    Stream.concat(Collections.nCopies(5, Level.PERSISTED).stream(), Stream.of(Level.REPLICATED)));
            TopGunClient client = connect(peer.port());
            CompletableFuture<Level> write = client.getMap("m", Integer.class).set("a", 1);
            client.close();
            assertEquals(Level.REPLICATED, write.get(10, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldTryOnceMoreWhenTheNodeMayBeBack() throws Exception {
        TopGunClient client;
        int port;
        try (FramePeer first = new FramePeer()) {
            serve(first, true);
            port = first.port();
            client = connect(port);
            await().until(client::isConnected);
        }
        await().until(() -> !client.isConnected());
        CompletableFuture<Level> write = client.getMap("m", Integer.class).set("a", 1);
        try (FramePeer back = new FramePeer(port)) {
            serve(back, true);
            client.close();
            assertEquals(Level.PERSISTED, write.get(10, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldNotGiveAllOfItsTimeToASilentNodeWhileAnotherIsBack() throws Exception {
        int port;
        try (FramePeer gone = new FramePeer()) {
            port = gone.port();
        }
        try (FramePeer silent = new FramePeer()) {
            TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + port, "http://127.0.0.1:" + silent.port());
            silent.nextFrame(); // its greeting, which may take 10 s at the last address
            CompletableFuture<Level> write = client.getMap("m", Integer.class).set("a", 1);
            try (FramePeer back = new FramePeer(port)) {
                serve(back, true);
                assertTimeout(Duration.ofSeconds(9), client::close);
                assertEquals(Level.PERSISTED, write.get(10, TimeUnit.SECONDS));
            }
        }
    }

    @Test
    void shouldWaitForAGreetingThatIsOnlySlow() throws Exception {
        try (FramePeer slow = new FramePeer()) {
            TopGunClient client = TopGunClient.connect("http://127.0.0.1:1", "http://127.0.0.1:" + slow.port());
            slow.nextFrame();
            CompletableFuture<Level> write = client.getMap("m", Integer.class).set("a", 1);
            CompletableFuture<Void> closing = CompletableFuture.runAsync(client::close);
            Thread.sleep(3_500); // more than a node has in a first round
            slow.send(BINARY, MessageCodec.encode(welcome(Level.PERSISTED)));
            serve(slow, true);
            assertEquals(Level.PERSISTED, write.get(10, TimeUnit.SECONDS));
            closing.get(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void shouldCloseAtOnceWhenThereIsNoServer() {
        TopGunClient client = connect(1);
        CompletableFuture<Level> write = client.getMap("m", Integer.class).set("a", 1);
        assertTimeout(SOON, client::close);
        assertLost(write);
    }

    @Test
    void shouldCloseAtOnceWhenItIsInterrupted() throws IOException {
        try (FramePeer peer = new FramePeer()) {
            serve(peer, false);
            TopGunClient client = connect(peer.port());
            CompletableFuture<Level> write = client.getMap("m", Integer.class).set("a", 1);
            Thread.currentThread().interrupt();
            assertTimeout(SOON, client::close);
            assertTrue(Thread.interrupted());
            assertLost(write);
        }
    }

    @Test
    void shouldLeaveNoThreadForLong() throws Exception {
        try (FramePeer peer = new FramePeer()) {
            serve(peer, true);
            CompletableFuture<Thread> listening = new CompletableFuture<>();
            try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + peer.port())) {
                LiveMap<Integer> map = client.getMap("numbers", Integer.class);
                map.subscribe(changes -> listening.complete(Thread.currentThread()));
                map.set("a", 1).join();
                listening.join();
            }
            assertTrue(listening.join().join(Duration.ofSeconds(30)));
        }
    }
}

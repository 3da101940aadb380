package io.topgun.protocol;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // no interrupt ends a read
class WireClientTest {
    private static final Message.Hello HELLO = Message.Hello.of("w1", Optional.empty(), VectorCells.MS, "test");
    private FramePeer peer;
    private Received received;

    /** Keeps what arrives. */
    private static final class Received implements WireClient.Listener {
        final BlockingQueue<Message> messages = new LinkedBlockingQueue<>();
        final CompletableFuture<Integer> closeCode = new CompletableFuture<>();
        volatile CompletableFuture<Void> goesOn = CompletableFuture.completedFuture(null);

        @Override
        public void onFrame(List<Message> frame) {
            messages.addAll(frame);
            goesOn.join();
        }

        @Override
        public void onClosed(int code, String reason) {
            closeCode.complete(code);
        }

        Message next() throws InterruptedException {
            return Optional.ofNullable(messages.poll(10, TimeUnit.SECONDS)).orElseThrow();
        }
    }

    @BeforeEach
    void listen() throws IOException {
        peer = new FramePeer();
        received = new Received();
    }

    @AfterEach
    void stop() throws IOException {
        peer.close();
    }

    private WireClient connect() throws IOException {
        return WireClient.connect(URI.create("ws://127.0.0.1:" + peer.port() + "/sync"), HELLO, received);
    }

    @Test
    void shouldGreetFirstWhenConnected() throws Exception {
        try (WireClient client = connect()) {
            client.send(new Message.Ping(1), new Message.Ping(2)).get(10, TimeUnit.SECONDS);
            assertEquals(List.of(HELLO), MessageCodec.decode(peer.nextFrame(), Limits.defaults()));
            assertEquals(
                    List.of(new Message.Ping(1), new Message.Ping(2)),
                    MessageCodec.decode(peer.nextFrame(), Limits.defaults()));
        }
    }

    @Test
    void shouldSayWithWhatItWasRefused() throws Exception {
        HttpServer notReady = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        notReady.createContext("/", exchange -> {
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        notReady.start();
        try {
            URI uri = URI.create("ws://127.0.0.1:" + notReady.getAddress().getPort() + "/sync");
            IOException failure = assertThrows(IOException.class, () -> WireClient.connect(uri, HELLO, received));
            assertEquals("no connection to " + uri + ": answered with status 503", failure.getMessage());
        } finally {
            notReady.stop(0);
        }
    }

    @Test
    void shouldPutMessageTogetherWhenItComesInPieces() throws Exception {
        Message large = new Message.Error(ErrorCode.STALE, "x".repeat(300_000), OptionalLong.of(1));
        try (WireClient client = connect()) {
            byte[] frame = MessageCodec.encode(large);
            peer.send(0x02, frame, 0, 10);
            peer.send(0x00, frame, 10, 200_000);
            peer.send(0x80, frame, 200_000, frame.length);
            peer.send(0x82, MessageCodec.encode(new Message.Synced(4)));
            assertEquals(large, received.next());
            assertEquals(new Message.Synced(4), received.next());
            assertEquals(0, received.messages.size(), client::toString);
        }
    }

    @Test
    void shouldKeepOrderWhenManyFramesAreSentAtOnce() throws Exception {
        int frames = 500; // more than may be on their way
        try (WireClient client = connect()) {
            for (int i = 0; i < frames; i++) {
                var unused = client.send(new Message.Ping(i));
            }
            assertEquals(List.of(HELLO), MessageCodec.decode(peer.nextFrame(), Limits.defaults()));
            for (int i = 0; i < frames; i++) {
                assertEquals(List.of(new Message.Ping(i)), MessageCodec.decode(peer.nextFrame(), Limits.defaults()));
            }
        }
    }

    @Test
    void shouldCloseWithMalformedWhenFrameIsNotOne() throws Exception {
        try (WireClient client = connect()) {
            peer.send(0x82, new byte[] {0x01});
            assertEquals(4400, received.closeCode.get(10, TimeUnit.SECONDS), client::toString);
            peer.nextFrame();
            assertArrayEquals(new byte[] {0x11, 0x30}, peer.nextFrame(0x88));
            assertTrue(peer.isAtEnd());
        }
    }

    @Test
    void shouldAnswerAPing() throws Exception {
        try (WireClient client = connect()) {
            peer.nextFrame();
            peer.send(0x89, new byte[] {7});
            assertArrayEquals(new byte[] {7}, peer.nextFrame(0x8A), client::toString);
        }
    }

    @Test
    void shouldCloseBehindWhatWasSentAndSendNothingBehindThat() throws Exception {
        WireClient client = connect();
        client.close();
        assertThrows(ExecutionException.class, client.send(new Message.Ping(1))::get);
        peer.nextFrame(0x82);
        peer.send(0x88, peer.nextFrame(0x88));
        assertEquals(1000, received.closeCode.get(10, TimeUnit.SECONDS));
        assertTrue(peer.isAtEnd());
    }

    @Test
    void shouldLeaveNoThreadAndNoSenderWhenItIsAbortedWhileNothingIsTaken() throws Exception {
        Set<Thread> before = threads();
        WireClient client = connect();
        Message large = new Message.Error(ErrorCode.STALE, "x".repeat(1 << 20), OptionalLong.of(1));
        CompletableFuture<Void> last = client.enqueue(Collections.nCopies(32, large));
        Thread sender = Thread.ofPlatform()
                .start(() -> IntStream.range(0, 100).forEach(id -> {
                    var unused = client.send(new Message.Ping(id));
                }));
        await().until(() -> sender.getState() == Thread.State.WAITING);
        assertFalse(before.containsAll(threads()));

        client.abort();

        sender.join();
        assertThrows(ExecutionException.class, last::get);
        await().until(() -> before.containsAll(threads()));
    }

    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("topgun-wire"))
                .collect(Collectors.toSet());
    }

    @Test
    void shouldReportCloseCodeWhenPeerCloses() throws Exception {
        try (WireClient client = connect()) {
            peer.send(0x88, new byte[] {0x11, 0x31});
            assertEquals(4401, received.closeCode.get(10, TimeUnit.SECONDS), client::toString);
        }
    }

    @Test
    void shouldFailSendsWhenConnectionIsLost() throws Exception {
        try (WireClient client = connect()) {
            peer.drop();
            assertEquals(1006, received.closeCode.get(10, TimeUnit.SECONDS));
            assertThrows(
                    ExecutionException.class,
                    () -> client.send(new Message.Ping(1)).get(10, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldTellOfTheEndWhenItComesWhileAFrameIsHandled() throws Exception {
        received.goesOn = new CompletableFuture<>();
        try (WireClient client = connect()) {
            peer.nextFrame(); // with something unread the end would be a reset
            peer.send(0x82, MessageCodec.encode(new Message.Synced(4)));
            received.next();
            peer.drop();
            received.goesOn.completeOnTimeout(null, 200, TimeUnit.MILLISECONDS);
            assertEquals(1006, received.closeCode.get(10, TimeUnit.SECONDS), client::toString);
        }
    }

    @Test
    void shouldConnectWhileTheCommonPoolIsBusy() throws Exception {
        Semaphore done = new Semaphore(0);
        int threads = ForkJoinPool.getCommonPoolParallelism() + 2;
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(done::acquireUninterruptibly);
        }
        try {
            URI uri = URI.create("ws://127.0.0.1:" + peer.port() + "/sync");
            WireClient.open(uri, Duration.ofSeconds(10), received)
                    .get(10, TimeUnit.SECONDS)
                    .abort();
        } finally {
            done.release(threads);
        }
    }

    @Test
    void shouldRefuseToConnectWhenNobodyListens() throws Exception {
        try (Socket silent = new Socket()) {
            silent.bind(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)); // so that nobody else gets the port
            URI uri = URI.create("ws://127.0.0.1:" + silent.getLocalPort() + "/sync");
            assertThrows(IOException.class, () -> WireClient.connect(uri, HELLO, received));
        }
    }
}

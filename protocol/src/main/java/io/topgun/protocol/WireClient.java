package io.topgun.protocol;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One connection to a node that sends and receives messages and knows nothing else of the protocol. It has a thread that reads and one
 * that writes. The next frame is read when the listener has returned from the last one, so a slow listener slows the node; {@link #send}
 * waits while {@value #OUTSTANDING_MAX} frames are on their way.
 */
public final class WireClient implements AutoCloseable {
    private static final int OUTSTANDING_MAX = 64;
    private static final int CLOSED_NORMALLY = 1000;
    private static final int CLOSED_ABNORMALLY = 1006;
    private static final int MALFORMED = 4400;
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(10);
    private static final int CLOSE_WITHIN_S = 10;

    /** A constant, as a literal takes heap when it is first used. */
    private static final String ENDED = "The connection has ended";

    /** No virtual ones: what keeps those from running must not cost the connection. */
    private static final ThreadFactory THREADS = Thread.ofPlatform()
            .name("topgun-wire-", 0)
            .daemon()
            .inheritInheritableThreadLocals(false)
            .factory();

    private final WebSocket socket;
    private final Listener listener;
    private final Semaphore outstanding = new Semaphore(OUTSTANDING_MAX);
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final CompletableFuture<Void> dropped = new CompletableFuture<>();
    /** What comes too late for it is run by its caller, and fails at once. */
    private final ExecutorService writer = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), THREADS, (late, pool) -> late.run());

    /** Nothing may follow a close frame, or one that is missing. */
    private volatile boolean isShut;

    private final AtomicBoolean isPongDue = new AtomicBoolean();
    private volatile byte[] pong = {};

    /** Takes what arrives, one call at a time. */
    public interface Listener {
        void onFrame(List<Message> messages);

        /** A part of a frame has come, and not the last. */
        default void onPiece() {}

        /** The connection is over; called once. */
        void onClosed(int code, String reason);
    }

    private WireClient(WebSocket socket, Listener listener) {
        this.socket = socket;
        this.listener = listener;
    }

    /** Opens a connection, without waiting for it; fails when the node takes so long for a step of that. */
    public static CompletableFuture<WireClient> open(URI uri, Duration within, Listener listener) {
        CompletableFuture<WireClient> opening = new CompletableFuture<>();
        THREADS.newThread(() -> {
                    WireClient client;
                    try {
                        client = new WireClient(WebSocket.open(uri, "topgun.1", within), listener);
                    } catch (IOException | RuntimeException | Error e) {
                        opening.completeExceptionally(e);
                        return;
                    }
                    client.run(opening);
                })
                .start();
        return opening;
    }

    /** Opens a connection and greets. */
    public static WireClient connect(URI uri, Message.Hello hello, Listener listener) throws IOException {
        WireClient client;
        try {
            client = open(uri, CONNECT_WITHIN, listener).join();
        } catch (CompletionException e) {
            throw new IOException("no connection to " + uri + ": " + reason(e), e.getCause());
        }
        var unused = client.send(hello); // if it fails, the connection is lost and says so
        return client;
    }

    /** Why a connection could not be opened. */
    public static String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof Handshake.Refused ? String.valueOf(cause.getMessage()) : String.valueOf(cause);
    }

    /** Whatever fails on the way out, as anything may while there is no heap, the listener hears of the end. */
    private void run(CompletableFuture<WireClient> opening) {
        int code = CLOSED_ABNORMALLY;
        String reason = ENDED;
        try {
            opening.complete(this);
            while (!isOver.get()) {
                listener.onFrame(nextFrame());
            }
        } catch (WebSocket.Closing e) {
            code = e.code;
            reason = String.valueOf(e.getMessage());
            var unused = sendClose(code).whenComplete((done, failure) -> drop());
        } catch (IOException | RuntimeException | Error e) {
            reason = Objects.requireNonNullElse(e.getMessage(), ENDED);
            drop();
        } finally {
            end(code, reason);
        }
    }

    /** Of pings that come while a pong waits for its turn only the last is answered (RFC 6455, 5.5.3). */
    private void answer(byte[] ping) {
        pong = WebSocket.frame(WebSocket.PONG, ping, ping.length);
        if (isPongDue.compareAndSet(false, true)) {
            CompletableFuture<Void> sent = new CompletableFuture<>(); // here, where no heap for it ends the connection
            writer.execute(() -> {
                isPongDue.set(false);
                write(pong, false, sent);
            });
        }
    }

    private List<Message> nextFrame() throws IOException {
        byte[] frame = socket.read(listener::onPiece, this::answer);
        try {
            return MessageCodec.decode(frame, Limits.STATE);
        } catch (ProtocolException e) {
            throw new WebSocket.Closing(MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    /** Sends messages as one frame; the future is done when the frame is with the operating system. */
    public CompletableFuture<Void> send(Message... messages) {
        byte[] frame = frameOf(List.of(messages));
        outstanding.acquireUninterruptibly();
        return inTurn(frame, false).whenComplete((done, failure) -> outstanding.release());
    }

    /** Sends messages as one frame without ever waiting: the caller bounds what is on its way. */
    public CompletableFuture<Void> enqueue(List<? extends Message> messages) {
        return inTurn(frameOf(messages), false);
    }

    private static byte[] frameOf(List<? extends Message> messages) {
        CborWriter out = new CborWriter();
        for (Message message : messages) {
            MessageCodec.encode(message, out);
        }
        return WebSocket.frame(WebSocket.BINARY, out.buffer(), out.size());
    }

    private CompletableFuture<Void> inTurn(byte[] frame, boolean isClose) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        writer.execute(() -> write(frame, isClose, sent));
        return sent;
    }

    private void write(byte[] frame, boolean isClose, CompletableFuture<Void> sent) {
        try {
            if (isShut || dropped.isDone()) {
                throw new IOException(ENDED);
            }
            isShut = isClose;
            socket.write(frame);
            sent.complete(null);
        } catch (IOException e) {
            sent.completeExceptionally(e); // the reader meets it, too, behind a close frame that may still say why
        } catch (RuntimeException | Error e) {
            isShut = true;
            socket.close();
            sent.completeExceptionally(e);
        }
    }

    /** Closes when everything before is out and the node has answered; after {@value #CLOSE_WITHIN_S} s whatever the node does. It does not wait for that, nor does the process. */
    @Override
    public void close() {
        var unused = sendClose(CLOSED_NORMALLY);
    }

    private CompletableFuture<Void> sendClose(int code) {
        var unused = dropped.copy().orTimeout(CLOSE_WITHIN_S, TimeUnit.SECONDS).whenComplete((done, late) -> drop());
        return inTurn(WebSocket.closeFrame(code), true);
    }

    /** Drops the connection, as a crash would. */
    public void abort() {
        drop();
        end(CLOSED_ABNORMALLY, "Aborted");
    }

    private void drop() {
        try {
            socket.close();
        } finally {
            dropped.complete(null);
            writer.shutdown();
        }
    }

    private void end(int code, String reason) {
        if (isOver.compareAndSet(false, true)) {
            listener.onClosed(code, reason);
        }
    }
}

package io.topgun.protocol;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a node that sends and receives messages and knows nothing else of the protocol.
 * The next frame is asked for when the listener has returned from the last one, so a slow listener
 * slows the node; {@link #send} waits while {@value #OUTSTANDING_MAX} frames are on their way.
 */
public final class WireClient implements AutoCloseable {
    private static final int OUTSTANDING_MAX = 64;
    private static final int FRAME_BYTES_MAX = 16 << 20;
    private static final int CLOSED_ABNORMALLY = 1006;
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(10);
    private static final int CLOSE_WITHIN_S = 10;

    private static final CompletableFuture<WebSocket> OVER =
            CompletableFuture.failedFuture(new IOException("The connection is closed"));

    private final Listener listener;
    private final Semaphore outstanding = new Semaphore(OUTSTANDING_MAX);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final CompletableFuture<WebSocket> opening;
    private CompletableFuture<?> last;

    /** Takes what arrives, one call at a time. */
    public interface Listener {
        void onFrame(List<Message> messages);

        /** A part of a frame has come, and not the last. */
        default void onPiece() {}

        /** The connection is over; called once. */
        void onClosed(int code, String reason);
    }

    private static final class Http {
        static final SharedHttp CLIENT = new SharedHttp();
    }

    private WireClient(URI uri, Duration within, Listener listener) {
        this.listener = listener;
        opening = Http.CLIENT
                .get()
                .newWebSocketBuilder()
                .subprotocols("topgun.1")
                .connectTimeout(within)
                .buildAsync(uri, new Frames());
        last = opening;
    }

    /** Opens a connection, without waiting for it. It receives nothing before it is greeted. */
    public static CompletableFuture<WireClient> open(URI uri, Duration within, Listener listener) {
        WireClient client = new WireClient(uri, within, listener);
        return client.opening.thenApply(socket -> client);
    }

    /** Opens a connection and greets. */
    public static WireClient connect(URI uri, Message.Hello hello, Listener listener) throws IOException {
        WireClient client = new WireClient(uri, CONNECT_WITHIN, listener);
        try {
            client.opening.join();
        } catch (CompletionException e) {
            throw new IOException("no connection to " + uri + ": " + reason(e), e.getCause());
        }
        client.greet(hello);
        return client;
    }

    /** Why a connection could not be opened. Of an answer that refuses it the JDK's exception has no text. */
    public static String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof WebSocketHandshakeException refused
                ? "answered with status " + refused.getResponse().statusCode()
                : String.valueOf(cause);
    }

    /** Sends the first message, and takes what comes from then on. */
    public void greet(Message.Hello hello) {
        var unused = send(hello);
        socket().request(1);
    }

    private WebSocket socket() {
        return opening.join();
    }

    /** Sends messages as one frame; the future is done when the frame is with the operating system. */
    public CompletableFuture<Void> send(Message... messages) {
        ByteBuffer frame = frameOf(List.of(messages));
        outstanding.acquireUninterruptibly();
        return sendInTurn(frame).whenComplete((done, failure) -> outstanding.release());
    }

    /** Sends messages as one frame without ever waiting: the caller bounds what is on its way. */
    public CompletableFuture<Void> enqueue(List<? extends Message> messages) {
        return sendInTurn(frameOf(messages));
    }

    private static ByteBuffer frameOf(List<? extends Message> messages) {
        CborWriter out = new CborWriter();
        for (Message message : messages) {
            MessageCodec.encode(message, out);
        }
        return ByteBuffer.wrap(out.buffer(), 0, out.size());
    }

    private CompletableFuture<Void> sendInTurn(ByteBuffer frame) {
        return inTurn(() -> socket().sendBinary(frame, true));
    }

    /** The socket takes one frame at a time: each begins when the one before is out. */
    private synchronized CompletableFuture<Void> inTurn(Supplier<CompletableFuture<WebSocket>> sending) {
        CompletableFuture<Void> next =
                last.thenCompose(done -> closed.isDone() ? OVER : sending.get()).thenApply(done -> null);
        last = next;
        return next;
    }

    /** Closes when everything before is out; at once if that failed, and after {@value #CLOSE_WITHIN_S} s whatever the node does. */
    @Override
    public void close() {
        var unused = inTurn(() -> socket().sendClose(WebSocket.NORMAL_CLOSURE, ""))
                .exceptionally(failure -> {
                    socket().abort();
                    return null;
                });
        var unusedTimeout = closed.copy()
                .orTimeout(CLOSE_WITHIN_S, TimeUnit.SECONDS)
                .exceptionallyAsync(failure -> {
                    abort();
                    return null;
                });
    }

    /** Drops the connection, as a crash would. */
    public void abort() {
        socket().abort();
        closed(CLOSED_ABNORMALLY, "Aborted");
    }

    private void closed(int code, String reason) {
        if (closed.complete(null)) {
            listener.onClosed(code, reason);
        }
    }

    /** Puts the pieces of a message together and hands out what is in it. */
    private final class Frames implements WebSocket.Listener {
        private final ByteArrayOutputStream pieces = new ByteArrayOutputStream();

        @Override
        public void onOpen(WebSocket socket) {
            // The first frame is asked for once the greeting is on its way.
        }

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean isLast) {
            if (pieces.size() + data.remaining() > FRAME_BYTES_MAX) {
                return fail(socket, 1009, "Frame too large");
            }
            byte[] piece = new byte[data.remaining()];
            data.get(piece);
            pieces.writeBytes(piece);
            if (isLast) {
                List<Message> messages;
                try {
                    messages = MessageCodec.decode(pieces.toByteArray(), Limits.STATE);
                } catch (ProtocolException e) {
                    return fail(socket, 4400, String.valueOf(e.getMessage()));
                }
                pieces.reset();
                listener.onFrame(messages);
            } else {
                listener.onPiece();
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean isLast) {
            return fail(socket, 1003, "Text frame");
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            closed(code, reason);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            closed(CLOSED_ABNORMALLY, String.valueOf(error.getMessage()));
        }

        private @Nullable CompletionStage<?> fail(WebSocket socket, int code, String reason) {
            var unused = socket.sendClose(code, reason);
            closed(code, reason);
            return null;
        }
    }
}

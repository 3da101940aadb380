package io.topgun.node.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import io.topgun.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that speaks HTTP/1.1. Its requests are answered by the {@link HttpRoutes}, one at a time; one for {@code /sync} makes a
 * {@link SyncConnection} of it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write or close that fails is told by the channel going down
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> implements OpenConnections.Connection {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final String SYNC = "/sync";
    private static final String BACKUP = "/backup";
    private static final String PROBES = "/health/";
    /** A request that waits for a lock. */
    private static final Pattern WAITS = Pattern.compile("[?&]waitMs=0*[1-9]");

    private static final Refusal FULL = new Refusal(
            HttpResponseStatus.SERVICE_UNAVAILABLE,
            "This node has as many clients as topgun.http.connections-max and ulimit -n let it have.\n");
    /** Nothing here takes a body. */
    private static final int BODY_BYTES_MAX = 1 << 12;

    /** Of the first line of a request, beside a map and a key. */
    private static final int LINE_REST_CHARS = 256;
    /** Whatever the limits are: so much is held for who has shown no token yet. */
    private static final int LINE_CHARS_MAX = 64 << 10;

    /** Requests that may wait for the answers to those before. All of one piece are decoded at once, and take twenty times their bytes. */
    private static final int WAITING_MAX = 16;
    /** What they may take of the heap before the last one. */
    private static final int WAITING_BYTES_MAX = 16 << 10;

    /** How long nothing may move on a connection. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(75);

    private final Shared shared;
    private @Nullable ChannelHandlerContext context;
    private int waiting;
    private boolean isCutOff;
    private boolean answering;
    /** That of a large store takes minutes, in which nothing moves. A node makes one at a time, and refuses others at once. */
    private volatile boolean awaitsBackup;

    private boolean stopping;
    private boolean ended;

    /** What all connections of a node have in common. */
    record Shared(
            ActorSystem<?> system,
            Function<HttpRequest, CompletionStage<HttpResponse>> routes,
            SyncRoute sync,
            ConnectionLimit limit) {}

    private HttpConnection(Shared shared) {
        this.shared = shared;
    }

    /** Makes a new connection one of these. */
    static void open(Channel channel, Shared shared) {
        HttpConnection connection = new HttpConnection(shared);
        RequestDeadline deadline = new RequestDeadline(shared.sync().settings().helloTimeout());
        channel.pipeline()
                .addLast(
                        idleAfter(Duration.ZERO, IDLE_MAX),
                        deadline,
                        codec(shared.sync().settings().limits()),
                        new WholeRequests(BODY_BYTES_MAX),
                        connection.new Queueing(deadline),
                        new FlowControlHandler(),
                        connection);
    }

    /** The address of an entry has its map and key, each byte of which may take three. */
    private static HttpServerCodec codec(Limits limits) {
        long entryChars = 3L * limits.mapNameBytesMax() + 3L * limits.keyBytesMax();
        int lineChars = Math.clamp(
                LINE_REST_CHARS + entryChars, HttpObjectDecoder.DEFAULT_MAX_INITIAL_LINE_LENGTH, LINE_CHARS_MAX);
        return new HttpServerCodec(new HttpDecoderConfig()
                .setMaxInitialLineLength(lineChars)
                .setHeadersFactory(new FewHeaders())
                .setTrailersFactory(new FewHeaders()));
    }

    /** Lets go what comes behind too many requests that wait; the answer to the last of these says that the connection ends. */
    private final class Queueing extends ChannelInboundHandlerAdapter {
        private final RequestDeadline deadline;
        /** Of those that have come since none waited. */
        private int waitingBytes;

        private Queueing(RequestDeadline deadline) {
            this.deadline = deadline;
        }

        @Override
        public void channelRead(ChannelHandlerContext from, Object message) {
            if (!(message instanceof FullHttpRequest request)) { // sent before a handshake was answered: RFC 6455, 4.1
                ReferenceCountUtil.release(message);
                from.close();
                return;
            }
            deadline.met();
            waitingBytes = waiting == 0 ? 0 : waitingBytes;
            isCutOff |= waiting == WAITING_MAX || waitingBytes > WAITING_BYTES_MAX;
            if (isCutOff) {
                ReferenceCountUtil.release(request);
            } else {
                waiting++;
                waitingBytes += HttpMessages.heapBytes(request);
                from.fireChannelRead(request);
            }
        }
    }

    /** A write counts as movement once the socket has taken all of it. */
    private static IdleStateHandler idleAfter(Duration nothingRead, Duration nothingMoved) {
        return new IdleStateHandler(nothingRead.toMillis(), 0, nothingMoved.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        shared.sync().open().add(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        shared.sync().open().remove(this);
    }

    @Override
    public boolean isSession() {
        return false;
    }

    @Override
    public void close() {
        ChannelHandlerContext open = Objects.requireNonNull(context);
        open.executor().execute(() -> {
            stopping = true;
            if (!answering) {
                open.close();
            }
        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext from, FullHttpRequest request) {
        waiting--;
        if (ended) {
            return;
        }
        answering = true;
        from.channel().config().setAutoRead(false); // until this one is answered
        boolean isKeptAlive = HttpUtil.isKeepAlive(request)
                && request.protocolVersion().equals(HttpVersion.HTTP_1_1)
                && !(isCutOff && waiting == 0);
        Optional<Refusal> refusal = HttpMessages.refusal(request);
        if (refusal.isPresent()) {
            refuse(from, refusal.get(), false);
        } else if (isFor(SYNC, request)) {
            sync(from, request, isKeptAlive);
        } else if (!shared.limit().isNearlyReached() || request.uri().startsWith(PROBES)) {
            answer(from, request, isKeptAlive);
        } else if (shared.limit().isAllButReached()
                && WAITS.matcher(request.uri()).find()) {
            refuse(from, FULL, false);
        } else {
            answer(from, request, false); // a lease is renewed, but no place is kept
        }
    }

    private static boolean isFor(String path, FullHttpRequest request) {
        return request.uri().equals(path) || request.uri().startsWith(path + "?");
    }

    private void sync(ChannelHandlerContext from, FullHttpRequest request, boolean isKeptAlive) {
        Optional<Refusal> refusal = shared.sync().refusal(request);
        Optional<String> whyNot = shared.sync().whyNotServing();
        if (refusal.isPresent()) {
            refuse(from, refusal.get(), isKeptAlive);
        } else if (whyNot.isPresent()
                && shared.sync().isToSendOn(request)
                && !shared.limit().isAllButReached()) {
            upgrade(from, request, whyNot);
        } else if (whyNot.isPresent()) {
            String text = whyNot.get() + "; see /health/ready.\n";
            refuse(from, new Refusal(HttpResponseStatus.SERVICE_UNAVAILABLE, text), isKeptAlive);
        } else if (!shared.limit().isNearlyReached()) {
            upgrade(from, request, Optional.empty());
        } else if (shared.sync().hasOthers() && !shared.limit().isAllButReached()) {
            // A new client may know no other address, and a browser shows it nothing of a refusal.
            upgrade(from, request, Optional.of("this node has as many clients as it may"));
        } else {
            refuse(from, FULL, false);
        }
    }

    private void answer(ChannelHandlerContext to, FullHttpRequest request, boolean isKeptAlive) {
        boolean isHead = request.method().equals(HttpMethod.HEAD);
        awaitsBackup = request.method().equals(HttpMethod.POST) && isFor(BACKUP, request);
        shared.routes()
                .apply(HttpMessages.request(request))
                .thenCompose(response -> {
                    awaitsBackup = false;
                    to.write(HttpMessages.head(response, isKeptAlive));
                    // Who waited for a lock may be answered when the node has stopped its event loops.
                    return isHead || !to.channel().isActive() ? leaveOut(response) : send(to, response);
                })
                .whenComplete((sent, failure) -> to.executor().execute(() -> {
                    if (failure == null) {
                        end(to, LastHttpContent.EMPTY_LAST_CONTENT, isKeptAlive);
                    } else {
                        LOG.debug("an answer was not sent", failure);
                        to.close();
                    }
                }));
    }

    /** Not read and thrown away: to read a file costs more than to ask for it. */
    private CompletionStage<Done> leaveOut(HttpResponse response) {
        response.entity().getDataBytes().runWith(Sink.cancelled(), shared.system());
        return CompletableFuture.completedFuture(Done.getInstance());
    }

    /** Sends the body as the socket takes it. */
    private CompletionStage<Done> send(ChannelHandlerContext to, HttpResponse response) {
        return response.entity()
                .getDataBytes()
                .runWith(
                        Sink.foreachAsync(1, bytes -> done(to.writeAndFlush(HttpMessages.content(bytes)))),
                        shared.system());
    }

    private static CompletionStage<Void> done(ChannelFuture written) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        written.addListener(end -> {
            if (end.isSuccess()) {
                done.complete(null);
            } else {
                done.completeExceptionally(end.cause());
            }
        });
        return done;
    }

    private void refuse(ChannelHandlerContext to, Refusal refusal, boolean isKeptAlive) {
        end(to, HttpMessages.response(refusal, isKeptAlive), isKeptAlive);
    }

    /** Sends the last of an answer. Once the socket has it, reads the next request, or what one who got the last answer still sends. */
    private void end(ChannelHandlerContext to, Object last, boolean isKeptAlive) {
        to.writeAndFlush(last).addListener(done -> {
            answering = false;
            ended = !isKeptAlive || stopping;
            if (ended) {
                // Closed with something unread in it, a socket may lose what its peer has not read.
                ((SocketChannel) to.channel()).shutdownOutput();
            }
            to.channel().config().setAutoRead(true);
        });
    }

    private void upgrade(ChannelHandlerContext from, FullHttpRequest request, Optional<String> whySentOn) {
        String version = request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION);
        if (!WebSocketVersion.V13.toHttpHeaderValue().equals(version)) {
            WebSocketServerHandshakerFactory.sendUnsupportedVersionResponse(from.channel())
                    .addListener(done -> from.close());
            return;
        }
        ended = true; // for requests that wait behind this one
        int messageBytesMax = shared.sync().settings().limits().frameBytesMax();
        WebSocketServerHandshaker handshaker = new WebSocketServerHandshaker13(
                SYNC, shared.sync().subprotocols(), WebSocketFrames.decoderConfig(messageBytesMax));
        handshaker.handshake(from.channel(), request).addListener(done -> {
            if (done.isSuccess() && from.channel().isActive()) {
                SyncConnection connection = shared.sync().connection(handshaker.selectedSubprotocol(), whySentOn);
                becomeSync(from.pipeline(), messageBytesMax, connection);
            } else {
                from.close();
            }
        });
    }

    /** The handshake has put the codec of frames in place of that of HTTP. */
    private void becomeSync(ChannelPipeline pipeline, int messageBytesMax, SyncConnection connection) {
        Duration idle = shared.sync().settings().idleTimeout();
        pipeline.replace(IdleStateHandler.class, "idle", idleAfter(idle.dividedBy(2), idle));
        pipeline.addAfter("idle", null, new StrangerLimit());
        pipeline.remove(RequestDeadline.class);
        pipeline.remove(Queueing.class);
        pipeline.remove(FlowControlHandler.class);
        WebSocketFrames.addTo(pipeline, messageBytesMax, connection);
        pipeline.remove(this);
        pipeline.channel().config().setAutoRead(true);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext from, Object event) {
        if ((event instanceof IdleStateEvent && !awaitsBackup)
                || (event instanceof ChannelInputShutdownEvent && !answering)) {
            from.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        if (!(cause instanceof IOException || cause instanceof CodecException)) {
            LOG.error("a connection fails", cause);
        }
        from.close();
    }
}

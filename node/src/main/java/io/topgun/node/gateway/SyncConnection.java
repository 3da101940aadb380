package io.topgun.node.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.concurrent.EventExecutor;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.hub.SourceTable;
import io.topgun.node.hub.Subscriber;
import io.topgun.protocol.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One WebSocket with its {@link Session}, confined to the event loop of its channel. What other threads tell it waits in its
 * {@link News} for that loop.
 *
 * <p>A frame is made when the socket takes one, so that what gathered meanwhile goes in it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write or close that fails is told by the channel going down
final class SyncConnection extends ChannelInboundHandlerAdapter
        implements Subscriber, OpenConnections.Connection, Intake.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(SyncConnection.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
    /** However small: when a loop is behind, each of its connections has as many. */
    private static final int WAITING_FRAMES_MAX = 2_048;

    private final Shared shared;
    private final boolean inflates;
    private final Optional<String> whySentOn;
    private final News news;
    private @Nullable ChannelHandlerContext context;
    private @Nullable Session session;
    private @Nullable Intake intake;
    private @Nullable Outflow outflow;
    private Answers.@Nullable Address answers;
    /** Until when it has to greet, and then until when its token is good. */
    private @Nullable Future<?> deadline;

    private @Nullable Future<?> askingAgain;

    private boolean pumpIsDue;
    private boolean silent;
    private boolean violated;
    private boolean peerClosed;
    private boolean closeSent;
    private boolean gone;

    /** What all connections of a node have in common. */
    record Shared(
            SessionSettings settings,
            SessionMetrics metrics,
            OpenConnections open,
            Answers answers,
            Compressor compressor,
            Function<EventExecutor, LoopTurns> turns,
            Function<Session.Ports, Session> sessions) {}

    /** @param inflates whether its client takes compressed frames */
    SyncConnection(Shared shared, boolean inflates, Optional<String> whySentOn) {
        this.shared = shared;
        this.inflates = inflates;
        this.whySentOn = whySentOn;
        this.news = new News(WAITING_FRAMES_MAX, shared.settings().outboxBytesMax(), shared.metrics()::overflowed);
    }

    private Session session() {
        return Objects.requireNonNull(session);
    }

    private Intake intake() {
        return Objects.requireNonNull(intake);
    }

    private Outflow outflow() {
        return Objects.requireNonNull(outflow);
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        shared.metrics().opened();
        answers = shared.answers().open(reply -> tell(session -> session.onRead(reply)));
        LoopTurns turns = shared.turns().apply(added.executor());
        intake = new Intake(turns.intake(), NodeClock::awakeMs, this);
        Turns.Share reads = turns.reads().share(this::onTurnToRead);
        session = shared.sessions()
                .apply(new Session.Ports(this, answers, frame -> tell(session -> session.onOpsDone(frame)), reads));
        outflow = new Outflow(added, session, this::compress);
        shared.open().add(this);
        deadline = after(shared.settings().helloTimeout(), this::onHelloTimeout);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        gone = true;
        Objects.requireNonNull(deadline).cancel(false);
        if (askingAgain != null) {
            askingAgain.cancel(false); // it would keep the session
        }
        shared.metrics().closed();
        shared.open().remove(this);
        shared.answers().close(Objects.requireNonNull(answers));
        intake().close();
        session().onGone();
    }

    private Future<?> after(Duration time, Runnable task) {
        return context().executor().schedule(() -> runOrClose(task), time.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** For tasks of the event loop, which only logs a failure: the session would go on without the frame that got no buffer. */
    private void runOrClose(Runnable task) {
        try {
            if (!gone) {
                task.run();
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            exceptionCaught(context(), e);
        }
    }

    /** At once, as the next turn depends on what it asks. */
    private void onTurnToRead() {
        news.add(Session::onTurnToRead);
        takeNews();
    }

    // ---- from other threads ----

    private void tell(News.Task task) {
        if (news.add(task)) {
            wake();
        }
    }

    @Override
    public void onChanges(SharedFrame frame) {
        if (news.add(frame)) {
            wake();
        }
    }

    private void wake() {
        try {
            context().executor().execute(this::takeNews);
        } catch (RejectedExecutionException e) {
            LOG.debug("the node has stopped", e);
        }
    }

    private void takeNews() {
        runOrClose(() -> {
            news.tell(session());
            if (!context().channel().isWritable()) {
                session().onSocketFull();
            }
            pump();
        });
    }

    @Override
    public void onInterest(long tag, SourceTable sources) {
        tell(session -> session.onInterest(tag, sources));
    }

    @Override
    public void onSources(SourceTable sources) {
        tell(session -> session.onSources(sources));
    }

    @Override
    public void onLost() {
        tell(Session::onLost);
    }

    @Override
    public void onNodes(List<String> urls) {
        tell(session -> session.onNodes(urls));
    }

    @Override
    public void moveOn(String why) {
        tell(session -> session.close(WebSocketFrames.GOING_AWAY, why));
    }

    @Override
    public void close() {
        moveOn("the node stops");
    }

    // ---- from the socket ----

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        silent = false;
        intake().onMessage();
        switch ((WebSocketFrames.Received) message) {
            case WebSocketFrames.Received.Message frame -> onFrame(frame.bytes());
            case WebSocketFrames.Received.Ping some -> outflow().onPing(some.payload());
            case WebSocketFrames.Received.Pong pong -> session().onProbeAnswered(pong.number());
            case WebSocketFrames.Received.Close close -> onPeerClose(close.code());
            case WebSocketFrames.Received.Violation bad -> {
                violated = true;
                session().close(bad.code(), bad.text());
            }
        }
        readOnIfMay();
        if (!from.channel().config().isAutoRead()) {
            pumpSoon(); // while more waits to be handed out, nobody says that all is read
        }
    }

    private void onFrame(byte[] frame) {
        boolean wasGreeted = session().isGreeted();
        session().onFrame(frame);
        if (session().isGreeted() && !wasGreeted) {
            Objects.requireNonNull(deadline).cancel(false);
            session().goodUntil().ifPresent(this::closeAt);
            context().pipeline().replace(StrangerLimit.class, "intake", intake());
            whySentOn.ifPresent(why -> session().close(WebSocketFrames.TRY_AGAIN_LATER, why));
        }
    }

    /** Not as an error: its client may have another token by then. */
    private void closeAt(Instant end) {
        deadline = after(Duration.between(Instant.now(), end), () -> {
            session().close(WebSocketFrames.GOING_AWAY, "the token has expired");
            pump();
        });
    }

    private void onPeerClose(int code) {
        peerClosed = true;
        if (closeSent) {
            context().close();
        } else {
            session().close(code, "");
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) {
        pump();
    }

    @Override
    public void onWaitChanged() {
        readOnIfMay();
        pumpSoon();
    }

    @Override
    public void onSignDue() {
        tell(Session::ping);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext from) {
        pump();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext from, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            from.close();
        } else if (event instanceof IdleStateEvent idle && idle.state() == IdleState.ALL_IDLE) {
            from.close(); // a socket that takes nothing takes no close frame either
        } else if (event instanceof IdleStateEvent && from.channel().config().isAutoRead()) {
            onSilence();
        }
    }

    /** A client that only listens is asked once whether it is there; one that we do not read is not judged. */
    private void onSilence() {
        if (silent) {
            session().close(WebSocketFrames.NORMAL, "silent for too long");
        } else {
            silent = true;
            session().ping();
        }
        pump();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOG.error("a connection fails", cause);
        }
        from.close();
    }

    private void onHelloTimeout() {
        session().fail(ErrorCode.HELLO_TIMEOUT, "no HELLO in time");
        pump();
    }

    // ---- to the socket ----

    /** Behind the tasks that wait already, so that what they bring goes in one frame. */
    private void pumpSoon() {
        if (!pumpIsDue) {
            pumpIsDue = true;
            context().executor().execute(() -> runOrClose(this::pump));
        }
    }

    /** Sends what the socket takes, closes if the session wants to, reads on if it may. */
    private void pump() {
        pumpIsDue = false;
        if (gone) {
            return;
        }
        Channel channel = context().channel();
        boolean sent = false;
        while (!closeSent && channel.isWritable() && send()) {
            sent = true;
        }
        if (sent) {
            context().flush();
        }
        if (session().awaitsAnswers() && askingAgain == null) {
            askingAgain = after(Questions.PERIOD, this::askAgain);
        }
        readOnIfMay();
    }

    private void readOnIfMay() {
        // Behind our close frame all is read and let go until the peer's.
        boolean may = closeSent || (session().acceptsInput() && !intake().isWaiting());
        ChannelConfig config = context().channel().config();
        if (may && !config.isAutoRead()) {
            pumpSoon(); // what waited to be handed out is so now, and nobody says that it was all
        }
        config.setAutoRead(may);
    }

    private void askAgain() {
        askingAgain = null;
        session().askAgain();
        pump();
    }

    /** Writes the next frame; false if there is none. */
    private boolean send() {
        if (outflow().send()) {
            return true;
        }
        outflow().closing().ifPresent(this::sendClose);
        return closeSent;
    }

    private boolean compress(Payload frame) {
        return inflates
                && shared.compressor()
                        .offer(frame, done -> tell(session -> outflow().onCompressed(done)));
    }

    private void sendClose(Session.Closing closing) {
        closeSent = true;
        intake().close();
        ChannelFuture written = context().write(WebSocketFrames.close(closing.code(), closing.text()));
        if (violated && written.channel() instanceof DuplexChannel socket) {
            // What comes behind a violation is not looked at, so its close frame is not seen either: it is told that
            // this is the end.
            written.addListener(done -> socket.shutdownOutput());
        }
        if (peerClosed) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
        Objects.requireNonNull(deadline).cancel(false);
        deadline = after(CLOSE_TIMEOUT, () -> context().close());
    }
}

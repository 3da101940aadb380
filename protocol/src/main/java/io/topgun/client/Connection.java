package io.topgun.client;

import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Message;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.WireClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One connection to a node, from the opening of its socket to its end: the greeting, the heartbeat, the frames. */
final class Connection implements WireClient.Listener {
    /** Frames that are not with the operating system yet, beyond which operations wait. */
    private static final int FRAMES_OUT_MAX = 16;

    /** A constant, as a literal takes heap when it is first used. */
    private static final String UNSENT = "a frame could not be made";
    /** The close code of RFC 6455. */
    private static final int GOING_AWAY = 1001;
    /** What is no better the next time. */
    private static final Set<ErrorCode> REFUSALS = Set.of(ErrorCode.UNAUTHENTICATED, ErrorCode.VERSION);

    /** Whom a connection tells, in turns, until it is closed, lost or refused. */
    interface Owner {
        /** Comes later, or fails. */
        CompletableFuture<Message.Hello> hello();

        /** {@code roundTripMs} is from HELLO to WELCOME. */
        void onLive(Message.Welcome welcome, long roundTripMs);

        /** All of a frame. */
        void onFrame(List<Message> messages);

        void onTime(long serverMs, long roundTripMs);

        void onLost(String why);

        /** The node will not have this client, and asking again would not help. */
        void onRefused(ProtocolException why);
    }

    private enum State {
        OPENING,
        GREETING,
        LIVE,
        OVER
    }

    private final Owner owner;
    private final Executor turns;
    private final LongSupplier elapsedMs;
    private final LongSupplier wallMs;
    private final long withinMs;
    private final long patienceMs;
    private final AtomicInteger framesOut = new AtomicInteger();
    private final AtomicInteger framesTaken = new AtomicInteger();
    private final AtomicBoolean hasPiece = new AtomicBoolean();

    private State state = State.OPENING;
    private Heartbeat heartbeat;
    private @Nullable WireClient wire;
    private long pingId;
    private long askedWallMs;
    private boolean silent;
    private boolean sentAway;

    /**
     * Begins without a socket.
     *
     * @param withinMs what the socket may take to open, and the node to answer the greeting
     * @param patienceMs what it may take to answer later
     * @param elapsedMs a clock that nobody sets
     * @param wallMs one that goes on while the machine sleeps
     */
    Connection(
            Owner owner, Executor turns, LongSupplier elapsedMs, LongSupplier wallMs, long withinMs, long patienceMs) {
        this.owner = owner;
        this.turns = turns;
        this.elapsedMs = elapsedMs;
        this.wallMs = wallMs;
        this.withinMs = withinMs;
        this.patienceMs = patienceMs;
        this.heartbeat = new Heartbeat(elapsedMs.getAsLong(), withinMs, patienceMs);
    }

    void open(URI node) {
        var unused = WireClient.open(node, Duration.ofMillis(withinMs), this)
                .whenComplete((opened, failure) -> turns.execute(() -> {
                    if (opened == null) {
                        lose(WireClient.reason(failure));
                    } else {
                        prepare(opened);
                    }
                }));
    }

    private void prepare(WireClient opened) {
        if (state == State.OVER) {
            opened.abort();
            return;
        }
        wire = opened;
        heartbeat = new Heartbeat(elapsedMs.getAsLong(), withinMs, patienceMs);
        var unused = owner.hello()
                .whenComplete((hello, failure) -> turns.execute(() -> {
                    if (hello == null) {
                        lose(String.valueOf(failure));
                    } else if (state == State.OPENING) {
                        greet(opened, hello);
                    }
                }));
    }

    private void greet(WireClient opened, Message.Hello hello) {
        state = State.GREETING;
        askedWallMs = wallMs.getAsLong();
        heartbeat = new Heartbeat(elapsedMs.getAsLong(), withinMs, patienceMs);
        var unused = opened.enqueue(List.of(hello)); // if it fails, the connection is lost and says so
    }

    boolean isLive() {
        return state == State.LIVE;
    }

    boolean isOver() {
        return state == State.OVER;
    }

    /** Sends frames for as long as there are some, and room for them. */
    void drain(Supplier<Optional<Message>> frames) {
        try {
            while (isLive() && framesOut.get() < FRAMES_OUT_MAX) {
                Optional<Message> next = frames.get();
                if (next.isEmpty()) {
                    return;
                }
                send(List.of(next.get()));
            }
        } catch (RuntimeException | Error e) {
            lose(UNSENT); // what counts as sent is sent again only by the next connection
            throw e;
        }
    }

    /** Sends messages as one frame. What cannot be sent is lost with the connection. */
    void send(List<? extends Message> messages) {
        if (wire == null || messages.isEmpty()) {
            return;
        }
        framesOut.incrementAndGet();
        heartbeat.sent(elapsedMs.getAsLong());
        var unused = wire.enqueue(messages).whenComplete((done, failure) -> {
            framesOut.decrementAndGet();
            framesTaken.addAndGet(failure == null ? 1 : 0);
        });
    }

    /** Looks at the time, several times a second. */
    void tick() {
        if (state == State.OVER) {
            return;
        }
        long nowMs = elapsedMs.getAsLong();
        if (hasPiece.getAndSet(false) && state == State.LIVE) {
            heartbeat.heard();
        }
        heartbeat.frames(framesOut.get(), framesTaken.get(), nowMs);
        if (heartbeat.isOver(nowMs)) {
            silent = state == State.LIVE;
            lose("no answer");
        } else if (heartbeat.asks(nowMs)) {
            askedWallMs = wallMs.getAsLong();
            send(List.of(new Message.Ping(++pingId)));
        }
    }

    /** Whether it was given up because an answer did not come in time: it may have been behind a large message. */
    boolean wasSilent() {
        return silent;
    }

    /** Whether the node has ended it in good order, as for a token that has expired. */
    boolean wasSentAway() {
        return sentAway;
    }

    @Override
    public void onFrame(List<Message> messages) {
        turns.execute(() -> receive(messages));
    }

    /** Over a slow link a large frame takes longer than any answer may. */
    @Override
    public void onPiece() {
        hasPiece.set(true);
    }

    private void receive(List<Message> messages) {
        messages.forEach(this::handle);
        if (state == State.LIVE) {
            heartbeat.heard();
            owner.onFrame(messages);
        }
    }

    private void handle(Message message) {
        if (state == State.GREETING) {
            if (message instanceof Message.Welcome welcome) {
                state = State.LIVE;
                owner.onLive(welcome, roundTripMs());
            } else if (message instanceof Message.Error error && REFUSALS.contains(error.code())) {
                refuse(error.code(), error.text());
            }
        } else if (state == State.LIVE && message instanceof Message.Pong pong && pong.id() == pingId) {
            heartbeat.answered();
            owner.onTime(pong.clockMs(), roundTripMs());
        }
    }

    /** An answer that has lain in the socket while the machine slept would set the client's clock back by that sleep. */
    private long roundTripMs() {
        return Math.max(heartbeat.sinceAskedMs(elapsedMs.getAsLong()), wallMs.getAsLong() - askedWallMs);
    }

    @Override
    public void onClosed(int code, String reason) {
        turns.execute(() -> {
            Optional<ErrorCode> refusal = REFUSALS.stream()
                    .filter(it -> it.closeCode().equals(OptionalInt.of(code)))
                    .findFirst();
            if (state == State.GREETING && refusal.isPresent()) {
                refuse(refusal.get(), reason);
            } else {
                sentAway = code == GOING_AWAY;
                lose("closed with " + code + " " + reason);
            }
        });
    }

    private void refuse(ErrorCode code, String text) {
        close();
        owner.onRefused(new ProtocolException(code, text));
    }

    /** Ends it, and tells its owner; nothing if it is over. */
    void lose(String why) {
        if (state == State.OVER) {
            return;
        }
        state = State.OVER;
        if (wire != null) {
            wire.abort(); // a node that is gone would never take what is before a close
        }
        owner.onLost(why);
    }

    /** Tells its owner nothing more. */
    void close() {
        state = State.OVER;
        if (wire != null) {
            wire.close();
        }
    }
}

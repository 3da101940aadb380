package io.topgun.client;

import io.topgun.protocol.Addresses;
import io.topgun.protocol.Message;
import io.topgun.protocol.ProtocolException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Keeps a connection to one of the nodes, as section 5 of docs/PROTOCOL.md tells it: where to go on, and when, once one is lost. */
final class Link implements Connection.Owner {
    private static final System.Logger LOG = System.getLogger(Link.class.getName());

    private static final long PATIENCE_MS_MAX = 300_000;
    /** Of a node that is connected to, while there are others. */
    private static final long HOP_AFTER_MS = 3_000;
    /** Spreads over the other nodes' time the clients of one that is gone. */
    private static final int HOP_JITTER_MS = 100;

    /** Less than a cluster takes to give up a node, behind which the last one asks for a new greeting. */
    private static final long STABLE_AFTER_MS = 5_000;
    /** While nodes get other tokens or versions, one after the other, some refuse a client that others take. */
    static final long REFUSED_MS_MAX = 120_000;

    private final Addresses addresses;
    private final Connection.Owner owner;
    private final Turns turns;
    private final Random random;
    private final LongSupplier elapsedMs;
    private Connection connection;
    private boolean live;
    private boolean wasLive;
    /** Of the last node at which it was live. */
    private Optional<Message.Welcome> greeting = Optional.empty();

    private long liveSinceMs;
    /** When a node refused it for the first time since one has taken it. */
    private OptionalLong refusedSinceMs = OptionalLong.empty();
    /** When it was refused last. */
    private long refusedMs;
    /** What an answer may take: it may be behind a large message on a slow network, and would be next time. */
    private long patienceMs = Heartbeat.ANSWER_WITHIN_MS;

    /** Whether one of the addresses has given no answer since all were tried last. */
    private boolean wasUnreached;

    /** Whether it has come to the end of the addresses since it was live. */
    private boolean hasTriedAll;

    /** Whether it begins with the first address again at once when it has come to the last. */
    private boolean isOwedARound;

    private long owedSinceMs;
    private long openedMs;

    /** Whether the next connection is about to be opened. */
    private boolean isDue;

    private int attempt;
    private boolean closed;

    /** Begins closed; {@code elapsedMs} is a clock that nobody sets. */
    Link(Addresses addresses, Connection.Owner owner, Turns turns, Random random, LongSupplier elapsedMs) {
        this.addresses = addresses;
        this.owner = owner;
        this.turns = turns;
        this.random = random;
        this.elapsedMs = elapsedMs;
        this.connection = next();
    }

    private Connection next() {
        // Once none has answered so soon it may be the link that is slow.
        long withinMs = addresses.hasUntried() && attempt == 0 ? HOP_AFTER_MS : Heartbeat.ANSWER_WITHIN_MS;
        return new Connection(this, turns, elapsedMs, System::currentTimeMillis, withinMs, patienceMs);
    }

    void open() {
        isDue = false;
        if (!closed) {
            openedMs = elapsedMs.getAsLong();
            connection = next();
            connection.open(addresses.current());
        }
    }

    /** Goes through the addresses once more without a pause: a node may be back, and the pause last for half a minute. */
    void tryAgain() {
        hasTriedAll = false;
        attempt = 0; // so that one that is silent does not take all the time
        isOwedARound = !isDue || addresses.hasTried(); // a round that is under way may have passed it before it was
        owedSinceMs = elapsedMs.getAsLong();
        openIfDue();
    }

    private void openIfDue() {
        if (isDue) {
            open();
        }
    }

    boolean isLive() {
        return live;
    }

    /** Whether it is live, or on its way to a node that may be there, as at the beginning. */
    boolean isPromising() {
        return !hasTriedAll && !closed;
    }

    /** The addresses of nodes, beginning with the one that it is connected to, or tries. */
    List<URI> nodes() {
        return addresses.known();
    }

    /** Goes on at another node, if it is still connected to this one, or tries that; in a turn of its own. */
    void move(URI from, URI to) {
        turns.execute(() -> {
            if (!closed && from.equals(addresses.current())) {
                LOG.log(Level.INFO, "{0} has not given what is read under a lock: going on at {1}", from, to);
                connection.close();
                live = false;
                owner.onLost("moved");
                addresses.turnTo(to);
                open();
            }
        });
    }

    /** Sends as many frames as can be sent now. */
    void drain(Supplier<Optional<Message>> frames) {
        connection.drain(frames);
    }

    /** Sends messages as one frame. What cannot be sent is lost with the connection. */
    void send(List<? extends Message> messages) {
        connection.send(messages);
    }

    /** The same in frames of so many messages. */
    void send(List<? extends Message> messages, int perFrame) {
        for (int from = 0; from < messages.size(); from += perFrame) {
            send(messages.subList(from, Math.min(messages.size(), from + perFrame)));
        }
    }

    /** Looks at the time, several times a second. */
    void tick() {
        connection.tick();
        if (keepsOthersWaiting()) {
            connection.lose("no answer");
        }
        if (connection.isOver() && !isDue && !closed) {
            goOn("an error while it ended"); // as when the application had used up the heap
        }
        if (live && elapsedMs.getAsLong() - liveSinceMs >= STABLE_AFTER_MS) {
            attempt = 0;
            addresses.settle();
        }
    }

    /** A node may have as long to answer as a client that is closed waits for all. It keeps half of that, as the link may be only slow. */
    private boolean keepsOthersWaiting() {
        long dueMs = Math.max(owedSinceMs + Heartbeat.ANSWER_WITHIN_MS / 2, openedMs + HOP_AFTER_MS);
        return isOwedARound
                && !live
                && elapsedMs.getAsLong() >= dueMs
                && addresses.known().size() > 1;
    }

    void close() {
        closed = true;
        live = false;
        connection.close();
    }

    @Override
    public CompletableFuture<Message.Hello> hello() {
        return owner.hello();
    }

    @Override
    public void onLive(Message.Welcome welcome, long roundTripMs) {
        if (isStepDown(welcome) && addresses.passOver()) {
            attempt = 0;
            hasTriedAll = false;
            connection.lose("it reaches only " + welcome.highestLevel());
            return;
        }
        greeting = Optional.of(welcome);
        live = true;
        wasLive = true;
        hasTriedAll = false;
        liveSinceMs = elapsedMs.getAsLong();
        refusedSinceMs = OptionalLong.empty();
        LOG.log(Level.INFO, "Connected to {0} at {1}", welcome.nodeId(), addresses.current());
        owner.onLive(welcome, roundTripMs);
    }

    /** Whether it is of another node, which reaches less than the last one: that may go on alone beyond a cut. */
    private boolean isStepDown(Message.Welcome welcome) {
        return greeting.filter(last -> !last.nodeId().equals(welcome.nodeId()))
                .filter(last -> welcome.highestLevel().compareTo(last.highestLevel()) < 0)
                .isPresent();
    }

    @Override
    public void onFrame(List<Message> messages) {
        for (Message message : messages) {
            if (message instanceof Message.Nodes nodes) {
                addresses.tell(nodes.urls());
            }
        }
        owner.onFrame(messages);
    }

    @Override
    public void onTime(long serverMs, long roundTripMs) {
        patienceMs = Heartbeat.ANSWER_WITHIN_MS;
        owner.onTime(serverMs, roundTripMs);
    }

    @Override
    public void onLost(String why) {
        wasUnreached = true;
        goOn(why);
    }

    /** Turns to the next address. */
    private void goOn(String why) {
        // Once, or a program that waits for its first contact would say nothing.
        boolean isNews = live || (!wasLive && attempt == 0);
        URI lost = addresses.current();
        live = false;
        owner.onLost(why); // no next one before that is done
        if (connection.wasSilent()) {
            patienceMs = Math.min(2 * patienceMs, PATIENCE_MS_MAX);
        }
        boolean hasNext = (connection.wasSentAway() && addresses.stay()) || addresses.next();
        wasUnreached &= hasNext;
        boolean goesOn = hasNext || isOwedARound;
        isOwedARound &= hasNext;
        hasTriedAll |= !goesOn;
        long waitMs = goesOn ? random.nextInt(HOP_JITTER_MS) : BackOff.retryMs(attempt++, random.nextDouble());
        turns.later(waitMs, this::openIfDue);
        isDue = true;
        LOG.log(isNews ? Level.INFO : Level.DEBUG, "No connection to {0}: {1}", lost, why);
    }

    /** Final once all have refused it that never had it; else once no node has taken it for long. */
    @Override
    public void onRefused(ProtocolException why) {
        long nowMs = elapsedMs.getAsLong();
        if (refusedSinceMs.isEmpty()
                || nowMs - refusedMs > REFUSED_MS_MAX) { // or a refusal from before an outage would count
            refusedSinceMs = OptionalLong.of(nowMs);
        }
        refusedMs = nowMs;
        boolean mayBeTaken = wasLive || wasUnreached || addresses.hasUntried();
        if (mayBeTaken && nowMs - refusedSinceMs.getAsLong() < REFUSED_MS_MAX) {
            LOG.log(Level.WARNING, "{0} refuses this client: {1}", addresses.current(), why.getMessage());
            goOn(why.code().name());
            return;
        }
        closed = true;
        live = false;
        owner.onRefused(why);
    }
}

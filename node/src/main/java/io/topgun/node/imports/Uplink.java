package io.topgun.node.imports;

import io.topgun.protocol.Addresses;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Message;
import io.topgun.protocol.ProtocolException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/** The way to a node, or to another that it has told of: made again when it breaks, with a limit to how long it stays broken. */
final class Uplink implements AutoCloseable {
    private static final Duration GREETING = Duration.ofSeconds(10);
    /** For the first connection, when a wrong address is more likely than a node that restarts. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(10);

    static final Duration ANSWER = Duration.ofMinutes(5);
    private static final long PING_AFTER_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long LOST_AFTER_NANOS = Duration.ofSeconds(25).toNanos();

    private final URI url;
    private final Addresses addresses;
    private final Optional<String> token;
    private final String writer;
    private final Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));
    private Optional<Link> link = Optional.empty();
    /** Whether the node has done more than greet, as one does too that sends its clients on. */
    private boolean hasAnswered;

    private long downSinceNanos = System.nanoTime();
    private long heardNanos;
    private OptionalLong pinged = OptionalLong.empty();
    private String why = "no answer";

    Uplink(URI url, Optional<String> token, String writer) {
        this.url = url;
        this.addresses = new Addresses(List.of(url), new Random());
        this.token = token;
        this.writer = writer;
    }

    String writer() {
        return writer;
    }

    boolean isUp() {
        return link.isPresent();
    }

    /** Why the last connection was lost, or could not be made. */
    String why() {
        return why;
    }

    /**
     * Connects for the first time.
     *
     * @throws IOException if nobody answers
     */
    Message.Welcome greet() throws IOException, InterruptedException {
        while (true) {
            Optional<Message.Welcome> welcome = connect(FIRST_ANSWER);
            if (welcome.isPresent()) {
                downSinceNanos = System.nanoTime();
                return welcome.get();
            }
            Thread.sleep(100);
        }
    }

    /** Connects again if the back-off is over; the greeting if that worked. */
    Optional<Message.Welcome> tryAgain() throws IOException, InterruptedException {
        return connect(ANSWER);
    }

    private Optional<Message.Welcome> connect(Duration patience) throws IOException, InterruptedException {
        if (!backoff.isOver()) {
            return Optional.empty();
        }
        if (System.nanoTime() - downSinceNanos > patience.toNanos()) {
            throw new IOException("No node answers at " + url + ": " + why);
        }
        try {
            link = Optional.of(new Link(addresses.current(), hello()));
            heardNanos = System.nanoTime();
            Optional<Message> first = receive(GREETING);
            if (first.isPresent() && first.get() instanceof Message.Welcome welcome) {
                return Optional.of(welcome);
            }
            if (link.isPresent()) { // else it was closed, and said why
                lose("no greeting");
            }
        } catch (IOException e) {
            lose(String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    /** It keeps no time, and stamps by that of the node alone. */
    private Message.Hello hello() {
        return Message.Hello.of(writer, token, 0, "topgun-import");
    }

    /** Ends the connection; {@link #tryAgain} makes another. */
    void lose(String reason) {
        link.ifPresent(Link::close);
        link = Optional.empty();
        if (hasAnswered) {
            hasAnswered = false;
            downSinceNanos = System.nanoTime();
            addresses.settle();
            backoff.reset();
        }
        // The same node once more if it has answered: another one has to be sent all rows.
        if (!addresses.stay() && !addresses.next()) {
            backoff.start();
        }
        why = reason;
    }

    void send(Message message) {
        link.ifPresent(up -> up.send(message));
    }

    /**
     * The next message, waiting for it up to a time.
     *
     * @throws ProtocolException if the node refuses us
     */
    Optional<Message> receive(Duration wait) throws InterruptedException {
        if (link.isEmpty()) {
            Thread.sleep(wait);
            return Optional.empty();
        }
        Optional<Link.Event> event = link.get().poll(wait);
        if (event.isEmpty()) {
            checkPulse();
            return Optional.empty();
        }
        heardNanos = System.nanoTime();
        pinged = OptionalLong.empty();
        return switch (event.get()) {
            case Link.Event.Received received -> Optional.of(accepted(received.message()));
            case Link.Event.Lost lost -> {
                lose("closed with " + lost.code() + " " + lost.reason());
                yield Optional.empty();
            }
        };
    }

    private Message accepted(Message message) {
        if (message instanceof Message.Error error && error.code() != ErrorCode.HELLO_TIMEOUT) {
            throw new ProtocolException(error.code(), error.text());
        }
        if (message instanceof Message.Nodes nodes) {
            addresses.tell(nodes.urls());
        }
        hasAnswered |= message instanceof Message.Ack || message instanceof Message.Pong;
        return message;
    }

    private void checkPulse() {
        long silent = System.nanoTime() - heardNanos;
        if (silent > LOST_AFTER_NANOS) {
            lose("no sign of life");
        } else if (silent > PING_AFTER_NANOS && pinged.isEmpty()) {
            pinged = OptionalLong.of(0);
            send(new Message.Ping(0));
        }
    }

    @Override
    public void close() {
        link.ifPresent(Link::close);
    }
}

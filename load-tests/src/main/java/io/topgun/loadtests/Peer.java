package io.topgun.loadtests;

import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.WireClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A client's connection for one thread: greeted, its messages in a queue, its loss an exception. */
public final class Peer implements AutoCloseable {
    private final BlockingQueue<Optional<Message>> inbox = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final Duration patience;
    private final WireClient client;

    /** Connects and greets. */
    public Peer(URI sync, String writer) throws IOException, InterruptedException {
        this(sync, writer, Duration.ofSeconds(30));
    }

    /** Connects and greets, and takes the connection for lost when nothing comes for so long. */
    public Peer(URI sync, String writer, Duration patience) throws IOException, InterruptedException {
        this.patience = patience;
        Message.Hello hello =
                Message.Hello.of(writer, Optional.empty(), System.currentTimeMillis(), "topgun-load-tests");
        client = WireClient.connect(sync, hello, new WireClient.Listener() {
            @Override
            public void onFrame(List<Message> messages) {
                messages.forEach(message -> inbox.add(Optional.of(message)));
            }

            @Override
            public void onClosed(int code, String reason) {
                inbox.add(Optional.empty());
                gone.complete(null);
            }
        });
        if (!(receive() instanceof Message.Welcome)) {
            throw new IOException("Not greeted");
        }
    }

    /** Whether the connection has ended. */
    public boolean isGone() {
        return gone.isDone();
    }

    /** Runs this once the connection has ended. */
    public void whenGone(Runnable then) {
        var unused = gone.thenRun(then);
    }

    public void send(Message message) {
        var unused = client.send(message); // if it fails, the connection is lost and says so
    }

    /**
     * The next message.
     *
     * @throws IOException if the connection is gone, or nothing comes in time
     */
    public Message receive() throws IOException, InterruptedException {
        Optional<Message> message = inbox.poll(patience.toMillis(), TimeUnit.MILLISECONDS);
        if (message == null) {
            throw new IOException("Nothing came for " + patience);
        }
        if (message.isPresent() && message.get() instanceof Message.Error error) {
            throw new IOException(error.code() + ": " + error.text());
        }
        return message.orElseThrow(() -> new IOException("The connection is gone"));
    }

    /** Makes the connection's first subscription; returns what the maps have. */
    public List<Entry> subscribe(List<String> maps) throws IOException, InterruptedException {
        List<Entry> entries = new ArrayList<>();
        send(new Message.Subscribe(0, maps, Map.of()));
        for (Message message = receive(); !(message instanceof Message.Synced); message = receive()) {
            if (message instanceof Message.Snapshot chunk) {
                entries.addAll(chunk.entries());
            }
        }
        return entries;
    }

    @Override
    public void close() {
        client.close();
    }
}

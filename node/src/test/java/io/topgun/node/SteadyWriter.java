package io.topgun.node;

import io.topgun.crdt.HybridClock;
import io.topgun.crdt.Life;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Run;
import io.topgun.protocol.WireClient;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A well-behaved client that writes one key after the other and remembers what was acknowledged. */
final class SteadyWriter implements AutoCloseable {
    /** Shared by the frames on their way. As fast as it could, it would take the processors from nodes that start, and from the tests beside its own. */
    private static final long PAUSE_NANOS = 60_000_000;

    private final String map;
    private final int batch;
    private final int framesInFlight;
    private final HybridClock clock = new HybridClock(System::currentTimeMillis, "steady");
    private final Semaphore maySend;
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final ConcurrentLinkedQueue<String> troubles = new ConcurrentLinkedQueue<>();
    private final AtomicInteger closeCode = new AtomicInteger(-1);
    private final WireClient client;
    private final CompletableFuture<Void> writing;
    private volatile boolean stopped;

    SteadyWriter(URI sync, String map) throws IOException {
        this(sync, map, 16, 4);
    }

    /** One that has so many operations in a frame, and so many frames on their way. */
    SteadyWriter(URI sync, String map, int batch, int framesInFlight) throws IOException {
        this.map = map;
        this.batch = batch;
        this.framesInFlight = framesInFlight;
        this.maySend = new Semaphore(framesInFlight);
        client = WireClient.connect(sync, RawPeer.hello("steady"), new WireClient.Listener() {
            @Override
            public void onFrame(List<Message> messages) {
                messages.forEach(SteadyWriter.this::take);
            }

            @Override
            public void onClosed(int code, String reason) {
                closeCode.set(code);
                stopped = true;
                maySend.release(framesInFlight);
            }
        });
        writing = CompletableFuture.runAsync(
                this::write, task -> Thread.ofPlatform().daemon().start(task));
    }

    private void take(Message message) {
        switch (message) {
            case Message.Ack ack -> {
                for (Run run : ack.runs()) {
                    for (long id = run.first(); id < run.first() + run.count(); id++) {
                        acknowledged.add(id);
                    }
                }
                ack.rejections().forEach(rejection -> troubles.add(rejection.toString()));
                maySend.release();
            }
            case Message.Error error -> troubles.add(error.toString());
            default -> {}
        }
    }

    private void write() {
        for (long id = 0; !stopped; id += batch) {
            maySend.acquireUninterruptibly();
            List<Op> ops = new ArrayList<>();
            for (long i = id; i < id + batch; i++) {
                byte[] value = new CborWriter().integer(i).toByteArray();
                ops.add(new Op(i, map, "key-" + i, ValueCell.set(clock.next(), value, Life.FOREVER)));
            }
            var unused = client.send(new Message.Ops(Level.PERSISTED, ops, List.of()));
            LockSupport.parkNanos(PAUSE_NANOS / framesInFlight);
        }
    }

    /** Operations acknowledged so far. */
    int acknowledgedCount() {
        return acknowledged.size();
    }

    /** The operations acknowledged so far. */
    Set<Long> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    /** Rejections and errors, of which a well-behaved client gets none. */
    List<String> troubles() {
        return List.copyOf(troubles);
    }

    /** Code with which the node closed; -1 while it did not. */
    int closeCode() {
        return closeCode.get();
    }

    void stop() {
        stopped = true;
        maySend.release(framesInFlight);
        writing.join();
    }

    /** Acknowledged operations that a node does not have, or has with another value. */
    List<String> lost(int port) throws IOException {
        return lost(port, map, acknowledged);
    }

    /** Those of some operations on a map that a node does not have, or has with another value. */
    static List<String> lost(int port, String map, Set<Long> written) throws IOException {
        Map<String, Long> stored = new HashMap<>();
        try (RawPeer peer = RawPeer.greeted(port, "reader")) {
            peer.send(new Message.Subscribe(1, List.of(map), Map.of()));
            for (Message message : peer.untilSynced()) {
                if (message instanceof Message.Snapshot snapshot) {
                    snapshot.entries().forEach(entry -> {
                        byte[] value = ((ValueCell) entry.cell()).value().orElseThrow();
                        stored.put(entry.key(), new io.topgun.protocol.CborReader(value).integer());
                    });
                }
            }
        }
        List<String> lost = new ArrayList<>();
        for (long id : written) {
            Long value = stored.get("key-" + id);
            if (value == null || value != id) {
                lost.add("key-" + id + " is " + value);
            }
        }
        return lost;
    }

    @Override
    public void close() {
        stop();
        client.abort();
    }
}

package io.topgun.loadtests.faults;

import io.topgun.loadtests.Peer;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A client that holds a replica of every map and resumes it over as many connections as it takes, at the next node when it
 * loses one: by position, or by digests where a position is not good. It reads again what it has been told: never may less
 * be there.
 */
final class Watcher implements Callable<Integer> {
    private static final int BACK_OFF_MS_MAX = 100;

    private final Gate gate;
    private final int number;
    private final Random random;
    private final Holdings holdings;
    private final AtomicInteger lost = new AtomicInteger();
    private final BlockingQueue<URI> lostAt = new LinkedBlockingQueue<>();

    Watcher(Gate gate, int number, Holdings.Resume resume, long seed) {
        this.gate = gate;
        this.number = number;
        this.holdings = new Holdings(resume);
        this.random = new Random(seed);
    }

    /** What it has by now. */
    Holdings holdings() {
        return holdings;
    }

    /** Has it go back to its own node, or in the end all would be at one; gives where it has lost a connection, or live changes, since the last time. */
    List<URI> goHome() {
        lost.set(0);
        List<URI> nodes = new ArrayList<>();
        lostAt.drainTo(nodes);
        return nodes;
    }

    /** Runs until the gate says it is over; returns the number of connections it had. */
    @Override
    public Integer call() throws InterruptedException {
        int connections = 0;
        while (true) {
            Optional<List<URI>> nodes = gate.awaitWork(true);
            if (nodes.isEmpty()) {
                return connections;
            }
            URI sync = nodes.get().get((number + lost.get()) % nodes.get().size());
            try (Peer peer = new Peer(sync, "watcher" + number)) {
                connections++;
                watch(new Watch(peer, holdings, random, () -> lostAt.add(sync)), peer, sync);
            } catch (IOException e) {
                lost.incrementAndGet();
                Thread.sleep(random.nextInt(BACK_OFF_MS_MAX)); // the fault, as was to be expected
            }
        }
    }

    /** Until it is to go home. */
    private void watch(Watch watch, Peer peer, URI node) throws IOException, InterruptedException {
        int away = lost.get();
        try {
            watch.begin();
            while (lost.get() == away) {
                watch.on(peer.receive());
            }
        } catch (IOException e) {
            lostAt.add(node);
            throw e;
        }
    }
}

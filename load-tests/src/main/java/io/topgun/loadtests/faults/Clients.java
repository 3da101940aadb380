package io.topgun.loadtests.faults;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** All who use the grid: writers, watchers and, where there is a majority to lose, those who want locks, spread over its nodes, and what they have done. */
final class Clients implements AutoCloseable {
    private static final int WATCHERS = 2;
    private static final int HOLDERS = 6;
    private static final int MAJORITY_OF = 3;
    private static final Duration WRITES_WITHIN = Duration.ofSeconds(60);

    private final Load load;
    private final boolean wantLocks;
    private final History history = new History();
    private final Holds holds = new Holds();
    private final Gate writing = new Gate();
    private final Gate watching = new Gate();
    private final Gate locking = new Gate();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<Integer>> running = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();

    Clients(int nodes, Load load, long seed) {
        this.load = load;
        Random random = new Random(seed);
        for (int i = 0; i < load.writers(); i++) {
            begin(new Writer(writing, history, i, Writer.level(i, nodes, load), load, random.nextLong()));
        }
        if (load.retention().isEmpty()) { // those who watch take a cell that shrinks for a loss
            watch(nodes, random);
        }
        wantLocks = load.hasLocks() && nodes >= MAJORITY_OF;
        for (int i = 0; wantLocks && i < HOLDERS; i++) {
            begin(new Holder(locking, holds, i, random.nextLong()));
        }
    }

    private void watch(int nodes, Random random) {
        Holdings.Resume positions = nodes == 1 ? Holdings.Resume.AT_ONE_STORE : Holdings.Resume.AT_ANY_STORE;
        for (int i = 0; i < Math.max(nodes, WATCHERS); i++) {
            watch(i, positions, random);
        }
        watch(watchers.size(), Holdings.Resume.BY_DIGESTS, random);
    }

    private void watch(int number, Holdings.Resume resume, Random random) {
        Watcher watcher = new Watcher(watching, number, resume, random.nextLong());
        watchers.add(watcher);
        begin(watcher);
    }

    private void begin(Callable<Integer> client) {
        running.add(threads.submit(() -> {
            try {
                return client.call();
            } catch (RuntimeException | Error e) {
                history.broken();
                throw e;
            }
        }));
    }

    History history() {
        return history;
    }

    Holds holds() {
        return holds;
    }

    List<Watcher> watchers() {
        return watchers;
    }

    /** Lets all come to these nodes. */
    void open(List<URI> nodes) {
        watch(nodes);
        writing.open(nodes);
    }

    /** Has each writer go to its own one of these nodes, as by itself none leaves a node that answers. */
    void spread(List<URI> nodes) throws InterruptedException {
        settle();
        open(nodes);
        for (URI node : nodes.subList(0, Math.min(nodes.size(), load.writers()))) {
            awaitAcknowledgements(node, 1);
        }
    }

    /** Lets those come to these nodes who only read, or take locks. */
    void watch(List<URI> nodes) {
        watching.open(nodes);
        locking.open(nodes);
    }

    /** Lets nobody connect. */
    void shut() {
        writing.shut();
        watching.shut();
    }

    /** Lets every write come to its end. */
    void settle() throws InterruptedException {
        writing.settle();
        require(writing.awaitRest(load.writers(), WRITES_WITHIN.toMillis()), "Writes do not come to an end");
    }

    /** Lets nobody ask for another lock until the next {@link #watch}. */
    void restLocks() {
        locking.shut();
    }

    void awaitAcknowledgements(int more) throws InterruptedException {
        require(history.awaitAcknowledgements(more, WRITES_WITHIN), "No acknowledgements any more");
    }

    void awaitAcknowledgements(URI node, int more) throws InterruptedException {
        require(history.awaitAcknowledgements(node, more, WRITES_WITHIN), "Too few acknowledgements of " + node);
    }

    /** Whether some take locks, for which a majority of the nodes has to be there. */
    boolean wantLocks() {
        return wantLocks;
    }

    /** Waits until somebody gets a lock. */
    void awaitLock() throws InterruptedException {
        require(holds.awaitOne(WRITES_WITHIN), "No lock is given any more");
    }

    /** Waits until each lock that all want is given anew: who does not get one goes on with another. */
    void awaitEachLock() throws InterruptedException {
        for (String lock : Holder.LOCKS) {
            require(holds.awaitOne(lock, WRITES_WITHIN), lock + " is not given any more");
        }
    }

    void require(boolean condition, String otherwise) {
        for (Future<Integer> client : running) {
            if (client.state() == Future.State.FAILED) {
                throw new IllegalStateException("A client has failed: " + client.exceptionNow(), client.exceptionNow());
            }
        }
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }

    @Override
    public void close() {
        writing.end();
        watching.end();
        locking.end();
        threads.shutdownNow();
        threads.close();
    }
}

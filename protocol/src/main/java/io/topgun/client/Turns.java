package io.topgun.client;

import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Lets one thread at a time change what a client has: whoever calls takes a turn, in which nothing waits. What the turns did to the maps
 * is told behind them, on another thread: a slow listener is told less often, of more.
 */
final class Turns implements Executor {
    private static final System.Logger LOG = System.getLogger(Turns.class.getName());
    /** A constant, as a literal takes heap when it is first used. */
    private static final String FAILED = "A turn failed";

    private final ScheduledExecutorService timer;
    private final Executor outside;
    /** No monitor: before JDK 24, virtual threads that wait for one keep the threads that carry them from all others. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Set<Replica> touched = new LinkedHashSet<>();
    private volatile boolean telling;

    /** {@code outside} runs what an application does, which may take long or wait. */
    Turns(ScheduledExecutorService timer, Executor outside) {
        this.timer = timer;
        this.outside = outside;
    }

    /** Takes no heap before the turn has begun: who has asked for it counts on that. */
    @Override
    public void execute(Runnable turn) {
        lock.lock();
        try {
            turn.run();
            tellIfTouched();
        } finally {
            lock.unlock();
        }
    }

    <R> R call(Supplier<R> turn) {
        lock.lock();
        try {
            R result = turn.get();
            tellIfTouched();
            return result;
        } finally {
            lock.unlock();
        }
    }

    /** Takes a turn later, on the timer's thread. */
    void later(long ms, Runnable turn) {
        var unused = timer.schedule(() -> attempt(turn), ms, TimeUnit.MILLISECONDS);
    }

    /** Takes a turn again and again. */
    void every(long ms, Runnable turn) {
        var unused = timer.scheduleWithFixedDelay(() -> attempt(turn), ms, ms, TimeUnit.MILLISECONDS);
    }

    /** What goes wrong once does not end what is repeated. */
    private void attempt(Runnable turn) {
        try {
            execute(turn);
        } catch (RuntimeException | Error e) {
            log(FAILED, e);
        }
    }

    /** Never fails itself. */
    static void log(String what, Throwable failure) {
        try {
            LOG.log(Level.ERROR, what, failure);
        } catch (RuntimeException | Error again) {
            // no heap for that either
        }
    }

    /** Runs, on no thread of the client's, what an application may have hung on a future. */
    void outside(Runnable task) {
        outside.execute(task);
    }

    /** Called in a turn that has changed a replica. */
    void touch(Replica replica) {
        touched.add(replica);
    }

    /** Called in a turn that has let go of a replica. It has no listeners, and is not to be kept for as long as those of others take. */
    void forget(Replica replica) {
        touched.remove(replica);
    }

    private void tellIfTouched() {
        if (touched.isEmpty() || telling) {
            return;
        }
        try {
            telling = true;
            outside.execute(this::tell);
        } catch (RuntimeException | Error e) {
            telling = false; // the next turn tries again
            throw e;
        }
    }

    private void tell() {
        try {
            for (Map<Replica, Set<String>> news = news(); !news.isEmpty(); news = news()) {
                news.forEach((replica, keys) -> replica.listeners().tell(keys));
            }
        } catch (RuntimeException | Error e) {
            telling = false;
            throw e;
        }
    }

    private Map<Replica, Set<String>> news() {
        lock.lock();
        try {
            Map<Replica, Set<String>> news = new LinkedHashMap<>();
            touched.forEach(replica -> news.put(replica, replica.takeChanged()));
            touched.clear();
            telling = !news.isEmpty();
            return news;
        } finally {
            lock.unlock();
        }
    }
}

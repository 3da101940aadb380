package io.topgun.client;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs what is the application's, on threads with its class loader and with nothing of whoever happened to write. There are as many as
 * there is work, as some of it may wait for the rest. No virtual ones: those of the application may keep all that carry them, as before
 * JDK 24 those do that wait in {@code synchronized}, and be waiting for this.
 */
final class ApplicationThreads implements Executor {
    /** A constant, as a literal takes heap when it is first used. */
    private static final String NO_THREAD = "No thread for what the application does";
    /** From here on one more is begun only when none gets free soon. */
    private static final int MANY = 1_000;

    private static final long FREE_WITHIN_MS = 10;
    private static final long AGAIN_AFTER_MS = 1_000;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isCalled = new AtomicBoolean();
    private final ThreadPoolExecutor many;
    /** To wake a thread takes tens of µs: too long for a turn, and to begin one may have to wait. */
    private final ThreadPoolExecutor waker;

    ApplicationThreads(@Nullable ClassLoader loader) {
        this(
                loader,
                Thread.ofPlatform()
                        .name("topgun-application")
                        .daemon()
                        .inheritInheritableThreadLocals(false)
                        .factory());
    }

    ApplicationThreads(@Nullable ClassLoader loader, ThreadFactory plain) {
        ThreadFactory threads = task -> {
            Thread thread = plain.newThread(task);
            thread.setContextClassLoader(loader);
            return thread;
        };
        many = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), threads);
        waker = new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), threads);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        callOneMore();
    }

    /** For a client that is closed: what still comes is run, and no thread waits long for more. */
    void windDown() {
        many.setKeepAliveTime(FREE_WITHIN_MS, TimeUnit.MILLISECONDS);
        waker.setKeepAliveTime(FREE_WITHIN_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * For as long as a task waits one more thread is on its way, as those at work may all come to wait for it. To be called
     * now and then, too, for when there was none to be had.
     */
    void callOneMore() {
        if (!tasks.isEmpty() && isCalled.compareAndSet(false, true)) {
            try {
                waker.execute(this::start);
            } catch (OutOfMemoryError e) { // no thread even for that
                isCalled.set(false);
                Turns.log(NO_THREAD, e);
            }
        }
    }

    /** Task after task: a thread that was woken for each would fall behind an application that counts in a loop. */
    private void work() {
        isCalled.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            callOneMore();
            task.run();
            var unused = Thread.interrupted(); // meant for that task
        }
    }

    private void start() {
        try {
            while (!isStarted()) {
                Thread.sleep(AGAIN_AFTER_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (OutOfMemoryError e) { // even to sleep takes heap
            isCalled.set(false);
        }
    }

    private boolean isStarted() throws InterruptedException {
        try {
            Runnable task = this::work;
            if (many.getPoolSize() < MANY || !many.getQueue().offer(task, FREE_WITHIN_MS, TimeUnit.MILLISECONDS)) {
                many.execute(task);
            }
            return true;
        } catch (OutOfMemoryError e) { // the process may have no more threads; others may end
            Turns.log(NO_THREAD, e);
            return false;
        }
    }
}

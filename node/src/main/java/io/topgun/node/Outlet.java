package io.topgun.node;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Standard output or error that does not hold up a node when nobody reads it, as behind a halted terminal or a collector of logs that hangs.
 *
 * <p>Who writes waits until it is written, so that last words are out before the process ends; but only for a moment, and nobody does
 * while something earlier still waits. Logback's asynchronous appender would lose these words, and covers nothing that is printed.
 */
final class Outlet extends OutputStream {
    static final int WAITING_BYTES_MAX = 1 << 20;
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private final PrintStream target;
    private final Duration patience;
    private final Semaphore room = new Semaphore(WAITING_BYTES_MAX);
    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("outlet").factory());
    private Future<?> last = CompletableFuture.completedFuture(null);
    private long droppedBytes;

    Outlet(PrintStream target, Duration patience) {
        this.target = target;
        this.patience = patience;
        writer.execute(() -> {}); // starts its thread: it may have to tell that there is none to be had
    }

    /** Puts one before each of this process's two. */
    static void install() {
        System.setOut(before(System.out));
        System.setErr(before(System.err));
    }

    private static PrintStream before(PrintStream target) {
        return new PrintStream(new Outlet(target, PATIENCE), false, target.charset());
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        if (!room.tryAcquire(length)) {
            droppedBytes += length;
            return;
        }
        boolean isRead = last.isDone();
        byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
        long droppedBefore = droppedBytes;
        droppedBytes = 0;
        last = writer.submit(() -> pass(droppedBefore, copy));
        if (isRead) {
            awaitLast(System.nanoTime() + patience.toNanos());
        }
    }

    private void pass(long droppedBefore, byte[] bytes) {
        if (droppedBefore > 0) {
            target.println(droppedBefore + " bytes are left out here: they were not read in time");
        }
        target.writeBytes(bytes);
        target.flush();
        room.release(bytes.length);
    }

    private void awaitLast(long untilNanos) {
        try {
            last.get(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // There is nowhere to tell it.
        } catch (InterruptedException e) {
            awaitLast(untilNanos); // else those who write next would take it that nobody reads
            Thread.currentThread().interrupt();
        }
    }
}

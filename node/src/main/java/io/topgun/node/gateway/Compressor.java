package io.topgun.node.gateway;

import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.zip.Deflater;

/**
 * Makes zlib streams (RFC 1950) of frames, beside the event loops: one takes milliseconds (adr 30). Each frame stands by itself, so a connection
 * keeps nothing for it, and those for which there is no time go as they are.
 */
final class Compressor {
    /** Less is a few packets either way. */
    static final int FRAME_BYTES_MIN = 4 << 10;

    private static final int WAITING_PER_THREAD = 4;

    private final Executor threads;
    private final IntConsumer onBytesSaved;

    /** @param threads reject what would wait for long */
    Compressor(Executor threads, IntConsumer onBytesSaved) {
        this.threads = threads;
        this.onBytesSaved = onBytesSaved;
    }

    /** With a thread for every four processors; these end when there is nothing to do. */
    static Compressor create(IntConsumer onBytesSaved) {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count,
                count,
                1,
                TimeUnit.MINUTES,
                new ArrayBlockingQueue<>(count * WAITING_PER_THREAD),
                Thread.ofPlatform().name("compressor-", 1).daemon().factory());
        threads.allowCoreThreadTimeOut(true);
        return new Compressor(threads, onBytesSaved);
    }

    /**
     * Whether it takes the frame.
     *
     * @param whenDone is then given what to send in its place, on another thread: the frame itself unless an eighth of it is saved
     */
    boolean offer(Payload frame, Consumer<Payload> whenDone) {
        if (frame.bytes() < FRAME_BYTES_MIN) {
            return false;
        }
        try {
            threads.execute(() -> compress(frame, whenDone));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void compress(Payload frame, Consumer<Payload> whenDone) {
        Payload smallest = frame;
        try {
            smallest = deflate(frame);
            onBytesSaved.accept(frame.bytes() - smallest.bytes());
        } finally {
            whenDone.accept(smallest); // its connection sends nothing else until then
        }
    }

    private static Payload deflate(Payload frame) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            byte[] room = new byte[frame.bytes() - frame.bytes() / 8];
            deflater.setInput(frame.joined());
            deflater.finish();
            int bytes = deflater.deflate(room);
            return deflater.finished() ? Payload.of(Arrays.copyOf(room, bytes)) : frame;
        } finally {
            deflater.end();
        }
    }
}

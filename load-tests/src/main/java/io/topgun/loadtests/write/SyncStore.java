package io.topgun.loadtests.write;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** One file, to which one writer appends a frame and syncs it: the least that a durable write can take. */
final class SyncStore implements Store.InProcess {
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final FileChannel file;
    private final Path path;
    private final Puts puts = new Puts(0);
    private final Recorder syncs = new Recorder(3);
    private long written;

    SyncStore(Path directory) throws IOException {
        path = directory.resolve("appended");
        file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Override
    public List<Connection> connections() {
        return List.of(ops -> CompletableFuture.runAsync(() -> append(ops), thread));
    }

    private void append(int ops) {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        for (int i = 0; i < ops; i++) {
            frame.writeBytes(puts.next().valueBytes());
        }
        ByteBuffer bytes = ByteBuffer.wrap(frame.toByteArray());
        long start = System.nanoTime();
        try {
            written += file.write(bytes);
            file.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        syncs.recordValue(System.nanoTime() - start);
    }

    /** Those of the system calls alone: on a quick disk the generator's waking and the way to this thread are a good part of a sync. */
    @Override
    public Histogram nanos(Histogram measured) {
        return syncs.getIntervalHistogram();
    }

    @Override
    public String prove() throws IOException {
        if (Files.size(path) != written) {
            throw new IllegalStateException("The file has " + Files.size(path) + " bytes of " + written);
        }
        return written + " bytes are there";
    }

    @Override
    public void close() throws IOException {
        thread.close();
        file.close();
    }
}

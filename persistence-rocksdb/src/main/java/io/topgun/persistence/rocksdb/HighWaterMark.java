package io.topgun.persistence.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * How far the database was synced, by its sequence number, in a file beside it. From the log alone a start cannot tell a tail that a crash
 * has torn, of which nobody was told, from damage to what was acknowledged (Alagappan et al., Protocol-Aware Recovery for Consensus-Based
 * Storage, FAST 2018). The mark is written behind a sync and not synced itself: it may be behind, and is never ahead.
 */
final class HighWaterMark implements AutoCloseable {
    /** The number, and its complement. */
    private static final int BYTES = 2 * Long.BYTES;

    private final ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES);
    private final FileChannel file;

    HighWaterMark(Path file) throws IOException {
        this.file = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** 0 where the file is damaged itself, or empty; then it need not be ours to read, as one that root has touched. */
    static long in(Path file) throws IOException {
        if (Files.size(file) != BYTES) return 0;
        ByteBuffer found = ByteBuffer.wrap(Files.readAllBytes(file));
        return found.getLong(0) == ~found.getLong(Long.BYTES) ? found.getLong(0) : 0;
    }

    /** Sets it, also back, and syncs it. */
    void reset(long sequenceNumber) throws IOException {
        write(sequenceNumber);
        file.force(false);
    }

    /** Behind a sync that has gone so far. */
    void raise(long sequenceNumber) {
        try {
            write(sequenceNumber);
        } catch (IOException e) {
            // It stays behind. The commit is no less durable, and the next one meets what is wrong with the disk.
        }
    }

    private void write(long sequenceNumber) throws IOException {
        file.write(bytes.clear().putLong(0, sequenceNumber).putLong(Long.BYTES, ~sequenceNumber), 0);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

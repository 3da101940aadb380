package io.topgun.node.imports;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** A file that is read from its start to its end, unpacked on the way if it ends in {@code .gz}. */
final class RowFile implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final FileChannel channel;
    private final long size;
    private final Counted counted;
    private final InputStream unpacked;

    private static final class Counted extends FilterInputStream {
        long bytes;

        Counted(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            int next = super.read();
            bytes += next < 0 ? 0 : 1;
            return next;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int read = super.read(target, from, length);
            bytes += Math.max(0, read);
            return read;
        }

        @Override
        public long skip(long wanted) throws IOException {
            long skipped = super.skip(wanted);
            bytes += skipped;
            return skipped;
        }
    }

    /** Behind a member the JDK takes whatever is not another one for the end, so also a header that is damaged. */
    private final class Unpacked extends GZIPInputStream {
        /** Of the last member that had any bytes; {@link #crc} is reset for each header. */
        private int checksum;

        Unpacked() throws IOException {
            super(counted, BUFFER_BYTES);
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int read = super.read(target, from, length);
            if (read > 0) {
                checksum = (int) crc.getValue();
            } else if (read < 0 && !endsWithTrailer((int) inf.getBytesWritten())) {
                throw new ZipException("There is more behind the last member");
            }
            return read;
        }

        /** CRC32 and ISIZE (RFC 1952, 2.3.1). */
        private boolean endsWithTrailer(int bytes) throws IOException {
            ByteBuffer end = ByteBuffer.allocate(2 * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            channel.read(end, channel.size() - end.capacity());
            return end.getInt(0) == (bytes == 0 ? 0 : checksum) && end.getInt(Integer.BYTES) == bytes;
        }
    }

    RowFile(Path path) throws IOException {
        channel = FileChannel.open(path);
        counted = new Counted(Channels.newInputStream(channel));
        boolean packed = path.getFileName().toString().endsWith(".gz");
        try {
            size = channel.size();
            unpacked = new BufferedInputStream(packed ? new Unpacked() : counted, BUFFER_BYTES);
        } catch (IOException e) {
            counted.close();
            throw e;
        }
    }

    /** Size on disk. */
    long size() {
        return size;
    }

    /** Whether it has another size than when it was opened: what seemed to be its end may not have been. */
    boolean hasChangedSize() throws IOException {
        return channel.size() != size;
    }

    /** How many bytes of {@link #size()} have been read. */
    long read() {
        return counted.bytes;
    }

    InputStream unpacked() {
        return unpacked;
    }

    @Override
    public void close() throws IOException {
        unpacked.close();
    }
}

package io.topgun.node.gateway;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.ContentRange;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A file as it is sent: opened for each piece, when the socket has taken the last. Pekko's own source keeps it open, and reads 128 KiB
 * ahead, for as long as a stranger does not read.
 */
final class Pieces {
    /** So much is copied for a socket at a time. */
    static final int BYTES = 16 << 10;

    private final PageFile file;

    Pieces(PageFile file) {
        this.file = file;
    }

    /** The answer that has the file, or one range of it, with a body that is read so; any other as it is. */
    HttpResponse in(HttpResponse answer, Executor blocking) {
        long length = answer.entity().getContentLengthOption().orElse(0);
        boolean isPart = answer.status().equals(StatusCodes.PARTIAL_CONTENT);
        if (length == 0 || !(isPart || answer.status().equals(StatusCodes.OK))) {
            return answer;
        }
        long first = answer.getHeader(ContentRange.class)
                .map(range -> range.contentRange().getSatisfiableFirst().orElseThrow())
                .orElse(0L);
        long end = first + length;
        Source<ByteString, ?> body = Source.fromIterator(
                        () -> LongStream.iterate(first, at -> at < end, at -> at + BYTES)
                                .iterator())
                .mapAsync(1, at -> CompletableFuture.supplyAsync(() -> read(at, Math.min(BYTES, end - at)), blocking));
        return answer.withEntity(HttpEntities.create(answer.entity().getContentType(), length, body));
    }

    /** Fails once the file is another one: an answer that breaks off is not kept, one of two files would be. */
    private ByteString read(long at, long length) {
        try (RandomAccessFile open = new RandomAccessFile(file.path().toFile(), "r")) {
            byte[] piece = new byte[(int) length];
            open.seek(at);
            open.readFully(piece);
            if (!file.isCurrent()) {
                throw new IOException("it has changed");
            }
            return ByteString.fromArrayUnsafe(piece);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.topgun.node.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.AcceptEncoding;
import org.apache.pekko.http.javadsl.model.headers.ContentEncoding;
import org.apache.pekko.http.javadsl.model.headers.HttpEncodings;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Files as they are compressed, once for all who ask. A compressor for each answer takes 256 KiB beside the heap for as long as a stranger
 * does not read, and until a collection if he leaves.
 */
final class Gzipped {
    private static final int FILE_BYTES_MAX = 16 << 20;

    private final Map<Path, SoftReference<Kept>> kept = new HashMap<>();

    private record Kept(PageFile file, ByteString bytes) {}

    /** The answer that has a whole file, compressed if that is wanted and worth it; any other as it is. */
    HttpResponse of(HttpRequest request, PageFile file, HttpResponse plain) {
        ContentType type = plain.entity().getContentType();
        long length = plain.entity().getContentLengthOption().orElse(Long.MAX_VALUE);
        if (!plain.status().equals(StatusCodes.OK)
                || !type.mediaType().isCompressible()
                || length > FILE_BYTES_MAX
                || !isAccepted(request)) {
            return plain;
        }
        ByteString bytes = bytes(file);
        Source<ByteString, ?> pieces =
                Source.fromIterator(() -> CollectionConverters.asJava(bytes.grouped(Pieces.BYTES)));
        return plain.withEntity(HttpEntities.create(type, bytes.size(), pieces))
                .removeHeader("Accept-Ranges") // they are of the file as it is
                .addHeader(ContentEncoding.create(HttpEncodings.GZIP));
    }

    private static boolean isAccepted(HttpRequest request) {
        return request.getHeader(AcceptEncoding.class).stream()
                .flatMap(header -> StreamSupport.stream(header.getEncodings().spliterator(), false))
                .filter(range -> range.matches(HttpEncodings.GZIP))
                .min(Comparator.comparing(range -> range.matches(HttpEncodings.IDENTITY))) // by name, else by *
                .filter(range -> range.qValue() > 0)
                .isPresent();
    }

    private synchronized ByteString bytes(PageFile file) {
        try {
            Kept known = Optional.ofNullable(kept.get(file.path()))
                    .map(SoftReference::get)
                    .orElse(null);
            if (known == null || !known.file().equals(file)) {
                known = new Kept(file, compress(file.path()));
                kept.put(file.path(), new SoftReference<>(known));
            }
            return known.bytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteString compress(Path file) throws IOException {
        ByteStringBuilder bytes = ByteString.createBuilder();
        try (OutputStream out = new GZIPOutputStream(bytes.asOutputStream())) {
            Files.copy(file, out);
        }
        return bytes.result().compact();
    }
}

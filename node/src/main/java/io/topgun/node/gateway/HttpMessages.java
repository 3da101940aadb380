package io.topgun.node.gateway;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.DateTime;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.apache.pekko.util.ByteString;

/** Netty's requests as Pekko HTTP's, whose responses as Netty's. */
final class HttpMessages {
    /** Makes an address of a path: routes look at the path only. */
    private static final String AUTHORITY = "http://node";

    /** The headers that routes want parsed, the first line of each: a wrong line takes the parser 70 microseconds. */
    private static final Set<String> PARSED = Set.of(
            "accept-encoding",
            "range",
            "if-range",
            "if-match",
            "if-none-match",
            "if-modified-since",
            "if-unmodified-since");

    /** A longer one counts as not there: 8 kB would take it 3.5 ms, on an event loop. */
    private static final int PARSED_CHARS_MAX = 256;
    /** What a line of a head takes of the heap beside its text. */
    private static final int LINE_BYTES = 128;

    /** Segments that would be resolved here, and otherwise by a proxy that is to keep some addresses from strangers. */
    private static final Pattern WITH_DOTS = Pattern.compile("(?i)[^?]*/(\\.|%2e){1,2}([/?#]|$)");

    private HttpMessages() {}

    /** Why a request cannot be understood; empty if it can. */
    static Optional<Refusal> refusal(FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return Optional.of(undecoded(request.decoderResult().cause()));
        }
        if (request.protocolVersion().majorVersion() != 1) {
            return refusal(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED, "HTTP/1.1 is spoken here.\n");
        }
        if (HttpMethods.lookup(request.method().name()).isEmpty()) {
            return refusal(HttpResponseStatus.NOT_IMPLEMENTED, "Not a method that is known here.\n");
        }
        if (request.protocolVersion().equals(HttpVersion.HTTP_1_1)
                && request.headers().getAll(HttpHeaderNames.HOST).size() != 1) {
            return refusal(HttpResponseStatus.BAD_REQUEST, "Not one Host header.\n");
        }
        return isAddress(request.uri())
                ? Optional.empty()
                : refusal(HttpResponseStatus.BAD_REQUEST, "Not an address.\n");
    }

    private static Optional<Refusal> refusal(HttpResponseStatus status, String text) {
        return Optional.of(new Refusal(status, text));
    }

    private static Refusal undecoded(Throwable cause) {
        return switch (cause) {
            case TooLongHttpLineException line ->
                new Refusal(HttpResponseStatus.REQUEST_URI_TOO_LONG, "The address is too long.\n");
            case TooLongHttpHeaderException header ->
                new Refusal(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "The head is too long.\n");
            case TooLongHttpContentException body ->
                new Refusal(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "Nothing here takes such a body.\n");
            default -> new Refusal(HttpResponseStatus.BAD_REQUEST, "Not a request of HTTP/1.1.\n");
        };
    }

    private static boolean isAddress(String path) {
        try {
            HttpRequest.create(AUTHORITY + path);
            return path.startsWith("/") && !WITH_DOTS.matcher(path).lookingAt();
        } catch (IllegalUriException e) {
            return false;
        }
    }

    /** About what a request takes of the memory. */
    static int heapBytes(FullHttpRequest request) {
        int lines = Stream.of(request.headers(), request.trailingHeaders())
                .flatMap(headers -> headers.entries().stream())
                .mapToInt(line ->
                        LINE_BYTES + line.getKey().length() + line.getValue().length())
                .sum();
        return request.uri().length() + lines + request.content().readableBytes();
    }

    /** A request without its body: no route takes one. HEAD is answered as GET, of whose answer the body is left out. */
    static HttpRequest request(FullHttpRequest request) {
        List<HttpHeader> headers = new ArrayList<>();
        Set<String> unparsed = new HashSet<>(PARSED);
        for (Map.Entry<String, String> header : request.headers()) {
            boolean isParsed = unparsed.remove(header.getKey().toLowerCase(Locale.ROOT))
                    && header.getValue().length() <= PARSED_CHARS_MAX;
            headers.add(
                    isParsed
                            ? HttpHeader.parse(header.getKey(), header.getValue())
                            : RawHeader.create(header.getKey(), header.getValue()));
        }
        return HttpRequest.create(AUTHORITY + request.uri())
                .withMethod(
                        request.method().equals(HttpMethod.HEAD)
                                ? HttpMethods.GET
                                : HttpMethods.lookup(request.method().name()).orElseThrow())
                .withHeaders(headers);
    }

    /** A response without its body, which follows as {@link #content}, and of which each route knows the length. */
    static io.netty.handler.codec.http.HttpResponse head(HttpResponse response, boolean isKeptAlive) {
        DefaultHttpResponse head = new DefaultHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(
                        response.status().intValue(), response.status().reason()));
        response.getHeaders().forEach(header -> head.headers().add(header.name(), header.value()));
        String type = response.entity().getContentType().toString();
        if (!response.entity().isKnownEmpty()) {
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        }
        if (!response.status().allowsEntity()) {
            return finish(head, isKeptAlive); // a length would be taken for that of what the client has
        }
        HttpUtil.setContentLength(
                head, response.entity().getContentLengthOption().orElseThrow());
        return finish(head, isKeptAlive);
    }

    static HttpContent content(ByteString bytes) {
        return new DefaultHttpContent(Unpooled.wrappedBuffer(bytes.toArrayUnsafe()));
    }

    /** The whole answer to a request that is refused. */
    static io.netty.handler.codec.http.HttpResponse response(Refusal refusal, boolean isKeptAlive) {
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, refusal.status(), Unpooled.copiedBuffer(refusal.text(), StandardCharsets.UTF_8));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=UTF-8");
        HttpUtil.setContentLength(response, response.content().readableBytes());
        return finish(response, isKeptAlive);
    }

    private static <R extends io.netty.handler.codec.http.HttpResponse> R finish(R response, boolean isKeptAlive) {
        response.headers().set(HttpHeaderNames.DATE, DateTime.now().toRfc1123DateTimeString());
        HttpUtil.setKeepAlive(response, isKeptAlive);
        return response;
    }
}

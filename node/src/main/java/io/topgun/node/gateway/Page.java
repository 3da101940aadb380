package io.topgun.node.gateway;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.conditional;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.getFromFile;
import static org.apache.pekko.http.javadsl.server.Directives.mapRequest;
import static org.apache.pekko.http.javadsl.server.Directives.mapResponse;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.reject;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeader;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeaders;
import static org.apache.pekko.http.javadsl.server.Directives.withExecutionContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import scala.concurrent.ExecutionContext;

/** The files of a directory, for everybody. */
final class Page {
    /**
     * The page runs nothing from elsewhere, nor what it shows. It syncs with any node of the cluster; bundlers inline small images and fonts,
     * and a page shows pictures and plays recordings that it has in a map by their blobs.
     */
    private static final List<HttpHeader> PAGE_HEADERS = List.of(
            RawHeader.create(
                    "Content-Security-Policy",
                    "default-src 'self'; connect-src 'self' ws: wss:; img-src 'self' data: blob:; media-src 'self' data: blob:;"
                            + " font-src 'self' data:; style-src 'self' 'unsafe-inline'; base-uri 'none'; frame-ancestors 'none'"),
            RawHeader.create("X-Content-Type-Options", "nosniff"),
            RawHeader.create("Referrer-Policy", "no-referrer"),
            RawHeader.create("Vary", "Accept-Encoding"));

    /** An asset has the hash of its content in its name; the page that names it must be asked for each time. */
    private static final HttpHeader IMMUTABLE =
            RawHeader.create("Cache-Control", "public, max-age=31536000, immutable");

    private static final HttpHeader REVALIDATE = RawHeader.create("Cache-Control", "no-cache");

    private static final int THREADS = 4;
    /** Requests and pieces; so many wait only while the directory hangs. */
    private static final int WAITING_MAX = 10_000;

    private final Path dir;
    private final Gzipped gzipped = new Gzipped();

    /** Its own: strangers may have them all wait for a directory that hangs, and the node has to go on. */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("page-", 1).daemon().factory());

    Page(Path dir) {
        this.dir = dir;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Rejects what is no file of it. */
    Route route(ActorSystem<?> system) {
        var files = HttpRoutes.runOn(threads, files(), system);
        return get(() -> extractRequest(request -> threads.getQueue().size() >= WAITING_MAX
                ? complete(StatusCodes.SERVICE_UNAVAILABLE, "Too many wait for the files of the page.\n")
                : onSuccess(
                        files.apply(request),
                        answer -> answer.status().equals(StatusCodes.NOT_FOUND) ? reject() : complete(answer))));
    }

    private Route files() {
        return withExecutionContext(
                ExecutionContext.fromExecutor(threads),
                () -> respondWithHeaders(
                        PAGE_HEADERS, () -> mapRequest(Page::withOneRange, () -> extractRequest(this::answer))));
    }

    private Route answer(HttpRequest request) {
        String name = String.join("/", request.getUri().pathSegments());
        return Optional.of(name)
                .filter(Page::staysInside)
                .flatMap(this::find)
                .map(file -> send(request, file, name.startsWith("assets/") ? IMMUTABLE : REVALIDATE))
                .or(() -> find("index.html")
                        .filter(index -> name.isEmpty() || navigates(request))
                        .map(index -> send(request, index, REVALIDATE)))
                .orElseGet(() -> reject());
    }

    /** An address within the page, as /lists/5, is the page's to understand; who does not navigate is told that there is nothing. */
    private static boolean navigates(HttpRequest request) {
        return request.getHeader("Accept")
                .filter(accept -> accept.value().contains("text/html"))
                .isPresent();
    }

    /** A way out and in again would tell which directories this machine has. */
    private static boolean staysInside(String name) {
        return !name.startsWith("/") && !name.contains("\\") && !("/" + name + "/").contains("/../");
    }

    /** By its one real name. Not by Pekko's directive, which writes a stranger's odd path into the log. */
    private Optional<PageFile> find(String name) {
        try {
            Path root = dir.toRealPath();
            Path file = root.resolve(name).toRealPath();
            return file.startsWith(root) && Files.isRegularFile(file)
                    ? Optional.of(PageFile.of(file))
                    : Optional.empty();
        } catch (IOException | InvalidPathException none) {
            return Optional.empty();
        }
    }

    private Route send(HttpRequest request, PageFile file, HttpHeader caching) {
        return respondWithHeader(
                caching,
                () -> mapResponse(
                        plain -> gzipped.of(request, file, new Pieces(file).in(plain, threads)),
                        () -> conditional(
                                file.tag(), () -> getFromFile(file.path().toFile()))));
    }

    /**
     * Several would each be read by itself; who asks for them may be sent the whole (RFC 9110, 14.2). So must who goes by a date, as files
     * have none here (13.1.5).
     */
    private static HttpRequest withOneRange(HttpRequest request) {
        boolean hasSeveral = request.getHeader("Range")
                .filter(it -> it.value().contains(","))
                .isPresent();
        boolean isByDate = request.getHeader("If-Range")
                .filter(it -> !it.value().endsWith("\""))
                .isPresent();
        return hasSeveral || isByDate ? request.removeHeader("Range") : request;
    }
}

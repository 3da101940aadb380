package io.topgun.node.gateway;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.delete;
import static org.apache.pekko.http.javadsl.server.Directives.encodeResponse;
import static org.apache.pekko.http.javadsl.server.Directives.extractUnmatchedPath;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.getFromDirectory;
import static org.apache.pekko.http.javadsl.server.Directives.getFromFile;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.parameter;
import static org.apache.pekko.http.javadsl.server.Directives.parameterOptional;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.pathSingleSlash;
import static org.apache.pekko.http.javadsl.server.Directives.post;
import static org.apache.pekko.http.javadsl.server.Directives.put;
import static org.apache.pekko.http.javadsl.server.Directives.reject;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeader;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeaders;
import static org.apache.pekko.http.javadsl.server.Directives.withLog;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.topgun.node.access.Access;
import io.topgun.node.backups.Backup;
import io.topgun.node.cluster.ClusterStatus;
import io.topgun.node.locks.Locks;
import io.topgun.protocol.BlockCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.NoLogging;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/** What the node answers to plain HTTP: page, health, metrics, status, backups, locks. */
public final class HttpRoutes {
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

    private final Ports ports;
    private final Optional<Path> pageDir;
    private final Access access;

    /**
     * What is asked of the node.
     *
     * @param whyNotReady empty when it is ready
     * @param backup makes one
     */
    public record Ports(
            Supplier<Optional<String>> whyNotReady,
            Supplier<ClusterStatus> status,
            Supplier<CompletionStage<Backup>> backup,
            Locks locks,
            EntryReads entries,
            PrometheusMeterRegistry registry) {}

    /**
     * The routes of one node.
     *
     * @param access who may ask for {@code /metrics}, {@code /status} and {@code /backup}
     */
    public HttpRoutes(Ports ports, Optional<Path> pageDir, Access access) {
        this.ports = ports;
        this.pageDir = pageDir;
        this.access = access;
    }

    /** The routes as a function that runs on the threads of a system. */
    Function<HttpRequest, CompletionStage<HttpResponse>> in(ActorSystem<?> system) {
        var handler = route().handler(system);
        return request -> CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return handler.apply(request);
                            } catch (Exception e) {
                                return CompletableFuture.<HttpResponse>failedFuture(e);
                            }
                        },
                        system.executionContext())
                .thenCompose(answer -> answer);
    }

    private Route route() {
        Route fixed = concat(
                pathPrefix(
                        "health",
                        () -> concat(
                                path("live", () -> get(() -> complete("live\n"))),
                                path("ready", () -> get(this::ready)))),
                path(
                        "metrics",
                        () -> get(() -> guarded(() -> text(ports.registry().scrape())))),
                path("status", () -> get(() -> guarded(this::status))),
                path(
                        "backup",
                        () -> post(() -> guarded(
                                () -> notForPages(() -> onSuccess(ports.backup().get(), HttpRoutes::answer))))),
                path("entry", () -> post(() -> authorized(() -> notForPages(this::entry)))),
                pathPrefix("locks", () -> concat(put(this::locks), delete(this::locks))));
        return pageDir.map(dir -> concat(fixed, page(dir))).orElse(fixed);
    }

    /** What strangers need not know wants a token, or where there are none a name of this machine: a page of theirs has another one. */
    private Route guarded(Supplier<Route> inner) {
        if (access.isOpen()) {
            return optionalHeaderValueByName(
                    "Host",
                    host -> host.filter(name -> !Origins.isLoopbackName(name)).isPresent()
                            ? complete(StatusCodes.FORBIDDEN, "Ask at 127.0.0.1, or set topgun.auth.tokens.\n")
                            : inner.get());
        }
        return authorized(inner);
    }

    private Route authorized(Supplier<Route> inner) {
        return optionalHeaderValueByName("Authorization", authorization -> {
            Optional<String> token = authorization
                    .filter(value -> value.startsWith("Bearer "))
                    .map(value -> value.substring("Bearer ".length()));
            return access.isOperator(token)
                    ? inner.get()
                    : complete(StatusCodes.UNAUTHORIZED, "One of topgun.auth.tokens is wanted, as a bearer token.\n");
        });
    }

    private static Route text(String text) {
        return complete(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, text));
    }

    private Route status() {
        return parameterOptional(
                "format",
                format -> format.filter("json"::equals).isPresent()
                        ? complete(HttpEntities.create(
                                ContentTypes.APPLICATION_JSON,
                                ports.status().get().inJson()))
                        : text(ports.status().get().inWords()));
    }

    /** No page has a reason to ask, and any that a browser of this machine shows could: browsers tell the origin with each request that changes something. */
    private static Route notForPages(Supplier<Route> inner) {
        return optionalHeaderValueByName(
                "Origin",
                origin -> origin.isPresent() ? complete(StatusCodes.FORBIDDEN, "Not for pages.\n") : inner.get());
    }

    private Route locks() {
        return authorized(() -> notForPages(new LockRoutes(ports.locks())::route));
    }

    private Route entry() {
        return parameter(
                "map",
                map -> parameter(
                        "key",
                        key -> onSuccess(
                                ports.entries().read(map, key),
                                read -> read.map(entry -> complete(HttpEntities.create(
                                                ContentTypes.APPLICATION_OCTET_STREAM, BlockCodec.toBytes(entry))))
                                        .orElseGet(() -> complete(
                                                StatusCodes.SERVICE_UNAVAILABLE,
                                                "Ask again: too few replicas of the entry have answered.\n")))));
    }

    private static Route answer(Backup backup) {
        return switch (backup) {
            case Backup.Made made -> text(made.dir() + ", " + Math.ceilDiv(made.bytes(), 1 << 20) + " MiB\n");
            case Backup.Refused refused -> complete(StatusCodes.CONFLICT, "No backup: " + refused.why() + "\n");
            case Backup.Failed failed -> complete(StatusCodes.SERVICE_UNAVAILABLE, "No backup: " + failed.why() + "\n");
        };
    }

    private Route ready() {
        Optional<String> why = ports.whyNotReady().get();
        return why.isPresent() ? complete(StatusCodes.SERVICE_UNAVAILABLE, why.get() + "\n") : complete("ready\n");
    }

    private Route page(Path dir) {
        Route assets = pathPrefix(
                "assets",
                () -> respondWithHeader(
                        IMMUTABLE, () -> getFromDirectory(dir.resolve("assets").toString())));
        Supplier<Route> index = () -> getFromFile(dir.resolve("index.html").toString());
        // An address within the page, as /lists/5, is the page's to understand; who does not navigate is told that
        // there is nothing.
        Route within = optionalHeaderValueByName(
                "Accept",
                accept -> accept.filter(types -> types.contains("text/html")).isPresent() ? index.get() : reject());
        Route others = respondWithHeader(
                REVALIDATE, () -> concat(pathSingleSlash(index), getFromDirectory(dir.toString()), within));
        // No file's name has a zero byte, and asking the file system for one fails the request.
        Route zero = extractUnmatchedPath(path -> path.contains("%00") ? complete(StatusCodes.NOT_FOUND) : reject());
        // Pekko warns of an odd path in its very words, line breaks too.
        Route files = withLog(NoLogging.getInstance(), () -> concat(zero, assets, others));
        // A range is of the bytes as they are sent.
        Route encoded =
                optionalHeaderValueByName("Range", range -> range.isPresent() ? files : encodeResponse(() -> files));
        return get(() -> respondWithHeaders(PAGE_HEADERS, () -> encoded));
    }
}

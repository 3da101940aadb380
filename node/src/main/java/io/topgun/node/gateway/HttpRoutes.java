package io.topgun.node.gateway;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.delete;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.parameter;
import static org.apache.pekko.http.javadsl.server.Directives.parameterOptional;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.post;
import static org.apache.pekko.http.javadsl.server.Directives.put;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.topgun.node.access.Access;
import io.topgun.node.backups.Backup;
import io.topgun.node.cluster.ClusterStatus;
import io.topgun.node.locks.Locks;
import io.topgun.protocol.BlockCodec;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** What the node answers to plain HTTP: page, health, metrics, status, backups, locks. */
public final class HttpRoutes {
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
        return runOn(system.executionContext(), route(system), system);
    }

    static Function<HttpRequest, CompletionStage<HttpResponse>> runOn(
            Executor threads, Route route, ActorSystem<?> system) {
        var handler = route.handler(system);
        return request -> CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return handler.apply(request);
                            } catch (Exception e) {
                                return CompletableFuture.<HttpResponse>failedFuture(e);
                            }
                        },
                        threads)
                .thenCompose(answer -> answer);
    }

    private Route route(ActorSystem<?> system) {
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
                path("backup", () -> post(() -> guarded(() -> notForPages(this::backup)))),
                path("entry", () -> post(() -> authorized(() -> notForPages(this::entry)))),
                pathPrefix("locks", () -> concat(put(this::locks), delete(this::locks))));
        return pageDir.map(dir -> concat(fixed, new Page(dir).route(system))).orElse(fixed);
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
                    .filter(value -> value.regionMatches(true, 0, "Bearer ", 0, "Bearer ".length()))
                    .map(value -> value.substring("Bearer ".length()).strip());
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
        return parameterOptional(
                "locked",
                locked -> locked.isPresent() && ports.locks().isApart()
                        ? complete(StatusCodes.CONFLICT, "This node is apart from those that give locks.\n")
                        : parameter("map", map -> parameter("key", key -> entry(map, key))));
    }

    private Route entry(String map, String key) {
        return onSuccess(
                ports.entries().read(map, key),
                read -> read.map(entry -> complete(
                                HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, BlockCodec.toBytes(entry))))
                        .orElseGet(() -> complete(
                                StatusCodes.SERVICE_UNAVAILABLE,
                                "Ask again: too few replicas of the entry have answered.\n")));
    }

    /** The address that a node tells may lead to another one from where it is asked, as by a tunnel or a balancer. */
    private Route backup() {
        return parameterOptional("store", meant -> {
            String own = Long.toHexString(ports.status().get().view().own().storeId());
            return meant.orElse(own).equals(own)
                    ? onSuccess(ports.backup().get(), HttpRoutes::answer)
                    : answer(new Backup.Refused("this address leads to another node than was meant"));
        });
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
}

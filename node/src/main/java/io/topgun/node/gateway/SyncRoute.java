package io.topgun.node.gateway;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.EventExecutor;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.protocol.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The WebSocket entry of clients: judges handshakes and gives each connection a session. */
public final class SyncRoute {
    private static final String SUBPROTOCOL = "topgun.1";
    private static final String COMPRESSED = SUBPROTOCOL + ".deflate";

    private static final Logger LOG = LoggerFactory.getLogger(SyncRoute.class);
    /** Origins that are told of. */
    private static final int REFUSED_MAX = 20;
    /** Each that is gone for good may cost a client 3 s. */
    private static final int LOST_MAX = 5;

    private final SessionSettings settings;
    private final Origins origins;
    private final Supplier<Optional<String>> whyNotServing;
    private final OpenConnections open = new OpenConnections();
    private final SyncConnection.Shared shared;
    private volatile List<String> nodes = List.of();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private volatile Level level;
    private volatile int members;
    private volatile List<String> lost = List.of();
    /** Its own address while it has a fault and others take writes; else empty. */
    private volatile String sendsOnAt = "";

    /**
     * An entry for the sessions of one node.
     *
     * @param alone the level at which this node acknowledges while there is no other
     * @param whyNotServing why no new session is taken, in words; empty if it is
     */
    public SyncRoute(
            ActorSystem<?> system,
            SessionSettings settings,
            List<String> allowedOrigins,
            Level alone,
            Directory directory,
            Supplier<Optional<String>> whyNotServing,
            NodeGrid grid,
            NodeClock clock,
            io.micrometer.core.instrument.MeterRegistry registry) {
        this.settings = settings;
        this.origins = new Origins(allowedOrigins, !settings.access().isOpen());
        this.whyNotServing = whyNotServing;
        this.level = alone;
        NodeInfo self = directory.view().own();
        BooleanSupplier othersTakeWrites = () -> directory.view().othersTakeWrites();
        Host host = new Host(
                Long.toHexString(self.storeId()),
                self.storeId(),
                self.incarnation(),
                () -> level,
                () -> nodes,
                clientMs -> clock.forClient(clientMs, othersTakeWrites));
        SessionMetrics metrics = new SessionMetrics(registry);
        Map<EventExecutor, LoopTurns> turns = new ConcurrentHashMap<>();
        metrics.watch(turns.values());
        AtomicLong lastBookedMs = new AtomicLong(NodeClock.awakeMs());
        this.shared = new SyncConnection.Shared(
                settings,
                metrics,
                open,
                new Answers(system, "answers"),
                Compressor.create(metrics::saved),
                loop -> turns.computeIfAbsent(loop, same -> LoopTurns.of(loop, grid::isCrowded, lastBookedMs)),
                ports -> new Session(settings, host, grid, clock::nowMs, metrics, ports));
        directory.listen(view -> onView(view, level(view, alone)));
    }

    /** The highest that clients are told. A node that does not sync cannot say that two have done so. */
    static Level level(ClusterView view, Level alone) {
        return alone == Level.PERSISTED && view.workingStores() > 1 ? Level.REPLICATED : alone;
    }

    private void onView(ClusterView view, Level reached) {
        for (NodeInfo node : view.nodes()) {
            if (!node.url().isEmpty()) {
                origins.add(node.url());
            }
        }
        List<String> seen = addresses(view, nodes);
        sendsOnAt = !view.own().fault().isEmpty() && view.othersTakeWrites()
                ? view.own().url()
                : "";
        if (isOut(view, members)) {
            return;
        }
        members = view.nodes().size();
        if (!seen.equals(nodes) || reached != level) {
            lost = lost(view, nodes, lost);
            nodes = seen;
            level = reached;
            open.onNodes(seen);
        }
    }

    /** Those that were told, and have gone without leaving; the latest first. They may go on beyond a cut. */
    static List<String> lost(ClusterView view, List<String> told, List<String> lostBefore) {
        List<String> there = view.nodes().stream().map(NodeInfo::url).toList();
        return Stream.concat(told.stream(), lostBefore.stream())
                .filter(url -> !there.contains(url))
                .distinct()
                .limit(LOST_MAX)
                .toList();
    }

    /** Lets all clients go. Where no other node is known to take them they are told the lost ones, too: this one may end to join these. */
    CompletionStage<Void> close(Draining draining) {
        if (!lost.isEmpty() && !draining.isWorthWhile().getAsBoolean()) {
            open.onNodes(Stream.concat(nodes.stream(), lost.stream()).toList());
        }
        return open.close(draining);
    }

    /** A node that is downed sees all others go as it ends. Its clients need their addresses just then, and must not settle for one disk. */
    static boolean isOut(ClusterView view, int membersBefore) {
        return !view.isComplete() && view.nodes().size() < membersBefore;
    }

    /**
     * Those that clients are told, after those that they were told before. A node that never had another one tells none; one that is left
     * alone tells its own: else its clients would go on only at the address they began with, which may be that of a node that left. Members
     * that do not answer are told, too: it may be this node that is cut off, and about to end. So are all where all stop, to be started again.
     */
    static List<String> addresses(ClusterView view, List<String> before) {
        if (view.nodes().size() < 2 && before.isEmpty()) {
            return List.of();
        }
        boolean doAllStop = view.nodes().stream().allMatch(NodeInfo::isLeaving);
        return view.nodes().stream()
                .filter(node -> (doAllStop || !node.isLeaving()) && !node.url().isEmpty())
                .map(NodeInfo::url)
                .toList();
    }

    /** Why this handshake is not accepted; empty if it is. */
    Optional<Refusal> refusal(HttpRequest request) {
        if (!isWebSocket(request)) {
            return Optional.of(new Refusal(
                    HttpResponseStatus.UPGRADE_REQUIRED,
                    "This address speaks WebSocket, subprotocol " + SUBPROTOCOL + ".\n"));
        }
        if (!origins.allow(request.headers())) {
            tell(request.headers().get(HttpHeaderNames.ORIGIN));
            return Optional.of(new Refusal(
                    HttpResponseStatus.FORBIDDEN, "The page's origin is not in topgun.http.allowed-origins.\n"));
        }
        return Optional.empty();
    }

    /** Why no session is taken now; empty if one is. */
    Optional<String> whyNotServing() {
        return whyNotServing.get();
    }

    /** Whether who is not served is to be told the others, as he may know none. Not who came by a balancer, which has them itself. */
    boolean isToSendOn(HttpRequest request) {
        return hasOthers() && Origins.isAskedAt(sendsOnAt, request.headers());
    }

    /** Once, as a browser does not show its page why it was refused, and the page tries again and again. */
    private void tell(String origin) {
        if (refused.size() < REFUSED_MAX && refused.add(origin)) {
            LOG.info("Refused a page of {}, which is not in topgun.http.allowed-origins", origin);
        }
    }

    private static boolean isWebSocket(HttpRequest request) {
        HttpHeaders headers = request.headers();
        return request.method().equals(HttpMethod.GET)
                && request.protocolVersion().equals(HttpVersion.HTTP_1_1)
                && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && headers.contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY);
    }

    /** Whether clients are told of other nodes. */
    boolean hasOthers() {
        return nodes.size() > 1;
    }

    /** Those that a client may choose from, with commas between. */
    String subprotocols() {
        return settings.compresses() ? COMPRESSED + "," + SUBPROTOCOL : SUBPROTOCOL;
    }

    /**
     * A new connection's side of the protocol, for behind the handshake.
     *
     * @param whySentOn why its client is only told the other nodes; empty if it is served
     */
    SyncConnection connection(@Nullable String subprotocol, Optional<String> whySentOn) {
        return new SyncConnection(shared, COMPRESSED.equals(subprotocol), whySentOn);
    }

    SessionSettings settings() {
        return settings;
    }

    /** Has all clients go on at other nodes. */
    public void moveOn(String why) {
        open.moveOn(why);
    }

    /** The connections of the node, those of plain HTTP too. */
    OpenConnections open() {
        return open;
    }
}

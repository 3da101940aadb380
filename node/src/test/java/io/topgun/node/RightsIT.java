package io.topgun.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.topgun.client.ClientSettings;
import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import io.topgun.node.access.Issuer;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.ProtocolException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose clients come with tokens of an identity provider. */
@Timeout(180)
class RightsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String OPERATOR = "the token of the operator";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private volatile Issuer issuer;
    private volatile boolean isProviderAway;
    private final HttpServer provider;

    RightsIT() throws Exception {
        issuer = new Issuer("1");
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    }

    @BeforeEach
    void publish() {
        provider.createContext("/keys", exchange -> {
            byte[] keys = issuer.keys().toString().getBytes(UTF_8);
            exchange.sendResponseHeaders(isProviderAway ? 503 : 200, keys.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(keys);
            }
        });
        provider.start();
    }

    @AfterEach
    void stop() {
        provider.stop(0);
    }

    private NodeProcess start() throws Exception {
        return NodeProcess.start(
                dir, """
                topgun.auth.tokens = ["%s"]
                topgun.auth.jwt {
                  keys = "http://127.0.0.1:%d/keys"
                  issuer = "%s"
                  connections-max = 3
                  rules = [
                    { maps = "notes:{sub}", may = write }
                    { maps = news, may = read }
                  ]
                }
                """.formatted(OPERATOR, provider.getAddress().getPort(), Issuer.NAME), "-Xmx256m");
    }

    private static TopGunClient connect(NodeProcess node, String token) {
        return TopGunClient.connect(
                ClientSettings.of("http://127.0.0.1:" + node.port()).withToken(token));
    }

    private static ErrorCode whyNot(CompletableFuture<?> future) {
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        return assertInstanceOf(ProtocolException.class, failure.getCause()).code();
    }

    @Test
    void shouldLetEachReadAndWriteWhatTheRulesSay() throws Exception {
        Instant end = Instant.now().plus(Duration.ofHours(1));
        try (NodeProcess node = start();
                TopGunClient ada = connect(node, issuer.token("ada", end));
                TopGunClient bob = connect(node, issuer.token("bob", end));
                TopGunClient operator = connect(node, OPERATOR)) {
            LiveMap<String> adas = ada.getMap("notes:ada", String.class);
            adas.set("1", "mine").get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            operator.getMap("news", String.class).set("1", "new").get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

            LiveMap<String> news = ada.getMap("news", String.class);
            await().atMost(PATIENCE).untilAsserted(() -> assertEquals(Optional.of("new"), news.get("1")));
            assertEquals(ErrorCode.FORBIDDEN, whyNot(news.set("1", "newer")));
            assertEquals(Optional.of("new"), news.get("1"), "what was refused is taken back");

            LiveMap<String> taken = bob.getMap("notes:ada", String.class);
            assertEquals(ErrorCode.FORBIDDEN, whyNot(taken.synced()));
            assertEquals(ErrorCode.FORBIDDEN, whyNot(taken.set("1", "his")));
            assertEquals(Optional.empty(), taken.get("1"));
            assertEquals(Optional.of("mine"), adas.get("1"));

            try (RawPeer peer = new RawPeer(node.port())) {
                peer.send(Message.Hello.of("0000000000000001", Optional.of(issuer.token("bob", end)), 0, "test"));
                peer.expect(Message.Welcome.class);
                peer.expect(Message.Store.class);
                peer.send(new Message.Subscribe(1, List.of("notes:bob", "notes:ada", "news"), Map.of()));
                assertEquals(
                        ErrorCode.FORBIDDEN, peer.expect(Message.Error.class).code(), "nor among his own");
            }
        }
    }

    @Test
    void shouldLetNobodyInWhoseTokenIsWrongNorOperateWithOneOfTheProvider() throws Exception {
        String good = issuer.token("ada", Instant.now().plus(Duration.ofHours(1)));
        try (NodeProcess node = start()) {
            for (String wrong : new String[] {
                "", "wrong", issuer.token("ada", Instant.now().minus(Duration.ofHours(1))), good.substring(1)
            }) {
                assertEquals(4401, closeCode(node, wrong), wrong);
            }
            String entry = "POST /entry?map=notes:ada&key=1";
            for (String request :
                    List.of("GET /status", "GET /metrics", "POST /backup", entry, "PUT /locks/a?owner=b")) {
                assertEquals(401, status(request(node, request)), request);
                assertEquals(401, status(request(node, request).header("Authorization", "Bearer " + good)), request);
            }
            HttpRequest.Builder ofOperator = request(node, entry).header("Authorization", "Bearer " + OPERATOR);
            assertEquals(403, status(ofOperator.header("Origin", "http://127.0.0.1:" + node.port())));
        }
    }

    /** @param line a method and a resource */
    private static HttpRequest.Builder request(NodeProcess node, String line) {
        String[] parts = line.split(" ", 2);
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.noBody());
    }

    private static int status(HttpRequest.Builder request) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    /** The client is refused until it has the next one, which the provider signed with another key. */
    @Test
    @Tag("slow")
    void shouldCloseWhenTheTokenEndsAndTakeTheNextOne() throws Exception {
        Instant later = Instant.now().plus(Duration.ofHours(1));
        try (NodeProcess node = start()) {
            assertTrue(isWelcome(node, issuer.token("ada", later)), "and it is warm");
            // The clocks of two machines may differ by a minute.
            String ending = issuer.token("ada", Instant.now().minusSeconds(45));
            AtomicReference<String> token = new AtomicReference<>(ending);
            AtomicInteger asked = new AtomicInteger();
            Supplier<String> tokens = () -> {
                asked.incrementAndGet();
                return token.get();
            };
            try (RawPeer peer = new RawPeer(node.port());
                    TopGunClient client = TopGunClient.connect(
                            ClientSettings.of("http://127.0.0.1:" + node.port()).withToken(tokens))) {
                peer.send(Message.Hello.of("0000000000000001", Optional.of(ending), 0, "test"));
                peer.expect(Message.Welcome.class);
                LiveMap<String> notes = client.getMap("notes:ada", String.class);
                notes.set("1", "early").get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                peer.untilClosed();
                assertEquals(1001, peer.closeCode());
                assertEquals(4401, closeCode(node, ending));
                int before = asked.get();
                CompletableFuture<Level> write = notes.set("1", "late");
                await().atMost(PATIENCE).until(() -> asked.get() > before + 1); // so it was refused once at least
                assertFalse(write.isDone());
                issuer = new Issuer("2");
                token.set(issuer.token("ada", later));
                write.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldSendOnWhoHasTooManyConnectionsUntilOneIsGone() throws Exception {
        Instant end = Instant.now().plus(Duration.ofHours(1));
        String ada = issuer.token("ada", end);
        try (NodeProcess node = start();
                RawPeer first = new RawPeer(node.port());
                RawPeer second = new RawPeer(node.port())) {
            try (RawPeer third = new RawPeer(node.port())) {
                for (RawPeer peer : List.of(first, second, third)) {
                    peer.send(Message.Hello.of("0000000000000001", Optional.of(ada), 0, "test"));
                    peer.expect(Message.Welcome.class);
                }
                assertEquals(1013, closeCode(node, ada));
                assertEquals(1013, closeCode(node, ada), "one that was sent on makes no room");
                assertTrue(isWelcome(node, issuer.token("bob", end)));
            }
            await().atMost(PATIENCE).ignoreExceptions().until(() -> isWelcome(node, ada));
        }
    }

    /** Or a rolling restart with a wrong address would go on until no node lets anybody in. */
    @Test
    @Tag("slow")
    void shouldNotBeReadyBeforeItHasTheKeys() throws Exception {
        isProviderAway = true;
        try (NodeProcess node = start()) {
            await().atMost(PATIENCE)
                    .until(() -> node.get("/health/ready").body().contains("topgun.auth.jwt.keys"));
            assertTrue(isWelcome(node, OPERATOR));
            isProviderAway = false;
            await().atMost(PATIENCE).until(() -> node.get("/health/ready").statusCode() == 200);
        }
    }

    private static boolean isWelcome(NodeProcess node, String token) throws Exception {
        try (RawPeer peer = new RawPeer(node.port())) {
            peer.send(Message.Hello.of("0000000000000001", Optional.of(token), 0, "test"));
            return peer.expect(Message.Welcome.class) != null;
        }
    }

    private static int closeCode(NodeProcess node, String token) throws Exception {
        try (RawPeer peer = new RawPeer(node.port())) {
            peer.send(Message.Hello.of("0000000000000001", Optional.of(token), 0, "test"));
            peer.untilClosed();
            return peer.closeCode();
        }
    }
}

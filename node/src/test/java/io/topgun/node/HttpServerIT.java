package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node's port as HTTP/1.1 and the rules of its connections, over a real socket. */
@Timeout(60)
class HttpServerIT extends HttpByHand {
    /** More than the kernel holds of both directions. */
    private static final int UNREAD_BYTES_MAX = 16 << 20;

    @Test
    void shouldExplainEveryMetricAndHaveThoseOfTheAlerts() throws Exception {
        String metrics = text("/metrics");
        assertTrue(metrics.contains("topgun_store_commit_seconds_count"), metrics);
        assertTrue(metrics.lines().anyMatch(line -> line.matches("disk_free_bytes.path=\".*/store\".*")), metrics);
        assertEquals(
                List.of(),
                metrics.lines().filter(line -> line.matches("# HELP \\S+\\s*")).toList());
        List<String> lacking = Pattern.compile("\\b(topgun|jvm|process|disk)_\\w+")
                .matcher(Files.readString(NodeProcess.ROOT.resolve("deploy/alerts.yaml")))
                .results()
                .map(MatchResult::group)
                .filter(name -> !metrics.contains("# TYPE " + name + " "))
                .toList();
        // It has neither TLS nor signed tokens.
        assertEquals(List.of("topgun_certificate_left_seconds", "topgun_signing_keys_age_seconds"), lacking);
    }

    @Test
    void shouldAnswerRequestsThatCameTogetherInTheirOrder() throws Exception {
        try (Socket socket = connect()) {
            InputStream in = socket.getInputStream();
            send(socket, get("/health/live") + get("/nowhere") + get("/sync") + get("/health/ready"));
            String first = head(in);
            assertTrue(first.startsWith("HTTP/1.1 200"), first);
            assertEquals("live\n", new String(body(first, in), StandardCharsets.UTF_8));
            for (String status : List.of("404", "426", "200")) {
                String next = head(in);
                assertTrue(next.startsWith("HTTP/1.1 " + status), next);
                body(next, in);
            }
        }
    }

    @Test
    void shouldAnswerAPeerThatSendsNothingMore() throws Exception {
        try (Socket socket = connect()) {
            send(socket, get("/health/live"));
            socket.shutdownOutput();
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(answer.endsWith("live\n"), answer);
        }
    }

    @Test
    void shouldCloseWhereTheRequestSaysSo() throws Exception {
        try (Socket socket = connect()) {
            send(socket, "GET /health/live HTTP/1.0\r\n\r\n");
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(answer.endsWith("live\n"), answer);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, /lists/5, 'text/html,*/*'", "false, /lists/5, */*", "false, /health/live, 'text/html,*/*'"})
    void shouldShowThePageToWhoNavigatesWithinIt(boolean isPage, String path, String accept) throws Exception {
        try (Socket socket = connect()) {
            send(socket, "GET " + path + " HTTP/1.0\r\nHost: x\r\nAccept: " + accept + "\r\n\r\n");
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(isPage, answer.startsWith("HTTP/1.1 200") && answer.contains("the index"), answer);
        }
    }

    @Test
    void shouldSendNoBodyForHead() throws Exception {
        try (Socket socket = connect()) {
            InputStream in = socket.getInputStream();
            send(socket, "HEAD /health/live HTTP/1.1\r\nHost: x\r\n\r\n" + get("/health/live"));
            assertTrue((head(in) + head(in)).matches("(?s)(HTTP/1.1 200.*){2}"), "one head right behind the other");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "400, 'GET no-address HTTP/1.1'",
        "400, 'GET /%zz HTTP/1.1'",
        "400, 'GET * HTTP/1.1'",
        "400, 'POST /a%2Fb/../backup HTTP/1.1'",
        "400, 'GET /a/.%2E/health/live HTTP/1.1'",
        "404, 'GET /..a/...?b=/../ HTTP/1.1'",
        "400, 'POST /entry HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: abc'",
        "505, 'GET / HTTP/9.9'",
        "501, 'BREW /pot HTTP/1.1'",
        "405, 'DELETE /health/live HTTP/1.1'",
        "403, 'GET /status HTTP/1.1'",
        "403, 'GET /metrics HTTP/1.1'",
        "400, 'GET /health/live HTTP/1.1\r\nHost: y'",
        "426, 'GET /sync HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket, other\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: x'",
        "426, 'GET /sync HTTP/1.0\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: x'",
    })
    void shouldRefuseARequestWithItsStatus(int status, String line) throws Exception {
        assertRefused(status, line + "\r\nHost: x\r\n\r\n");
    }

    @Test
    void shouldRefuseRequestsThatAreTooLong() throws Exception {
        assertRefused(414, get("/" + "x".repeat(1 << 16)));
        assertRefused(431, "GET / HTTP/1.1\r\nHost: x\r\nX: " + "x".repeat(1 << 16) + "\r\n\r\n");
        assertRefused(431, "GET / HTTP/1.1\r\nHost: x\r\n" + "a:\r\n".repeat(1000) + "\r\n");
        assertRefused(
                431,
                "POST /status HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n" + "a:\r\n".repeat(1000)
                        + "\r\n");
        assertRefused(413, "POST /status HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000000\r\n\r\n");
    }

    @Test
    void shouldGiveTheEntryOfTheLongestKey() throws Exception {
        String target = "/entry?map=m&key=" + "%2F".repeat(KEY_BYTES_MAX);
        try (Socket socket = connect()) {
            send(socket, "POST " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
            String head = head(socket.getInputStream());
            assertTrue(head.startsWith("HTTP/1.1 200"), head);
        }
    }

    private static void assertRefused(int status, String request) throws IOException {
        try (Socket socket = connect()) {
            send(socket, request);
            String head = head(socket.getInputStream());
            assertTrue(head.startsWith("HTTP/1.1 " + status + " "), head);
        }
    }

    private static String upgrade(int version) {
        return """
                GET /sync HTTP/1.1
                Host: x
                Upgrade: websocket
                Connection: Upgrade
                Sec-WebSocket-Version: %d
                Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==

                """.formatted(version).replace("\n", "\r\n");
    }

    /** Each kept a buffer for good, and wrote a stack trace into the log. */
    @Test
    void shouldEndAConnectionThatSendsMoreBeforeItsHandshakeIsAnswered() throws Exception {
        for (String early : List.of(upgrade(13) + "x", get("/health/live") + upgrade(13) + upgrade(13) + "x")) {
            try (Socket socket = connect()) {
                send(socket, early);
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        }
        await().during(Duration.ofSeconds(1)).until(() -> !node.output().contains("a connection fails"));
    }

    @Test
    void shouldAnswerNoRequestThatWaitsBehindAHandshake() throws Exception {
        try (Socket socket = connect()) {
            InputStream in = socket.getInputStream();
            send(socket, get("/health/live") + upgrade(13) + upgrade(13));
            body(head(in), in);
            assertTrue(head(in).startsWith("HTTP/1.1 101"));
            socket.getOutputStream().write(HexFormat.of().parseHex("898000000000")); // a ping
            assertEquals("8a00", HexFormat.of().formatHex(in.readNBytes(2)));
        }
    }

    @Test
    void shouldRefuseAnotherVersionOfWebSocket() throws Exception {
        try (Socket socket = connect()) {
            send(socket, upgrade(8));
            String head = head(socket.getInputStream());
            assertTrue(head.startsWith("HTTP/1.1 426"), head);
            assertTrue(head.toLowerCase(Locale.ROOT).contains("sec-websocket-version: 13"), head);
        }
    }

    @Test
    void shouldTakeNoMoreRequestsThanItsAnswersAreRead() throws Exception {
        ByteBuffer requests = ByteBuffer.wrap(get("/sync").repeat(1000).getBytes(StandardCharsets.ISO_8859_1));
        try (SocketChannel channel = SocketChannel.open();
                Selector selector = Selector.open()) {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, 4096);
            channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()));
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_WRITE);
            long sent = 0;
            while (selector.select(1000) > 0) {
                selector.selectedKeys().clear();
                try {
                    sent += channel.write(requests);
                } catch (IOException e) {
                    break; // the node may also have hung up
                }
                requests.position(requests.position() % requests.limit());
                assertTrue(sent < UNREAD_BYTES_MAX, "still taken: " + sent);
            }
        }
    }

    /** What is decoded takes many times its bytes, and may wait for as long as an answer is not read. */
    @Test
    void shouldLetFewRequestsWait() throws Exception {
        try (Socket socket = connect()) {
            send(socket, get("/health/live").repeat(2_000));
            String answers = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertTrue(answers.split("HTTP/1.1 200", -1).length < 100, answers);
            assertTrue(answers.toLowerCase(Locale.ROOT).contains("connection: close"), answers);
            assertTrue(answers.endsWith("live\n"), answers);
        }
    }

    @Test
    void shouldLetFewerWaitOfManyLines() throws Exception {
        String lines = "GET /health/live HTTP/1.1\r\nHost: x\r\n" + "a:b\r\n".repeat(98) + "\r\n";
        try (Socket socket = connect()) {
            InputStream in = socket.getInputStream();
            send(socket, get("/health/live?" + "a".repeat(8_000))); // from now on it reads as much at once
            body(head(in), in);
            send(socket, lines.repeat(15));
            socket.shutdownOutput();
            String answers = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            assertTrue(answers.split("HTTP/1.1 200", -1).length < 8, answers);
        }
    }

    /** Byte by byte, so that the connection is never idle. */
    @Test
    void shouldCloseWhenARequestDoesNotCome() throws Exception {
        try (Socket socket = connect()) {
            InputStream in = socket.getInputStream();
            send(socket, get("/health/live"));
            body(head(in), in);
            send(socket, "GET / HTTP/1.1\r\nX: ");
            socket.setSoTimeout(500);
            boolean isOpen = true;
            while (isOpen) {
                try {
                    send(socket, "x");
                    isOpen = in.read() >= 0;
                } catch (SocketTimeoutException stillOpen) {
                    // the next byte
                } catch (IOException reset) {
                    isOpen = false;
                }
            }
        }
    }

    @Test
    void shouldCloseWhoAsksForNothing() throws Exception {
        try (Socket socket = connect()) {
            assertEquals(-1, socket.getInputStream().read());
        }
    }

    @Test
    void shouldRefuseABodyInItsTurn() throws Exception {
        for (String body : List.of("Content-Length: 1000000000", "Content-Length: 5\r\nExpect: 100-continue")) {
            try (Socket socket = connect()) {
                InputStream in = socket.getInputStream();
                send(socket, get("/health/live") + "POST /status HTTP/1.1\r\nHost: x\r\n" + body + "\r\n\r\n");
                String first = head(in);
                assertTrue(first.startsWith("HTTP/1.1 200"), first);
                assertEquals("live\n", new String(body(first, in), StandardCharsets.UTF_8));
                assertTrue(head(in).startsWith("HTTP/1.1 413"));
            }
        }
    }

    @Test
    void shouldTakeConnectionsUpToTheLimitAndMoreOnceThereIsRoom() throws Exception {
        List<Socket> open = new ArrayList<>();
        try {
            while (open.size() < CONNECTIONS_MAX) {
                open.add(connect());
                assertTrue(live(open.getLast()).startsWith("HTTP/1.1 200"));
            }
            try (Socket late = connect()) {
                late.setSoTimeout(500);
                assertThrows(SocketTimeoutException.class, () -> live(late));
                open.getFirst().shutdownOutput();
                late.setSoTimeout(30_000);
                assertTrue(head(late.getInputStream()).startsWith("HTTP/1.1 200"));
            }
            // The last place is for probes, and a client is to try another node.
            assertLastPlaceIsNotKept("PUT /locks/a?owner=o&waitMs=20000", 503);
            assertLastPlaceIsNotKept("GET /metrics", 200);
            assertThrows(IOException.class, () -> RawPeer.greeted(node.port(), "one"));
            assertTrue(live(open.getLast()).startsWith("HTTP/1.1 200"));
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
        await().ignoreExceptions()
                .untilAsserted(() -> RawPeer.greeted(node.port(), "two").close());
    }

    private static void assertLastPlaceIsNotKept(String request, int status) throws IOException {
        try (Socket last = connect()) {
            send(last, request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 0\r\n\r\n");
            String head = head(last.getInputStream());
            assertTrue(head.startsWith("HTTP/1.1 " + status) && head.contains("connection: close"), head);
        }
    }

    private static String live(Socket socket) throws IOException {
        send(socket, get("/health/live"));
        String head = head(socket.getInputStream());
        body(head, socket.getInputStream());
        return head;
    }
}

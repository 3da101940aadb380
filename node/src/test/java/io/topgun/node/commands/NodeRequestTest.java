package io.topgun.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(20)
class NodeRequestTest {
    @Test
    void shouldFindARouteBesideTheSocket() {
        for (String node : List.of("https://a/tg", "https://a/tg/", "https://a/tg/sync", "wss://a/tg/sync")) {
            assertEquals(URI.create("https://a/tg/status"), NodeRequest.route(node, "/status"));
        }
        assertEquals(URI.create("http://sync/status"), NodeRequest.route("http://sync", "/status"));
    }

    private static String answerOnce(ServerSocket server, int length, String body) {
        return answerOnce(server, 200, "application/json", length, body);
    }

    /** Gives the first who asks a body, said to be of some length, and keeps the connection. */
    private static String answerOnce(ServerSocket server, int status, String type, int length, String body) {
        Thread.ofPlatform().daemon().start(() -> {
            try (Socket socket = server.accept()) {
                if (socket.getInputStream().read() >= 0) {
                    String answer = "HTTP/1.1 %d Any\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(status, type, length, body);
                    socket.getOutputStream().write(answer.getBytes(US_ASCII));
                    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
            } catch (IOException e) {
                // Who asked has gone.
            }
        });
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    @Test
    void shouldGiveUpAnAnswerThatStopsHalfWay() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            URI url = URI.create(answerOnce(server, 100, "{"));
            assertThrows(HttpTimeoutException.class, new NodeRequest("GET", url, Duration.ofSeconds(1))::send);
        }
    }

    @Test
    void shouldNotCallItABackupOfAllWhenAnotherServiceAnswers() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertEquals(1, BackupCommand.run(List.of("--all", "--url", answerOnce(server, 2, "{}"))));
        }
    }

    @ParameterizedTest
    @CsvSource({"200, text/html, <h1>Sign in", "403, text/html, <h1>Forbidden", "502, text/plain, ''"})
    void shouldTellOfAProxyThatAnswersAndCallThatNoBackup(int status, String type, String body) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String said = complaintOfBackup(1, "--url", answerOnce(server, status, type, body.length(), body));
            assertTrue(said.contains("/backup, with status " + status), said);
            assertFalse(said.contains("<h1>"), said);
        }
    }

    @Test
    void shouldWarnThatAllMayBeAPartWhereNodesAreLacking() throws IOException {
        try (ServerSocket asked = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket told = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String status = "{\"complete\": true, \"lackingNodes\": 2, \"nodes\": [{\"url\": \"%s\"}]}"
                    .formatted(answerOnce(told, 200, "text/plain", 5, "made\n"));
            String said = complaintOfBackup(0, "--all", "--url", answerOnce(asked, status.length(), status));
            assertTrue(said.contains("if there are more it is cut off"), said);
        }
    }

    @Test
    void shouldCallItMisuseWhenAnAddressLacksItsScheme() {
        for (String url : List.of("127.0.0.1:8080", "localhost:8080")) {
            assertTrue(complaintOfBackup(2, "--url", url).contains("not an http://"));
            assertEquals(2, StatusCommand.run(List.of("--url", url)));
            assertEquals(2, ExportCommand.run(List.of("m", "--url", url)));
        }
    }

    private static String complaintOfBackup(int exitCode, String... args) {
        PrintStream before = System.err;
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        System.setErr(new PrintStream(said, true, US_ASCII));
        try {
            assertEquals(exitCode, BackupCommand.run(List.of(args)));
        } finally {
            System.setErr(before);
        }
        return said.toString(US_ASCII);
    }
}

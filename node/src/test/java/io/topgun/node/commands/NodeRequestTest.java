package io.topgun.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class NodeRequestTest {
    /** Gives the first who asks a body, said to be of some length, and keeps the connection. */
    private static String answerOnce(ServerSocket server, int length, String body) {
        Thread.ofPlatform().daemon().start(() -> {
            try (Socket socket = server.accept()) {
                if (socket.getInputStream().read() >= 0) {
                    String answer = "HTTP/1.1 200 OK\r\nContent-Length: " + length + "\r\n\r\n" + body;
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
}

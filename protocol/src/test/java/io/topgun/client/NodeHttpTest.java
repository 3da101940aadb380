package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeHttpTest {
    /** The type of a record, RFC 8446, 5.1. */
    private static final int TLS_HANDSHAKE = 22;

    @Test
    void shouldNotSendTheTokenInTheClearToANodeWithTls() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            node.setSoTimeout(30_000);
            URI sync = URI.create("wss://127.0.0.1:" + node.getLocalPort() + "/sync");
            var answer = NodeHttp.send(sync, "POST", "entry", Optional.of("secret"));
            try (Socket caller = node.accept()) {
                assertEquals(TLS_HANDSHAKE, caller.getInputStream().read());
                answer.cancel(true);
            }
        }
    }
}

package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The opening of RFC 6455, section 4.1: directly, by a proxy, and with TLS. */
class HandshakeTest {
    /** The example of section 1.3. */
    private static final String KEY = "dGhlIHNhbXBsZSBub25jZQ==";

    private static final String ACCEPT = "sec-websocket-ACCEPT:s3pPLMBiTxaQ9kYGzzhZRbK+xOo= \r\n";
    private static final String SWITCHING = "HTTP/1.1 101\r\n";
    private static final String PASSWORD = "only-for-this-test";

    /** Has a certificate for 127.0.0.1, and trusts it. */
    private static SSLContext own;

    private final ProxySelector proxies = ProxySelector.getDefault();
    private final SSLContext trust;

    HandshakeTest() throws GeneralSecurityException {
        trust = SSLContext.getDefault();
    }

    @BeforeAll
    static void makeCertificate(@TempDir Path dir) throws Exception {
        Path file = dir.resolve("keys");
        ProcessBuilder keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        keytool.command()
                .addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=node", "-ext", "san=ip:127.0.0.1"));
        keytool.command().addAll(List.of("-storepass", PASSWORD, "-keystore", file.toString()));
        assertEquals(0, keytool.start().waitFor());
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(store);
        own = SSLContext.getInstance("TLS");
        own.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    }

    @AfterEach
    void restore() {
        ProxySelector.setDefault(proxies);
        SSLContext.setDefault(trust);
    }

    private static WebSocket open(String uri) throws IOException {
        return WebSocket.open(URI.create(uri), "topgun.1", Duration.ofSeconds(30));
    }

    private static FramePeer securePeer() throws IOException {
        return new FramePeer(own.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    }

    private static void assertCarries(WebSocket socket, FramePeer peer) throws IOException {
        socket.write(WebSocket.frame(WebSocket.BINARY, new byte[] {1, 2}, 2));
        peer.send(0x82, peer.nextFrame());
        assertArrayEquals(new byte[] {1, 2}, socket.read(() -> {}, ping -> {}));
    }

    @Test
    void shouldTakeTheAnswerOfTheExample() throws IOException {
        Handshake.check(SWITCHING + ACCEPT + "Sec-WebSocket-Protocol: topgun.1\r\n\r\n", KEY, "topgun.1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSH-2.0\r\n",
                "HTTP/1.1 200 OK\r\n" + ACCEPT,
                SWITCHING,
                SWITCHING + "Sec-WebSocket-Accept: " + KEY + "\r\n",
                SWITCHING + ACCEPT + "Sec-WebSocket-Protocol: topgun.1.deflate\r\n",
                SWITCHING + ACCEPT + "Sec-WebSocket-Extensions: permessage-deflate\r\n"
            })
    void shouldRefuseAnotherAnswer(String head) {
        assertThrows(Handshake.Refused.class, () -> Handshake.check(head + "\r\n", KEY, "topgun.1"));
    }

    @Test
    void shouldGiveUpWhenNothingIsAnswered() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            URI uri = URI.create("ws://127.0.0.1:" + mute.getLocalPort());
            assertThrows(SocketTimeoutException.class, () -> WebSocket.open(uri, "topgun.1", Duration.ofMillis(100)));
        }
    }

    @Test
    void shouldLeaveTheNameToTheProxyOfTheJvm() throws IOException {
        try (FramePeer peer = new FramePeer()) {
            ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress("127.0.0.1", peer.port())));
            try (WebSocket socket = open("ws://localhost/grün/sync?a=%20")) {
                assertCarries(socket, peer);
            }
            assertEquals(
                    List.of("CONNECT localhost:80 HTTP/1.1", "GET /gr%C3%BCn/sync?a=%20 HTTP/1.1"), peer.requests());
        }
    }

    @Test
    void shouldSpeakTlsWithWhomTheJvmTrusts() throws IOException {
        SSLContext.setDefault(own);
        try (FramePeer peer = securePeer();
                WebSocket socket = open("wss://127.0.0.1:" + peer.port())) {
            assertCarries(socket, peer);
        }
    }

    @Test
    void shouldRefuseACertificateThatIsNotTrusted() throws IOException {
        try (FramePeer peer = securePeer()) {
            assertThrows(SSLHandshakeException.class, () -> open("wss://127.0.0.1:" + peer.port()));
        }
    }

    @Test
    void shouldRefuseACertificateForAnotherName() throws IOException {
        SSLContext.setDefault(own);
        try (FramePeer peer = securePeer()) {
            Exception refusal = assertThrows(SSLHandshakeException.class, () -> open("wss://localhost:" + peer.port()));
            assertTrue(refusal.toString().contains("localhost"), refusal::toString);
        }
    }
}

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
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The opening of RFC 6455, section 4.1: directly, by a proxy, and with TLS. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // no interrupt ends a read
class HandshakeTest {
    /** The example of section 1.3. */
    private static final String KEY = "dGhlIHNhbXBsZSBub25jZQ==";

    private static final String ACCEPT = "sec-websocket-ACCEPT:s3pPLMBiTxaQ9kYGzzhZRbK+xOo= \r\n";
    private static final String SWITCHING = "HTTP/1.1 101\r\nConnection: keep-alive, upgrade\r\nUpgrade: WebSocket\r\n";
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

    private static SSLServerSocket secureServer() throws IOException {
        return (SSLServerSocket)
                own.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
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
                "HTTP/1.1 101\r\nUpgrade: websocket\r\n" + ACCEPT,
                "HTTP/1.1 101\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n" + ACCEPT,
                SWITCHING + "Sec-WebSocket-Accept: " + KEY + "\r\n",
                SWITCHING + ACCEPT + "Sec-WebSocket-Protocol: topgun.1.deflate\r\n",
                SWITCHING + ACCEPT + "Sec-WebSocket-Extensions: permessage-deflate\r\n"
            })
    void shouldRefuseAnotherAnswer(String head) {
        assertThrows(Handshake.Refused.class, () -> Handshake.check(head + "\r\n", KEY, "topgun.1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveUpWhenNothingIsAnswered(boolean isProxy) throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ProxySelector.setDefault(isProxy ? proxyAt(mute.getLocalPort()) : proxies);
            URI uri = URI.create("ws://127.0.0.1:" + mute.getLocalPort());
            assertThrows(SocketTimeoutException.class, () -> WebSocket.open(uri, "topgun.1", Duration.ofMillis(100)));
        }
    }

    private static ProxySelector proxyAt(int port) {
        return ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "[::1]"})
    void shouldLeaveTheHostToTheProxyOfTheJvm(String host) throws IOException {
        try (FramePeer peer = new FramePeer()) {
            ProxySelector.setDefault(proxyAt(peer.port()));
            try (WebSocket socket = open("ws://" + host + "/grün/sync?a=%20")) {
                assertCarries(socket, peer);
            }
            assertEquals(
                    List.of("CONNECT " + host + ":80 HTTP/1.1", "GET /gr%C3%BCn/sync?a=%20 HTTP/1.1"), peer.requests());
        }
    }

    /** A balancer picks its certificate by that. */
    @Test
    void shouldNameItsHostToTlsThoughThatHasNoDot() throws IOException {
        SSLContext.setDefault(own);
        SSLServerSocket server = secureServer();
        List<SNIServerName> names = new CopyOnWriteArrayList<>();
        SSLParameters parameters = server.getSSLParameters();
        parameters.setSNIMatchers(List.of(new SNIMatcher(StandardConstants.SNI_HOST_NAME) {
            @Override
            public boolean matches(SNIServerName name) {
                return names.add(name);
            }
        }));
        server.setSSLParameters(parameters);
        try (FramePeer peer = new FramePeer(server)) {
            assertThrows(SSLHandshakeException.class, () -> open("wss://localhost:" + peer.port()));
        }
        assertEquals(Set.of(new SNIHostName("localhost")), Set.copyOf(names));
    }

    @Test
    void shouldSpeakTlsWithWhomTheJvmTrusts() throws IOException {
        SSLContext.setDefault(own);
        try (FramePeer peer = new FramePeer(secureServer());
                WebSocket socket = open("wss://127.0.0.1:" + peer.port())) {
            assertCarries(socket, peer);
        }
    }

    @Test
    void shouldRefuseACertificateThatIsNotTrusted() throws IOException {
        try (FramePeer peer = new FramePeer(secureServer())) {
            assertThrows(SSLHandshakeException.class, () -> open("wss://127.0.0.1:" + peer.port()));
        }
    }

    @Test
    void shouldRefuseACertificateForAnotherName() throws IOException {
        SSLContext.setDefault(own);
        try (FramePeer peer = new FramePeer(secureServer())) {
            Exception refusal = assertThrows(SSLHandshakeException.class, () -> open("wss://localhost:" + peer.port()));
            assertTrue(refusal.toString().contains("localhost"), refusal::toString);
        }
    }
}

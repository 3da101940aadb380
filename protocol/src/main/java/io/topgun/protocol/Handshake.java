package io.topgun.protocol;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** How a {@link WebSocket} is opened (RFC 6455, 4.1): by the HTTP proxy and with the trust of the JVM, as the JDK's HTTP client goes. */
final class Handshake {
    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})\\b");
    private static final int HEAD_BYTES_MAX = 64 << 10;
    private static final int KEY_BYTES = 16;
    /** Four bytes: the end of a line, and an empty one. */
    private static final int END_OF_HEAD = 0x0D0A0D0A;

    private final URI uri;
    /** Without the brackets of an address of IPv6. */
    private final String host;

    private final boolean isSecure;
    private final String key;
    private final Proxy proxy;

    /** Something has answered that is no WebSocket, or not for this client. */
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1;

        Refused(String why) {
            super(why);
        }
    }

    Handshake(URI uri, Random random) throws IOException {
        this.uri = URI.create(uri.toASCIIString());
        this.isSecure = "wss".equalsIgnoreCase(uri.getScheme());
        if (uri.getHost() == null || !(isSecure || "ws".equalsIgnoreCase(uri.getScheme()))) {
            throw new IOException("No ws: or wss: address with a host: " + uri);
        }
        this.host = uri.getHost().replaceAll("[\\[\\]]", "");
        byte[] nonce = new byte[KEY_BYTES];
        random.nextBytes(nonce);
        this.key = Base64.getEncoder().encodeToString(nonce);
        this.proxy = proxyFor(URI.create((isSecure ? "https://" : "http://") + authority()));
    }

    Socket newSocket() {
        return new Socket(proxy);
    }

    private static Proxy proxyFor(URI http) {
        return Optional.ofNullable(ProxySelector.getDefault())
                .flatMap(selector -> selector.select(http).stream().findFirst())
                .filter(first -> first.type() == Proxy.Type.HTTP)
                .orElse(Proxy.NO_PROXY);
    }

    private String authority() {
        return uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
    }

    /** Gives what is read and written from then on: the socket itself, or TLS on it. */
    Socket connect(Socket tcp, int withinMs) throws IOException {
        int port = uri.getPort() >= 0 ? uri.getPort() : isSecure ? 443 : 80;
        InetSocketAddress address = proxy.equals(Proxy.NO_PROXY)
                ? new InetSocketAddress(host, port)
                : InetSocketAddress.createUnresolved(host, port);
        tcp.setSoTimeout(withinMs); // first, for the answer of a proxy
        tcp.connect(address, withinMs);
        tcp.setTcpNoDelay(true);
        if (!isSecure) {
            return tcp;
        }
        SSLSocketFactory sockets = (SSLSocketFactory) SSLSocketFactory.getDefault();
        SSLSocket tls = (SSLSocket) sockets.createSocket(tcp, host, port, true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS"); // else a certificate for any name would do
        if (host.matches("[A-Za-z0-9-]+")) { // the socket tells only names with a dot
            parameters.setServerNames(List.of(new SNIHostName(host)));
        }
        tls.setSSLParameters(parameters);
        return tls;
    }

    /** Reads no further than the answer's head. */
    void upgrade(InputStream in, OutputStream out, String subprotocol) throws IOException {
        String target = (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath())
                + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
        String request = String.join(
                "\r\n",
                "GET " + target + " HTTP/1.1",
                "Host: " + authority(),
                "User-Agent: topgun-java",
                "Connection: Upgrade",
                "Upgrade: websocket",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Key: " + key,
                "Sec-WebSocket-Protocol: " + subprotocol,
                "\r\n");
        out.write(request.getBytes(StandardCharsets.US_ASCII));
        check(readHead(in), key, subprotocol);
    }

    private static String readHead(InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        for (int last = 0; last != END_OF_HEAD; ) {
            int next = in.read();
            if (next < 0 || head.size() == HEAD_BYTES_MAX) {
                throw new Refused(head.size() == 0 ? "closed without an answer" : "answered with no HTTP");
            }
            head.write(next);
            last = last << Byte.SIZE | next;
        }
        return head.toString(StandardCharsets.ISO_8859_1);
    }

    /** Throws unless the head of an answer accepts a request with this key. */
    static void check(String head, String key, String subprotocol) throws Refused {
        Matcher status = STATUS.matcher(head);
        if (!status.lookingAt()) {
            throw new Refused("answered with no HTTP");
        }
        if (!status.group(1).equals("101")) {
            throw new Refused("answered with status " + status.group(1));
        }
        if (values(head, "upgrade").stream().noneMatch("websocket"::equalsIgnoreCase)
                || values(head, "connection").stream().noneMatch("upgrade"::equalsIgnoreCase)
                || !values(head, "sec-websocket-accept").equals(List.of(accept(key)))
                || !values(head, "sec-websocket-protocol").stream().allMatch(subprotocol::equals)
                || !values(head, "sec-websocket-extensions").isEmpty()) {
            throw new Refused("answered with another upgrade than was asked for");
        }
    }

    private static List<String> values(String head, String name) {
        return head.lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name + ":"))
                .flatMap(line -> Arrays.stream(line.substring(name.length() + 1).split(",", -1)))
                .map(String::strip)
                .toList();
    }

    private static String accept(String key) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest((key + GUID).getBytes(StandardCharsets.US_ASCII));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java has SHA-1", e);
        }
    }
}

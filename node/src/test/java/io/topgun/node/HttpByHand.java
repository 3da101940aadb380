package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** A node with a page and few connections, and HTTP/1.1 to it by hand. */
abstract class HttpByHand {
    static final int KEY_BYTES_MAX = 4_000;
    static final int CONNECTIONS_MAX = 100;
    static final byte[] LARGE = new byte[32 << 20];
    static final byte[] PAGE = "a page\n".repeat(1000).getBytes(StandardCharsets.UTF_8);
    static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    static Path dir;

    @SuppressWarnings("NullAway.Init")
    static NodeProcess node;

    @BeforeAll
    static void start() throws IOException {
        new Random(7).nextBytes(LARGE);
        Path page = dir.resolve("page");
        Files.createDirectories(page.resolve("assets"));
        Files.write(page.resolve("assets/large.bin"), LARGE);
        Files.write(page.resolve("page.txt"), PAGE);
        Files.writeString(page.resolve("index.html"), "<p>the index");
        node = NodeProcess.start(
                dir.resolve("data"),
                "topgun.session { idle-timeout = 2s, hello-timeout = 5s }\ntopgun.http { connections-max = "
                        + CONNECTIONS_MAX + ", page-dir = \"" + page + "\" }\ntopgun.limits.key-bytes-max = "
                        + KEY_BYTES_MAX,
                "-Xmx192m");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port());
        socket.setSoTimeout(30_000);
        return socket;
    }

    static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("ended behind " + head);
            }
            head.append((char) next);
        }
        return head.toString();
    }

    static byte[] body(String head, InputStream in) throws IOException {
        Matcher length = LENGTH.matcher(head);
        assertTrue(length.find(), head);
        return new DataInputStream(in).readNBytes(Integer.parseInt(length.group(1)));
    }

    /** By no client with a pool: its idle connection would take a place for 30 s. */
    static String text(String path) throws IOException {
        try (Socket socket = connect()) {
            send(socket, "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
            InputStream in = socket.getInputStream();
            return new String(body(head(in), in), StandardCharsets.UTF_8);
        }
    }

    static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
    }
}

package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Large files of a page, for who reads them late or never. */
@Timeout(60)
class PageFilesIT extends HttpByHand {
    private static String get(String path, String headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
    }

    /** Half of the node's heap in one file that nobody reads for a while, several times at once. */
    @Test
    void shouldSendALargeFileAsItIsRead() throws Exception {
        try (Socket one = connect();
                Socket other = connect();
                Socket third = connect()) {
            for (Socket socket : List.of(one, other, third)) {
                send(socket, get("/assets/large.bin", ""));
            }
            for (Socket socket : List.of(one, other, third)) {
                InputStream in = socket.getInputStream();
                assertArrayEquals(LARGE, body(head(in), in));
            }
        }
    }

    @Test
    void shouldSendOneRangeAndForSeveralTheWhole() throws Exception {
        try (Socket socket = connect()) {
            InputStream in = socket.getInputStream();
            send(socket, get("/assets/large.bin", "Range: bytes=30000001-30050000\r\n"));
            assertArrayEquals(Arrays.copyOfRange(LARGE, 30_000_001, 30_050_001), body(head(in), in));
            send(socket, get("/assets/large.bin", "Range: bytes=-5\r\n"));
            assertArrayEquals(Arrays.copyOfRange(LARGE, LARGE.length - 5, LARGE.length), body(head(in), in));
            send(socket, get("/page.txt", "Range: bytes=0-5,6000-6005\r\n"));
            String head = head(in);
            assertTrue(head.startsWith("HTTP/1.1 200"), head);
            assertArrayEquals(PAGE, body(head, in));
        }
    }

    @Test
    void shouldKeepNoFileOpenForWhoDoesNotRead() throws Exception {
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                strangers.add(connect());
                send(strangers.getLast(), get("/assets/large.bin", ""));
                head(strangers.getLast().getInputStream());
                assertEquals(
                        LARGE[0], (byte) strangers.getLast().getInputStream().read());
            }
            assertTrue(timesOpen(dir.resolve("page/assets/large.bin")) < strangers.size() / 2, "only while it is read");
        } finally {
            for (Socket socket : strangers) {
                socket.close();
            }
        }
    }

    private static long timesOpen(Path file) throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + node.pid() + "/fd"))) {
            return open.filter(one -> leadsTo(one, file)).count();
        }
    }

    private static boolean leadsTo(Path link, Path file) {
        try {
            return Files.isSameFile(link, file);
        } catch (IOException closed) {
            return false;
        }
    }

    @Test
    void shouldBreakOffWhenAFileIsReplacedWhileItIsSent() throws Exception {
        Path file = Files.write(dir.resolve("page/film.bin"), LARGE);
        Path next = Files.write(dir.resolve("next.bin"), new byte[LARGE.length]);
        Files.setLastModifiedTime(next, FileTime.fromMillis(0));
        try (Socket socket = connect()) {
            send(socket, get("/film.bin", ""));
            String head = head(socket.getInputStream());
            Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
            byte[] sent = body(head, socket.getInputStream());
            assertArrayEquals(Arrays.copyOf(LARGE, sent.length), sent);
        }
    }
}

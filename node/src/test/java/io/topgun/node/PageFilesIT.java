package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The files of a page: which are served, how they are read, and large ones for who reads them late or never. */
@Timeout(60)
class PageFilesIT extends HttpByHand {
    private static final Path STRACE = Path.of("/usr/bin/strace");
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static String get(String path, String headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
    }

    private static String headOf(String path, String headers) throws IOException {
        try (Socket socket = connect()) {
            send(socket, get(path, headers));
            return head(socket.getInputStream()).toLowerCase(Locale.ROOT);
        }
    }

    @Test
    void shouldTellCachesWhatAnAnswerDependsOnAndHowLongItIs() throws Exception {
        String whole = headOf("/page.txt", "Accept-Encoding: gzip\r\n");
        String part = headOf("/page.txt", "Accept-Encoding: gzip\r\nRange: bytes=0-99\r\n");
        String kept = headOf("/page.txt", "If-None-Match: *\r\n");
        assertAll(
                () -> assertTrue(
                        whole.contains("content-encoding: gzip") && whole.contains("vary: accept-encoding"), whole),
                () -> assertTrue(part.contains(" 206 ") && !part.contains("content-encoding"), part),
                () -> assertTrue(kept.contains(" 304 ") && !kept.contains("content-length"), kept));
    }

    @Test
    void shouldCompressAFileAsItIsNow() throws Exception {
        for (String text : List.of("the first", "and a later one")) {
            Files.writeString(dir.resolve("page/changing.txt"), text);
            assertEquals(text, gzipped("/changing.txt", "").text());
        }
        assertFalse(headOf("/page.txt", "Accept-Encoding: *, gzip;q=0\r\n").contains("content-encoding"));
        String tooLong = "Accept-Encoding: gzip" + ",a".repeat(500) + "\r\n";
        assertFalse(headOf("/page.txt", tooLong).contains("content-encoding"), "it would keep an event loop busy");
        String compressed = headOf("/page.txt", "Accept-Encoding: *;q=0, gzip\r\n");
        assertTrue(compressed.contains("content-encoding") && !compressed.contains("accept-ranges"), compressed);
    }

    @Test
    void shouldServeNothingThatALinkLeadsToOutsideThePage() throws Exception {
        Path secret = Files.writeString(dir.resolve("secret.txt"), "the secret");
        Files.createSymbolicLink(dir.resolve("page/link.txt"), secret);
        for (String path : List.of(
                "/link.txt",
                "/..%2Fsecret.txt",
                "/..%2Fpage%2Fpage.txt",
                "/" + dir.resolve("page/page.txt").toString().replace("/", "%2F"),
                "/" + secret.toString().replace("/", "%2F"))) {
            assertTrue(headOf(path, "").contains(" 404 "), path);
        }
    }

    @Test
    void shouldLetNoStrangerWriteIntoTheLog() throws Exception {
        assertTrue(headOf("/%5c%0aforged%0a", "").contains(" 404 "));
        assertTrue(headOf("/" + "a".repeat(256) + "/x", "").contains(" 404 "), "too long for the name of a file");
        await().during(Duration.ofSeconds(1)).until(() -> !node.output().contains("forged"));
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
    void shouldSendARangeOnlyOfTheVersionThatIsMeant() throws Exception {
        String tag = headOf("/page.txt", "").replaceFirst("(?s).*etag: (\\S+).*", "$1");
        for (String version : List.of(tag, "\"another\"", "Thu, 01 Jan 2026 00:00:00 GMT")) {
            String head = headOf("/page.txt", "Range: bytes=5-\r\nIf-Range: " + version + "\r\n");
            assertTrue(head.startsWith(version.equals(tag) ? "http/1.1 206" : "http/1.1 200"), version + ": " + head);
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

    /** Else a directory that hangs would take the threads of replicas, or those that tell of a disk that does. */
    @Test
    void shouldTouchItsFilesOnThreadsThatDoNothingElse() throws Exception {
        assumeTrue(Files.isExecutable(STRACE), "needs strace");
        Path file = Files.write(dir.resolve("page/watched.txt"), PAGE).toRealPath();
        Path calls = dir.resolve("calls");
        Process strace = new ProcessBuilder(
                        "" + STRACE, "-f", "-Y", "-e", "signal=none", "-qq", "-P", "" + file, "-p", "" + node.pid())
                .redirectError(calls.toFile())
                .start();
        try {
            await().atMost(PATIENCE).until(() -> {
                text("/watched.txt");
                return Files.size(calls) > 0;
            });
            assumeFalse(Files.readString(calls).contains("ptrace("), "may not trace");
            gzipped("/watched.txt", "");
            text("/watched.txt");
        } finally {
            strace.destroy();
            strace.waitFor();
        }
        List<String> touches = Files.readAllLines(calls).stream()
                .filter(line -> line.contains("watched.txt"))
                .toList();
        assertTrue(touches.stream().anyMatch(line -> line.contains("openat(")), "" + touches);
        assertEquals(
                List.of(),
                touches.stream().filter(line -> !line.contains("<page-")).toList());
    }

    /** A build that is reproducible gives all its files one time, and the names of assets are always as long. */
    @Test
    void shouldSendAFileOfANewBuildThoughItHasTheTimeAndLengthOfTheOld() throws Exception {
        Path file = dir.resolve("page/sw.js");
        String condition = "";
        for (String script : List.of("keep('a.js')", "keep('b.js')")) {
            Files.setLastModifiedTime(Files.writeString(file, script), FileTime.fromMillis(1_000));
            Answer answer = gzipped("/sw.js", condition);
            assertEquals(script, answer.text());
            assertFalse(answer.head().toLowerCase(Locale.ROOT).contains("last-modified"), answer.head());
            condition = answer.head().replaceFirst("(?is).*etag: (\\S+).*", "If-None-Match: $1\r\n");
            String same = condition;
            // For longer than a tick of the clock by which the kernel dates files.
            await().during(Duration.ofMillis(20))
                    .until(() -> headOf("/sw.js", same).contains(" 304 "));
        }
    }

    private record Answer(String head, String text) {}

    private static Answer gzipped(String path, String headers) throws IOException {
        try (Socket socket = connect()) {
            send(socket, get(path, headers + "Accept-Encoding: br, gzip\r\n"));
            String head = head(socket.getInputStream());
            InputStream in = new GZIPInputStream(new ByteArrayInputStream(body(head, socket.getInputStream())));
            return new Answer(head, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void shouldBreakOffWhenAFileIsReplacedWhileItIsSent() throws Exception {
        Path file = Files.write(dir.resolve("page/film.bin"), LARGE);
        Path next = Files.write(dir.resolve("next.bin"), new byte[LARGE.length]);
        Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
        try (Socket socket = connect()) {
            send(socket, get("/film.bin", ""));
            String head = head(socket.getInputStream());
            Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
            byte[] sent = body(head, socket.getInputStream());
            assertArrayEquals(Arrays.copyOf(LARGE, sent.length), sent);
        }
    }
}

package io.topgun.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application outlives a request that has used up its heap, and so must its clients, wherever the error has met them. */
@Tag("slow")
@Timeout(600)
class ClientHeapIT {
    @Test
    void shouldWriteReadAndTellAgainWhenTheHeapWasUsedUp(@TempDir Path dir) throws Exception {
        Path log = dir.resolve("log");
        try (NodeProcess node = NodeProcess.start(dir.resolve("data"), "")) {
            Process application = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx48m",
                            "-XX:+UseG1GC", // the serial one leaves crumbs, on which clients get by
                            "-XX:-UseGCOverheadLimit",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Application.class.getName(),
                            "http://127.0.0.1:" + node.port())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertEquals(0, application.waitFor(), Files.readString(log));
            } finally {
                application.destroyForcibly();
            }
        }
    }

    /** Uses up its heap again and again while writes are on their way from one client to another. */
    static final class Application {
        private static final int ROUNDS = 3;
        private static final int KEYS = 10_000;
        /** A socket may just go silent, and a client waits twice as long for each that does so in a row. */
        private static final int WITHIN_S = 150;

        private static @Nullable Object ballast;

        private Application() {}

        public static void main(String[] args) throws Exception {
            try (TopGunClient writer = TopGunClient.connect(args[0]);
                    TopGunClient reader = TopGunClient.connect(args[0])) {
                String map = "of-" + ProcessHandle.current().pid();
                for (int round = 0; round <= ROUNDS; round++) {
                    round(round, writer.getMap(map, Integer.class), reader.getMap(map, Integer.class));
                }
            }
        }

        private static void round(int round, LiveMap<Integer> written, LiveMap<Integer> read) throws Exception {
            CompletableFuture<?>[] writes = IntStream.range(0, KEYS)
                    .mapToObj(key -> written.set("k" + key, round))
                    .toArray(CompletableFuture[]::new);
            if (round > 0) { // a class that fails to be initialized stays so
                useUpTheHeap();
            }
            CompletableFuture.allOf(writes).get(WITHIN_S, SECONDS);
            patiently()
                    .until(() -> IntStream.range(0, KEYS)
                            .allMatch(key -> read.get("k" + key).equals(Optional.of(round))));
            AtomicBoolean isTold = new AtomicBoolean();
            read.subscribe(changes -> isTold.set(true));
            written.set("last", round).get(WITHIN_S, SECONDS);
            patiently().untilTrue(isTold);
        }

        /** A thread that has met the error may end with it only now, which is no failure of who waits. */
        private static ConditionFactory patiently() {
            return await().dontCatchUncaughtExceptions().atMost(WITHIN_S, SECONDS);
        }

        private static void useUpTheHeap() {
            long endNanos = System.nanoTime() + SECONDS.toNanos(1);
            int size = 100_000;
            while (size > 1 || System.nanoTime() < endNanos) {
                try {
                    @Nullable Object[] more = new Object[size];
                    more[0] = ballast;
                    ballast = more;
                } catch (OutOfMemoryError e) {
                    size = size / 10 + 1;
                }
            }
            ballast = null;
        }
    }
}

package io.topgun.loadtests.write;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.topgun.loadtests.Cluster;
import io.topgun.loadtests.Observation;
import io.topgun.loadtests.net.Sockets;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a benchmark counts as replicated has been told so by a node. */
@Tag("slow")
@Timeout(300)
final class OpsSocketIT {
    private static final int OPS = 32;

    @Test
    void shouldCountAWriteOnlyAtItsLevelWhenItWasToldALowerOneFirst(@TempDir Path directory) throws Exception {
        try (Cluster cluster = new Cluster(directory, 2, true, List.of());
                Sockets sockets = new Sockets("writer")) {
            Expected expected = new Expected();
            OpsSocket socket = OpsSocket.open(sockets, cluster.uris().getFirst(), "w", Level.REPLICATED, expected);
            signal("-STOP", directory.resolve("node2"));
            CompletableFuture<Void> written = socket.write(new Batches("w", 0), OPS);
            await().atMost(Duration.ofSeconds(30)).until(() -> socket.sentAgain() >= OPS || written.isDone());
            assertFalse(written.isDone());
            assertEquals(List.of(), expected.keys());
            signal("-CONT", directory.resolve("node2"));
            written.get();
            expected.prove(Observation.of(cluster.uris().getLast(), Batches.MAPS));
        }
    }

    /** To the node that has this data directory. */
    private static void signal(String signal, Path data) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("pkill", signal, "-f", data.toString())
                        .start()
                        .waitFor());
    }
}

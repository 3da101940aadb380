package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes behind a stop of all, while the one is away that had everything. */
@Tag("slow")
@Timeout(300)
class RecoveryIT {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    /** A directory, and ports that stay. */
    private record Machine(Path data, int port, int clusterPort) {
        Machine(Path data) throws IOException {
            this(Files.createDirectory(data), NodeProcess.freePort(), NodeProcess.freePort());
        }

        String address() {
            return "127.0.0.1:" + clusterPort;
        }

        NodeProcess start(String cluster) throws IOException {
            String settings = "topgun { http.port = " + port + ", cluster { port = " + clusterPort + ", " + cluster
                    + " } }\npekko.cluster.seed-node-timeout = 1s";
            return NodeProcess.startOnConfiguredPort(data, settings, "-Xmx256m");
        }

        void awaitWaiting(String time) {
            await().atMost(Duration.ofSeconds(90))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            () -> NodeProcess.get(port, "/health/ready").body(),
                            said -> said.matches("0 of 271 partitions are live, 271 wait " + time + "for 1 node\n"));
        }
    }

    private Machine survivor() throws IOException {
        Machine machine = new Machine(dir.resolve("survivor"));
        Files.write(
                machine.data().resolve("members"),
                List.of(
                        machine.address() + " " + "-".repeat(Partitions.COUNT),
                        "127.0.0.1:1 " + "L".repeat(Partitions.COUNT)));
        return machine;
    }

    @Test
    void shouldSayForWhomItWaitsAndThatItGoesOnWithoutThem() throws Exception {
        Machine survivor = survivor();
        try (NodeProcess node = survivor.start("recovery-timeout = 12s")) {
            survivor.awaitWaiting("up to \\d+ s ");
            node.port();
            assertTrue(node.output().contains("271 of 271 partitions go on without 127.0.0.1:1, "), node.output());
        }
    }

    @Test
    void shouldTellANodeThatIsAddedForWhomToWaitAlsoBehindItsNextStart() throws Exception {
        Machine survivor = survivor();
        Machine spare = new Machine(dir.resolve("spare"));
        try (NodeProcess first = survivor.start("");
                NodeProcess added = spare.start("seeds = [\"" + survivor.address() + "\"]")) {
            spare.awaitWaiting(".*");
            await().until(() -> Files.exists(spare.data().resolve("members")));
            first.kill();
            added.kill();
        }
        try (NodeProcess alone = spare.start("")) {
            spare.awaitWaiting("up to \\d+ min ");
            assertTrue(alone.isAlive(), alone.output());
        }
    }
}

package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes that are known by names, each with a name service of its own; one comes back at another address, as a pod does. */
@Tag("slow")
@Timeout(300)
class MoveIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    /** Longer than it takes to give a node up. */
    private static final Duration OUTDATED = Duration.ofSeconds(15);

    private static final String OLD = "127.0.0.1";
    private static final String NEW = "127.0.0.10";

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final int port = NodeProcess.freePort();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    MoveIT() throws IOException {}

    @AfterEach
    void stop() {
        nodes.forEach(NodeProcess::close);
    }

    /** Has a node look the first one up at an address from now on. */
    private Path tell(int node, String first) throws IOException {
        return Files.writeString(dir.resolve("hosts-" + node), first + " n0\n127.0.0.2 n1\n127.0.0.3 n2\n");
    }

    /** With a timeout that does not end the wait in place of the calls. */
    private NodeProcess start(int node, String first) throws IOException {
        String settings =
                "topgun.cluster { host = n%d, port = %d, network-is-private = true, name-timeout = 1h, seeds = [%s] }"
                        .formatted(node, port, "\"n2:%1$d\", \"n1:%1$d\"".formatted(port));
        String hosts = "-Djdk.net.hosts.file=" + tell(node, first);
        nodes.add(NodeProcess.start(dir.resolve("data-" + node), settings, "-Xmx256m", hosts));
        return nodes.getLast();
    }

    private static void awaitWhole(NodeProcess node) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertTrue(
                        node.get("/status").body().contains("All 271 partitions have 3 live replicas."), node::output));
    }

    @ParameterizedTest(name = "killed: {0}")
    @ValueSource(booleans = {true, false})
    @SuppressWarnings("try") // it only has to listen
    void shouldJoinWhenAllHaveFoundItThoughSomebodyElseListensWhereItWas(boolean isKilled) throws Exception {
        NodeProcess outdated = start(2, OLD);
        NodeProcess current = start(1, OLD);
        NodeProcess moving = start(0, OLD);
        nodes.forEach(MoveIT::awaitWhole);
        if (isKilled) {
            moving.kill();
        } else {
            moving.terminate();
            assertEquals(128 + 15, moving.exitCode(60), moving::output);
        }
        try (ServerSocket other = new ServerSocket(port, 1_000, InetAddress.getAllByName(OLD)[0])) {
            tell(1, NEW);
            NodeProcess moved = start(0, NEW);
            List<NodeProcess> all = List.of(outdated, current, moved);
            await().during(OUTDATED)
                    .atMost(PATIENCE)
                    .failFast(() -> all.forEach(node -> assertTrue(node.isAlive(), node::output)))
                    .until(() -> true);
            assertFalse(moved.output().contains(" is ready"), moved::output);
            tell(2, NEW);
            all.forEach(MoveIT::awaitWhole);
        }
    }
}

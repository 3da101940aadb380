package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose seed is a name with several addresses, each with a name service of its own. */
@Tag("slow")
@Timeout(300)
class SeedNamesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final int port = NodeProcess.freePort();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    SeedNamesIT() throws IOException {}

    @AfterEach
    void stop() {
        nodes.forEach(NodeProcess::close);
    }

    private Path tell(String host, String... names) throws IOException {
        return Files.write(dir.resolve("hosts-" + host), List.of(names));
    }

    private NodeProcess start(String host, String seed, String... names) throws IOException {
        String settings =
                "topgun.cluster { host = \"%s\", port = %d, network-is-private = true, seeds = [\"%s:%2$d\"] }"
                        .formatted(host, port, seed);
        String hosts = "-Djdk.net.hosts.file=" + tell(host, names);
        nodes.add(NodeProcess.start(dir.resolve("data-" + host), settings, "-Xmx256m", hosts));
        return nodes.getLast();
    }

    private static void awaitOutput(NodeProcess node, String regex) {
        Pattern wanted = Pattern.compile(regex);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertTrue(wanted.matcher(node.output()).find(), node::output));
    }

    @Test
    void shouldJoinANodeThatHasSeveralAddressesByItsName() throws Exception {
        String[] names = {"127.0.0.1 a", "127.0.0.11 a", "127.0.0.2 b"};
        awaitOutput(start("a", "a", names), " is ready");
        awaitOutput(start("b", "a", names), "has joined a:");
    }

    @Test
    void shouldFindAnotherClusterByANameThatWasNotKnownAtFirst() throws Exception {
        NodeProcess early = start("127.0.0.1", "nodes");
        awaitOutput(early, "nodes:" + port);
        tell("127.0.0.1", "127.0.0.1 nodes", "127.0.0.2 nodes");
        awaitOutput(early, " is ready");
        NodeProcess apart = start("127.0.0.2", "nodes", "127.0.0.2 nodes", "127.0.0.3 nodes");
        // Which of them depends on whether it is called before it has begun a cluster.
        awaitOutput(apart, "has joined 127.0.0.1|There is a greater cluster");
    }
}

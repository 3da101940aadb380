package io.topgun.node;

import static java.util.stream.Collectors.toSet;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes of which one confirms nothing, and a client whose frames go to its partitions and to others. */
@Tag("slow")
@Timeout(300)
class LevelsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    /** One that is halted keeps its replicas: in the place of one that is given up another would be made at once. */
    private static final String SETTINGS = """
            topgun.cluster.replicas = 2
            pekko.cluster.failure-detector.acceptable-heartbeat-pause = 5 minutes
            """;

    private static final List<String> KEYS =
            IntStream.range(0, 300).mapToObj(i -> "key " + i).toList();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private NodeProcess start(String name, String settings) throws IOException {
        return NodeProcess.start(dir.resolve(name), SETTINGS + settings, "-Xmx256m");
    }

    private NodeProcess join(String name, NodeProcess first) throws IOException {
        return start(name, "topgun.cluster.seeds = [\"" + first.joinAddress() + "\"]");
    }

    @Test
    void shouldConfirmJustTheWritesThatAreOnTwoDisks() throws Exception {
        try (NodeProcess first = start("1", "");
                NodeProcess second = join("2", first);
                NodeProcess third = join("3", first)) {
            ClusterIT.awaitSettled(2, first, second, third);
            Set<Integer> troubled = partitionsOf(third);
            Set<String> safe = KEYS.stream()
                    .filter(key -> !troubled.contains(Partitions.of(key)))
                    .collect(toSet());
            assertNotEquals(0, safe.size());
            assertNotEquals(KEYS.size(), safe.size());

            Set<String> confirmed = ConcurrentHashMap.newKeySet();
            try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + first.port())) {
                LiveMap<Integer> map = client.getMap("m", Integer.class);
                assertEquals(Level.REPLICATED, map.set("before", 1).join());
                third.halt(true);
                for (String key : KEYS) {
                    map.set(key, 1).thenAccept(level -> confirmed.add(level == Level.REPLICATED ? key : "" + level));
                }
                await().atMost(PATIENCE)
                        .during(Duration.ofSeconds(5)) // in which the others are sent again
                        .untilAsserted(() -> assertEquals(safe, confirmed));

                third.halt(false);
                await().atMost(PATIENCE).untilAsserted(() -> assertEquals(Set.copyOf(KEYS), confirmed));
            }
        }
    }

    private static Set<Integer> partitionsOf(NodeProcess node) throws IOException, InterruptedException {
        JsonNode status =
                new ObjectMapper().readTree(node.get("/status?format=json").body());
        Set<Integer> own = new HashSet<>();
        for (JsonNode partition : status.path("partitions")) {
            for (JsonNode number : partition.path("live")) {
                if (status.path("nodes").path(number.asInt()).path("address").equals(status.path("asked"))) {
                    own.add(partition.path("partition").asInt());
                }
            }
        }
        return own;
    }
}

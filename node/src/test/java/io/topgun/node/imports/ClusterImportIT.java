package io.topgun.node.imports;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.TopGunClient;
import io.topgun.node.NodeProcess;
import io.topgun.node.imports.Commands.Run;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Import and export, as processes, in a cluster whose node at {@code --url} is killed for good. */
@Tag("slow")
@Timeout(400)
class ClusterImportIT {
    private static final int ROWS = 150_000;
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @Test
    void shouldGoOnAtAnotherNode() throws Exception {
        List<String> rows = IntStream.range(0, ROWS)
                .mapToObj("{\"key\":\"%1$06d\",\"value\":%1$d}"::formatted)
                .toList();
        Path file = Files.write(dir.resolve("rows.jsonl"), rows);
        try (Commands commands = new Commands(dir);
                NodeProcess first = NodeProcess.start(dir.resolve("1"), "");
                NodeProcess second = join("2", first);
                NodeProcess third = join("3", first)) {
            await().atMost(PATIENCE)
                    .until(() -> NodeProcess.get(third.port(), "/status").body().contains("have 3 live replicas"));

            Run run = commands.start("import", file.toString(), "m", "--url", url(third));
            await().atMost(PATIENCE).until(() -> commands.rowsDone() > 0 || !run.isAlive());
            third.kill();
            assertTrue(run.isAlive(), run.output());
            assertEquals(0, run.exitCode(), run::output);
            assertTrue(run.output().contains("all rows are sent again"), run.output());
            assertTrue(run.output().contains("on two disks"), run.output());

            try (TopGunClient client = TopGunClient.connect(url(first))) {
                client.getCounters("m").add("c", 1).join();
            }
            List<String> exported = exportedThoughKilled(second);
            assertEquals(rows, exported.subList(0, exported.size() - 1));
            assertEquals("{\"key\":\"c\",\"count\":1}", exported.getLast());
        }
    }

    private NodeProcess join(String name, NodeProcess seed) throws IOException {
        return NodeProcess.start(dir.resolve(name), "topgun.cluster.seeds = [\"" + seed.joinAddress() + "\"]");
    }

    /** The pipe takes little, so that the export is among its values when the node goes: sets and counters are still to be asked for. */
    private static List<String> exportedThoughKilled(NodeProcess node) throws IOException, InterruptedException {
        List<String> command = NodeProcess.command();
        command.addAll(List.of("export", "m", "--url", url(node)));
        Process export = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader out = export.inputReader()) {
            await().atMost(PATIENCE).until(() -> out.ready() || !export.isAlive());
            node.kill();
            List<String> lines = out.lines().toList();
            assertEquals(0, export.waitFor());
            return lines;
        } finally {
            export.destroyForcibly();
        }
    }

    private static String url(NodeProcess node) {
        return "http://127.0.0.1:" + node.port();
    }
}

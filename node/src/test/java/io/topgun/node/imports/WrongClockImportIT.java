package io.topgun.node.imports;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.FakedClock;
import io.topgun.node.NodeProcess;
import io.topgun.node.imports.Commands.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An import that begins at a node whose clock is behind what it has. */
@Tag("slow")
@Timeout(300)
class WrongClockImportIT {
    @TempDir
    private Path dir;

    private Run startImport(Commands commands, NodeProcess node, String value) throws IOException {
        Path file = Files.writeString(dir.resolve(value + ".jsonl"), "{\"id\":\"k\",\"v\":\"" + value + "\"}");
        return commands.start("import", file.toString(), "m", "--key", "id", "--url", url(node));
    }

    private static String url(NodeProcess node) {
        return "http://127.0.0.1:" + node.port();
    }

    @Test
    void shouldReplaceWhatIsThereOnceTheClockIsRight() throws Exception {
        FakedClock clock = new FakedClock(dir);
        Path data = dir.resolve("node");
        try (Commands commands = new Commands(dir)) {
            try (NodeProcess node = NodeProcess.start(data, "")) {
                assertEquals(0, startImport(commands, node, "old").exitCode());
            }
            clock.set(-600);
            String port;
            Run waiting;
            try (NodeProcess node = NodeProcess.start(data, "", clock.environment())) {
                port = "topgun.http.port = " + node.port();
                waiting = startImport(commands, node, "new");
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> waiting.output().contains("the clock is out of bounds"));
            }
            try (NodeProcess node = NodeProcess.start(data, port)) {
                assertEquals(0, waiting.exitCode(), waiting::output);
                Run export = commands.start("export", "m", "--url", url(node));
                assertEquals(0, export.exitCode(), export::output);
                assertTrue(export.output().contains("\"v\":\"new\""), export::output);
            }
        }
    }
}

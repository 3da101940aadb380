package io.topgun.node.imports;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.TopGunClient;
import io.topgun.node.NodeProcess;
import io.topgun.node.imports.Commands.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
class RaisedLimitImportIT {
    @Test
    void shouldSendARowThatWasTooLargeWhenItWasInterrupted(@TempDir Path dir) throws Exception {
        String large = "x".repeat(2_000);
        List<String> rows = IntStream.range(0, 100_000)
                .mapToObj(i -> "{\"key\":\"%d\",\"value\":\"%s\"}".formatted(i, i == 0 ? large : "x"))
                .toList();
        String file = Files.write(dir.resolve("rows.jsonl"), rows).toString();
        String port = "topgun.http.port = " + NodeProcess.freePort();
        try (Commands commands = new Commands(dir)) {
            String url;
            try (NodeProcess node =
                    NodeProcess.start(dir.resolve("node"), port + "\ntopgun.limits.value-bytes-max = 1 KiB")) {
                url = "http://127.0.0.1:" + node.port();
                Run first = commands.start("import", file, "m", "--url", url);
                await().atMost(Duration.ofSeconds(60)).until(() -> commands.rowsDone() > 0 || !first.isAlive());
                assertTrue(first.isAlive(), first::output);
                first.kill();
            }
            try (NodeProcess node = NodeProcess.start(dir.resolve("node"), port);
                    TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + node.port())) {
                Run second = commands.start("import", file, "m", "--url", url);
                assertEquals(0, second.exitCode(), second::output);
                assertTrue(second.output().contains("Going on with the import"), second::output);
                assertEquals(
                        Optional.of(large),
                        client.getMap("m", String.class).fetch("0").join());
            }
        }
    }

    @Test
    void shouldNotSendAnotherFileUnderTheSameStampsWhenItBeginsAnew(@TempDir Path dir) throws Exception {
        List<String> rows = IntStream.range(0, 300_000)
                .mapToObj("{\"key\":\"%d\",\"value\":1}"::formatted)
                .toList();
        Path file = Files.write(dir.resolve("rows.jsonl"), rows);
        Path shorter = Files.write(dir.resolve("shorter.jsonl"), rows.subList(1, rows.size()));
        String port = "topgun.http.port = " + NodeProcess.freePort();
        try (Commands commands = new Commands(dir)) {
            Run run;
            try (NodeProcess node =
                    NodeProcess.start(dir.resolve("node"), port + "\ntopgun.limits.value-bytes-max = 1 KiB")) {
                run = commands.start("import", file.toString(), "m", "--url", "http://127.0.0.1:" + node.port());
                await().atMost(Duration.ofSeconds(60)).until(() -> commands.rowsDone() > 0 || !run.isAlive());
                node.kill();
            }
            Files.move(shorter, file, StandardCopyOption.REPLACE_EXISTING);
            try (NodeProcess node = NodeProcess.start(dir.resolve("node"), port)) {
                var unused = node.port(); // until it is ready
                assertEquals(1, run.exitCode(), run::output);
                assertTrue(run.output().contains("has changed since the import began"), run::output);
            }
        }
    }
}

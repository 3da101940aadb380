package io.topgun.node.imports;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.TopGunClient;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.NodeProcess;
import io.topgun.node.imports.Commands.Run;
import io.topgun.protocol.CborReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The import command as a process of its own against a node as a process of its own. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImportIT {
    private static final int MANY = 60_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    static Path directory;

    private final int port;

    @SuppressWarnings("NullAway.Init")
    private Commands commands;

    @SuppressWarnings("NullAway.Init")
    private Run node;

    ImportIT() throws IOException {
        port = NodeProcess.freePort();
    }

    @BeforeAll
    void begin() throws IOException {
        commands = new Commands(directory);
        node = startNode();
        awaitReady(node);
    }

    @AfterAll
    void killAll() {
        commands.close();
    }

    @Test
    void shouldImportAnArrayAndRejectWhatHasNoKey() throws Exception {
        Path file = Files.writeString(directory.resolve("rows.json"), """
                [{"id": "a", "n": 1}, {"id": null}, {"id": "a", "n": 2}, {"n": 3}, {"id": "b", "n": 4.5}]
                """);
        Run run = startImport(file, "array", "{id}!");
        assertEquals(1, run.exitCode());
        String output = run.output();
        assertTrue(output.contains("row 2: INVALID_KEY: Field id of the key is null"), output);
        assertTrue(output.contains("row 3: DUPLICATE_KEY"), output);
        assertTrue(output.contains("row 4: INVALID_KEY: Field id of the key is missing"), output);
        assertTrue(output.contains("3 rows rejected"), output);
        Map<String, Cell> map = read("array");
        assertEquals(Set.of("a!", "b!"), map.keySet());
        assertEquals(1, new CborReader(fields(map, "a!").value("n").orElseThrow()).integer());
        assertEquals(4.5, new CborReader(fields(map, "b!").value("n").orElseThrow()).number());
    }

    @Test
    void shouldImportPackedJsonLinesAndValuesThatAreNoObjects() throws Exception {
        Path file = directory.resolve("rows.jsonl.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write("\"x\"\n7\n{\"broken\": \n".getBytes(StandardCharsets.UTF_8));
        }
        Run run = startImport(file, "values", ".");
        assertEquals(1, run.exitCode());
        assertTrue(run.output().contains("row 3: BAD_JSON"), run.output());
        Map<String, Cell> map = read("values");
        assertEquals(Set.of("x", "7"), map.keySet());
        ValueCell seven = (ValueCell) cell(map, "7");
        assertEquals(7, new CborReader(seven.value().orElseThrow()).integer());
    }

    @Test
    void shouldNameAPackedFileThatIsCutShortAndNotAskToRunItAgain() throws Exception {
        Run run = startImport(Files.createFile(directory.resolve("empty.gz")), "values", ".");
        assertEquals(1, run.exitCode());
        assertTrue(
                run.output()
                        .strip()
                        .endsWith("empty.gz is cut short, has more behind its end, or is not packed by gzip"),
                run.output());
    }

    /** Makes a key a counter, whose place no row takes. */
    private void count(String map, String key) {
        try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + port)) {
            client.getCounters(map).add(key, 1).join();
        }
    }

    @Test
    void shouldListWhatTheNodeRejects() throws Exception {
        count("kinds", "x");
        Path second = Files.writeString(directory.resolve("second.json"), "[{\"id\": \"x\"}, {\"id\": \"y\"}]");
        Run run = startImport(second, "kinds", "id");
        assertEquals(1, run.exitCode());
        assertTrue(run.output().contains("row 1: KIND_MISMATCH"), run.output());
        assertEquals(Set.of("x", "y"), read("kinds").keySet());
        assertTrue(commands.stateFiles().isEmpty(), "an import that is over leaves no state");
    }

    @Test
    void shouldExitWith2WhenMisused() throws Exception {
        Run run = startImport(directory.resolve("none.json"), "m", "id");
        assertEquals(2, run.exitCode());
        assertTrue(run.output().contains("usage: topgun import"), run.output());
    }

    @Test
    @Tag("slow")
    void shouldGoOnWithTheSameStampsWhenKilled() throws Exception {
        Path file = manyRows();
        Run first = startImport(file, "killed", "id");
        await().atMost(PATIENCE).until(() -> commands.rowsDone() > 0 || !first.isAlive());
        first.kill();
        long done = commands.rowsDone();
        assertTrue(done > 0 && done < MANY, "killed too late: " + done + "\n" + first.output());
        restartNode();
        Run second = startImport(file, "killed", "id");
        assertEquals(0, second.exitCode(), second::output);
        assertTrue(second.output().contains("by an earlier run"), second.output());
        assertTrue(second.output().contains("To begin anew, remove " + directory), second.output());
        assertImported("killed");
        assertTrue(commands.stateFiles().isEmpty(), "an import that is over leaves no state");
    }

    @Test
    @Tag("slow")
    void shouldTellAgainOfARowThatTheNodeRejectedBeforeItWasKilled() throws Exception {
        count("rejected", "5000");
        Path file = manyRows();
        Run first = startImport(file, "rejected", "id");
        await().atMost(PATIENCE).until(() -> commands.rowsDone() == 5_000 || !first.isAlive());
        first.kill();
        Run second = startImport(file, "rejected", "id");
        assertEquals(1, second.exitCode(), second::output);
        assertTrue(second.output().contains("row 5001: KIND_MISMATCH"), second.output());
    }

    @Test
    @Tag("slow")
    void shouldFinishWhenTheNodeIsKilledMeanwhile() throws Exception {
        Run run = startImport(manyRows(), "restarted", "id");
        await().atMost(PATIENCE).until(() -> commands.rowsDone() > 0 || !run.isAlive());
        assertTrue(run.isAlive(), run.output());
        restartNode();
        assertEquals(0, run.exitCode(), run::output);
        assertImported("restarted");
    }

    @Test
    void shouldPutAnObjectBackWhereAMistakeHasWrittenAText() throws Exception {
        try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + port)) {
            var map = client.getMap("mended", Object.class);
            map.set("a", "mistake").join();
            Path file = Files.writeString(directory.resolve("mended.jsonl"), "{\"key\":\"a\",\"value\":{\"n\":1}}");
            Run run = startImport(file, "mended");
            assertEquals(0, run.exitCode(), run::output);
            await().atMost(PATIENCE).until(() -> map.get("a").equals(Optional.of(Map.of("n", 1))));
        }
    }

    @Test
    void shouldExportWhatItThenTakes() throws Exception {
        String values = """
                {"key":"a","value":{"n":1,"x":[true,null,{"y":"ü"}]}}
                {"key":"b","value":"text"}
                """;
        String others = """
                {"key":"c","values":["red",{"n":1}]}
                {"key":"d","count":-3}
                """;
        Path file = Files.writeString(directory.resolve("exported.jsonl"), values + others);
        Run run = startImport(file, "exported");
        assertEquals(1, run.exitCode());
        assertTrue(run.output().contains("row 3: INVALID_VALUE: Sets and counters are not imported: c"), run.output());
        try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + port);
                TopGunClient other = TopGunClient.connect("http://127.0.0.1:" + port)) {
            client.getORMap("exported", Object.class).add("c", "red").join();
            client.getORMap("exported", Object.class).add("c", Map.of("n", 1)).join();
            other.getCounters("exported").add("d", -3).join();
        }
        Run export = commands.start("export", "exported", "--url", "http://127.0.0.1:" + port);
        assertEquals(0, export.exitCode(), export::output);
        assertEquals(
                values + others,
                export.output()
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .collect(Collectors.joining("\n", "", "\n")));
        assertTrue(export.output().contains("4 entries of exported"), export::output);
    }

    @Test
    void shouldImportAnObjectThatFillsAFrameAndNameOneThatIsLarger() throws Exception {
        Path file = Files.write(directory.resolve("large.jsonl"), List.of(large("fits", 970), large("beyond", 990)));
        Run run = startImport(file, "large");
        assertEquals(1, run.exitCode());
        assertTrue(run.output().contains("row 2: VALUE_TOO_LARGE: more than a frame takes: beyond"), run.output());
        assertEquals(Set.of("fits"), read("large").keySet());
    }

    /** As exported: a thousand fields with names of 64 characters. */
    private static String large(String key, int textLength) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "\"%064d\":\"%s\"".formatted(i, "x".repeat(textLength)))
                .collect(Collectors.joining(",", "{\"key\":\"" + key + "\",\"value\":{", "}}"));
    }

    @Test
    @Tag("slow")
    void shouldSendAllAgainWhereTheFirstRowsAreLost() throws Exception {
        Run run = startImport(manyRows(), "lost", "id");
        await().atMost(PATIENCE).until(() -> commands.rowsDone() > 0 || !run.isAlive());
        assertTrue(run.isAlive(), run.output());
        node.kill();
        Files.move(directory.resolve("data"), directory.resolve("gone"));
        restartNode();
        assertEquals(0, run.exitCode(), run::output);
        assertTrue(run.output().contains("all rows are sent again"), run.output());
        assertImported("lost");
    }

    @Test
    @Tag("slow")
    void shouldTakeWhatNodesCanPromiseThatDoNotSync() throws Exception {
        node.kill();
        Path config = Files.writeString(directory.resolve("fast.conf"), "topgun.persistence.rocksdb.sync = off");
        node = startFast(port, "fast", config);
        awaitReady(node);
        Run other = startFast(0, "other", config, "--join", seed());
        awaitReady(other);
        Path file = Files.writeString(directory.resolve("fast.json"), "[\"x\"]");
        Run run = startImport(file, "fast", ".");
        assertEquals(0, run.exitCode(), run::output);
        other.kill();
        restartNode();
    }

    @Test
    @Tag("slow")
    void shouldHaveEachRowOnTwoDisksWhenThereAreTwoNodes() throws Exception {
        node.kill();
        node = commands.start("start", "--port", Integer.toString(port), "--data", "first");
        awaitReady(node);
        Run other = commands.start("start", "--port", "0", "--data", "second", "--join", seed());
        awaitReady(other);
        Run run = startImport(Files.writeString(directory.resolve("twice.json"), "[1, 2, 3]"), "twice", ".");
        assertEquals(0, run.exitCode(), run::output);
        List<String> acknowledged = NodeProcess.get(port, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("topgun_operations_acknowledged_total"))
                .toList();
        other.kill();
        restartNode();
        assertTrue(
                acknowledged.stream().anyMatch(line -> line.contains("replicated") && line.endsWith(" 3.0")),
                acknowledged::toString);
    }

    private String seed() {
        return node.output().replaceAll("(?s).*--join (\\S+).*", "$1");
    }

    private Run startFast(int port, String data, Path config, String... more) throws IOException {
        List<String> args = new ArrayList<>(
                List.of("start", "--port", Integer.toString(port), "--data", data, "--config", config.toString()));
        args.addAll(List.of(more));
        return commands.start(args.toArray(String[]::new));
    }

    private Path manyRows() throws IOException {
        StringBuilder rows = new StringBuilder("[");
        for (int i = 0; i < MANY; i++) {
            rows.append(i == 0 ? "" : ",\n")
                    .append("{\"id\": \"")
                    .append(i)
                    .append("\", \"row\": ")
                    .append(i);
            rows.append(", \"text\": \"").append("x".repeat(i % 300)).append("\"}");
        }
        return Files.writeString(directory.resolve("many.json"), rows.append("]"));
    }

    /** Every row is there with its fields, and all stamps are those of one run. */
    private void assertImported(String name) throws Exception {
        Map<String, Cell> map = read(name);
        assertEquals(MANY, map.size());
        Stamp zero = fields(map, "0").base().orElseThrow().stamp();
        for (int i = 0; i < MANY; i++) {
            FieldsCell cell = fields(map, Integer.toString(i));
            assertEquals(
                    new Stamp(zero.time() + i, zero.writer()),
                    cell.base().orElseThrow().stamp());
            assertEquals(i, new CborReader(cell.value("row").orElseThrow()).integer());
        }
    }

    private static FieldsCell fields(Map<String, Cell> map, String key) {
        return (FieldsCell) cell(map, key);
    }

    private static Cell cell(Map<String, Cell> map, String key) {
        return Optional.ofNullable(map.get(key)).orElseThrow();
    }

    private void restartNode() throws Exception {
        node.kill();
        node = startNode();
        awaitReady(node);
    }

    private Run startNode() throws IOException {
        return commands.start("start", "--port", Integer.toString(port), "--data", "data");
    }

    private void awaitReady(Run one) {
        await().atMost(PATIENCE).until(() -> !one.isAlive() || one.output().contains("--join"));
        assertTrue(one.isAlive(), one::output);
    }

    private Run startImport(Path file, String map, String key) throws IOException {
        return commands.start("import", file.toString(), map, "--key", key, "--url", sync().toString());
    }

    private Run startImport(Path file, String map) throws IOException {
        return commands.start("import", file.toString(), map, "--url", sync().toString());
    }

    private URI sync() {
        return URI.create("ws://127.0.0.1:" + port + "/sync");
    }

    private Map<String, Cell> read(String map) throws Exception {
        return FirstSync.of(sync(), map, PATIENCE);
    }
}

package io.topgun.node.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImporterTest {
    private static final long BACKOFF_MS_MIN = 125;
    private static final Duration PATIENCE = Duration.ofMillis(300);

    private static Importer.Start start(ImportOptions options, Uplink uplink) throws IOException, InterruptedException {
        return new Importer.Start(options.file().resolveSibling("state"), uplink.greet(), PATIENCE);
    }

    /** One run, from the greeting of a node to that of another. */
    private static Importer.Again run(ImportOptions options, Uplink uplink, Importer.Start start)
            throws IOException, InterruptedException {
        try (RowFile file = new RowFile(options.file())) {
            return assertInstanceOf(Importer.Again.class, run(options, file, uplink, start));
        }
    }

    private static Importer.End run(ImportOptions options, RowFile file, Uplink uplink, Importer.Start start)
            throws IOException, InterruptedException {
        try (Progress progress = new Progress(System.out, false, () -> 0, file.size())) {
            return new Importer(options, file, uplink, progress, start).run();
        }
    }

    /** Of one row. */
    private static ImportOptions options(Path dir, SendingOnNode node) throws IOException {
        Path rows = Files.writeString(dir.resolve("rows.json"), "{\"id\":\"k\"}\n");
        return ImportOptions.parse(List.of(rows.toString(), "m", "--key", "id", "--url", node.url()), Map.of());
    }

    /** Its clock may be behind: the rows would then replace nothing. */
    @Test
    @Timeout(20)
    void shouldNotStampByTheGreetingOfANodeThatSendsItOnWithoutAnAnswer(@TempDir Path dir) throws Exception {
        try (SendingOnNode balancer = new SendingOnNode("a", "b")) {
            balancer.tell();
            ImportOptions options = options(dir, balancer);
            try (Uplink uplink = new Uplink(options.url(), options.token(), "import")) {
                Importer.Start start = start(options, uplink);
                run(options, uplink, start);
                assertEquals(Optional.empty(), ResumeState.load(start.stateFile()));
            }
        }
    }

    /** It may be back with its clock mended. */
    @Test
    @Timeout(20)
    void shouldStampAnewWhenItsNodeIsLostBeforeTheFirstAnswer(@TempDir Path dir) throws Exception {
        long mendedMs = System.currentTimeMillis() + 600_000;
        Message taken = new Message.Ack(Level.REPLICATED, List.of(new Run(0, 1)), List.of(), mendedMs);
        try (SendingOnNode node = new SendingOnNode("a")) {
            node.tellInTurns(List.of(List.of(), List.of(taken)));
            ImportOptions options = options(dir, node);
            try (Uplink uplink = new Uplink(options.url(), options.token(), "import")) {
                Importer.Start start = start(options, uplink);
                run(options, uplink, start);
                assertEquals(
                        mendedMs,
                        ResumeState.load(start.stateFile())
                                .orElseThrow()
                                .stampOf(0)
                                .ms());
            }
        }
    }

    @Test
    @Timeout(20)
    void shouldTellTheLevelOfRowsThatAnEarlierRunHasImported(@TempDir Path dir) throws Exception {
        try (SendingOnNode node = new SendingOnNode("a")) {
            node.tell();
            ImportOptions options = options(dir, node);
            try (Uplink uplink = new Uplink(options.url(), options.token(), "import");
                    RowFile file = new RowFile(options.file())) {
                Importer.Start start = start(options, uplink);
                new ResumeState(1, "w", "a", Limits.defaults().toString(), 1, Level.PERSISTED).save(start.stateFile());
                Importer.End end = run(options, file, uplink, start);
                assertEquals(
                        Level.PERSISTED,
                        assertInstanceOf(Importer.Outcome.class, end).level());
            }
        }
    }

    @Test
    @Timeout(20)
    void shouldNotSayThatAllIsImportedOfAFileThatIsStillBeingWritten(@TempDir Path dir) throws Exception {
        try (SendingOnNode node = new SendingOnNode("a")) {
            node.tell(new Message.Ack(Level.REPLICATED, List.of(new Run(0, 1)), List.of(), 0));
            ImportOptions options = options(dir, node);
            try (Uplink uplink = new Uplink(options.url(), options.token(), "import");
                    RowFile file = new RowFile(options.file())) {
                Files.writeString(options.file(), "\n", StandardOpenOption.APPEND);
                IOException end =
                        assertThrows(IOException.class, () -> run(options, file, uplink, start(options, uplink)));
                assertTrue(String.valueOf(end.getMessage()).contains("still being written"), end::toString);
            }
        }
    }

    @Test
    @Timeout(20)
    void shouldGoToTheOtherNodeAndPauseBeforeItComesBackWhenEachSendsItOn(@TempDir Path dir) throws Exception {
        Path rows = Files.writeString(dir.resolve("rows.json"), "[{\"id\":\"k\"},{\"id\":\"k\"}]");
        try (SendingOnNode a = new SendingOnNode("a");
                SendingOnNode b = new SendingOnNode("b")) {
            a.sendOnTo(b);
            b.sendOnTo(a);
            List<String> args = List.of(rows.toString(), "m", "--key", "id", "--url", a.url());
            ImportOptions options = ImportOptions.parse(args, Map.of());
            try (Uplink uplink = new Uplink(options.url(), options.token(), "import")) {
                Importer.Start start = start(options, uplink);
                Importer.Again other = run(options, uplink, start);
                assertEquals("b", other.welcome().nodeId());
                assertEquals(0, other.rowsDone(), "nor the one that it has rejected itself");

                long startNanos = System.nanoTime();
                assertEquals(
                        "a", run(options, uplink, start.after(other)).welcome().nodeId());
                long tookMs = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
                assertTrue(tookMs >= BACKOFF_MS_MIN, "back after " + tookMs + " ms");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(20)
    void shouldGiveUpWhenItHasToBeginAnewAgainAndAgain(boolean isTaken, @TempDir Path dir) throws Exception {
        Path rows = Files.writeString(dir.resolve("rows.json"), "[{\"id\":\"k\"},{\"id\":\"l\"}]");
        try (SendingOnNode balancer = new SendingOnNode("a", "b")) {
            List<Run> taken = isTaken ? List.of(new Run(0, 1)) : List.of();
            List<Rejection> refused = isTaken ? List.of() : List.of(new Rejection(0, ErrorCode.FORBIDDEN, ""));
            balancer.tell(new Message.Ack(Level.REPLICATED, taken, refused, 0));
            ByteArrayOutputStream said = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(said, true, UTF_8);
            List<String> args = List.of(rows.toString(), "m", "--key", "id", "--url", balancer.url());

            assertEquals(1, new ImportCommand(Map.of(), dir, out, out).run(args));
            assertTrue(said.toString(UTF_8).contains("anew 10 times, last behind 1 rows"), said.toString(UTF_8));
        }
    }

    @Test
    @Timeout(20)
    void shouldBeDoneWithARowThatHasTheLevelThoughAnotherOfItsFrameHasNot(@TempDir Path dir) throws Exception {
        Path rows = Files.writeString(dir.resolve("rows.json"), "[{\"id\":\"k\"},{\"id\":\"l\"}]");
        try (SendingOnNode balancer = new SendingOnNode("a", "b")) {
            List<Run> both = List.of(new Run(0, 2));
            balancer.tell(new Message.Ack(Level.PERSISTED, both, List.of(), 0, List.of(), List.of(new Run(1, 1))));
            List<String> args = List.of(rows.toString(), "m", "--key", "id", "--url", balancer.url());
            ImportOptions options = ImportOptions.parse(args, Map.of());
            try (Uplink uplink = new Uplink(options.url(), options.token(), "import")) {
                assertEquals(1, run(options, uplink, start(options, uplink)).rowsDone());
            }
        }
    }

    @Test
    @Timeout(20)
    void shouldGiveUpNodesThatTakeNoRowAndSayWhy(@TempDir Path dir) throws Exception {
        Path rows = Files.writeString(dir.resolve("rows.json"), "[{\"id\":\"k\"}]");
        try (SendingOnNode full = new SendingOnNode("a", "b")) {
            Rejection putOff = new Rejection(0, ErrorCode.NOT_PERSISTED, "the disk is full");
            full.tell(new Message.Ack(Level.REPLICATED, List.of(), List.of(putOff), 0));
            List<String> args = List.of(rows.toString(), "m", "--key", "id", "--url", full.url());
            ImportOptions options = ImportOptions.parse(args, Map.of());
            try (Uplink uplink = new Uplink(options.url(), options.token(), "import")) {
                IOException end = assertThrows(IOException.class, () -> {
                    Importer.Start start = start(options, uplink);
                    while (true) {
                        start = start.after(run(options, uplink, start));
                    }
                });
                assertTrue(String.valueOf(end.getMessage()).endsWith("the disk is full"), end::toString);
            }
        }
    }
}

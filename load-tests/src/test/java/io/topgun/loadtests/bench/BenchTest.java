package io.topgun.loadtests.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BenchTest {
    private final ByteArrayOutputStream table = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @Test
    void shouldSucceedWithoutAPeerThatCannotRunHere() throws Exception {
        assertTrue(runBeside(own -> {
            throw new MissingPeer("not installed");
        }));

        assertPrinted("skipped: other: not installed");
    }

    @Test
    void shouldReportTheRestAndFailWhereOneHasLostWhatItAcknowledged() throws Exception {
        assertFalse(runBeside(own -> new Steady(false)));

        assertPrinted("failed: other: java.lang.IllegalStateException: one is missing");
        assertPrinted("proof: topgun: all there");
    }

    private boolean runBeside(Entrant.Starter<String> other) throws Exception {
        List<Entrant<String>> entrants =
                List.of(new Entrant<>(Entrant.OURS, "", own -> new Steady(true)), new Entrant<>("other", "", other));
        List<Metric> rate = List.of(Metric.RATE);
        Scenario<String> scenario = new Scenario<>("two", "", List.of("load"), entrants, rate, rate, List.of());
        PrintStream progress = new PrintStream(OutputStream.nullOutputStream());
        return new Bench(1, Duration.ZERO, Duration.ZERO, List.of(), directory)
                .run(List.of(scenario), directory, progress, new PrintStream(table, true, UTF_8));
    }

    private void assertPrinted(String line) {
        assertTrue(table.toString(UTF_8).lines().anyMatch(line::equals), table.toString(UTF_8));
    }

    private record Steady(boolean keepsAll) implements Contender<String> {
        @Override
        public Sample run(String load, Duration time) {
            return Sample.empty().with(Metric.RATE, 1);
        }

        @Override
        public String prove() {
            if (!keepsAll) {
                throw new IllegalStateException("one is missing");
            }
            return "all there";
        }

        @Override
        public void close() {}
    }
}

package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(20)
class EndingTest {
    private static final Duration PATIENCE = Duration.ofMillis(10);

    @Test
    void shouldWaitForANodeThatRunsAndNoLongerThanAWhileForOneThatIsDowned() {
        AtomicInteger looks = new AtomicInteger();
        assertFalse(Ending.isEnded(new CompletableFuture<>(), () -> looks.incrementAndGet() == 5, PATIENCE));
        assertEquals(5, looks.get());
    }

    @Test
    void shouldSeeThatItHasEnded() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        assertTrue(Ending.isEnded(ended, () -> !ended.complete(null), PATIENCE));
    }

    @ParameterizedTest
    @CsvSource({"other, error, 4", "other, exception, 0", "starting, exception, 4"})
    void shouldEndTheProcessWhenItsStartFailsOrAThreadDiesOfAnError(String thread, String failure, int code)
            throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder dying = new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), DyingMain.class.getName(), thread, failure);
        try (NodeProcess process =
                new NodeProcess(dying.redirectErrorStream(true).start())) {
            assertEquals(code, process.exitCode(15), process.output());
            assertTrue(process.output().contains("planted"), process.output());
        }
    }

    static final class DyingMain {
        private DyingMain() {}

        public static void main(String[] args) {
            Outlet.install();
            Ending.watchThreads();
            Executor thread = args[0].equals("starting") ? Runnable::run : Thread.ofPlatform()::start;
            thread.execute(() -> {
                if (args[1].equals("error")) {
                    throw new OutOfMemoryError("planted");
                }
                throw new IllegalStateException("planted");
            });
        }
    }
}

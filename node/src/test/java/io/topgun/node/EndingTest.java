package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.topgun.node.cluster.Membership;
import io.topgun.node.vitals.Vitals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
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
        try (NodeProcess process = start(DyingMain.class, thread, failure)) {
            assertEquals(code, process.exitCode(15), process.output());
            assertTrue(process.output().contains("planted"), process.output());
        }
    }

    /** With 0 a supervisor would take it for stopped on purpose. */
    @Test
    @Timeout(90)
    void shouldEndWithAFailureWhenPekkoEndsTheActorSystem() throws Exception {
        try (NodeProcess process = start(TerminatedMain.class)) {
            assertEquals(4, process.exitCode(80), process.output());
            assertTrue(process.output().contains("(its actor system)"), process.output());
        }
    }

    @Test
    @Tag("slow")
    @Timeout(150)
    void shouldEndWhenItIsRefusedThoughItsActorSystemDoesNot() throws Exception {
        try (NodeProcess process = start(RefusedMain.class)) {
            assertEquals(2, process.exitCode(140), process.output());
            assertTrue(process.output().contains("does not take this node"), process.output());
        }
    }

    private static NodeProcess start(Class<?> main, String... args) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder = new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName());
        builder.command().addAll(List.of(args));
        return new NodeProcess(builder.redirectErrorStream(true).start());
    }

    private static ActorSystem<Object> watchedSystem() {
        Outlet.install();
        Config config = ConfigFactory.parseString("pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }")
                .withFallback(ConfigFactory.parseResources("topgun.conf"))
                .withFallback(ConfigFactory.load())
                .resolve();
        ActorSystem<Object> system = ActorSystem.create(Behaviors.empty(), "topgun", config);
        Ending.watch(new Membership(system), Vitals.of(system));
        return system;
    }

    static final class TerminatedMain {
        private TerminatedMain() {}

        public static void main(String[] args) {
            watchedSystem().terminate(); // as remoting does
        }
    }

    static final class RefusedMain {
        private RefusedMain() {}

        public static void main(String[] args) {
            ActorSystem<Object> system = watchedSystem();
            // As remoting that waits for a stream.
            system.classicSystem().registerOnTermination((Runnable) new Semaphore(0)::acquireUninterruptibly);
            var unused = CoordinatedShutdown.get(system)
                    .runAll(CoordinatedShutdown.incompatibleConfigurationDetectedReason());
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

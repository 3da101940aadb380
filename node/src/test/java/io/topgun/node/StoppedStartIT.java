package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is stopped while it starts: a supervisor is not to take it for one that has failed. */
class StoppedStartIT {
    private static final int TERMINATED = 128 + 15;

    @TempDir
    Path dir;

    /** Remoting throws, as it cannot add its hook. */
    @Test
    void shouldNotTakeWhatItMeetsForADefect() throws Exception {
        assertEndsAsSignalled("");
    }

    @Test
    void shouldNotEndAsOneThatIsRefused() throws Exception {
        try (ServerSocket taken = new ServerSocket(0)) {
            assertEndsAsSignalled("pekko.jvm-shutdown-hooks = off, topgun.cluster.port = " + taken.getLocalPort());
        }
    }

    private void assertEndsAsSignalled(String settings) throws Exception {
        Files.writeString(dir.resolve("node.conf"), settings);
        List<String> command = NodeProcess.command();
        command.removeLast();
        command.add(command.removeLast() + ":" + NodeProcess.ROOT.resolve("node/target/test-classes"));
        command.addAll(List.of(Stopped.class.getName(), "start", "--port", "0", "--config", "node.conf"));
        ProcessBuilder start = new ProcessBuilder(command).directory(dir.toFile());
        try (NodeProcess node = new NodeProcess(start.redirectErrorStream(true).start())) {
            assertEquals(TERMINATED, node.exitCode(60), node.output());
            assertFalse(node.output().contains("Exception in thread"), node.output());
        }
    }

    /** Begins a start while the JVM exits, and holds that until it has failed: a real signal has to fall into some tenths of a second. */
    static final class Stopped {
        private Stopped() {}

        public static void main(String[] args) {
            Thread starting = Thread.currentThread();
            CompletableFuture<Void> exiting = new CompletableFuture<>();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                exiting.complete(null);
                try {
                    starting.join();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }));
            new Thread(() -> System.exit(TERMINATED)).start();
            exiting.join();
            Main.main(args);
        }
    }
}

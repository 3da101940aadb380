package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is stopped while it starts: a supervisor is not to take it for one that has failed. */
class StoppedStartIT {
    private static final int TERMINATED = 128 + 15;

    @Test
    void shouldEndWithTheCodeOfTheSignal(@TempDir Path dir) throws Exception {
        List<String> command = NodeProcess.command();
        command.removeLast();
        command.add(command.removeLast() + ":" + NodeProcess.ROOT.resolve("node/target/test-classes"));
        command.addAll(List.of(Stopped.class.getName(), "start", "--port", "0", "--data", dir.toString()));
        try (NodeProcess node = new NodeProcess(
                new ProcessBuilder(command).redirectErrorStream(true).start())) {
            assertEquals(TERMINATED, node.exitCode(60), node.output());
            assertFalse(node.output().contains("Exception in thread"), node.output());
        }
    }

    /** Has all of a start run while the JVM exits, as with a real signal only some tenths of a second of it do. */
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

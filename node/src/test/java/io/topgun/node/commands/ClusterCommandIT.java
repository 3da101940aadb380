package io.topgun.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.NodeProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Timeout(120)
class ClusterCommandIT {
    @Test
    void shouldSayWhyItsLastNodeHasEnded(@TempDir Path dir) throws Exception {
        Path config = Files.writeString(dir.resolve("node.conf"), "topgun.http.prot = 1");
        List<String> command = NodeProcess.command();
        command.addAll(List.of("cluster", "1", "--data", dir.toString(), "--config", config.toString()));
        command.addAll(List.of("--port", Integer.toString(NodeProcess.freePort())));
        command.addAll(List.of("--cluster-port", Integer.toString(NodeProcess.freePort())));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // A node that got this twice would end for that.
        builder.environment().put("JDK_JAVA_OPTIONS", "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n");
        Process cluster = builder.start();
        String output = new String(cluster.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(1, cluster.waitFor(), output);
        assertTrue(output.contains("topgun.http.prot"), output);
    }

    /** The others would join whoever is there, as a node that runs as a service, and serve its data without a token; or wait for ever. */
    @ParameterizedTest
    @CsvSource({"--cluster-port, --port", "--port, --cluster-port"})
    void shouldStartNoNodeWhenAPortOfOneIsTaken(String flag, String other, @TempDir Path dir) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            List<String> command = NodeProcess.command();
            command.addAll(List.of("cluster", "2", "--data", dir.toString()));
            command.addAll(List.of(other, Integer.toString(NodeProcess.freePort())));
            command.addAll(List.of(flag, Integer.toString(taken.getLocalPort())));
            Process cluster =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try {
                String said = String.valueOf(cluster.inputReader().readLine());
                assertTrue(said.contains("cannot use 127.0.0.1:" + taken.getLocalPort()), said);
                assertTrue(said.contains("with " + flag), said);
                assertEquals(1, cluster.waitFor());
                assertFalse(Files.exists(dir.resolve("2")));
            } finally {
                cluster.destroy();
            }
        }
    }
}

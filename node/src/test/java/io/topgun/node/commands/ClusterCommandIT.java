package io.topgun.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.NodeProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class ClusterCommandIT {
    @Test
    void shouldSayWhyItsLastNodeHasEnded(@TempDir Path dir) throws Exception {
        Path config = Files.writeString(dir.resolve("node.conf"), "topgun.http.prot = 1");
        List<String> command = NodeProcess.command();
        command.addAll(List.of("cluster", "1", "--data", dir.toString(), "--config", config.toString()));
        command.addAll(List.of("--port", Integer.toString(NodeProcess.freePort())));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // A node that got this twice would end for that.
        builder.environment().put("JDK_JAVA_OPTIONS", "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n");
        Process cluster = builder.start();
        String output = new String(cluster.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(1, cluster.waitFor(), output);
        assertTrue(output.contains("topgun.http.prot"), output);
    }
}

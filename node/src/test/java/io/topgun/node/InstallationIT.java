package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is installed as deploy/README.md says, and started as the image and the service do. */
@Tag("slow")
class InstallationIT {
    @TempDir
    Path home;

    @Test
    void shouldTakeItsClassesFromTheArchiveOnlyWhileThatIsOfItsJars() throws Exception {
        install("deploy", "{topgun,archive-classes.sh}", "bin");
        install("node/target/lib", "*.jar", "lib");
        install("node/target", "topgun-node-*.jar", "lib");
        assertFalse(startsFromArchive());

        run("archive-classes");
        assertTrue(startsFromArchive());

        try (DirectoryStream<Path> jars = Files.newDirectoryStream(home.resolve("lib"), "topgun-node-*.jar")) {
            Files.setLastModifiedTime(jars.iterator().next(), FileTime.fromMillis(0)); // as an upgrade changes it
        }
        assertFalse(startsFromArchive());
    }

    private void install(String from, String glob, String to) throws IOException {
        Path dir = Files.createDirectories(home.resolve(to));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(NodeProcess.ROOT.resolve(from), glob)) {
            for (Path file : files) {
                Files.copy(file, dir.resolve(file.getFileName()));
            }
        }
    }

    private boolean startsFromArchive() throws Exception {
        Path loaded = home.resolve("loaded");
        ProcessBuilder start = launcher("start", "--port", "0", "--data", "data");
        start.environment().put("JDK_JAVA_OPTIONS", "-Xlog:class+load:file=" + loaded);
        try (NodeProcess node = new NodeProcess(start.start())) {
            run("status", "--url", "http://127.0.0.1:" + node.port());
        }
        return Files.readString(loaded).contains(Node.class.getName() + " source: shared objects file");
    }

    private void run(String... arguments) throws Exception {
        Path output = home.resolve("output");
        Process process = launcher(arguments).redirectOutput(output.toFile()).start();
        try {
            assertTrue(process.waitFor(3, TimeUnit.MINUTES));
            assertEquals(0, process.exitValue(), Files.readString(output));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private ProcessBuilder launcher(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(home.resolve("bin/topgun").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder.directory(home.toFile()).redirectErrorStream(true);
    }
}

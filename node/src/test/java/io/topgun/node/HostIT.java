package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node on a machine that denies it something. */
class HostIT {
    private static final int TERMINATED = 128 + 15;
    /** It would tell of these itself, and wait for a reader. */
    private static final String SILENT_JVM = "unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; ";

    @TempDir
    Path dir;

    @Test
    @Tag("slow")
    void shouldGetReadyAndEndWhenNobodyReadsItsLog() throws Exception {
        String withFullPipe = "mkfifo log && exec 2<>log; timeout 1 yes >&2; exec \"$@\" start --port 0 --data data";
        try (NodeProcess node = inShell(withFullPipe)) {
            assertEquals(200, node.get("/health/live").statusCode());
            node.terminate();
            assertEquals(TERMINATED, node.exitCode(60));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exec \"$@\" import f m --key \"$other-{id}\"",
                "mkdir $other && (cd $other && exec \"$@\" status); code=$?; rmdir $other; exit $code"
            })
    void shouldRefuseANameWhenItsCharactersAreLost(String script) throws Exception {
        try (NodeProcess command = inShell("export LC_ALL=C; other=$(printf '\\303\\244'); " + script)) {
            assertEquals(2, command.exitCode(60));
            assertTrue(command.output().contains("LC_ALL=C.UTF-8"), command.output());
        }
    }

    /** Logback would take these for DEBUG, and write several lines for each write. */
    @ParameterizedTest
    @ValueSource(strings = {"TOPGUN_PEKKO_LOG=WARNING", "TOPGUN_LOG="})
    void shouldRefuseALevelOfTheLogThatThereIsNot(String variable) throws Exception {
        try (NodeProcess node = inShell("export " + variable + "; exec \"$@\" start --port 0 --data data")) {
            assertEquals(2, node.exitCode(60));
            assertTrue(node.output().contains(variable + " is no level"), node.output());
        }
    }

    private NodeProcess startAtHost(String flags) throws Exception {
        return inShell("exec \"$@\" start --port 0 --data data --host 127.0.0.2 " + flags);
    }

    private String joinAddress(String flags) throws Exception {
        try (NodeProcess node = startAtHost(flags)) {
            return node.joinAddress();
        }
    }

    /** On loopback it would begin a cluster that no other machine can ever meet. */
    @Test
    @Tag("slow")
    void shouldStayAtItsHostInTheClusterWhenItIsStartedWithoutFlagsForThat() throws Exception {
        try (NodeProcess first = NodeProcess.start(dir.resolve("first"), "");
                NodeProcess second = startAtHost("--join " + first.joinAddress())) {
            assertTrue(second.joinAddress().startsWith("127.0.0.2:"));
            await().until(() -> Files.exists(dir.resolve("data/members")));
        }
        assertTrue(joinAddress("").startsWith("127.0.0.2:"));
    }

    /** The nodes of {@code topgun cluster} are given one. On others each would be a cluster of its own for good. */
    @Test
    @Tag("slow")
    void shouldStayAtThePortThatItWasGivenWhenItIsStartedWithoutOne() throws Exception {
        int port = NodeProcess.freePort();
        try (NodeProcess first = NodeProcess.start(dir.resolve("first"), "");
                NodeProcess second = startAtHost("--cluster-port " + port + " --join " + first.joinAddress())) {
            assertEquals("127.0.0.2:" + port, second.joinAddress());
            await().until(() -> Files.exists(dir.resolve("data/members")));
        }
        assertEquals("127.0.0.2:" + port, joinAddress(""));
    }

    @Test
    @Tag("slow")
    void shouldNotTakeTheHostOfClientsForTheClusterWhereTheFileHasAnother() throws Exception {
        Files.writeString(dir.resolve("own.conf"), "topgun.cluster.host = 127.0.0.3");
        assertTrue(joinAddress("--cluster-port 0 --config own.conf").startsWith("127.0.0.3:"));
        Files.writeString(dir.resolve("own.conf"), "topgun.cluster.host = 127.0.0.1");
        assertTrue(
                joinAddress("--cluster-port 0 --config own.conf").startsWith("127.0.0.2:"),
                "as in a copy of the reference");
    }

    @Test
    @Tag("slow")
    void shouldMakeItsDataDirectoryThoughTheStoreIsElsewhere() throws Exception {
        String elsewhere = "topgun.persistence.rocksdb.dir = \"" + dir.resolve("ssd") + "\"";
        try (NodeProcess node = NodeProcess.start(dir.resolve("data"), elsewhere)) {
            node.port();
            assertTrue(Files.exists(dir.resolve("data/cluster-port")), node.output());
        }
    }

    @Test
    @Tag("slow")
    void shouldSayInOneSentenceWhenTheLibraryOfTheStoreCannotRun() throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, "", "-Dos.name=Linux", "-Dos.arch=s390x")) {
            assertEquals(2, node.exitCode(60), node.output());
            assertTrue(node.output().contains("ROCKSDB_SHAREDLIB_DIR"), node.output());
            assertFalse(node.output().contains("\tat "), node.output());
        }
    }

    @Test
    @Tag("slow")
    void shouldEndWhenItsStartFailsAsNobodyHasForeseen() throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, "", "-Dos.name=Plan9")) {
            assertEquals(4, node.exitCode(60), node.output());
        }
    }

    /** Runs a script that has the command as its arguments. */
    private NodeProcess inShell(String script) throws Exception {
        List<String> command = NodeProcess.command();
        command.addAll(0, List.of("sh", "-c", SILENT_JVM + script, "sh"));
        return new NodeProcess(new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start());
    }
}

package io.topgun.node.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.topgun.node.Certificates;
import io.topgun.protocol.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSettingsTest {
    @TempDir
    private Path dir;

    private NodeSettings load(String file) throws IOException {
        return NodeSettings.load(Optional.of(Files.writeString(dir.resolve("node.conf"), file)), Map.of());
    }

    private String refusal(String file) {
        String message = String.valueOf(
                assertThrows(SettingsException.class, () -> load(file)).getMessage());
        assertEquals(1, message.lines().count(), "one line for the operator: " + message);
        return message;
    }

    @Test
    void shouldTellTheProtocolsDefaults() {
        assertEquals(
                Limits.defaults(), NodeSettings.load(Optional.empty(), Map.of()).limits());
    }

    @Test
    void shouldLetTheFileOverrideTheReferenceAndTheCommandLineTheFile() throws IOException {
        Path file = Files.writeString(dir.resolve("a.conf"), "topgun.http { port = 1, page-dir = pages }");
        NodeSettings settings = NodeSettings.load(Optional.of(file), Map.of("topgun.http.port", "2"));
        assertEquals(2, settings.httpPort());
        assertEquals(Optional.of(Path.of("pages")), settings.pageDir());
    }

    @ParameterizedTest
    @CsvSource({
        "topgun.http.prot = 1, topgun.http.port",
        "topgun.limits.key-byte-max = 5, topgun.limits.key-bytes-max",
        "topgun.data_dir = x, topgun.data-dir",
        "http.port = 1, topgun.http.port",
        "topgun.session.hello = 1s, topgun.session.hello-timeout",
    })
    void shouldNameTheNearestKeyWhenOneIsUnknown(String line, String nearest) {
        String message = refusal(line);
        assertTrue(message.contains(nearest), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topgun.data-dir = \"\"",
                "topgun.http.port = many",
                "topgun.http.port = 65536",
                "topgun.http.port = -1",
                "topgun.http.connections-max = 99",
                "topgun.http.allowed-origins = [\"http://localhost:5173/\"]",
                "topgun.http.allowed-origins = [\"*\"]",
                "topgun.http.allowed-origins = [\"http://localhost:*\"]",
                "topgun.http.allowed-origins = [\"localhost:5173\"]",
                "topgun { http.public-url = \"a.example.org\", auth.tokens = [a-long-secret] }",
                "topgun { http.public-url = \"a.example.org:443\", auth.tokens = [a-long-secret] }",
                "topgun { http.public-url = \"http://:8080\", auth.tokens = [a-long-secret] }",
                "topgun.limits.frame-bytes-max = 0",
                "topgun.limits.frame-bytes-max = 64 KiB",
                "topgun.limits.frame-bytes-max = 4 MiB",
                "topgun.limits.value-bytes-max = 2 GiB",
                "topgun.limits.depth-max = 0",
                "topgun.limits.depth-max = 256",
                "topgun.limits.clock-ahead-max = soon",
                "topgun.limits.clock-ahead-max = 0s",
                "topgun.limits.clock-ahead-max = 60 days",
                "topgun.replica.tombstone-retention = 30",
                "topgun.cluster.grace = -5s",
                "topgun.auth.tokens = secret",
                "topgun.http = 8080",
                "topgun { http",
            })
    void shouldRefuseAValueThatIsWrong(String line) {
        refusal(line);
    }

    @Test
    void shouldReadWhatIsDeployedAndMoreBesideIt() throws IOException {
        Path deployed = Files.copy(Path.of("../deploy/topgun.conf"), dir.resolve("deployed.conf"));
        assertEquals(
                7270,
                NodeSettings.load(Optional.of(deployed), Map.of()).cluster().port());
        Files.createDirectories(dir.resolve("more"));
        Files.writeString(dir.resolve("more/topgun.conf"), "topgun.cluster { port = 7271, replicas = 2 }");
        ClusterSettings cluster =
                NodeSettings.load(Optional.of(deployed), Map.of()).cluster();
        assertEquals(7271, cluster.port());
        assertEquals(2, cluster.replicas());
    }

    @Test
    void shouldReadWhatAFileInTheWorkingDirectoryIncludes() throws IOException {
        Path file = Files.createTempFile(Path.of(""), "here", ".conf");
        try {
            Files.writeString(file, "include \"../deploy/topgun.conf\"");
            Path bare = file.getFileName();
            assertEquals(
                    Path.of("/var/lib/topgun"),
                    NodeSettings.load(Optional.of(bare), Map.of()).dataDir());
        } finally {
            Files.delete(file);
        }
    }

    /** By a link to nothing, as root may read any file. */
    @ParameterizedTest
    @ValueSource(
            strings = {"\"more/own.conf\"", "\"more/own\"", "\"more/through.conf\"", "file(\"DIR/more/own.conf\")"})
    void shouldRefuseWhatIsIncludedWhenItIsThereAndCannotBeRead(String included) throws IOException {
        Path more = Files.createDirectory(dir.resolve("more"));
        Files.writeString(more.resolve("through.conf"), "include \"own.conf\"");
        String settings = "include " + included.replace("DIR", dir.toString());
        assertEquals(8080, load(settings).httpPort());

        Path link = Files.createSymbolicLink(more.resolve("own.conf"), dir.resolve("mounted"));
        assertEquals("Cannot read the configuration file " + link + ": there is none", refusal(settings));

        Files.writeString(dir.resolve("mounted"), "topgun.http.port = 9090");
        assertEquals(9090, load(settings).httpPort());
    }

    @Test
    void shouldRefuseWhatCannotBeTheAddressOfANode() throws IOException {
        assertTrue(refusal("topgun.cluster.host = grid_1").contains("a name without _"));
        assertTrue(refusal("topgun.cluster.seeds = [\"::1:7270\"]").contains("[IPv6]:PORT"));
        assertTrue(refusal("topgun.cluster.seeds = [\"a:99999\"]").contains("1 to 65535"));
        assertTrue(refusal("topgun.cluster.seeds = [\"my_host:7270\"]").contains("without _"));
        assertEquals(
                List.of("[::1]:7270"),
                load("topgun.cluster.seeds = [\"[::1]:7270\"]").cluster().seeds());
    }

    @Test
    void shouldRefuseAFileThatIsNotThere() {
        Path missing = dir.resolve("missing.conf");
        String message = assertThrows(SettingsException.class, () -> NodeSettings.load(Optional.of(missing), Map.of()))
                .getMessage();
        assertTrue(message != null && message.contains("missing.conf"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "\"::\"", "192.0.2.1"})
    void shouldRefuseAnOpenDoorWithoutTokens(String host) throws IOException {
        assertTrue(refusal("topgun.http.host = " + host).contains("topgun.auth.tokens"));
        String withTokens = "topgun { http.host = " + host + ", auth.tokens = [a-long-secret] }";
        assertEquals(1, load(withTokens).tokens().size());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"bind.hostname = 0.0.0.0", "canonical.hostname = 192.0.2.1", "bind.hostname = \"<getHostName>\""
            })
    void shouldNotBeOpenToNodesElsewhereBySettingsOfRemoting(String setting) throws IOException {
        String open = "pekko.remote.artery." + setting + "\n";
        assertTrue(refusal(open).contains("could join"));
        load(open + "topgun.cluster.network-is-private = true");
    }

    /** They would be silent, and nothing would say why. */
    @Test
    void shouldRefuseToJoinNodesThatCannotReachIt() throws IOException {
        String joining = "topgun.cluster.seeds = [\"192.0.2.1:7270\"]\n";
        assertTrue(refusal(joining).contains("topgun.cluster.host is 127.0.0.1,"));
        // As the machine's own name does on Debian.
        assertTrue(refusal(joining + "topgun.cluster.host = localhost").contains("localhost (here 127.0.0.1)"));
        load(joining + "topgun.cluster { host = 192.0.2.2, network-is-private = true }");
    }

    @Test
    void shouldTakeForTheFirstSeedByNameOnlyOneThatIsBoth() {
        assertTrue(cluster("a.grid", "a.grid:7270", "b.grid:7270").isFirstSeedByName());
        assertFalse(cluster("b.grid", "a.grid:7270", "b.grid:7270").isFirstSeedByName());
        for (String host : List.of("10.0.0.1", "[fd00::1]", "localhost")) {
            assertFalse(cluster(host, host + ":7270", "b.grid:7270").isFirstSeedByName());
        }
    }

    @Test
    void shouldHaveAFirstSeedByNameWaitLongerUnlessItIsToldHowLong() throws IOException {
        String timeout = "pekko.cluster.seed-node-timeout";
        // A name that every machine knows, and that is not spelled as the one which is left out.
        String first = "topgun.cluster { host = LOCALHOST, port = 7270, seeds = [\"LOCALHOST:7270\"] }\n";
        assertEquals(45, load(first).config().getDuration(timeout).toSeconds());
        assertEquals(
                30,
                load(first + timeout + " = ${topgun.cluster.grace}")
                        .config()
                        .getDuration(timeout)
                        .toSeconds());
    }

    private static ClusterSettings cluster(String host, String... seeds) {
        Duration any = Duration.ofSeconds(1);
        return new ClusterSettings("grid", host, 7270, List.of(seeds), any, 1, 3, any, any, any, any);
    }

    /** As compose names its containers; browsers take it. */
    @Test
    void shouldTellAnAddressWithAnUnderscore() throws IOException {
        String named = "topgun { http.public-url = \"http://topgun_1:8080\", auth.tokens = [a-long-secret] }";
        assertEquals("http://topgun_1:8080", load(named).url(80));
    }

    @Test
    void shouldAllowAnOriginAsBrowsersWriteIt() throws IOException {
        String origins = "topgun.http.allowed-origins = [\"https://a:443\", \"http://b:80\", \"http://c:443\"]";
        assertEquals(
                List.of("https://a", "http://b", "http://c:443"), load(origins).allowedOrigins());
    }

    /** Whoever reaches the proxy reaches the node by loopback. */
    @Test
    void shouldRefuseToStandBehindAProxyWithoutTokens() throws IOException {
        String proxied = "topgun.http.public-url = \"https://a.example.org\"\n";
        assertTrue(refusal(proxied).contains("topgun.auth.tokens"));
        assertEquals(
                "https://a.example.org",
                load(proxied + "topgun.auth.tokens = [a-long-secret]").url(80));
    }

    @Test
    void shouldNotTellTheClientsOfOtherMachinesToUseLoopback() throws IOException {
        String cluster = "topgun.cluster { host = 192.0.2.1, network-is-private = true }\n";
        assertEquals("", load(cluster).url(80));
    }

    @Test
    void shouldBeOpenToNodesElsewhereOnlyWithCertificates(@TempDir Path tls, @TempDir Path other) throws Exception {
        String open = "topgun.cluster.host = 192.0.2.1\n";
        assertTrue(refusal(open).contains("topgun.cluster.tls-dir"));
        String guarded = open + "topgun.cluster.tls-dir = \"" + tls + "\"\n";
        assertTrue(refusal(guarded).contains("ca.crt"));
        Certificates.write(tls);
        assertEquals("tls-tcp", load(guarded).config().getString("pekko.remote.artery.transport"));
        Certificates.write(other);
        for (String name : List.of("tls.key", "ca.crt")) {
            Path file = tls.resolve(name);
            byte[] good = Files.readAllBytes(file);
            Files.copy(other.resolve(name), file, StandardCopyOption.REPLACE_EXISTING);
            assertTrue(refusal(guarded).contains(tls.toString()), name);
            Files.writeString(file, "no key\n");
            assertTrue(refusal(guarded).contains(tls.toString()), name);
            Files.write(file, good);
        }
        Path key = tls.resolve("tls.key");
        Files.writeString(key, Files.readString(key).replace(" PRIVATE KEY", " RSA PRIVATE KEY")); // and is PKCS #8
        assertTrue(refusal(guarded).contains(tls.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1", "\"::1\"", "127.1.2.3"})
    void shouldListenOnLoopbackWithoutTokens(String host) throws IOException {
        assertEquals(host.replace("\"", ""), load("topgun.http.host = " + host).httpHost());
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, http://127.0.0.1:80", "::1, http://[::1]:80", "[::1], http://[::1]:80"})
    void shouldTellTheAddressThatItListensOn(String host, String url) throws IOException {
        assertEquals(url, load("topgun.http.host = \"" + host + "\"").url(80));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[\"\"]", "[a-long-secret, short]", "[\"              \"]"})
    void shouldRefuseATokenThatIsBlankOrShort(String tokens) {
        String message = refusal("topgun.auth.tokens = " + tokens);
        assertTrue(message.contains("topgun.auth.tokens") && !message.contains("short"), message);
    }

    @Test
    void shouldKeepTheClusterOnLoopback() {
        String refusal = refusal("topgun { cluster.host = 192.0.2.1, auth.tokens = [a-long-secret] }");
        assertTrue(refusal.contains("topgun.cluster.host") && refusal.contains("could join"), refusal);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::"})
    void shouldRefuseAHostByWhichNoOtherNodeCanKnowIt(String host) {
        assertTrue(refusal("topgun.cluster { network-is-private = true, host = \"" + host + "\" }")
                .contains("bind.hostname"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"topgun.replica.inbox-ops-max", "topgun.gateway.submit-ops-max"})
    void shouldRefuseABoundAtWhichAFrameWouldNeverBeTaken(String bound) {
        assertTrue(refusal(bound + " = 100").contains(bound));
    }

    @Test
    void shouldNotCutShortANodeThatIsGivenLongToLeave() throws IOException {
        Config config = load("topgun { cluster.leave-timeout = 5m, replica.replication.hand-over-timeout = 1m }")
                .config();
        assertTrue(config.getDuration("pekko.cluster.sharding.handoff-timeout").toSeconds() > 65);
        Config phases = config.getConfig("pekko.coordinated-shutdown.phases");
        assertTrue(phases.getDuration("before-service-unbind.timeout").toMinutes() > 60);
        assertTrue(
                phases.getDuration("cluster-sharding-shutdown-region.timeout").toSeconds() > 60);
    }

    /** Else who stays would count two that are lost. */
    @ParameterizedTest
    @ValueSource(strings = {"split-brain-resolver.stable-after", "failure-detector.acceptable-heartbeat-pause"})
    void shouldKeepANodeThatLeavesUntilASilentOneIsGivenUp(String time) throws IOException {
        Config config = load("pekko.cluster." + time + " = 20s").config();
        Duration lastVote = config.getDuration("pekko.coordinated-shutdown.phases.last-vote.timeout");
        assertTrue(lastVote.toSeconds() >= 27, lastVote.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topgun.cluster.name-timeout",
                "topgun.cluster.leave-timeout",
                "topgun.replica.frontier-every",
                "topgun.replica.replication.replicate-timeout",
                "topgun.replica.replication.hand-over-timeout"
            })
    void shouldRefuseATimeThatNoTimerTakes(String time) {
        assertTrue(refusal(time + " = 30 days").contains(time));
    }

    @Test
    void shouldTakeKeysOfPekko() throws IOException {
        assertEquals(
                "1s", load("pekko.cluster.gossip-interval = 1s").config().getString("pekko.cluster.gossip-interval"));
    }

    /** A key that nothing reads would be a promise to operators that nobody keeps. */
    @Test
    void shouldHaveNoKeyThatNothingReads() throws IOException {
        String conf = Files.readString(Path.of("src/main/resources/topgun.conf"));
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.append(Files.readString(file));
            }
        }
        Config topgun = ConfigFactory.parseString(conf).getConfig("topgun").withoutPath("persistence");
        for (Map.Entry<String, ConfigValue> entry : topgun.entrySet()) {
            String path = entry.getKey();
            String name = path.substring(path.lastIndexOf('.') + 1);
            assertTrue(
                    sources.indexOf("\"" + name + "\"") >= 0
                            || sources.indexOf("\"topgun." + path + "\"") >= 0
                            || sources.indexOf("." + name + "\"") >= 0
                            || conf.contains("${topgun." + path + "}"),
                    "nothing reads topgun." + path);
        }
    }

    @Test
    void shouldMeasureEditsBetweenKeys() {
        assertEquals(0, KnownKeys.distance("port", "port"));
        assertEquals(2, KnownKeys.distance("prot", "port"));
        assertEquals(4, KnownKeys.distance("", "port"));
    }
}

package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.FencedLock;
import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that are a cluster: some are killed, stopped, or not wanted. */
@Timeout(300)
class ClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String LOCK = "report: 1/2?";
    private static final String SMALL = "-Xmx256m";
    private static final int SOLD_AT_EACH = 10;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private NodeProcess start(String name, String settings) throws IOException {
        return NodeProcess.start(dir.resolve(name), settings, SMALL);
    }

    private NodeProcess join(String name, NodeProcess first, String settings) throws IOException {
        return start(name, settings + "topgun.cluster.seeds = [\"" + first.joinAddress() + "\"]");
    }

    static void awaitLive(int replicas, NodeProcess... nodes) {
        String wanted = "All 271 partitions have " + replicas + " live replicas.";
        for (NodeProcess node : nodes) {
            node.port();
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertTrue(node.get("/status").body().contains(wanted), () -> node.output()));
        }
    }

    /** And until no partition moves any more; while any is to, some begin each second. */
    static void awaitSettled(int replicas, NodeProcess... nodes) {
        awaitLive(replicas, nodes);
        await().atMost(PATIENCE)
                .during(Duration.ofSeconds(4))
                .until(() -> nodes[0].get("/status").body().contains("have " + replicas + " live replicas."));
    }

    @Test
    @Tag("slow")
    void shouldHaveThreeReplicasOfEverythingAgainWhenAKilledNodeIsBack() throws Exception {
        killAndBringBack("");
    }

    /** Which takes nearly twice as long without the optimizing compiler. */
    @Test
    @Tag("slow")
    void soItIsWithTls() throws Exception {
        killAndBringBack(tls("ours"));
    }

    private void killAndBringBack(String settings) throws Exception {
        try (NodeProcess first = start("1", settings);
                NodeProcess second = join("2", first, settings);
                NodeProcess third = join("3", first, settings)) {
            awaitLive(3, first, second, third);
            assertNothingIsLostUnderALock(first, second, third);
            try (SteadyWriter writer = new SteadyWriter(first.sync(), "steady");
                    TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + third.port())) {
                LiveMap<Integer> numbers = client.getMap("numbers", Integer.class);
                assertEquals(Set.of(Level.REPLICATED), write(numbers, "early"));
                await().atMost(PATIENCE).until(() -> writer.acknowledgedCount() > 200);
                FencedLock.Hold hold = client.getLock(LOCK).acquire(PATIENCE).orElseThrow();
                third.kill();
                // The client was told of the others, and goes on at one of them.
                assertEquals(Set.of(Level.REPLICATED), write(numbers, "late"));
                await().atMost(PATIENCE).until(numbers::isSynced);
                assertEquals(2_000, numbers.size());
                awaitLive(2, first, second);
                int before = writer.acknowledgedCount();
                await().atMost(PATIENCE).until(() -> writer.acknowledgedCount() > before + 200);
                try (NodeProcess again = join("3", first, settings)) {
                    await().atMost(PATIENCE).until(() -> first.metric("topgun_under_replicated_partitions") > 0);
                    awaitLive(3, first, second, again);
                    assertEquals(200, again.get("/health/ready").statusCode());
                    assertEquals(1, again.metric("topgun_ready"));
                    assertEquals(0, again.metric("topgun_under_replicated_partitions"));
                    writer.stop();
                    await().atMost(PATIENCE).untilAsserted(() -> assertEquals(List.of(), writer.lost(again.port())));
                    second.terminate();
                    assertEquals(128 + 15, second.exitCode(40), second.output());
                    assertTrue(second.output().contains("has handed over all"), second.output());
                    awaitLive(2, first, again);
                    assertHeldByOneAtATime(hold, "http://127.0.0.1:" + first.port());
                }
            }
        }
    }

    /** Each reads what the last one has written, whichever node it is at, and writes it back changed. */
    private static void assertNothingIsLostUnderALock(NodeProcess... nodes) throws Exception {
        List<CompletableFuture<Void>> sellers = new ArrayList<>();
        for (NodeProcess node : nodes) {
            sellers.add(CompletableFuture.runAsync(() -> sell(node, SOLD_AT_EACH), task -> new Thread(task).start()));
        }
        for (CompletableFuture<Void> seller : sellers) {
            seller.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + nodes[0].port())) {
            assertEquals(
                    Optional.of(SOLD_AT_EACH * nodes.length),
                    client.getMap("seats", Integer.class).fetch("sold").join());
        }
    }

    private static void sell(NodeProcess node, int count) {
        try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + node.port())) {
            LiveMap<Integer> seats = client.getMap("seats", Integer.class);
            for (int i = 0; i < count; i++) {
                try (FencedLock.Hold hold =
                        client.getLock("seats").acquire(PATIENCE).orElseThrow()) {
                    int sold = seats.fetch("sold").join().orElse(0);
                    assertTrue(hold.isHeld());
                    assertEquals(Level.REPLICATED, seats.set("sold", sold + 1).join());
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertHeldByOneAtATime(FencedLock.Hold hold, String url) throws Exception {
        assertTrue(hold.isHeld());
        try (TopGunClient other = TopGunClient.connect(url)) {
            FencedLock lock = other.getLock(LOCK);
            assertEquals(Optional.empty(), lock.acquire(Duration.ofSeconds(1)));
            hold.close();
            assertTrue(lock.acquire(PATIENCE).orElseThrow().fence() > hold.fence());
        }
    }

    @Test
    @Tag("slow")
    void shouldSendAClientOnThatKnowsOnlyANodeThatIsFull() throws Exception {
        List<Socket> others = new ArrayList<>();
        try (NodeProcess full = start("1", "topgun.http.connections-max = 400, topgun.session.hello-timeout = 5m");
                NodeProcess free = join("2", full, "")) {
            free.port();
            while (others.size() < 396) {
                others.add(new Socket(InetAddress.getLoopbackAddress(), full.port()));
            }
            try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + full.port())) {
                client.getMap("numbers", Integer.class).set("k", 1).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                assertEquals(1, free.metric("topgun_sessions"));
            }
        } finally {
            for (Socket socket : others) {
                socket.close();
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldLetACrowdGoByAndByAndHandOverWhatWasWrittenMeanwhile() throws Exception {
        List<SteadyWriter> writers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                NodeProcess staying = start("1", "");
                NodeProcess going = join("2", staying, "")) {
            awaitLive(2, staying, going);
            List<Future<Integer>> crowd = new ArrayList<>();
            while (crowd.size() < 800) {
                RawPeer peer = RawPeer.greeted(going.port(), "crowd");
                crowd.add(threads.submit(() -> closeCode(peer)));
            }
            while (writers.size() < 20) { // who goes when is by chance
                writers.add(new SteadyWriter(going.sync(), "steady" + writers.size(), 2, 1));
            }
            IntSupplier acknowledged = () ->
                    writers.stream().mapToInt(SteadyWriter::acknowledgedCount).sum();
            going.terminate();
            await().atMost(PATIENCE)
                    .until(() -> crowd.stream().filter(Future::isDone).count() > 300);
            int before = acknowledged.getAsInt();
            for (Future<Integer> one : crowd) {
                assertEquals(1001, one.get());
            }
            assertTrue(acknowledged.getAsInt() > before + 200, going.output());
            assertEquals(128 + 15, going.exitCode(40), going.output());
            assertTrue(going.output().contains("has handed over all"), going.output());
            for (SteadyWriter writer : writers) {
                assertEquals(List.of(), writer.lost(staying.port()));
            }
        } finally {
            for (SteadyWriter writer : writers) {
                writer.close();
            }
        }
    }

    private static int closeCode(RawPeer peer) throws IOException {
        try (peer) {
            peer.untilClosed();
            return peer.closeCode();
        }
    }

    /** Writes entries all over the partitions; gives what they have reached once all of them are done. */
    private static Set<Level> write(LiveMap<Integer> numbers, String prefix) throws Exception {
        List<CompletableFuture<Level>> writes = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            writes.add(numbers.set(prefix + i, i));
        }
        Set<Level> reached = new HashSet<>();
        for (CompletableFuture<Level> write : writes) {
            reached.add(write.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
        return reached;
    }

    /** What it acknowledged last is on its disk only, and others have taken its place since. */
    @Test
    @Tag("slow")
    void shouldFindWhatOnlyANodeHasThatWasReplacedMeanwhile() throws Exception {
        String two = "topgun.cluster { replicas = 2, grace = 1s }\n";
        try (NodeProcess first = start("1", two);
                NodeProcess second = join("2", first, two);
                NodeProcess third = join("3", first, two)) {
            awaitSettled(2, first, second, third); // while a partition moves, one node alone has all of it
            try (SteadyWriter writer = new SteadyWriter(third.sync(), "steady", 1, 256)) {
                first.halt(true);
                second.halt(true);
                await().atMost(PATIENCE).until(() -> writer.acknowledgedCount() > 300);
                third.kill();
                first.halt(false);
                second.halt(false);
                await().atMost(PATIENCE).until(() -> first.metric("topgun_nodes") == 2);
                awaitLive(2, first, second);
                assertNotEquals(List.of(), writer.lost(first.port()));
                try (NodeProcess again = join("3", first, two)) {
                    again.port();
                    // For a moment when a replica has moved a node takes no new connection.
                    await().atMost(PATIENCE)
                            .ignoreExceptionsInstanceOf(IOException.class)
                            .untilAsserted(() -> assertEquals(List.of(), writer.lost(first.port())));
                }
            }
        }
    }

    /** And a node can take again what it has cleared, as if it had never had it. */
    @Test
    @Tag("slow")
    void shouldClearTheDiskOfWhatHasMovedToAnotherNode() throws Exception {
        String two = "topgun.cluster { replicas = 2, grace = 1s, keep-moved = 2s }\n";
        try (NodeProcess first = start("1", two);
                NodeProcess second = join("2", first, two)) {
            awaitLive(2, first, second);
            try (SteadyWriter writer = new SteadyWriter(first.sync(), "steady")) {
                await().atMost(PATIENCE).until(() -> writer.acknowledgedCount() > 300);
                try (NodeProcess third = join("3", first, two)) {
                    awaitLive(2, first, second, third);
                    await().atMost(PATIENCE).until(() -> hasLeftovers(first));
                    await().atMost(PATIENCE).until(() -> !hasLeftovers(first));
                    // What was acknowledged as persisted may be on its disk only, which does not come back.
                    writer.stop();
                    await().atMost(PATIENCE).until(() -> third.metric("topgun_replication_lag") == 0);
                    third.kill();
                }
                await().atMost(PATIENCE).until(() -> first.metric("topgun_nodes") == 2);
                awaitLive(2, first, second);
                await().atMost(PATIENCE).untilAsserted(() -> assertEquals(List.of(), writer.lost(first.port())));
                second.kill();
                first.kill();
                try (NodeProcess again = start("1", two + "topgun.cluster.recovery-timeout = 1s\n")) {
                    again.port();
                    await().atMost(PATIENCE)
                            .ignoreExceptionsInstanceOf(IOException.class)
                            .untilAsserted(() -> assertEquals(List.of(), writer.lost(again.port())));
                }
            }
        }
    }

    /** Partitions of which some node has a copy and no replica. */
    private static boolean hasLeftovers(NodeProcess node) throws IOException, InterruptedException {
        return node.get("/status").body().contains("on disk only");
    }

    @Test
    @Tag("slow")
    void shouldTakeOnlyNodesWithACertificateOfItsAuthority() throws Exception {
        String ours = tls("ours");
        try (NodeProcess first = start("1", ours);
                NodeProcess stranger = join("2", first, tls("theirs"));
                NodeProcess plain = join("3", first, "pekko.cluster.seed-node-timeout = 1s\n")) {
            await().atMost(PATIENCE).until(() -> stranger.output().contains("SSLHandshakeException"));
            await().atMost(PATIENCE).until(() -> plain.output().contains("Couldn't join seed nodes"));
            assertEquals(1, first.metric("topgun_nodes"));
            try (NodeProcess own = join("4", first, ours)) {
                await().atMost(PATIENCE).until(() -> own.output().contains("This node has joined"));
            }
            assertTrue(first.metric("topgun_certificate_left_seconds") > 0);
            Files.delete(dir.resolve("ours/tls.key")); // no node would take it again
            await().atMost(PATIENCE).until(() -> first.metric("topgun_certificate_left_seconds") == 0);
        }
    }

    /** Settings with a new authority and a certificate of it. */
    private String tls(String authority) throws Exception {
        Path tls = Files.createDirectory(dir.resolve(authority));
        Certificates.write(tls);
        return "topgun.cluster.tls-dir = \"" + tls + "\"\n";
    }

    @Test
    @Tag("slow")
    void shouldSayThatTheClusterPortIsTaken() throws Exception {
        try (NodeProcess first = start("1", "")) {
            String port = first.joinAddress().replaceFirst(".*:", "");
            try (NodeProcess second = start("2", "topgun.cluster.port = " + port)) {
                assertEquals(2, second.exitCode(30), second.output());
                assertTrue(
                        second.output().startsWith("Cannot use 127.0.0.1:" + port + " for the cluster"),
                        second.output());
                assertEquals(1, second.output().lines().count(), second.output());
            }
        }
    }

    /** As of a volume that was cloned to add a node. */
    @Test
    @Tag("slow")
    void shouldRefuseToBeASecondNodeOfOneStore() throws Exception {
        try (NodeProcess first = start("1", "")) {
            first.port();
            first.kill();
        }
        copy(dir.resolve("1"), dir.resolve("2"));
        try (NodeProcess first = start("1", "");
                NodeProcess second = join("2", first, "")) {
            assertEquals(2, second.exitCode(60), second.output());
            assertTrue(second.output().contains("the store is a copy of that of 127.0.0.1:"), second.output());
            // It could tell the others that it goes, and so had not to wait for that.
            assertFalse(second.output().contains("This node goes before"), second.output());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldEndWithAnErrorWhenTheClusterDoesNotTakeIt() throws Exception {
        String other = "topgun.cluster.replicas = 2\n";
        try (NodeProcess first = start("1", "");
                NodeProcess second = join("2", first, other)) {
            assertEquals(2, second.exitCode(60), second.output());
            assertTrue(second.output().contains("The cluster does not take this node"), second.output());
        }
    }
}

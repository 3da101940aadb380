package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import io.topgun.crdt.Cell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with little memory, and more than fits into it. */
@Timeout(300)
class HeapIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] LARGE =
            new CborWriter().bytes(new byte[200_000]).toByteArray();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private long ops;

    /** Writes four keys; returns how many of them were taken. */
    private int write(RawPeer peer, int frame, Function<Stamp, Cell> delta) throws IOException {
        List<Op> some = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            ops++;
            Stamp stamp = Stamp.of(System.currentTimeMillis(), (int) (ops & 0xffff), "w");
            some.add(new Op(ops, "m", frame + "/" + i, delta.apply(stamp)));
        }
        peer.send(new Message.Ops(Level.PERSISTED, some, List.of()));
        while (true) {
            if (peer.next().orElseThrow() instanceof Message.Ack ack) {
                assertTrue(
                        ack.rejections().stream()
                                .allMatch(rejection -> rejection.text().contains("no memory left")),
                        () -> ack.rejections().toString());
                return 4 - ack.rejections().size();
            }
        }
    }

    private static ValueCell small(Stamp stamp) {
        return ValueCell.set(stamp, new byte[] {1}, Life.FOREVER);
    }

    private static ValueCell large(Stamp stamp) {
        return ValueCell.set(stamp, LARGE, Life.FOREVER);
    }

    /** Told to all of them at once, or read for all, it would be 100 MB, and as much for each copy. */
    @Test
    @Tag("slow")
    void shouldBringALargeEntryToAHundredSelectionsThatItEntersAtOnce() throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, "", "-Xmx160m");
                TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + node.port())) {
            LiveMap<Object> all = client.getMap("m", Object.class);
            all.set("k", truths(127)).join();
            for (int i = 0; i < 5; i++) {
                all.update("k", Map.of("text" + i, "x".repeat(200_000))).join();
            }
            List<LiveMap<Object>> selections = new ArrayList<>();
            for (int bits = 1; bits <= 100; bits++) {
                selections.add(client.getMap("m", Object.class, truths(128 | bits)));
            }
            selections.forEach(selection -> selection.synced().join());
            try (TopGunClient other = TopGunClient.connect("http://127.0.0.1:" + node.port())) {
                other.getMap("m", Object.class).update("k", truths(128)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
            await().atMost(PATIENCE).until(() -> selections.stream().allMatch(selection -> selection.has("k")));
            assertEquals(all.get("k"), selections.getLast().get("k"));
        }
    }

    /** A field for each bit that is set. */
    private static Map<String, Boolean> truths(int bits) {
        return BitSet.valueOf(new long[] {bits}).stream()
                .boxed()
                .collect(Collectors.toMap(bit -> "f" + bit, bit -> true));
    }

    /** What is tried afterwards is too little to bring collections about. */
    @Test
    @Tag("slow")
    void shouldTakeNothingButRemovalsWhileTheHeapIsFull() throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, "", "-Xmx600m", "-XX:-UseSerialGC", "-XX:+UseG1GC")) {
            try (RawPeer peer = RawPeer.greeted(node.port(), "w")) {
                int frames = 0;
                for (int refused = 0; refused < 200; ) { // so many that it is not full of garbage only
                    boolean isTaken = write(peer, frames, HeapIT::large) == 4;
                    frames += isTaken ? 1 : 0;
                    refused = isTaken ? 0 : refused + 1;
                    assertTrue(frames < 1_000, "600 MB hold no 800 MB");
                }
                int full = frames;
                assertTrue(node.get("/status").body().contains("memory full"));
                assertEquals(200, node.get("/health/ready").statusCode(), "it serves all there is");
                for (int frame = 0; frame < frames; frame += 2) {
                    assertEquals(4, write(peer, frame, ValueCell::remove));
                }
                await().atMost(PATIENCE)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> write(peer, full, HeapIT::small) == 4);
            }
            assertTrue(node.isAlive());
        }
    }

    @Test
    @Tag("slow")
    void shouldGoOnTakingWritesWhenThoseWhoAreLeftHaveNoMemoryForAllThatANodeHad() throws Exception {
        try (NodeProcess first = member("1", "");
                NodeProcess second = member("2", first.joinAddress());
                NodeProcess third = member("3", first.joinAddress())) {
            awaitStatus(first, "(?s)(.* 18[01] live){3}.*All 271 partitions have 2 .*");
            try (RawPeer peer = RawPeer.greeted(first.port(), "w")) {
                int frames = 0;
                while (frames < 360) { // 288 MB, of which each node has two thirds
                    assertEquals(4, write(peer, frames++, HeapIT::large));
                }
                third.kill();

                awaitStatus(first, "(?s)(.* 2\\d\\d live, memory for \\d+\n){2}.*no memory for all replicas.*");
                for (int frame = 0; frame < 100; frame++) {
                    assertEquals(4, write(peer, frame, HeapIT::large));
                }
            }
            try (NodeProcess again = member("3", first.joinAddress())) {
                awaitStatus(again, "(?s)(.* 18[01] live){3}.*All 271 partitions have 2 .*");
            }
            assertTrue(second.isAlive(), second::output);
        }
    }

    private NodeProcess member(String name, String seed) throws IOException {
        String seeds = seed.isEmpty() ? "" : "seeds = [\"" + seed + "\"]";
        return NodeProcess.start(dir.resolve(name), "topgun.cluster { replicas = 2, " + seeds + " }", "-Xmx420m");
    }

    private static void awaitStatus(NodeProcess node, String pattern) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            String status = node.get("/status").body();
            assertTrue(status.matches(pattern), status);
        });
    }
}

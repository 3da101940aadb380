package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.List;
import java.util.function.Function;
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

    private static ValueCell large(Stamp stamp) {
        return ValueCell.set(stamp, LARGE, Life.FOREVER);
    }

    @Test
    @Tag("slow")
    void shouldTakeNothingButRemovalsWhileTheHeapIsFull() throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, "", "-Xmx200m")) {
            try (RawPeer peer = RawPeer.greeted(node.port(), "w")) {
                int frames = 0;
                while (write(peer, frames, HeapIT::large) == 4) {
                    frames++;
                    assertTrue(frames < 1_000, "200 MB hold no 800 MB");
                }
                int full = frames;
                assertTrue(node.get("/status").body().contains("memory full"));
                assertEquals(200, node.get("/health/ready").statusCode(), "it serves all there is");
                for (int frame = 0; frame < frames; frame++) {
                    assertEquals(4, write(peer, frame, ValueCell::remove));
                }
                await().atMost(PATIENCE).until(() -> write(peer, full, HeapIT::large) == 4);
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

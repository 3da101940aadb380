package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.HybridClock;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients deliver at once what they wrote while they were offline. */
class BacklogsIT {
    private static final int CLIENTS = 100;
    private static final int FRAMES = 20;
    private static final int OPS_PER_FRAME = 500;
    private static final byte[] VALUE = new CborWriter().text("v".repeat(60)).toByteArray();

    /** What a node takes in at a time is not to grow with its event loops. */
    @ParameterizedTest
    @ValueSource(ints = {2, 64})
    @Tag("slow")
    @Timeout(240)
    void shouldRefuseNoneAndAnswerOthersMeanwhile(int processors, @TempDir Path dir) throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, "", "-XX:ActiveProcessorCount=" + processors, "-Xmx512m")) {
            double overtakenMax = deliverAll(node);
            // Of processors that are not there, each thread waits for seconds.
            if (processors == 2) {
                assertTrue(
                        overtakenMax < CLIENTS * FRAMES * OPS_PER_FRAME / 3.0, "one write waited for " + overtakenMax);
            }
        }
    }

    /** Its heap has room for many more operations than may be on their way to other nodes. */
    @Test
    @Tag("slow")
    @Timeout(400)
    void shouldRefuseNoneAtALargeNodeThatPassesThemOn(@TempDir Path dir) throws Exception {
        // The threads of processors that are not there keep the other nodes from theirs.
        String settings = "topgun.cluster.replicas = 2\ntopgun.gateway.submit-timeout = 20s\n";
        try (NodeProcess large =
                        NodeProcess.start(dir.resolve("1"), settings, "-XX:ActiveProcessorCount=16", "-Xmx4g");
                NodeProcess second = join(dir.resolve("2"), large, settings);
                NodeProcess third = join(dir.resolve("3"), large, settings)) {
            second.port();
            third.port();
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> large.metric("topgun_replicas_live") < Partitions.COUNT * 0.7);
            deliverAll(large);
        }
    }

    private static NodeProcess join(Path dir, NodeProcess seed, String settings) throws IOException {
        return NodeProcess.start(dir, settings + "topgun.cluster.seeds = [\"" + seed.joinAddress() + "\"]", "-Xmx512m");
    }

    /** Gives by how many operations a small write was overtaken at most. */
    private static double deliverAll(NodeProcess node) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                RawPeer other = RawPeer.greeted(node.port(), "other")) {
            List<RawPeer> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(RawPeer.greeted(node.port(), "client"));
            }
            HybridClock clock = new HybridClock(System::currentTimeMillis, "client");
            List<byte[]> backlog = IntStream.range(0, FRAMES)
                    .mapToObj(i ->
                            RawPeer.toFrame(RawPeer.FIN | RawPeer.BINARY, ops(clock, i * OPS_PER_FRAME, OPS_PER_FRAME)))
                    .toList();
            List<Future<List<Rejection>>> deliveries = clients.stream()
                    .map(client -> threads.submit(() -> deliver(client, backlog)))
                    .toList();
            double overtakenMax = 0;
            for (double before = 0; !deliveries.stream().allMatch(Future::isDone); ) {
                other.send(ops(clock, 0, 1));
                assertEquals(List.of(), ack(other).rejections());
                double received = node.metric("topgun_operations_received_total");
                overtakenMax = Math.max(overtakenMax, received - before);
                before = received;
            }
            assertEquals(
                    Map.of(),
                    deliveries.stream()
                            .flatMap(refused -> refused.resultNow().stream())
                            .collect(Collectors.groupingBy(Rejection::text, Collectors.counting())));
            return overtakenMax;
        }
    }

    private static byte[] ops(HybridClock clock, int first, int count) {
        List<Op> ops = IntStream.range(first, first + count)
                .mapToObj(i -> new Op(i, "m", "k" + i, ValueCell.set(clock.next(), VALUE, Life.FOREVER)))
                .toList();
        return MessageCodec.encode(new Message.Ops(Level.PERSISTED, ops, List.of()));
    }

    /** Gives what was refused. */
    private static List<Rejection> deliver(RawPeer client, List<byte[]> frames) throws IOException {
        try (client) {
            for (byte[] frame : frames) {
                client.raw(frame);
            }
            List<Rejection> refused = new ArrayList<>();
            for (int i = 0; i < frames.size(); i++) {
                refused.addAll(ack(client).rejections());
            }
            return refused;
        }
    }

    private static Message.Ack ack(RawPeer peer) throws IOException {
        Message message = peer.next().orElseThrow();
        return message instanceof Message.Ack ack ? ack : ack(peer);
    }
}

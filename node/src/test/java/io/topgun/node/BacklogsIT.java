package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.HybridClock;
import io.topgun.crdt.Life;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Op;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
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
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                NodeProcess node = NodeProcess.start(dir, "", "-XX:ActiveProcessorCount=" + processors, "-Xmx512m");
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
            List<Future<Integer>> deliveries = clients.stream()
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
            for (Future<Integer> refused : deliveries) {
                assertEquals(0, refused.get());
            }
            // Of processors that are not there, each thread waits for seconds.
            if (processors == 2) {
                assertTrue(
                        overtakenMax < CLIENTS * FRAMES * OPS_PER_FRAME / 3.0, "one write waited for " + overtakenMax);
            }
        }
    }

    private static byte[] ops(HybridClock clock, int first, int count) {
        List<Op> ops = IntStream.range(first, first + count)
                .mapToObj(i -> new Op(i, "m", "k" + i, ValueCell.set(clock.next(), VALUE, Life.FOREVER)))
                .toList();
        return MessageCodec.encode(new Message.Ops(Level.PERSISTED, ops, List.of()));
    }

    /** Gives how many operations were refused. */
    private static int deliver(RawPeer client, List<byte[]> frames) throws IOException {
        try (client) {
            for (byte[] frame : frames) {
                client.raw(frame);
            }
            int refused = 0;
            for (int i = 0; i < frames.size(); i++) {
                refused += ack(client).rejections().size();
            }
            return refused;
        }
    }

    private static Message.Ack ack(RawPeer peer) throws IOException {
        Message message = peer.next().orElseThrow();
        return message instanceof Message.Ping ? ack(peer) : (Message.Ack) message;
    }
}

package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose wall clock is wrong; it is set under it by libfaketime. */
@Timeout(120)
class ClockIT {
    private static final Duration WAIT = Duration.ofSeconds(20);

    @TempDir
    private Path dir;

    private static List<ErrorCode> write(RawPeer peer, String key, long ms) throws IOException {
        ValueCell cell = ValueCell.set(Stamp.of(ms, 0, "w"), BadInput.ONE, Life.FOREVER);
        peer.send(new Message.Ops(Level.PERSISTED, List.of(new Op(1, "m", key, cell)), List.of()));
        return peer.expect(Message.Ack.class).rejections().stream()
                .map(Rejection::code)
                .toList();
    }

    private static void awaitReady(NodeProcess node, int status) {
        await().atMost(WAIT).until(() -> node.get("/health/ready").statusCode() == status);
    }

    @Test
    @Tag("slow")
    void shouldTakeNoWritesWhileTheClockIsElsewhere() throws Exception {
        FakedClock clock = new FakedClock(dir);
        try (NodeProcess node = NodeProcess.start(dir, "", clock.environment());
                RawPeer peer = RawPeer.greeted(node.port(), "w")) {
            long now = System.currentTimeMillis();
            assertEquals(List.of(), write(peer, "a", now));
            for (int seconds : new int[] {3600, -3600}) {
                clock.set(seconds);
                awaitReady(node, 503);
                assertEquals(List.of(ErrorCode.NOT_PERSISTED), write(peer, "b", now));
                String why = node.get("/health/ready").body();
                assertTrue(why.contains("the clock is out of bounds: it stepped by"), why);
                assertEquals(0, node.metric("topgun_clock_trusted"));
                assertEquals(0, node.metric("topgun_ready"));
                peer.send(new Message.Ping(1));
                long told = peer.expect(Message.Pong.class).clockMs();
                assertTrue(Math.abs(told - System.currentTimeMillis()) < 30_000, "clients are told the time as it was");
                clock.set(0);
                awaitReady(node, 200);
                assertEquals(List.of(), write(peer, "b" + seconds, now));
            }
            String log = "This node takes no writes: the clock is out of bounds";
            await().atMost(WAIT).until(() -> node.output().split(log, -1).length == 3);
        }
    }

    /** Else its clients would write an hour ahead, and the other nodes would find themselves behind the newest write. */
    @Test
    @Tag("slow")
    void shouldTakeTheTimeOfTheClusterThatItJoins() throws Exception {
        FakedClock clock = new FakedClock(dir);
        clock.set(3600);
        try (NodeProcess first = NodeProcess.start(dir.resolve("first"), "");
                NodeProcess late = NodeProcess.start(
                        dir.resolve("data"),
                        "topgun.cluster.seeds = [\"" + first.joinAddress() + "\"]",
                        clock.environment());
                RawPeer peer = RawPeer.greeted(late.port(), "w")) {
            peer.expect(Message.Nodes.class);
            awaitReady(late, 503);
            String why = late.get("/health/ready").body();
            assertTrue(why.contains("differs from that of another node by 3"), why);
            peer.send(new Message.Ping(1));
            long now = peer.expect(Message.Pong.class).clockMs();
            assertTrue(Math.abs(now - System.currentTimeMillis()) < 30_000, "its clients are told the right time");
            assertEquals(List.of(), write(peer, "a", now), "by the other node");
            assertEquals(200, first.get("/health/ready").statusCode());
            clock.set(0);
            awaitReady(late, 200);
        }
    }

    @Test
    @Tag("slow")
    void shouldNotSetAClientBackByAClockThatIsBehindWhatWasWritten() throws Exception {
        int port = NodeProcess.freePort();
        String onPort = "topgun.http.port = " + port;
        try (NodeProcess node = NodeProcess.start(dir, "");
                RawPeer peer = RawPeer.greeted(node.port(), "w")) {
            assertEquals(List.of(), write(peer, "k", System.currentTimeMillis()));
        }
        FakedClock clock = new FakedClock(dir);
        clock.set(-600);
        try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:" + port)) {
            LiveMap<Integer> map = client.getMap("m", Integer.class);
            CompletableFuture<Level> write = map.set("k", 2);
            try (NodeProcess node = NodeProcess.start(dir, onPort, clock.environment())) {
                map.synced().get(60, TimeUnit.SECONDS);
                assertEquals(0, node.metric("topgun_clock_trusted"));
            }
            try (NodeProcess node = NodeProcess.startOnConfiguredPort(dir, onPort)) {
                write.get(60, TimeUnit.SECONDS);
                assertEquals(1, node.metric("topgun_clock_trusted"));
                assertEquals(Optional.of(2), map.fetch("k").get(60, TimeUnit.SECONDS));
            }
        }
    }

    /** As behind a pause of its machine. */
    @Test
    @Tag("slow")
    void shouldNotSetAClientBackWhenItsClockHasSteppedToTheRightTime() throws Exception {
        FakedClock clock = new FakedClock(dir);
        clock.set(-3600);
        try (NodeProcess node = NodeProcess.start(dir, "", clock.environment())) {
            assertEquals(1, node.metric("topgun_clock_trusted"));
            clock.set(0);
            awaitReady(node, 503);
            try (RawPeer peer = new RawPeer(node.port())) {
                peer.send(RawPeer.hello("w"));
                long told = peer.expect(Message.Welcome.class).serverMs();
                assertTrue(Math.abs(told - System.currentTimeMillis()) < 30_000);
            }
        }
    }

    /** A client may be so far ahead, and a node that is started with a lower bound finds itself behind it. */
    @Test
    @Tag("slow")
    void shouldTakeNoWritesWhenItStartsBehindWhatWasWritten() throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, "");
                RawPeer peer = RawPeer.greeted(node.port(), "w")) {
            assertEquals(List.of(), write(peer, "a", System.currentTimeMillis() + 50_000));
        }
        try (NodeProcess node = NodeProcess.start(dir, "topgun.clock.behind-max = 1s");
                RawPeer peer = RawPeer.greeted(node.port(), "w")) {
            assertTrue(node.output().contains(" for reads only: the clock is out of bounds: it is "), node.output());
            assertEquals(503, node.get("/health/ready").statusCode());
            assertTrue(node.get("/health/ready").body().contains("s behind the newest write"));
            assertEquals(List.of(ErrorCode.NOT_PERSISTED), write(peer, "b", System.currentTimeMillis()));
        }
        try (NodeProcess node = NodeProcess.start(dir, "");
                RawPeer peer = RawPeer.greeted(node.port(), "w")) {
            assertEquals(200, node.get("/health/ready").statusCode());
            assertEquals(List.of(), write(peer, "b", System.currentTimeMillis()));
        }
    }
}

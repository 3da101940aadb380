package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.FencedLock;
import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real node has lost the others, and its clients reach all. */
@Tag("slow")
@Timeout(300)
class MinorityIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private NodeProcess start(String name, String settings) throws IOException {
        return NodeProcess.start(dir.resolve(name), settings, "-Xmx256m");
    }

    private NodeProcess join(String name, NodeProcess first) throws IOException {
        return start(name, "topgun.cluster.seeds = [\"" + first.joinAddress() + "\"]");
    }

    private static String address(NodeProcess node) {
        return "http://127.0.0.1:" + node.port();
    }

    @Test
    void shouldLeaveItsClientsTheAddressesOfTheOthersWhenItEnds() throws Exception {
        try (NodeProcess first = start("1", "");
                NodeProcess second = join("2", first);
                NodeProcess third = join("3", first)) {
            ClusterIT.awaitLive(3, first, second, third);
            try (TopGunClient client = TopGunClient.connect(address(third))) {
                LiveMap<Integer> map = client.getMap("m", Integer.class);
                assertEquals(Level.REPLICATED, map.set("before", 1).join());
                first.halt(true);
                second.halt(true);
                await().atMost(PATIENCE).until(() -> !client.isConnected());
                third.kill();
                first.halt(false);
                second.halt(false);

                assertEquals(Level.REPLICATED, map.set("behind", 1).get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            }
        }
    }

    /** As the half that gives way does, when a cut heals. */
    @Test
    void shouldTellItsClientsOfThoseItHasLostWhenItStops() throws Exception {
        String port = "topgun.http.port = " + NodeProcess.freePort();
        try (NodeProcess first = start("1", port);
                NodeProcess second = join("2", first)) {
            ClusterIT.awaitLive(2, first, second);
            try (TopGunClient client = TopGunClient.connect(address(second))) {
                LiveMap<Integer> map = client.getMap("m", Integer.class);
                assertEquals(Level.REPLICATED, map.set("before", 1).join());
                first.kill();
                assertEquals(Level.PERSISTED, map.set("alone", 1).get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
                second.terminate();
                await().atMost(PATIENCE).until(() -> !second.isAlive());

                try (NodeProcess again = start("1", port)) {
                    again.port();
                    await().atMost(PATIENCE).until(client::isConnected);
                }
            }
        }
    }

    @Test
    void shouldHaveWhoHoldsALockOfTheOthersReadAndWriteThere() throws Exception {
        try (NodeProcess first = start("1", "");
                NodeProcess second = join("2", first);
                NodeProcess third = join("3", first)) {
            ClusterIT.awaitLive(3, first, second, third);
            assertEquals(1, sell(address(first)));
            third.kill();
            await().atMost(PATIENCE).until(() -> first.metric("topgun_nodes") == 2);
            Files.delete(
                    dir.resolve("3/members")); // as beyond a cut: it finds nobody, and at another port is not found
            try (NodeProcess alone = start("3", "")) {
                String apart = address(alone);
                assertEquals(2, sell(address(first)));

                assertEquals(3, sell(apart, address(first)));

                assertEquals(4, sell(address(second)));
                try (TopGunClient client = TopGunClient.connect(apart)) {
                    assertEquals(
                            Optional.of(1),
                            client.getMap("seats", Integer.class).fetch("sold").join(),
                            "who holds no lock is told what it has");
                }
            }
        }
    }

    private static int sell(String... addresses) throws InterruptedException {
        try (TopGunClient client = TopGunClient.connect(addresses);
                FencedLock.Hold hold = client.getLock("seats").acquire(PATIENCE).orElseThrow()) {
            LiveMap<Integer> seats = client.getMap("seats", Integer.class);
            int sold = seats.fetch("sold").join().orElse(0) + 1;
            seats.set("sold", sold).join();
            assertTrue(hold.isHeld());
            return sold;
        }
    }
}

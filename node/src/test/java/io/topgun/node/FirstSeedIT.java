package io.topgun.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real node that is to begin a cluster unless there is one, while the other seed runs and is silent. */
@Tag("slow")
@Timeout(300)
class FirstSeedIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String BEGINS = "This node begins a cluster";

    private final int port = NodeProcess.freePort();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    FirstSeedIT() throws IOException {}

    private NodeProcess startBefore(String other, String settings) throws IOException {
        String seeds = "topgun.cluster { port = %d, seeds = [\"127.0.0.1:%1$d\", \"%s\"] }\n".formatted(port, other);
        return NodeProcess.start(dir.resolve("first"), seeds + settings, "-Xmx256m");
    }

    @Test
    void shouldJoinAClusterThatWasPausedForLongerThanSeedsAreWaitedFor() throws Exception {
        try (NodeProcess other = NodeProcess.start(dir.resolve("other"), "", "-Xmx256m")) {
            String address = other.joinAddress();
            other.halt(true);
            try (NodeProcess first = startBefore(address, "")) {
                await().atMost(PATIENCE).until(() -> first.output().contains("The store in"));
                await().during(Duration.ofSeconds(10))
                        .atMost(PATIENCE)
                        .untilAsserted(() -> assertFalse(first.output().contains(BEGINS), first::output));
                other.halt(false);
                first.port();
                assertTrue(first.output().contains("This node has joined " + address), first::output);
            }
        }
    }

    @Test
    void shouldBeginAClusterWhenWhatListensAtTheOtherSeedNeverAnswers() throws Exception {
        try (ServerSocket mute = new ServerSocket(0);
                NodeProcess first = startBefore("127.0.0.1:" + mute.getLocalPort(), "")) {
            await().atMost(PATIENCE).until(() -> first.output().contains(BEGINS));
            assertTrue(first.output().contains(mute.getLocalPort() + " takes connections but"), first::output);
        }
    }

    /** As one that goes by a name: any later, it would begin together with the next seed. */
    @Test
    void shouldAddNothingToALongWaitForSeeds() throws Exception {
        try (ServerSocket mute = new ServerSocket(0);
                NodeProcess first =
                        startBefore("127.0.0.1:" + mute.getLocalPort(), "pekko.cluster.seed-node-timeout = 25s")) {
            await().atMost(PATIENCE).until(() -> first.output().contains(BEGINS));
            assertFalse(first.output().contains("takes connections but"), first::output);
        }
    }
}

package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A flush holds RocksDB's mutex while it syncs a directory; who needed that to tell of a disk that hangs would hang with it. */
@Tag("slow")
final class HangingFlushIT {
    /** Longer than an answer is waited for. */
    private static final int SYNC_MS = 5_000;

    private static final Duration SOME_FLUSHES = Duration.ofSeconds(30);

    @Test
    void shouldTellOfItsStoreWhenAFlushWaitsForTheDisk(@TempDir Path directory) throws Exception {
        assumeTrue(BadSyncs.missing().isEmpty(), "it takes strace");
        Load load = new Load(8, 0);
        try (Clients clients = new Clients(1, load, 1);
                Grid grid = new Grid(directory, 1, load)) {
            Victim node = grid.nodes().getFirst();
            node.start(node.data(), 100);
            grid.awaitWhole();
            clients.open(grid.addresses());
            BadSyncs waiting = BadSyncs.waitingForDirectories(node.pid(), SYNC_MS);
            try {
                for (long end = System.nanoTime() + SOME_FLUSHES.toNanos(); System.nanoTime() < end; ) {
                    assertTrue(grid.isReady(node), "no answer in time");
                }
            } finally {
                waiting.end();
            }
        }
    }
}

package io.topgun.loadtests.faults;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.topgun.loadtests.NodeHttp;
import io.topgun.loadtests.NodeProcess;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real node alone, so that no sibling brings back what its file system has forgotten. */
@Tag("slow")
@Timeout(300)
final class PowerLossIT {
    /** So that each of the three turns of a {@link Volume} meets a node that writes. */
    private static final int KILL_STEPS = 4;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs", "btrfs"})
    void shouldHaveAllThatItAcknowledgedWhenThePowerFails(String fileSystem) throws Exception {
        assumeVolumes(fileSystem);
        try (Trial trial = new Trial(directory, 1, new Load(8, 0).on(List.of(fileSystem)), 1)) {
            trial.start(Duration.ZERO);
            for (Schedule.Step step : Schedule.steps(new Random(1), Collections.nCopies(KILL_STEPS, Fault.KILL), 1)) {
                assertEquals(
                        Optional.empty(), trial.step(step).faults().stream().findFirst(), step::toString);
            }
            assertEquals(Optional.empty(), trial.finish().stream().findFirst());
        }
    }

    /** Each start begins another file of their log. The other two file systems keep changes of names in their order. */
    @Test
    void shouldKnowWhoHasALockWhenThePowerFailsSoonAfterEachStart() throws Exception {
        assumeVolumes("btrfs");
        List<String> fences = new ArrayList<>();
        List<String> start =
                NodeProcess.startCommand(NodeProcess.root(), directory.resolve("volume/data"), List.of(), List.of());
        try (Volume volume = new Volume(directory.resolve("volume"), "btrfs")) {
            for (int starts = 0; starts < 3; starts++) {
                try (NodeProcess node = NodeProcess.start(start, Map.of(), Optional.empty())) { // no log on the volume
                    fences.add(acquire(node, starts));
                    for (int lock = 0; lock < starts; lock++) {
                        assertEquals(fences.get(lock), acquire(node, lock));
                    }
                }
                volume.cutPower();
            }
        }
    }

    private static void assumeVolumes(String fileSystem) throws Exception {
        Optional<String> missing = Volume.missing(fileSystem);
        assumeTrue(missing.isEmpty(), missing::orElseThrow);
    }

    /** Who has it already is told the same fence. */
    private static String acquire(NodeProcess node, int lock) throws InterruptedException {
        URI sync = node.awaitReady();
        return await().atMost(Duration.ofSeconds(30))
                .until(() -> NodeHttp.put(sync, "/locks/" + lock + "?owner=ada&leaseMs=300000"), Optional::isPresent)
                .orElseThrow();
    }
}

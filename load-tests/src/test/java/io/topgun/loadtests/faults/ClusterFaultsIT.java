package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.loadtests.Main;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three real nodes under load are killed and halted, and either all killed at once or one is cut off and loses its disk.
 * {@code -Dtopgun.faults.seed=N} repeats the plan of a run, though not its timing.
 */
final class ClusterFaultsIT {
    private static final String QUICK = "kill,stop-1";
    /** Finds who acknowledges before it persists. */
    private static final String KILL_ALL = QUICK + ",kill-all";
    /** Finds who tells {@code REPLICATED} alone; needs a namespace. */
    private static final String WIPE = QUICK + ",isolated-wipe";

    /** Each fault is made though it is over, which takes half as long again; {@link FaultsIT} has the kills at other moments. */
    private static final Duration TIME = Duration.ofMinutes(1);

    private static final int KILLS = 1;
    /** Writes a second: at full speed they would take the processors from the nodes that start. */
    private static final int RATE = 500;

    private final long seed = Long.getLong("topgun.faults.seed", System.nanoTime());

    /** Both together take three minutes. */
    @Test
    @Timeout(600)
    void shouldLoseAndInventNothingWhenNodesOfAClusterFail(@TempDir Path directory) throws Exception {
        assertSound(new SplittableRandom(seed).nextBoolean() ? KILL_ALL : WIPE, directory);
    }

    @Test
    @Tag("slow")
    @Timeout(600)
    void soItIsWithTheOtherFault(@TempDir Path directory) throws Exception {
        assertSound(new SplittableRandom(seed).nextBoolean() ? WIPE : KILL_ALL, directory);
    }

    private void assertSound(String faults, Path directory) throws Exception {
        List<String> args = List.of(
                "faults",
                "--nodes",
                "3",
                "--minutes",
                "" + TIME.toMinutes(),
                "--seed",
                "" + seed,
                "--faults",
                faults,
                "--rate",
                "" + RATE,
                "--kills",
                "" + KILLS);
        OptionalInt code = Namespace.run(Main.class, args, System.out);
        boolean isSound = code.isPresent()
                ? code.getAsInt() == 0
                : new FaultsRun(
                                new FaultsRun.Setup(
                                        3, new Load(8, RATE), seed, Fault.parse(KILL_ALL), KILLS, Duration.ZERO, false),
                                System.out)
                        .run(directory, TIME);
        assertEquals(true, isSound, () -> "seed " + seed);
    }
}

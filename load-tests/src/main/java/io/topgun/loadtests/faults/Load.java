package io.topgun.loadtests.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Who writes, how much, how the nodes keep it, how far apart they are, and of which build.
 *
 * @param writers clients that write; as many more hold replicas as there are nodes
 * @param writesPerSecond of all of them together, on average; 0: as fast as answers come
 * @param retention empty: for longer than any run. Else a cell no longer tells all that it came of, so every write is made to
 *     last: {@link Checker} then knows what must show
 * @param isStressed whether nodes take snapshots and write tables far more often than by default, so that faults fall into these
 * @param isQuickToStart whether nodes have the quick compiler and the serial collector, not those that the launcher gives them
 * @param hasLocks whether others take locks all the time, where there are nodes enough
 * @param roundTrip between any two nodes; clients are next to all of them
 * @param upgradeFrom a checkout whose node is built: each node runs that until it is first started again
 * @param fileSystems kinds of {@link Volume} that the nodes get in turn, so that a kill may take what was not synced; empty: none
 */
public record Load(
        int writers,
        int writesPerSecond,
        Optional<Duration> retention,
        boolean isStressed,
        boolean isQuickToStart,
        boolean hasLocks,
        Duration roundTrip,
        Optional<Path> upgradeFrom,
        List<String> fileSystems) {
    /** So that an hour's history fits the memory and a node is not only busy. */
    private static final int PAUSE_MS_MAX = 60;

    public Load {
        if (writers < 1 || writesPerSecond < 0) {
            throw new IllegalArgumentException(writers + " writers, " + writesPerSecond + " writes a second");
        }
        fileSystems = List.copyOf(fileSystems);
    }

    /** Nothing is forgotten, and nobody is far. */
    public Load(int writers, int writesPerSecond) {
        this(writers, writesPerSecond, Optional.empty(), true, true, true, Duration.ZERO, Optional.empty(), List.of());
    }

    /** The same with these kinds of {@link Volume}. */
    Load on(List<String> others) {
        return new Load(
                writers,
                writesPerSecond,
                retention,
                isStressed,
                isQuickToStart,
                hasLocks,
                roundTrip,
                upgradeFrom,
                others);
    }

    /** That of the node of a number from 1 on. */
    Optional<String> fileSystemOf(int number) {
        return fileSystems.isEmpty()
                ? Optional.empty()
                : Optional.of(fileSystems.get((number - 1) % fileSystems.size()));
    }

    /**
     * How long a writer rests before a frame: a time whose mean keeps the rate, if answers come at once. It is exponential, so that writers
     * who begin together, as behind each check, have that rate from the first moment on (a Poisson process).
     */
    int pauseMs(Random random) {
        if (writesPerSecond == 0) {
            return random.nextInt(PAUSE_MS_MAX);
        }
        return (int) (random.nextExponential() * 1_000 * writers * Workload.FRAME_OPS_MEAN / writesPerSecond);
    }

    @Override
    public String toString() {
        return writers + " writers"
                + (writesPerSecond == 0 ? "" : ", " + writesPerSecond + " writes a second")
                + (isStressed ? "" : ", snapshots and tables as by default")
                + (isQuickToStart ? "" : ", compilers and collector as by the launcher")
                + (hasLocks ? "" : ", no locks")
                + (roundTrip.isPositive() ? ", " + roundTrip.toMillis() + " ms from node to node and back" : "")
                + (fileSystems.isEmpty() ? "" : ", power loss on " + String.join(" and ", fileSystems))
                + upgradeFrom
                        .map(checkout -> ", at first of the build in " + checkout)
                        .orElse("")
                + retention
                        .map(time -> ", what was removed forgotten after " + time)
                        .orElse("");
    }
}

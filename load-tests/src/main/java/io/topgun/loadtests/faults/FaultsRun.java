package io.topgun.loadtests.faults;

import io.topgun.loadtests.Machine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The command {@code faults}: trials one after another, each with every fault, until the time is over and the first one whole. */
public final class FaultsRun {
    /** What begins so fails a run, but does not end it: the data is sound, and the other faults are still to be made. */
    static final String LATE = "late: ";

    private static final int FAULTS_SHOWN = 10;

    private final Setup setup;
    private final PrintStream out;
    private final Map<Fault, Line> lines = new EnumMap<>(Fault.class);
    private final Machine atStart = Machine.now();
    private long writes;
    private long acknowledged;
    private long reads;
    private long repairs;
    private long downings;
    private long wrong;
    private long late;
    /** Its first line, for the last one of the run: that may be all that is kept of it. */
    private String firstWrong = "";

    /**
     * What is run.
     *
     * @param kills how often a node is killed in a trial, if that is among the faults; the others come once
     * @param warmUp how long clients write in a trial before its first fault
     * @param hasChurn whether each fault is made while one more node joins, and again while it leaves
     */
    public record Setup(
            int nodes, Load load, long seed, Set<Fault> faults, int kills, Duration warmUp, boolean hasChurn) {
        public Setup {
            faults = Set.copyOf(faults);
        }
    }

    /** What came of the faults of one kind. */
    private record Line(int made, Duration silence, Duration persisted, Duration replicated, Duration equal) {
        Line plus(Trial.Outcome outcome) {
            return new Line(
                    made + 1,
                    longer(silence, outcome.silence()),
                    longer(persisted, outcome.persisted()),
                    longer(replicated, outcome.replicated()),
                    longer(equal, outcome.equal()));
        }

        private static Duration longer(Duration a, Duration b) {
            return a.compareTo(b) > 0 ? a : b;
        }
    }

    public FaultsRun(Setup setup, PrintStream out) {
        this.setup = setup;
        this.out = out;
    }

    /** Runs with data in a directory; true if nothing was found wrong. */
    public boolean run(Path directory, Duration time) throws IOException, InterruptedException {
        out.println("seed " + setup.seed() + ", nodes " + setup.nodes() + ", " + setup.load() + ", " + atStart);
        for (String fileSystem : setup.load().fileSystems()) {
            Optional<String> missing = Volume.missing(fileSystem);
            if (missing.isPresent()) {
                out.println("FAILED: no power loss can be made here: " + missing.get());
                return false;
            }
        }
        Set<Fault> faults = possible();
        if (faults.isEmpty()) {
            out.println("FAILED: none of the faults can be made here");
            return false;
        }
        long end = System.nanoTime() + time.toNanos();
        BooleanSupplier isOver = () -> System.nanoTime() >= end;
        for (long trial = 0; wrong == 0 && (trial == 0 || !isOver.getAsBoolean()); trial++) {
            out.println("trial " + trial);
            try {
                run(
                        directory.resolve("trial" + trial),
                        setup.seed() + trial,
                        faults,
                        trial == 0 ? () -> false : isOver);
            } catch (IllegalStateException | IOException e) {
                out.println();
                judge(List.of("stuck: " + e));
            }
        }
        report();
        return wrong + late == 0;
    }

    private Set<Fault> possible() throws InterruptedException {
        EnumSet<Fault> faults = EnumSet.copyOf(setup.faults());
        for (Fault fault : setup.faults()) {
            Optional<String> missing = fault.missing(setup.nodes(), setup.load());
            if (missing.isPresent()) {
                faults.remove(fault);
                out.println("skipped " + fault + ": " + missing.get());
            }
        }
        return faults;
    }

    private void run(Path directory, long trialSeed, Set<Fault> faults, BooleanSupplier isOver)
            throws IOException, InterruptedException {
        try (Trial trial = new Trial(directory, setup.nodes(), setup.load(), trialSeed)) {
            try {
                run(trial, trialSeed, faults, isOver);
            } finally {
                writes += trial.history().writes();
                acknowledged += trial.history().acknowledgements();
                reads += trial.reads();
                repairs += trial.repairs();
                downings += trial.downings();
            }
        }
    }

    private void run(Trial trial, long trialSeed, Set<Fault> faults, BooleanSupplier isOver)
            throws IOException, InterruptedException {
        trial.start(setup.warmUp());
        List<Schedule.Step> steps = Schedule.shuffled(trialSeed, faults, setup.kills(), setup.nodes());
        for (Schedule.Step step : setup.hasChurn() ? Schedule.churned(steps) : steps) {
            if (wrong > 0 || (isOver.getAsBoolean() && step.churn() != Schedule.Churn.LEAVING)) {
                break;
            }
            out.print("  " + step);
            out.flush();
            Machine before = Machine.now();
            Trial.Outcome outcome = trial.step(step);
            lines.put(step.fault(), line(step.fault()).plus(outcome));
            out.printf(
                    ": silent for %d ms, waited %d and %d ms, equal after %d ms, %,d acknowledged, %s%n",
                    outcome.silence().toMillis(),
                    outcome.persisted().toMillis(),
                    outcome.replicated().toMillis(),
                    outcome.equal().toMillis(),
                    trial.history().acknowledgements(),
                    Machine.now().stolenSince(before));
            outcome.figures().forEach(figure -> out.println("    " + figure));
            judge(outcome.faults());
        }
        if (wrong == 0) {
            judge(trial.finish());
        }
    }

    private Line line(Fault fault) {
        return lines.getOrDefault(fault, new Line(0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO));
    }

    private void judge(List<String> faults) {
        long slow = faults.stream().filter(fault -> fault.startsWith(LATE)).count();
        late += slow;
        if (wrong == 0) {
            firstWrong = faults.stream()
                    .filter(fault -> !fault.startsWith(LATE))
                    .flatMap(String::lines)
                    .findFirst()
                    .orElse("");
        }
        wrong += faults.size() - slow;
        faults.stream().limit(FAULTS_SHOWN).forEach(fault -> out.println("  FOUND " + fault));
    }

    private void report() {
        out.printf(
                "%n%-15s %5s %18s %22s %22s %18s%n",
                "fault", "made", "longest silence", "wait for PERSISTED", "wait for REPLICATED", "equal within, ms");
        lines.forEach((fault, line) -> out.printf(
                "%-15s %5d %18d %22d %22d %18d%n",
                fault,
                line.made(),
                line.silence().toMillis(),
                line.persisted().toMillis(),
                line.replicated().toMillis(),
                line.equal().toMillis()));
        out.printf(
                "history: %,d writes, %,d acknowledgements, %,d repeated reads, %,d repairs by clients, %,d nodes downed%n",
                writes, acknowledged, reads, repairs, downings);
        Set<Fault> missing = EnumSet.copyOf(setup.faults());
        missing.removeAll(lines.keySet());
        if (!missing.isEmpty()) {
            out.println("not made: " + missing);
        }
        out.println(verdict() + ", seed " + setup.seed() + ", " + Machine.now().since(atStart));
    }

    private String verdict() {
        if (wrong > 0) {
            return "FAILED: " + (wrong + late) + " findings, first " + firstWrong;
        }
        return (late > 0 ? "FAILED: " + late + " times late, but" : "passed:") + " 0 lost, 0 invented, 0 taken back";
    }
}

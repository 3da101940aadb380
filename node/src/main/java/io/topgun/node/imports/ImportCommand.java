package io.topgun.node.imports;

import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.ProtocolException;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.zip.ZipException;

/** The command {@code import}: exit code 0 if every row is in the map, 1 if not, 2 if misused. */
public final class ImportCommand {
    private static final int WRITER_LENGTH = 16;
    /** Far more than nodes die in one import. Behind a balancer that ends connections it would never get to its end. */
    private static final int SETBACKS_MAX = 10;

    private final Map<String, String> environment;
    private final Path home;
    private final PrintStream out;
    private final PrintStream err;

    ImportCommand(Map<String, String> environment, Path home, PrintStream out, PrintStream err) {
        this.environment = environment;
        this.home = home;
        this.out = out;
        this.err = err;
    }

    /** Runs the command with the arguments behind its name; returns the exit code. */
    public static int run(String[] args) {
        Path home = Path.of(System.getProperty("user.home", "."));
        return new ImportCommand(System.getenv(), home, System.out, System.err).run(List.of(args));
    }

    int run(List<String> args) {
        if (args.contains("--help")) {
            out.print(ImportOptions.USAGE);
            return 0;
        }
        ImportOptions options;
        try {
            options = ImportOptions.parse(args, environment);
        } catch (IllegalArgumentException e) {
            err.println("topgun import: " + e.getMessage());
            err.print(ImportOptions.USAGE);
            return 2;
        }
        try {
            return report(options, execute(options));
        } catch (EOFException | ZipException e) {
            err.println("topgun import: " + options.file()
                    + " is cut short, has more behind its end, or is not packed by gzip");
        } catch (IOException | ProtocolException e) {
            err.println("topgun import: " + reason(e));
            err.println(advice(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            err.println("topgun import: interrupted");
        }
        return 1;
    }

    private static String reason(Exception e) {
        return e instanceof ProtocolException refused
                ? "the node refuses: " + refused.code() + ": " + refused.getMessage()
                : String.valueOf(e.getMessage());
    }

    private static String advice(Exception e) {
        return e instanceof ProtocolException refused && refused.code() == ErrorCode.UNAUTHENTICATED
                ? "Set TOPGUN_TOKEN to a token that the node takes."
                : "Run the same command again to go on.";
    }

    private Ended execute(ImportOptions options) throws IOException, InterruptedException {
        ResumeFiles files = ResumeFiles.of(environment, home);
        Path stateFile = files.of(options);
        ResumeState.load(stateFile).ifPresent(earlier -> out.println(goingOn(earlier, stateFile)));
        try (Uplink uplink = new Uplink(options.url(), options.token(), newWriter())) {
            Importer.Start start = new Importer.Start(stateFile, uplink.greet(), Uplink.ANSWER);
            int setbacks = 0;
            while (true) {
                String node = start.welcome().nodeId();
                if (ResumeState.load(stateFile)
                        .filter(state -> !state.nodeId().equals(node))
                        .isPresent()) {
                    out.println("Another node answers, or one that has lost its data: all rows are sent again.");
                }
                try (RowFile file = new RowFile(options.file());
                        Progress progress = new Progress(out, isTerminal(), System::nanoTime, file.size())) {
                    if (Files.exists(stateFile) && !files.of(options).equals(stateFile)) {
                        // Rows are stamped by their numbers: one that has moved up would lose to what it is to replace.
                        throw new IOException(options.file() + " has changed since the import began");
                    }
                    switch (new Importer(options, file, uplink, progress, start).run()) {
                        case Importer.Outcome outcome -> {
                            return new Ended(outcome, progress.seconds());
                        }
                        case Importer.Again again -> {
                            if (again.rowsDone() > 0 && ++setbacks == SETBACKS_MAX) {
                                throw new IOException(setBack(again.rowsDone(), uplink.why()));
                            }
                            start = start.after(again);
                        }
                    }
                }
            }
        }
    }

    private static String setBack(long rowsDone, String why) {
        return "It had to begin anew %d times, last behind %d rows (%s). Does a proxy end connections, or limit their messages?"
                .formatted(SETBACKS_MAX, rowsDone, why.strip());
    }

    private static String goingOn(ResumeState earlier, Path stateFile) {
        return "Going on with the import of %s; what was changed or removed since stays so. To begin anew, remove %s"
                .formatted(Instant.ofEpochMilli(earlier.stampOf(0).ms()).truncatedTo(ChronoUnit.SECONDS), stateFile);
    }

    private record Ended(Importer.Outcome outcome, double seconds) {}

    /** The launcher sets NO_COLOR where the output is not a terminal; Java cannot tell. */
    private boolean isTerminal() {
        return !environment.containsKey("NO_COLOR")
                && !environment.getOrDefault("TERM", "dumb").equals("dumb");
    }

    private static String newWriter() {
        RandomGenerator random = new java.security.SecureRandom();
        StringBuilder writer = new StringBuilder();
        for (int i = 0; i < WRITER_LENGTH; i++) {
            writer.append(Character.forDigit(random.nextInt(36), 36));
        }
        return writer.toString();
    }

    /** A node that goes on alone beyond a cut looks like a single one: only who imports knows that there should be others. */
    private static String where(Level level) {
        return switch (level) {
            case REPLICATED -> "on two disks";
            case PERSISTED -> "on one disk";
            case APPLIED -> "not synced";
        };
    }

    private int report(ImportOptions options, Ended ended) {
        Importer.Outcome outcome = ended.outcome();
        long sent = outcome.rows() - Math.min(outcome.rows(), outcome.resumedFrom());
        out.println(String.format(
                Locale.ROOT,
                "%,d rows in %s%s: %.1f s, %,.0f rows/s, %s",
                outcome.imported(),
                options.map(),
                outcome.resumedFrom() == 0 ? "" : " (the first %,d by an earlier run)".formatted(outcome.resumedFrom()),
                ended.seconds(),
                sent / Math.max(0.001, ended.seconds()),
                where(outcome.level())));
        if (outcome.keysUnchecked()) {
            err.println("So many keys that the last ones were not checked for duplicates.");
        }
        if (outcome.rejected().count() == 0) {
            return 0;
        }
        err.println(String.format(
                Locale.ROOT, "%,d rows rejected:", outcome.rejected().count()));
        outcome.rejected().lines().forEach(line -> err.println("  " + line));
        return 1;
    }
}

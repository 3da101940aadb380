package io.topgun.loadtests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What a figure was measured on, for beside it. */
public record Machine(int processors, String java, String kernel, String load, Ticks ticks) {

    /**
     * The time of all processors since the machine began.
     *
     * @param stolen in which they had work and the host of a virtual machine ran something else
     */
    public record Ticks(long all, long stolen) {
        /** Those behind it are of guests, and counted in the first two already. */
        private static final int STEAL_COLUMN = 8;

        /** Of the first line of {@code /proc/stat}, see proc_stat(5). */
        static Ticks of(String line) {
            String[] columns = line.split(" +", -1);
            long all = Arrays.stream(columns, 1, STEAL_COLUMN + 1)
                    .mapToLong(Long::parseLong)
                    .sum();
            return new Ticks(all, Long.parseLong(columns[STEAL_COLUMN]));
        }

        long stolenPercentSince(Ticks before) {
            return Math.round(100.0 * (stolen - before.stolen) / Math.max(1, all - before.all));
        }
    }

    /** The machine as it is now. */
    public static Machine now() {
        try {
            return new Machine(
                    Runtime.getRuntime().availableProcessors(),
                    Runtime.version().toString(),
                    System.getProperty("os.version", ""),
                    Files.readString(Path.of("/proc/loadavg")).strip(),
                    Ticks.of(Files.readAllLines(Path.of("/proc/stat")).getFirst()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In words, with what was stolen meanwhile: that makes all times longer, and no process shows it. */
    public String since(Machine before) {
        return this + ", " + stolenSince(before);
    }

    /** Only the latter. */
    public String stolenSince(Machine before) {
        return ticks.stolenPercentSince(before.ticks) + " % of the processors stolen";
    }

    @Override
    public String toString() {
        return processors + " processors, Java " + java + ", Linux " + kernel + ", load " + load;
    }
}

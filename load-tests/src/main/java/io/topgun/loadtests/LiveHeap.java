package io.topgun.loadtests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What is reachable in the heap of another JVM: all that is left behind a full collection. */
public final class LiveHeap {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    /** Room that the collector has left between objects. */
    private static final Pattern FILLER = Pattern.compile("(\\d+) +\\S*jdk\\.internal\\.vm\\.Filler");

    private LiveHeap() {}

    /** Bytes of all live objects, from a class histogram, which collects first. */
    public static long bytes(long pid) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String histogram = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = TOTAL.matcher(histogram);
        if (process.waitFor() != 0 || !total.find()) {
            throw new IOException("No histogram: " + histogram);
        }
        return Long.parseLong(total.group(1))
                - FILLER.matcher(histogram)
                        .results()
                        .mapToLong(filler -> Long.parseLong(filler.group(1)))
                        .sum();
    }
}

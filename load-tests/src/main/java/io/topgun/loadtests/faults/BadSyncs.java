package io.topgun.loadtests.faults;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A process whose syncs go wrong, by strace, until it is ended. */
final class BadSyncs {
    private static final int DETACHED_WITHIN_SECONDS = 10;
    private static final String ALL = "fsync,fdatasync";

    private final long pid;
    private final Process strace;

    /** Every one fails with EIO. */
    static BadSyncs failing(long pid) throws IOException {
        return new BadSyncs(pid, ALL, "error=EIO");
    }

    /** Every one takes so long, as where the disk is on a network. */
    static BadSyncs waiting(long pid, int ms) throws IOException {
        return new BadSyncs(pid, ALL, "delay_enter=" + ms + "ms");
    }

    /** Only those of directories do; RocksDB syncs its files by the other call. */
    static BadSyncs waitingForDirectories(long pid, int ms) throws IOException {
        return new BadSyncs(pid, "fsync", "delay_enter=" + ms + "ms");
    }

    private BadSyncs(long pid, String calls, String how) throws IOException {
        this.pid = pid;
        strace = Tool.start(
                "strace",
                "-qq",
                "-f",
                "-e",
                "trace=" + calls,
                "-e",
                "inject=" + calls + ":" + how,
                "-p",
                Long.toString(pid));
    }

    static Optional<String> missing() throws InterruptedException {
        try {
            Process trial = Tool.start("sleep", "0.3");
            if (Tool.succeeds("strace", "-qq", "-p", Long.toString(trial.pid()))) {
                return Optional.empty();
            }
            return Optional.of("strace is not installed, or may not attach to another process");
        } catch (IOException e) {
            return Optional.of("no process to try strace on: " + e);
        }
    }

    void end() throws InterruptedException {
        if (!strace.isAlive() && ProcessHandle.of(pid).isPresent()) {
            throw new IllegalStateException("strace has ended before its time, with " + strace.exitValue());
        }
        strace.destroy();
        if (!strace.waitFor(DETACHED_WITHIN_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("strace does not let go");
        }
    }
}

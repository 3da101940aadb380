package io.topgun.node;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A wall clock that is set under a process by libfaketime; without that the test is skipped. It is right at first. */
public final class FakedClock {
    private final Path offset;
    private final Path library;

    /** One that keeps its offset in a directory. */
    public FakedClock(Path dir) throws IOException {
        Optional<Path> found = library();
        assumeTrue(found.isPresent(), "libfaketime is not installed (Debian package faketime)");
        library = found.orElseThrow();
        offset = dir.resolve("offset");
        set(0);
    }

    private static Optional<Path> library() throws IOException {
        try (Stream<Path> found = Files.find(
                Path.of("/usr/lib"), 3, (path, attributes) -> path.endsWith("faketime/libfaketimeMT.so.1"))) {
            return found.findFirst();
        }
    }

    /** What a process needs in its environment to go by it. */
    public Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "FAKETIME_TIMESTAMP_FILE", offset.toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }

    /** Sets it so far ahead; in one step, as readers meet it at any time. */
    public void set(int seconds) throws IOException {
        Path next = Files.writeString(offset.resolveSibling("next"), (seconds < 0 ? "" : "+") + seconds);
        Files.move(next, offset, StandardCopyOption.ATOMIC_MOVE);
    }
}

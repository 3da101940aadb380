package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptMemoryTest {
    private static final long HEAP = 1L << 30;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private static LongSummaryStatistics live(long... bytes) {
        return LongStream.of(bytes).summaryStatistics();
    }

    private KeptMemory start(long usableBytes) {
        return new KeptMemory(dir.resolve("memory"), usableBytes);
    }

    @Test
    void shouldTellOfTheLastRunUntilTheNodeHasItsShare() {
        start(HEAP).keep(live(10_000, 30_000));

        KeptMemory memory = start(HEAP);

        assertEquals(new Memory(HEAP, 20_000, 2), memory.of(live(), false));
        assertEquals(new Memory(HEAP, 20_000, 2), memory.of(live(10_000), false));
        assertEquals(new Memory(HEAP, 10_000, 0), memory.of(live(10_000), true));
    }

    @Test
    void shouldNotClaimAsManyReplicasWhenTheHeapIsSmallerNow() {
        start(HEAP).keep(live(10_000, 30_000));
        assertEquals(new Memory(HEAP / 2, 20_000, 0), start(HEAP / 2).of(live(), false));
    }

    @Test
    void shouldDoWithoutAFileThatCannotBeRead() throws IOException {
        Files.writeString(dir.resolve("memory"), "1\nx\n3\n");
        assertEquals(new Memory(HEAP, 0, 0), start(HEAP).of(live(), false));
    }
}

package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FootprintTest {
    /** Those of docs/performance.md. */
    @ParameterizedTest
    @CsvSource({"616, 2, 312", "616, 8, 344", "616, 16, 485", "616, 64, 624", "8192, 2, 461"})
    void shouldReckonWithWhatWasMeasuredAndLittleMore(long heapMiB, int processors, long peakMiB) {
        long besideMiB = new Footprint(heapMiB, processors, 0).besideMiB();
        assertTrue(besideMiB >= peakMiB && besideMiB <= peakMiB * 1.2, besideMiB + " MiB");
    }

    /** The sizes that the documentation and the manifest name, and that in which a node was killed. */
    @ParameterizedTest
    @CsvSource({
        "160, 4, 512, false",
        "616, 8, 1024, false",
        "1230, 192, 2048, false",
        "2458, 192, 4096, false",
        "616, 64, 1024, true"
    })
    void shouldWarnWhereTheNodeDoesNotFit(long heapMiB, int processors, long memoryMiB, boolean isWarned) {
        assertEquals(
                isWarned,
                new Footprint(heapMiB, processors, memoryMiB).warning().isPresent());
    }
}

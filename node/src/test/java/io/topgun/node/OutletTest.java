package io.topgun.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutletTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    @Test
    void shouldHaveWrittenByTheTimeThatItReturnsWhenItIsRead() {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        Outlet outlet = new Outlet(new PrintStream(read), LONG);
        for (int written = 1; written <= 100; written++) {
            Thread.currentThread().interrupt(); // even then
            outlet.write('x');
            assertTrue(Thread.interrupted());
            assertEquals(written, read.size());
        }
    }

    @Test
    void shouldWaitOnceAndTellWhatItLeftOutWhenNobodyReads() throws IOException {
        Pipe pipe = Pipe.open();
        try (PrintStream target = new PrintStream(Channels.newOutputStream(pipe.sink()));
                BufferedReader reader = new BufferedReader(Channels.newReader(pipe.source(), UTF_8))) {
            Outlet outlet = new Outlet(target, Duration.ofMillis(100));
            int kept = 1_000;
            String moreThanAPipeHolds = "x".repeat(Outlet.WAITING_BYTES_MAX - 2 * kept - 1);
            assertTimeoutPreemptively(LONG, () -> {
                writeLine(outlet, moreThanAPipeHolds);
                for (int i = 0; i < kept + 7; i++) {
                    writeLine(outlet, "" + i % 10);
                }
                assertEquals(moreThanAPipeHolds, reader.readLine());
                for (int i = 0; i < kept; i++) {
                    assertEquals("" + i % 10, reader.readLine());
                }
                writeLine(outlet, "again");
                assertEquals("14 bytes are left out here: they were not read in time", reader.readLine());
                assertEquals("again", reader.readLine());
            });
        }
    }

    private static void writeLine(Outlet outlet, String line) throws IOException {
        outlet.write((line + "\n").getBytes(UTF_8));
    }
}

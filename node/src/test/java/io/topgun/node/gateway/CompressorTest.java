package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Test;

class CompressorTest {
    private final List<Payload> done = new ArrayList<>();
    private int savedBytes;
    private final Compressor compressor = new Compressor(Runnable::run, bytes -> savedBytes += bytes);

    private static byte[] text(String word) {
        return word.repeat(2_000).getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void shouldMakeOneZlibStreamOfAllPieces() throws IOException {
        Payload frame = new Payload(List.of(text("one"), text("two")), 12_000, 0);

        assertTrue(compressor.offer(frame, done::add));

        byte[] stream = Changes.bytes(done.getFirst());
        assertEquals(0x78, stream[0], "by which clients know it");
        assertArrayEquals(
                Changes.bytes(frame), new InflaterInputStream(new ByteArrayInputStream(stream)).readAllBytes());
        assertEquals(frame.bytes() - stream.length, savedBytes);
    }

    @Test
    void shouldGiveAFrameBackWhenLittleIsSaved() {
        byte[] noise = new byte[20_000];
        new Random(1).nextBytes(noise);
        Payload frame = new Payload(List.of(noise, text("a")), 22_000, 0);

        assertTrue(compressor.offer(frame, done::add));

        assertSame(frame, done.getFirst());
    }

    @Test
    void shouldNotTakeASmallFrame() {
        assertFalse(compressor.offer(Payload.of(new byte[Compressor.FRAME_BYTES_MIN - 1]), done::add));
    }

    @Test
    void shouldTakeNoMoreWhileItsThreadsAreBusy() {
        Compressor real = Compressor.create(bytes -> {});
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        try {
            assertFalse(
                    IntStream.range(0, 1_000).allMatch(i -> real.offer(Payload.of(text("one")), frame -> end.join())));
        } finally {
            end.complete(true);
        }
    }
}

package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The frames of RFC 6455, section 5, over a real socket. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // no interrupt ends a read
class WebSocketTest {
    private static final HexFormat HEX = HexFormat.ofDelimiter(" ");

    private final List<String> pings = new ArrayList<>();
    private final AtomicInteger pieces = new AtomicInteger();
    private FramePeer peer;
    private WebSocket socket;

    @BeforeEach
    void open() throws IOException {
        peer = new FramePeer();
        socket = WebSocket.open(URI.create("ws://127.0.0.1:" + peer.port()), "topgun.1", Duration.ofSeconds(30));
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        peer.close();
    }

    private byte[] read() throws IOException {
        return socket.read(pieces::incrementAndGet, ping -> pings.add(HEX.formatHex(ping)));
    }

    /** At the bounds of the three forms of a length. */
    @ParameterizedTest
    @ValueSource(ints = {0, 125, 126, 65_535, 65_536})
    void shouldCarryAMessageBothWays(int length) throws IOException {
        byte[] message = new byte[length];
        new Random(length).nextBytes(message);
        CompletableFuture<Void> echo =
                CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> peer.send(0x82, peer.nextFrame(0x82))));

        socket.write(WebSocket.frame(WebSocket.BINARY, Arrays.copyOf(message, length + 3), length));

        assertArrayEquals(message, read());
        echo.join();
    }

    @Test
    void shouldMaskEachFrameAnew() {
        byte[] zeros = new byte[4];
        byte[] frame = WebSocket.frame(WebSocket.BINARY, zeros, 4);
        assertEquals("82 84", HEX.formatHex(frame, 0, 2));
        assertFalse(Arrays.equals(frame, WebSocket.frame(WebSocket.BINARY, zeros, 4)));
    }

    @Test
    void shouldPutFragmentsTogetherAroundControlFrames() throws IOException {
        peer.sendRaw(HEX.parseHex("02 02 01 02 89 01 07 00 00 8a 00 00 01 03 80 00 82 01 04"));
        assertEquals("01 02 03", HEX.formatHex(read()));
        assertEquals("04", HEX.formatHex(read()));
        assertEquals(List.of("07"), pings);
    }

    /** A client takes that for a sign of life. */
    @Test
    void shouldTellOfAPieceBeforeTheRestComes() throws IOException {
        peer.sendRaw(HEX.parseHex("82 03 01"));
        peer.drop();
        assertThrows(EOFException.class, this::read);
        assertTrue(pieces.get() > 0);
    }

    @ParameterizedTest
    @CsvSource({
        "a close, 88 04 11 31 6e 6f, 4401",
        "a close without a code, 88 00, 1005",
        "a close with half a code, 88 01 11, 1002",
        "a close with a code that is never sent, 88 02 03 ee, 1002",
        "text, 81 01 61, 1003",
        "a mask, 82 81 00 00 00 00 01, 1002",
        "a reserved bit, c2 01 01, 1002",
        "a reserved opcode, 83 00, 1002",
        "a reserved opcode for control, 8b 00, 1002",
        "a continuation of nothing, 80 01 01, 1002",
        "a message within a message, 02 01 01 82 01 01, 1002",
        "a ping in fragments, 09 00, 1002",
        "a long ping, 89 7e 00 7e, 1002",
        "a negative length, 82 7f 80 00 00 00 00 00 00 00, 1002",
        "a length beyond 32 bits, 82 7f 00 00 00 01 00 00 00 01, 1009",
        "fragments that are too large together, 02 01 01 80 7f 00 00 00 00 01 00 00 00, 1009"
    })
    void shouldCloseWithItsCode(String what, String bytes, int code) throws IOException {
        peer.sendRaw(HEX.parseHex(bytes));
        assertEquals(code, assertThrows(WebSocket.Closing.class, this::read).code, what);
    }
}

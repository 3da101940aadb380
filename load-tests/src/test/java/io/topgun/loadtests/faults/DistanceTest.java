package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DistanceTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);

    private static Distance before(ServerSocket server) throws IOException {
        return new Distance(
                new InetSocketAddress(HOST, 0), new InetSocketAddress(HOST, server.getLocalPort()), ROUND_TRIP);
    }

    @Test
    void anAnswerTakesARoundTripAndTheFirstOneTwo() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, HOST);
                Distance distance = before(server)) {
            long startNanos = System.nanoTime();
            try (Socket caller = new Socket(HOST, distance.port());
                    Socket called = server.accept()) {
                for (int trips = 2; trips <= 4; trips++) {
                    caller.getOutputStream().write(trips);
                    called.getOutputStream().write(called.getInputStream().read());
                    assertEquals(trips, caller.getInputStream().read());
                    assertTrue(System.nanoTime() - startNanos >= trips * ROUND_TRIP.toNanos());
                }
            }
        }
    }

    @Test
    void allThatWasSentComesBeforeTheEndThoughItIsMoreThanAWindow() throws IOException {
        byte[] sent = new byte[10 << 20];
        new Random(1).nextBytes(sent);
        try (ServerSocket server = new ServerSocket(0, 1, HOST);
                Distance distance = before(server)) {
            Thread.startVirtualThread(() -> {
                try (Socket caller = new Socket(HOST, distance.port())) {
                    caller.getOutputStream().write(sent);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            try (Socket called = server.accept()) {
                assertArrayEquals(sent, called.getInputStream().readAllBytes());
            }
        }
    }
}

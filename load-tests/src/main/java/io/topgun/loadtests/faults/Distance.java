package io.topgun.loadtests.faults;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/**
 * A relay in front of a port that makes it seem far away, as not every kernel can delay packets: bytes take half a round trip each way,
 * and the first of a connection a whole one more, for the handshake of TCP. It has no slow start, and where nobody listens behind it a
 * connection is closed, not refused.
 */
final class Distance implements AutoCloseable {
    /** On their way in one direction, as much as Linux lets a connection have by default. */
    private static final int WINDOW_BYTES = 4 << 20;

    private static final int READ_BYTES = 64 << 10;

    private final ServerSocket front = new ServerSocket();
    private final InetSocketAddress behind;
    private final Duration roundTrip;

    /** Without bytes it is the last. */
    @SuppressWarnings("ArrayRecordComponent") // never changed and never compared
    private record Piece(long dueNanos, byte[] bytes) {}

    Distance(InetSocketAddress at, InetSocketAddress behind, Duration roundTrip) throws IOException {
        this.behind = behind;
        this.roundTrip = roundTrip;
        front.bind(at);
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return front.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = front.accept();
                Thread.startVirtualThread(() -> relay(caller));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void relay(Socket caller) {
        try (caller;
                Socket called = new Socket()) {
            Thread.sleep(roundTrip);
            called.connect(behind);
            Thread back = Thread.startVirtualThread(() -> carry(called, caller));
            carry(caller, called);
            back.join();
        } catch (IOException | InterruptedException e) {
            // the caller sees its connection end
        }
    }

    /** Until either has ended; then the other is closed, which ends the way back too. */
    private void carry(Socket from, Socket to) {
        BlockingQueue<Piece> onTheWay = new LinkedBlockingQueue<>();
        Semaphore window = new Semaphore(WINDOW_BYTES);
        Thread reader = Thread.startVirtualThread(() -> read(from, window, onTheWay));
        try (to) {
            to.setTcpNoDelay(true);
            Piece piece;
            do {
                piece = onTheWay.take();
                Thread.sleep(Duration.ofNanos(piece.dueNanos() - System.nanoTime()));
                to.getOutputStream().write(piece.bytes());
                window.release(piece.bytes().length);
            } while (piece.bytes().length > 0);
        } catch (IOException | InterruptedException e) {
            reader.interrupt();
        }
    }

    private void read(Socket from, Semaphore window, BlockingQueue<Piece> onTheWay) {
        byte[] buffer = new byte[READ_BYTES];
        try {
            for (int size; (size = from.getInputStream().read(buffer)) > 0; ) {
                window.acquire(size);
                onTheWay.add(sent(Arrays.copyOf(buffer, size)));
            }
        } catch (IOException | InterruptedException e) {
            // an end like any other
        }
        onTheWay.add(sent(new byte[0]));
    }

    private Piece sent(byte[] bytes) {
        return new Piece(System.nanoTime() + roundTrip.toNanos() / 2, bytes);
    }

    @Override
    public void close() throws IOException {
        front.close();
    }
}

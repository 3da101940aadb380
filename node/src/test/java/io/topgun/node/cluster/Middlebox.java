package io.topgun.node.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Stands in front of a node's port of remoting, and may forget connections or slow them down. These carry bytes one way only. */
final class Middlebox implements AutoCloseable {
    private static final int HEADER_BYTES = 5;

    /** In the order of the numbers with which Artery's header ends. */
    enum Stream {
        CONTROL,
        ORDINARY,
        LARGE
    }

    private record Connection(Stream stream, Socket from) {}

    private final ServerSocket front;
    private final InetAddress behind;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final Set<Connection> forgotten = ConcurrentHashMap.newKeySet();
    private final Set<Stream> blocked = ConcurrentHashMap.newKeySet();
    private volatile long nanosPerByte;

    /** At a free port of one address; the node listens at the same port of another. */
    Middlebox(String host, String behind) throws IOException {
        this.front = new ServerSocket(0, 0, InetAddress.getByName(host));
        this.behind = InetAddress.getByName(behind);
        Thread.ofPlatform().daemon().start(this::serveNext);
    }

    int port() {
        return front.getLocalPort();
    }

    /** The connections that there are take nothing more, and their opener is not told. */
    void forget(Stream stream) {
        forgotten.addAll(of(stream));
    }

    /** Each new one, too. */
    void forgetFromNowOn(Stream stream) {
        blocked.add(stream);
        forget(stream);
    }

    /** New connections carry again. */
    void heal() {
        blocked.clear();
    }

    /** For each connection. */
    void narrow(int bytesPerSecond) {
        nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
    }

    /** How many connections have been opened. */
    int opened(Stream stream) {
        return of(stream).size();
    }

    private List<Connection> of(Stream stream) {
        return connections.stream().filter(one -> one.stream() == stream).toList();
    }

    private void serveNext() {
        try {
            Socket from = front.accept();
            Thread.ofPlatform().daemon().start(this::serveNext);
            byte[] header = from.getInputStream().readNBytes(HEADER_BYTES);
            if (header.length == HEADER_BYTES) {
                relay(new Connection(Stream.values()[header[HEADER_BYTES - 1] - 1], from), header);
            }
        } catch (IOException e) {
            // one of the three has closed
        }
    }

    private void relay(Connection connection, byte[] header) throws IOException {
        if (blocked.contains(connection.stream())) {
            forgotten.add(connection);
        }
        connections.add(connection);
        try (Socket to = new Socket(behind, port())) {
            to.getOutputStream().write(header);
            InputStream in = connection.from().getInputStream();
            byte[] bytes = new byte[8 << 10];
            for (int count = in.read(bytes); count > 0 && !forgotten.contains(connection); count = in.read(bytes)) {
                to.getOutputStream().write(bytes, 0, count);
                LockSupport.parkNanos(count * nanosPerByte);
            }
        } finally {
            if (!forgotten.contains(connection)) {
                connection.from().close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        front.close();
        for (Connection connection : connections) {
            connection.from().close();
        }
    }
}

package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Server side of one WebSocket (RFC 6455), frame by frame, so that a test decides how each is cut. */
public final class FramePeer implements AutoCloseable {
    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private final ServerSocket server;
    private final CompletableFuture<Socket> accepted = new CompletableFuture<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    public FramePeer() throws IOException {
        this(0);
    }

    public FramePeer(int port) throws IOException {
        this(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
    }

    /** It is its own proxy, too. */
    FramePeer(ServerSocket server) {
        this.server = server;
        // Of a virtual thread that accepts, the server would go on listening until that runs again.
        Thread.ofPlatform().daemon().start(() -> {
            try {
                Socket socket = server.accept();
                handshake(socket);
                accepted.complete(socket);
            } catch (IOException | NoSuchAlgorithmException e) {
                accepted.completeExceptionally(e);
            }
        });
    }

    public int port() {
        return server.getLocalPort();
    }

    /** The first line of each. */
    List<String> requests() {
        return requests;
    }

    private void handshake(Socket socket) throws IOException, NoSuchAlgorithmException {
        requests.add(line(socket));
        String key = "";
        for (String line = line(socket); !line.isEmpty(); line = line(socket)) {
            if (line.toLowerCase(Locale.ROOT).startsWith("sec-websocket-key:")) {
                key = line.substring(line.indexOf(':') + 1).trim();
            }
        }
        if (requests.getLast().startsWith("CONNECT")) {
            socket.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            handshake(socket);
            return;
        }
        byte[] hash = MessageDigest.getInstance("SHA-1").digest((key + GUID).getBytes(StandardCharsets.US_ASCII));
        String answer = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Protocol: topgun.1\r\nSec-WebSocket-Accept: "
                + Base64.getEncoder().encodeToString(hash) + "\r\n\r\n";
        socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
    }

    private static String line(Socket socket) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int c = socket.getInputStream().read();
                c != '\n' && c >= 0;
                c = socket.getInputStream().read()) {
            line.write(c);
        }
        return line.toString(StandardCharsets.US_ASCII).trim();
    }

    public void send(int head, byte[] payload) throws IOException {
        send(head, payload, 0, payload.length);
    }

    /** Sends a range as one frame; the head is the fin bit and the opcode. */
    void send(int head, byte[] payload, int from, int to) throws IOException {
        int length = to - from;
        OutputStream out = accepted.join().getOutputStream();
        out.write(head);
        if (length < 126) {
            out.write(length);
        } else if (length < 65_536) {
            out.write(new byte[] {126, (byte) (length >>> 8), (byte) length});
        } else {
            out.write(127);
            for (int shift = 56; shift >= 0; shift -= 8) {
                out.write((int) ((long) length >>> shift));
            }
        }
        out.write(payload, from, length);
        out.flush();
    }

    /** Sends bytes as they are. */
    void sendRaw(byte[] bytes) throws IOException {
        accepted.join().getOutputStream().write(bytes);
    }

    /** Payload of the next frame of the client. */
    public byte[] nextFrame() throws IOException {
        accepted.join().getInputStream().skipNBytes(1);
        return payload();
    }

    /** Payload of the next frame, which must have this head. */
    byte[] nextFrame(int head) throws IOException {
        assertEquals(head, accepted.join().getInputStream().read());
        return payload();
    }

    /** Whether the client has closed the socket, with nothing in front of that. */
    boolean isAtEnd() throws IOException {
        return accepted.join().getInputStream().read() < 0;
    }

    private byte[] payload() throws IOException {
        DataInputStream in = new DataInputStream(accepted.join().getInputStream());
        int length = in.readByte() & 0x7f;
        if (length == 126) {
            length = in.readUnsignedShort();
        } else if (length == 127) {
            length = Math.toIntExact(in.readLong());
        }
        byte[] mask = in.readNBytes(4);
        byte[] payload = in.readNBytes(length);
        for (int i = 0; i < payload.length; i++) {
            payload[i] ^= mask[i & 3];
        }
        return Arrays.copyOf(payload, length);
    }

    /** Ends the connection without a close frame. */
    void drop() throws IOException {
        accepted.join().close();
    }

    @Override
    public void close() throws IOException {
        server.close();
        if (accepted.isDone() && !accepted.isCompletedExceptionally()) {
            accepted.join().close();
        }
    }
}

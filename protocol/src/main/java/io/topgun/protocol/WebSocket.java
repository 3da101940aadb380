package io.topgun.protocol;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * A client's end of a WebSocket (RFC 6455) for binary messages, without extensions. Calls block: one thread may read, one write, and any
 * close. Why it is not the JDK's: docs/adr/0032.
 */
final class WebSocket implements AutoCloseable {
    static final int BINARY = 0x2;
    static final int CLOSE = 0x8;
    static final int PONG = 0xA;
    /** The code of a close that has none. It is never sent. */
    static final int NO_STATUS = 1005;

    private static final int CONTINUATION = 0x0;
    private static final int TEXT = 0x1;
    private static final int PING = 0x9;
    private static final int FIN = 0x80;
    private static final int RESERVED = 0x70;
    private static final int OPCODE = 0x0F;
    private static final int MASKED = 0x80;
    private static final int SHORT_LENGTH = 126;
    private static final int LONG_LENGTH = 127;
    private static final int CONTROL_BYTES_MAX = 125;
    private static final int MESSAGE_BYTES_MAX = 16 << 20;
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int PROTOCOL_ERROR = 1002;
    private static final int UNSUPPORTED_DATA = 1003;
    private static final int TOO_BIG = 1009;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Beneath TLS, if there is any: to close that would wait for a write that the other end does not take. */
    private final Socket tcp;

    private final DataInputStream in;
    private final OutputStream out;

    /** The other end has closed, or broken a rule; the code is to be sent back. */
    static final class Closing extends IOException {
        private static final long serialVersionUID = 1;

        final int code;

        Closing(int code, String reason) {
            super(reason);
            this.code = code;
        }
    }

    private WebSocket(Socket tcp, Socket stream) throws IOException {
        this.tcp = tcp;
        this.in = new DataInputStream(new BufferedInputStream(stream.getInputStream(), BUFFER_BYTES));
        this.out = stream.getOutputStream();
    }

    /** Connects to a {@code ws:} or {@code wss:} address; gives up when the other end takes so long for any one step. */
    static WebSocket open(URI uri, String subprotocol, Duration within) throws IOException {
        Handshake handshake = new Handshake(uri, RANDOM);
        Socket tcp = handshake.newSocket();
        try {
            WebSocket socket = new WebSocket(tcp, handshake.connect(tcp, Math.toIntExact(within.toMillis())));
            handshake.upgrade(socket.in, socket.out, subprotocol);
            tcp.setSoTimeout(0);
            return socket;
        } catch (IOException | RuntimeException | Error e) {
            tcp.close();
            throw e;
        }
    }

    /**
     * The next message, of 16 MiB at most.
     *
     * @param onPiece told of bytes that have come, and are not its last
     * @param onPing told what a pong is to carry
     * @throws Closing for a close frame, or one that breaks the rules
     */
    byte[] read(Runnable onPiece, Consumer<byte[]> onPing) throws IOException {
        byte[] message = {};
        int size = 0;
        int expected = BINARY;
        while (true) {
            int head = in.readUnsignedByte();
            long length = readLength();
            if ((head & OPCODE) >= CLOSE) {
                readControl(head, length, onPing);
                continue;
            }
            checkData(head, expected, length, MESSAGE_BYTES_MAX - size);
            int end = size + (int) length;
            if (end > message.length) {
                message = Arrays.copyOf(message, Math.max(end, 2 * size));
            }
            readPayload(message, size, end, onPiece);
            if ((head & FIN) != 0) {
                return end == message.length ? message : Arrays.copyOf(message, end);
            }
            onPiece.run();
            size = end;
            expected = CONTINUATION;
        }
    }

    private long readLength() throws IOException {
        int first = in.readUnsignedByte();
        long length = first == LONG_LENGTH ? in.readLong() : first == SHORT_LENGTH ? in.readUnsignedShort() : first;
        if ((first & MASKED) != 0 || length < 0) {
            throw new Closing(PROTOCOL_ERROR, "Masked frame, or bad length");
        }
        return length;
    }

    private static void checkData(int head, int expected, long length, int room) throws Closing {
        if ((head & (RESERVED | OPCODE)) == TEXT) {
            throw new Closing(UNSUPPORTED_DATA, "Text frame");
        }
        if ((head & (RESERVED | OPCODE)) != expected) {
            throw new Closing(PROTOCOL_ERROR, "Unexpected frame");
        }
        if (length > room) {
            throw new Closing(TOO_BIG, "Frame too large");
        }
    }

    private void readPayload(byte[] into, int from, int to, Runnable onPiece) throws IOException {
        for (int at = from; at < to; ) {
            int count = in.read(into, at, to - at);
            if (count < 0) {
                throw new EOFException();
            }
            at += count;
            if (at < to) {
                onPiece.run();
            }
        }
    }

    private void readControl(int head, long length, Consumer<byte[]> onPing) throws IOException {
        if (length > CONTROL_BYTES_MAX) {
            throw new Closing(PROTOCOL_ERROR, "Control frame too large");
        }
        byte[] payload = new byte[(int) length];
        in.readFully(payload);
        switch (head ^ FIN) {
            case PING -> onPing.accept(payload);
            case PONG -> {}
            case CLOSE -> throw closing(payload);
            default -> throw new Closing(PROTOCOL_ERROR, "Unexpected frame");
        }
    }

    private static Closing closing(byte[] payload) {
        if (payload.length < Short.BYTES) {
            return new Closing(payload.length == 0 ? NO_STATUS : PROTOCOL_ERROR, "");
        }
        String reason = new String(payload, Short.BYTES, payload.length - Short.BYTES, StandardCharsets.UTF_8);
        int code = Short.toUnsignedInt(ByteBuffer.wrap(payload).getShort());
        return new Closing(mayBeSent(code) ? code : PROTOCOL_ERROR, reason);
    }

    /** By section 7.4, and what the IANA has added. */
    private static boolean mayBeSent(int code) {
        return (code >= 1000 && code <= 1003) || (code >= 1007 && code <= 1014) || (code >= 3000 && code <= 4999);
    }

    /** A whole frame of the first so many bytes, masked, for {@link #write}. */
    static byte[] frame(int opcode, byte[] payload, int length) {
        int lengthBytes = length < SHORT_LENGTH ? 0 : length <= 0xFFFF ? Short.BYTES : Long.BYTES;
        byte[] mask = new byte[Integer.BYTES];
        RANDOM.nextBytes(mask);
        byte[] frame = new byte[2 + lengthBytes + mask.length + length];
        ByteBuffer head = ByteBuffer.wrap(frame).put((byte) (FIN | opcode));
        switch (lengthBytes) {
            case 0 -> head.put((byte) (MASKED | length));
            case Short.BYTES -> head.put((byte) (MASKED | SHORT_LENGTH)).putShort((short) length);
            default -> head.put((byte) (MASKED | LONG_LENGTH)).putLong(length);
        }
        int start = head.put(mask).position();
        for (int i = 0; i < length; i++) {
            frame[start + i] = (byte) (payload[i] ^ mask[i & 3]);
        }
        return frame;
    }

    static byte[] closeFrame(int code) {
        byte[] payload = ByteBuffer.allocate(Short.BYTES).putShort((short) code).array();
        return frame(CLOSE, payload, code == NO_STATUS ? 0 : payload.length);
    }

    /** Returns when the frame is with the operating system. */
    void write(byte[] frame) throws IOException {
        out.write(frame);
    }

    /** At once, and without a frame. Who reads or writes gets an exception. */
    @Override
    public void close() {
        try {
            tcp.close();
        } catch (IOException e) {
            // It is closed all the same.
        }
    }
}

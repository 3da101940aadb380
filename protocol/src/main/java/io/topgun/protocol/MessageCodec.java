package io.topgun.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Turns messages into the bytes of a frame and back. */
public final class MessageCodec {
    /** Version of the protocol; no other is spoken. */
    public static final int VERSION = 3;

    static final int HELLO = 1;
    static final int OPS = 2;
    static final int SUBSCRIBE = 3;
    static final int UNSUBSCRIBE = 4;
    static final int FETCH = 5;
    static final int PING = 6;
    static final int PONG = 7;
    static final int PICK = 8;
    static final int WELCOME = 16;
    static final int STORE = 17;
    static final int ACK = 18;
    static final int SNAPSHOT = 19;
    static final int SYNCED = 20;
    static final int DELTA = 21;
    static final int DIGEST = 22;
    static final int BUCKETS = 23;
    static final int ERROR = 24;
    static final int FRONTIER = 25;
    static final int KEYS = 26;
    static final int CELLS = 27;
    static final int NODES = 28;
    static final int LAG = 29;

    /** Messages of one frame: so many small ones must not cost much more than the frame itself. */
    private static final int MESSAGES_MAX = 65_536;

    private MessageCodec() {}

    /** Least number of elements behind the type; -1 for an unknown type. */
    static int elementsMin(long type) {
        return switch ((int) Math.max(-1, Math.min(type, 32))) {
            case UNSUBSCRIBE, PING, SYNCED, NODES, LAG -> 1;
            case PONG -> 2;
            case OPS, SUBSCRIBE, STORE, ERROR -> 3;
            case ACK, DELTA, FRONTIER -> 4;
            case FETCH -> 5;
            case HELLO, SNAPSHOT, BUCKETS, PICK, KEYS -> 6;
            case WELCOME, DIGEST, CELLS -> 7;
            default -> -1;
        };
    }

    public static byte[] encode(Message message) {
        CborWriter out = new CborWriter();
        encode(message, out);
        return out.toByteArray();
    }

    /** Appends a message to a frame. */
    public static void encode(Message message, CborWriter out) {
        new MessageWriter(out).write(message);
    }

    /** A {@link Message.Delta} whose block is encoded already, as the journal has it. */
    public static byte[] delta(int partition, int ref, long seq, byte[] block) {
        CborWriter out = new CborWriter(block.length + 24);
        out.array(5).integer(DELTA).integer(partition).integer(ref).integer(seq);
        return out.raw(block, 0, block.length).toByteArray();
    }

    /**
     * Reads all messages of a frame.
     *
     * @throws ProtocolException {@code MALFORMED} if the frame is not one
     */
    public static List<Message> decode(byte[] frame, Limits limits) {
        return decode(new MessageReader(new CborReader(frame), limits, false), limits);
    }

    /**
     * Reads all messages of a client's frame. Those of a server are not looked into, as the cells that they carry have no limits.
     *
     * @throws ProtocolException {@code MALFORMED} if the frame is not one, {@code UNEXPECTED} if it has a message of a server
     */
    public static List<Message> decodeOfClient(byte[] frame, Limits limits) {
        return decode(new MessageReader(new CborReader(frame), limits, true), limits);
    }

    private static List<Message> decode(MessageReader reader, Limits limits) {
        List<Message> messages = new ArrayList<>(1);
        int ops = 0;
        do {
            if (messages.size() == MESSAGES_MAX) {
                throw ProtocolException.malformed("More than " + MESSAGES_MAX + " messages in a frame");
            }
            Message message = reader.read();
            if (message instanceof Message.Ops some) {
                ops += some.ops().size() + some.rejections().size();
                if (ops > limits.opsPerFrameMax()) {
                    message = new Message.Refused(ErrorCode.TOO_MANY, ops + " operations", OptionalLong.empty());
                }
            }
            messages.add(message);
        } while (reader.hasNext());
        return messages;
    }
}

package io.topgun.node.gateway;

import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.ArrayDeque;

/** All that an {@link Outbox} has but live changes, in its order. */
final class WaitingMessages {
    /** Of its own that may wait before those who add in bulk hold back; each is a chunk of at most {@code chunkBytes}. */
    private static final int OWN_MAX = 16;

    static final int GATHERED_SNAPSHOTS_MAX = 12;
    private static final int GATHERED_ENTRIES_MAX = 256;

    private ArrayDeque<Waiting> messages = new ArrayDeque<>();
    private int refusals;
    private int snapshots;
    private int snapshotEntries;
    private int shared;
    private long sharedBytes;

    private record Waiting(Message message, int sharedBytes) {}

    /** With how much of it is kept for others anyway. */
    void add(Message message, int sharedBytes) {
        Waiting waiting = new Waiting(message, sharedBytes);
        messages.add(waiting);
        count(waiting, 1);
    }

    private void count(Waiting waiting, int sign) {
        if (waiting.message() instanceof Message.Snapshot snapshot) {
            snapshots += sign;
            snapshotEntries += sign * snapshot.entries().size();
        } else if (waiting.message() instanceof Message.Ack ack) {
            refusals += sign * ack.rejections().size();
        }
        shared += waiting.sharedBytes() > 0 ? sign : 0;
        sharedBytes += (long) sign * waiting.sharedBytes();
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    int size() {
        return messages.size();
    }

    /** Of the operations in its ACKs. */
    int refusals() {
        return refusals;
    }

    /** What is shared is here anyway, so of that there may be a frame. */
    boolean areEnough(int frameBytes) {
        return messages.size() - shared >= OWN_MAX || sharedBytes >= frameBytes;
    }

    /** Whether there are some small SNAPSHOTs, and nothing else. */
    boolean areFewSnapshots() {
        return snapshots > 0
                && messages.size() == snapshots
                && snapshots < GATHERED_SNAPSHOTS_MAX
                && snapshotEntries < GATHERED_ENTRIES_MAX;
    }

    /** The first ones, until there are so many bytes. */
    CborWriter takeFrame(int bytes) {
        CborWriter frame = new CborWriter();
        while (!messages.isEmpty() && frame.size() < bytes) {
            Waiting next = messages.remove();
            count(next, -1);
            MessageCodec.encode(next.message(), frame);
            if (messages.isEmpty()) {
                // It grows for who catches up, and would keep that as long as the connection.
                messages = new ArrayDeque<>();
            }
        }
        return frame;
    }
}

package io.topgun.node.gateway;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The messages of one frame, in pieces that other connections may be sent too: to join them in the heap would take a busy event loop a
 * quarter of its time.
 *
 * @param bytes of all pieces
 * @param liveBytes those of them that are live changes
 */
record Payload(List<byte[]> pieces, int bytes, int liveBytes) {
    static Payload of(byte[] messages) {
        return new Payload(List.of(messages), messages.length, 0);
    }

    byte[] joined() {
        ByteBuffer all = ByteBuffer.allocate(bytes);
        pieces.forEach(all::put);
        return all.array();
    }
}

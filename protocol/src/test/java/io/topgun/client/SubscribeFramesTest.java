package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.protocol.FramePeer;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a client that has many maps asks for them on a new connection. */
class SubscribeFramesTest {
    private static final int BINARY = 0x82;
    private static final Limits LIMITS =
            new Limits(32_768, 10_000, 128, 1_024, 16_384, 1_024, 1_024, 1_024, 32, 1_000, 1_000, 60_000);
    /** Some 8 KB each: too much for one frame, and together not more than the peer can read as one. */
    private static final List<String> MAPS = List.of("a", "b", "c", "d", "e", "f", "g");

    /** With the longest positions: each partition is of another store. */
    private static void open(ClientCore client, String map) {
        Replica replica = client.replica(map, MapKind.VALUES);
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            replica.slice(partition).reach(new Position(partition + 1L, 1L << 40, 1L << 40));
        }
    }

    private static void greet(FramePeer peer) throws IOException {
        peer.nextFrame(); // HELLO
        long nowMs = System.currentTimeMillis();
        Message welcome = new Message.Welcome(3, nowMs, "n", Partitions.COUNT, Level.APPLIED, Level.APPLIED, LIMITS);
        peer.send(BINARY, MessageCodec.encode(welcome));
    }

    private static List<String> askedFor(FramePeer peer) throws IOException {
        List<String> maps = new ArrayList<>();
        while (maps.size() < MAPS.size()) {
            byte[] frame = peer.nextFrame();
            assertTrue(frame.length <= LIMITS.frameBytesMax(), "a frame of " + frame.length + " bytes");
            for (Message message : MessageCodec.decode(frame, LIMITS)) {
                if (message instanceof Message.Subscribe subscribe) {
                    assertEquals(Partitions.COUNT, subscribe.positions().size());
                    maps.addAll(subscribe.maps());
                }
            }
        }
        return maps;
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldSubscribeInSeveralFramesWhenOneWouldBeMoreThanTheNodeTakes() throws IOException {
        try (FramePeer peer = new FramePeer()) {
            ClientCore client = new ClientCore(ClientSettings.of("http://127.0.0.1:" + peer.port()));
            try {
                MAPS.forEach(map -> open(client, map));
                client.open();
                greet(peer);
                assertEquals(MAPS, askedFor(peer));
            } finally {
                client.close();
            }
        }
    }
}

package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Settings that other tests give to the parts of a node, or leave as they are, on their way from the file. */
@Timeout(120)
class SettingsIT {
    private static final String SETTINGS = """
            topgun.persistence.rocksdb.sync = off
            topgun.limits { clock-ahead-max = 10 minutes, shares-max = 1 }
            topgun.clock.behind-max = 15 minutes
            topgun.cluster.name = staging
            """;

    @Test
    void shouldGoByThem(@TempDir Path dir) throws Exception {
        try (NodeProcess node = NodeProcess.start(dir, SETTINGS);
                RawPeer peer = new RawPeer(node.port())) {
            peer.send(RawPeer.hello("ada"));
            assertEquals(Level.APPLIED, peer.expect(Message.Welcome.class).highestLevel());
            peer.expect(Message.Store.class);

            long aheadMs = System.currentTimeMillis() + 300_000;
            Message.Ack first = write(peer, 1, CounterCell.share(Stamp.of(aheadMs, 0, "ada"), 1, 0));
            assertEquals(List.of(), first.rejections());
            assertEquals(Level.APPLIED, first.level(), "what is not synced is not persisted");

            Message.Ack second = write(peer, 2, CounterCell.share(Stamp.of(aheadMs, 0, "bob"), 1, 0));
            assertEquals(
                    List.of(ErrorCode.TOO_MANY_FIELDS),
                    second.rejections().stream().map(Rejection::code).toList());

            String status = node.get("/status?format=json").body();
            assertTrue(status.contains("pekko://staging@"), status);
        }
    }

    private static Message.Ack write(RawPeer peer, long id, Cell cell) throws IOException {
        peer.send(new Message.Ops(Level.PERSISTED, List.of(new Op(id, "m", "k", cell)), List.of()));
        return peer.expect(Message.Ack.class);
    }
}

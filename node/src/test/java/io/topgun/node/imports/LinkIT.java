package io.topgun.node.imports;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.NodeProcess;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkIT {
    /** The thread that sends is also the one that gives up a node which shows no sign of life. */
    @Test
    @Tag("slow")
    void shouldNotWaitForANodeThatReadsNothing(@TempDir Path dir) throws IOException {
        byte[] value = new CborWriter().text("x".repeat(130_000)).toByteArray();
        Op op = new Op(1, "m", "k", ValueCell.set(Stamp.of(1, 0, "import"), value, Life.FOREVER));
        Message frame = new Message.Ops(Level.PERSISTED, List.of(op), List.of());
        try (NodeProcess node = NodeProcess.start(dir, "", "-Xmx192m");
                Link link = new Link(node.sync(), Message.Hello.of("import", Optional.empty(), 0, "test"))) {
            node.halt(true);
            assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
                for (int i = 0; i < 250; i++) { // more than the buffers of a socket hold
                    link.send(frame);
                }
            });
        }
    }
}

package io.topgun.node.hub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Peers;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DownlinksTest {
    private long nowMs = 100_000;

    @Test
    void shouldForgetWhatWasPromisedToANodeOnlyOnceThatIsSilent() {
        Hubs.Host host = new Hubs("a").host("a");
        Downlinks downlinks = new Downlinks(host.id, Peers.NONE, host.clock, host.board, () -> nowMs);
        ActorRef<Hub.Command> others = TestInbox.<Hub.Command>create().getRef();
        for (String name : List.of("silent", "heard")) {
            NodeId who = new NodeId(name, 1);
            downlinks.onWant(new Hub.Want(host.id, who, 1, List.of(3), List.of(name), others, true));
        }
        nowMs = 120_000;
        downlinks.onStill(new Hub.Still(host.id, new NodeId("heard", 1), 1, others));
        nowMs = 130_000;
        downlinks.forgetTheSilent();
        assertTrue(downlinks.haveOf("silent"));
        nowMs++;
        downlinks.forgetTheSilent();
        assertFalse(downlinks.haveOf("silent"));
        assertTrue(downlinks.haveOf("heard"));
    }

    /** As where the node's own network is too narrow, so that no other one tells of a receipt. */
    @ParameterizedTest
    @CsvSource({"4, 4", "1, 2"})
    void shouldHaveLessOnItsWayToEachOfManyNodesButNeverTooLittleForAReceipt(int shareMib, int sentMib) {
        Hubs.Host host = new Hubs("a").host("a");
        Downlinks downlinks = new Downlinks(host.id, Peers.NONE, host.clock, host.board, () -> nowMs);
        TestInbox<Hub.Command> others = TestInbox.create();
        long nodes = (Downlinks.UNDER_WAY_BYTES_MAX >> 20) / shareMib;
        for (int node = 0; node < nodes; node++) {
            NodeId who = new NodeId("other" + node, node);
            downlinks.onWant(new Hub.Want(host.id, who, 1, List.of(3), List.of("m"), others.getRef(), true));
        }
        byte[] value = new CborWriter().bytes(new byte[1_100_000]).toByteArray();
        List<Entry> large = List.of(new Entry("m", "k", ValueCell.set(Stamp.of(1, 0, "w"), value, Life.FOREVER)));
        byte[] block = BlockCodec.toBytes(large);
        for (int seq = 1; seq <= 20; seq++) {
            downlinks.publish(new Change.Merged(3, seq, Set.of("m"), large, block));
        }
        assertEquals(
                nodes * sentMib,
                others.getAllReceived().stream()
                        .filter(Hub.Forwarded.class::isInstance)
                        .count());
    }
}

package io.topgun.node.cluster;

import static io.topgun.node.cluster.Downing.Contact.INDIRECT;
import static io.topgun.node.cluster.Downing.Contact.JOINING;
import static io.topgun.node.cluster.Downing.Contact.REACHABLE;
import static io.topgun.node.cluster.Downing.Contact.SILENT;
import static io.topgun.node.cluster.Downing.Contact.SUSPECTED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.Downing.Contact;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DowningTest {
    private static final long PATIENCE_MS = 5_000;
    /** Long enough for the next to have reported the one before, and too short for that one to be given up. */
    private static final long STAGGER_MS = 4_000;

    /** That of node 2. */
    private final Downing downing = new Downing(node(2), Duration.ofMillis(PATIENCE_MS));

    private static NodeId node(int number) {
        return new NodeId("pekko://topgun@127.0.0." + number + ":7270", number);
    }

    /** The numbers of those that are given up, of the nodes 1, 3, 4 and so on. */
    private List<Long> look(long nowMs, Contact... contacts) {
        Map<NodeId, Contact> others = new TreeMap<>();
        for (int i = 0; i < contacts.length; i++) {
            others.put(node(i == 0 ? 1 : i + 2), contacts[i]);
        }
        return downing.look(others, nowMs).stream().map(NodeId::uid).toList();
    }

    private List<Long> givenUpInTheEnd(Contact... contacts) {
        assertEquals(List.of(), look(0, contacts));
        return look(PATIENCE_MS, contacts);
    }

    @Test
    void shouldGiveEachSilentNodeATimeOfItsOwn() {
        look(0, SILENT, REACHABLE, REACHABLE, REACHABLE);
        assertEquals(List.of(), look(PATIENCE_MS - 1, SILENT, SILENT, REACHABLE, REACHABLE));
        assertEquals(List.of(1L), look(PATIENCE_MS, SILENT, SILENT, REACHABLE, REACHABLE));
        assertEquals(List.of(1L, 3L), look(2 * PATIENCE_MS - 1, SILENT, SILENT, REACHABLE, REACHABLE));
    }

    @Test
    void shouldForgiveANodeThatWasHeardInBetween() {
        look(0, SILENT, REACHABLE);
        look(1, REACHABLE, REACHABLE);
        assertEquals(List.of(), look(PATIENCE_MS, SILENT, REACHABLE));
    }

    @Test
    void shouldGoOnAsOneOfTwoHalves() {
        assertEquals(List.of(1L), givenUpInTheEnd(SILENT));
    }

    @Test
    void shouldLeaveAMinorityToTheResolver() {
        assertEquals(List.of(), givenUpInTheEnd(SILENT, SUSPECTED));
    }

    @Test
    void shouldGiveNodesThatJoinNoVote() {
        assertEquals(List.of(), givenUpInTheEnd(SILENT, SILENT, JOINING));
    }

    @Test
    void shouldNotGiveUpANodeThatItHearsItself() {
        assertEquals(List.of(), givenUpInTheEnd(REACHABLE, SUSPECTED));
    }

    @Test
    void shouldGiveUpOnlyTheHigherOfTwoThatCannotReachEachOther() {
        assertEquals(List.of(3L), givenUpInTheEnd(INDIRECT, INDIRECT, REACHABLE, REACHABLE));
    }

    /** Red without {@link Downing}, and red with {@code down-all-when-unstable}. */
    @Test
    void shouldKeepHalfOfTheNodesUpWhileTheOthersDieOneAfterAnother() throws InterruptedException {
        try (BareCluster cluster = new BareCluster()) {
            cluster.start(6);
            long firstMs = NodeClock.awakeMs();
            for (int index = 0; index < 3; index++) {
                // When the fault comes, not a wait for anything.
                Thread.sleep(Math.max(0, firstMs + index * STAGGER_MS - NodeClock.awakeMs()));
                cluster.kill(index);
            }
            cluster.awaitOnly(3, 6);
        }
    }
}

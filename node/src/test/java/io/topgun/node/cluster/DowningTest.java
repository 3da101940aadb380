package io.topgun.node.cluster;

import static io.topgun.node.cluster.Downing.Contact.HEARD_OF;
import static io.topgun.node.cluster.Downing.Contact.INDIRECT;
import static io.topgun.node.cluster.Downing.Contact.INDIRECT_OLDER;
import static io.topgun.node.cluster.Downing.Contact.JOINING;
import static io.topgun.node.cluster.Downing.Contact.REACHABLE;
import static io.topgun.node.cluster.Downing.Contact.SILENT;
import static io.topgun.node.cluster.Downing.Contact.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.Downing.Contact;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DowningTest {
    private static final long PATIENCE_MS = 5_000;
    private static final long RESOLVER_MS = 7_000;
    /** Long enough for the next to have reported the one before, and too short for that one to be given up. */
    private static final long STAGGER_MS = 3_600;
    /** More than a node may be silent that was heard before. */
    private static final long FIRST_CONTACT_MS = 13_000;

    /** That of node 2. */
    private final Downing downing = new Downing(node(2), Duration.ofMillis(PATIENCE_MS));

    private static NodeId node(int number) {
        return new NodeId("pekko://topgun@127.0.0." + number + ":7270", number);
    }

    /** The numbers of those that are given up, of the nodes 1, 3, 4 and so on. */
    private List<Long> look(long nowMs, Contact... contacts) {
        SortedMap<NodeId, Contact> others = new TreeMap<>();
        for (int i = 0; i < contacts.length; i++) {
            others.put(node(i == 0 ? 1 : i + 2), contacts[i]);
        }
        return downing.look(others, nowMs).stream().map(NodeId::uid).toList();
    }

    private List<Long> givenUpFirst(Contact... contacts) {
        assertEquals(List.of(), look(0, contacts));
        return look(PATIENCE_MS, contacts);
    }

    private List<Long> givenUpInTheEnd(Contact... contacts) {
        look(0, contacts);
        return look(RESOLVER_MS, contacts);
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
    void shouldGoOnAsTheHalfWithTheLowestAddress() {
        assertEquals(List.of(3L, 4L), givenUpFirst(REACHABLE, SILENT, SILENT));
    }

    @Test
    void shouldGoOnAsTheOtherHalfALittleLater() {
        assertEquals(List.of(), givenUpFirst(SILENT, SILENT, REACHABLE));
        assertEquals(List.of(1L, 3L), look(RESOLVER_MS - 1, SILENT, SILENT, REACHABLE));
    }

    @Test
    void shouldLeaveAMinorityToTheResolver() {
        assertEquals(List.of(), givenUpInTheEnd(SILENT, SILENT));
    }

    @Test
    void shouldGiveTheRestTimeToBeHeardWhenItIsCutOffNoLonger() {
        assertEquals(List.of(), givenUpFirst(SILENT, SILENT));
        assertEquals(List.of(), look(PATIENCE_MS + 1, REACHABLE, SILENT));
        assertEquals(List.of(), look(PATIENCE_MS + 2_000, REACHABLE, SILENT));
        assertEquals(List.of(3L), look(PATIENCE_MS + 2_001, REACHABLE, SILENT));
    }

    @Test
    void shouldGiveWayToTheOlderOfTwoAlsoBehindACut() {
        assertEquals(List.of(), givenUpFirst(SILENT, SILENT));
        assertEquals(List.of(), look(PATIENCE_MS + 1, INDIRECT_OLDER, REACHABLE));
        assertEquals(List.of(), look(PATIENCE_MS + 3_500, INDIRECT_OLDER, REACHABLE));
        assertEquals(List.of(1L), look(PATIENCE_MS + 3_501, INDIRECT_OLDER, REACHABLE));
    }

    @Test
    void shouldGiveNodesThatJoinNoVote() {
        assertEquals(List.of(), givenUpInTheEnd(SILENT, SILENT, JOINING));
    }

    /** As one that is cut off from a large cluster, of which it has missed only a few yet. */
    @Test
    void shouldMakeNoMajorityOfNodesThatItKnowsNothingOf() {
        assertEquals(List.of(), givenUpInTheEnd(SILENT, UNKNOWN, UNKNOWN));
    }

    @Test
    void shouldGiveItselfUpBeforeItsResolverWouldEndThoseThatItMisses() {
        assertEquals(List.of(), givenUpFirst(INDIRECT, SILENT, HEARD_OF, HEARD_OF, HEARD_OF));
        assertEquals(List.of(2L), look(RESOLVER_MS - 1, INDIRECT, SILENT, HEARD_OF, HEARD_OF, HEARD_OF));
        assertEquals(List.of(2L), look(RESOLVER_MS - 1, SILENT, SILENT, UNKNOWN, UNKNOWN, UNKNOWN));
    }

    @Test
    void shouldNotGiveItselfUpInTheMomentInWhichACutHeals() {
        assertEquals(List.of(), givenUpFirst(SILENT, SILENT, SILENT, UNKNOWN, UNKNOWN));
        assertEquals(List.of(), look(RESOLVER_MS - 1, INDIRECT, INDIRECT, HEARD_OF, HEARD_OF, HEARD_OF));
    }

    @Test
    void shouldCountThoseThatItHearsOfWhileItHearsHalfOfTheRest() {
        assertEquals(List.of(1L), givenUpInTheEnd(SILENT, UNKNOWN, HEARD_OF));
    }

    @Test
    void shouldNotTakeItselfForCutOffWhereAllThatItHearsAreJoining() {
        assertEquals(List.of(1L, 3L), givenUpInTheEnd(SILENT, SILENT, HEARD_OF, JOINING));
    }

    @Test
    void shouldGiveUpTheYoungerOfTwoThatCannotReachEachOtherFirst() {
        assertEquals(List.of(1L), givenUpFirst(INDIRECT, INDIRECT_OLDER, REACHABLE, REACHABLE));
        assertEquals(List.of(1L, 3L), look(RESOLVER_MS - 1, INDIRECT, INDIRECT_OLDER, REACHABLE, REACHABLE));
    }

    /** Or both would wait, the one for its address and the other for its age, and end each other. */
    @Test
    void shouldNotGiveWayToAYoungerOneForItsLowerAddress() {
        assertEquals(List.of(1L), givenUpFirst(INDIRECT, JOINING));
    }

    /** Red with Pekko's own {@code expected-response-after}. */
    @Test
    @Tag("slow")
    void shouldKeepANewNodeWhoseFirstContactWithAnotherTakesLong() throws InterruptedException {
        try (BareCluster cluster = new BareCluster()) {
            cluster.start(2);
            int late = cluster.add();
            cluster.drop(1, late, true);
            cluster.join(late);
            Thread.sleep(FIRST_CONTACT_MS); // how long the fault lasts
            cluster.drop(1, late, false);
            cluster.awaitOnly(0, 3);
        }
    }

    /** By the gossip that one link brings it would take all but those that it sends heartbeats to for its side. */
    @Test
    @Tag("slow")
    void shouldEndOnlyTheNodeOfALargeClusterThatReachesASingleOtherOne() throws InterruptedException {
        try (BareCluster cluster = new BareCluster()) {
            cluster.start(12);
            Thread.sleep(
                    FIRST_CONTACT_MS); // for so long Pekko makes up first heartbeats of those that were its neighbours
            // meanwhile
            for (int other = 2; other < 12; other++) {
                cluster.drop(0, other, true);
                cluster.drop(other, 0, true);
            }
            cluster.awaitOnly(1, 12);
        }
    }

    /** Red with {@code propagate-harmless-quarantine-events}. */
    @Test
    @Tag("slow")
    void shouldNotEndANodeBecauseAnotherOneIsSlowToEnd() {
        try (BareCluster cluster = new BareCluster()) {
            cluster.start(3);
            cluster.forget(2, 1);
            cluster.awaitOnly(0, 2);
        }
    }

    /** Red without {@link Downing}, and red with {@code down-all-when-unstable}. */
    @Test
    @Tag("slow")
    void shouldKeepHalfOfTheNodesUpWhileTheOthersDieOneAfterAnother() throws InterruptedException {
        try (BareCluster cluster = new BareCluster()) {
            cluster.start(8);
            long firstMs = NodeClock.awakeMs();
            for (int index = 0; index < 4; index++) {
                // When the fault comes, not a wait for anything.
                Thread.sleep(Math.max(0, firstMs + index * STAGGER_MS - NodeClock.awakeMs()));
                cluster.kill(index);
            }
            cluster.awaitOnly(4, 8);
        }
    }
}

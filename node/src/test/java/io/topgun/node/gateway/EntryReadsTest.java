package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.cluster.ClusterMessage;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.GivenDirectory;
import io.topgun.node.cluster.Memory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Nodes of which each has a replica in some state, and perhaps the last value of an entry. */
class EntryReadsTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Entry OLD = entry(1);
    private static final Entry LAST = entry(2);

    /** As many as a node that runs for weeks has answered: its numbers begin again. */
    private static final int READ_BEFORE = Integer.MAX_VALUE;

    private static final String FAILED = "Input/output error";

    private static int answers;

    /** @param has nothing if it does not answer */
    private record Node(ReplicaState state, boolean isReachable, Optional<Entry> has, String fault) {
        Node(ReplicaState state, boolean isReachable, Optional<Entry> has) {
            this(state, isReachable, has, "");
        }

        static Node hanging() {
            return new Node(ReplicaState.LIVE, true, Optional.empty(), NodeInfo.HANGS);
        }

        static Node unreadable() {
            return new Node(ReplicaState.STORED, true, Optional.empty(), FAILED);
        }

        static Node live(Entry has) {
            return new Node(ReplicaState.LIVE, true, Optional.of(has));
        }

        static Node returning(Entry has) {
            return new Node(ReplicaState.RETURNING, true, Optional.of(has));
        }

        static Node silent(ReplicaState state) {
            return new Node(state, true, Optional.empty());
        }

        /** It was there before any trouble, and is a member no more. */
        static Node lost() {
            return new Node(ReplicaState.ABSENT, false, Optional.empty());
        }

        static Node gone() {
            return new Node(ReplicaState.LIVE, false, Optional.empty());
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static Entry entry(int value) {
        return new Entry("m", "k", ValueCell.set(Stamp.of(value, 0, "w"), new byte[] {(byte) value}, Life.FOREVER));
    }

    private static Optional<List<Entry>> read(Node... nodes) throws Exception {
        return read(PATIENCE, true, nodes);
    }

    /** Briefly waited for only where one is silent: a node that is late must not pass for the reason. */
    private static void assertUnknown(Node... nodes) throws Exception {
        boolean isOneSilent = Stream.of(nodes).anyMatch(node -> node.has().isEmpty());
        assertEquals(Optional.empty(), read(isOneSilent ? Duration.ofMillis(100) : PATIENCE, true, nodes));
    }

    private static Optional<List<Entry>> read(Duration patience, boolean isComplete, Node... nodes) throws Exception {
        List<NodeInfo> before = new ArrayList<>();
        List<NodeInfo> infos = new ArrayList<>();
        for (int i = 0; i < nodes.length; i++) {
            Node node = nodes[i];
            NodeId id = new NodeId("n" + i, i);
            Replicas replicas = Replicas.NONE.with(Partitions.of("k"), node.state());
            // In an earlier run: a restart on the same disk loses nothing.
            before.add(new NodeInfo(new NodeId("n" + i, i == 0 ? 0 : -i), i, 1, "", true, false, replicas));
            long failedMs = node.fault().equals(FAILED) ? 1 : 0;
            if (!node.equals(Node.lost())) {
                infos.add(new NodeInfo(
                        id,
                        i,
                        1,
                        "",
                        node.isReachable(),
                        false,
                        false,
                        Memory.UNKNOWN,
                        node.fault(),
                        failedMs,
                        false,
                        replicas));
            }
        }
        Iterator<List<NodeInfo>> views = List.of(before, infos).iterator();
        Peers peers = new Peers() {
            @Override
            public void tell(NodeId to, int partition, PartitionReplica.Command command) {
                var read = (PartitionReplica.ReadBuckets) command;
                Entry other = new Entry("m", "in the same bucket", LAST.cell());
                nodes[(int) to.uid()]
                        .has()
                        .ifPresent(has -> read.replyTo()
                                .tell(new ReadReply.Buckets(
                                        read.tag(),
                                        partition,
                                        "m",
                                        read.depth(),
                                        read.buckets(),
                                        List.of(other, has))));
            }

            @Override
            public <M extends ClusterMessage> void reply(ActorRef<M> to, M message) {}
        };
        Directory directory =
                new GivenDirectory(() -> new ClusterView(infos.getFirst().id(), views.next(), isComplete));
        return new EntryReads(
                        directory, peers, new Answers(KIT.system(), "a" + answers++, READ_BEFORE), patience, () -> 1)
                .read("m", "k")
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldReadWhatAnyReplicaHas() throws Exception {
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(OLD), Node.live(LAST), Node.live(OLD)));
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(LAST)));
    }

    @Test
    void shouldReadThatAnEntryIsRemovedWhenAReplicaThatLacksItsValueHasTakenThat() throws Exception {
        Stamp later = Stamp.of(LAST.cell().newestMs() + 1, 0, "w");
        Node lacking = Node.live(new Entry("m", "k", FieldsCell.delete(later)));
        assertEquals(
                Optional.of(List.of(new Entry("m", "k", ValueCell.remove(later)))), read(Node.live(LAST), lacking));
    }

    /** One has folded its shares before the other one's reached it. */
    @Test
    void shouldCountAShareThatAFoldedPartLacks() throws Exception {
        CounterCell shared = CounterCell.share(Stamp.of(3, 0, "a"), 10, 0);
        Node folded = Node.live(
                new Entry("m", "k", shared.pruned(3 + CounterCell.SHARE_MS).orElseThrow()));
        Node one = Node.live(new Entry("m", "k", shared.merge(CounterCell.share(Stamp.of(2, 0, "b"), 1, 0))));
        Node five = Node.live(new Entry("m", "k", shared.merge(CounterCell.share(Stamp.of(2, 0, "c"), 5, 0))));
        for (var read : List.of(read(folded, one, five), read(one, folded, five), read(one, five, folded))) {
            assertEquals(16, ((CounterCell) read.orElseThrow().getFirst().cell()).value());
        }
    }

    /** Of the two that had the last write one may be gone, and the other is the one that does not answer. */
    @Test
    void shouldNotKnowWhenOneOfThemDoesNotAnswer() throws Exception {
        assertUnknown(Node.live(OLD), Node.silent(ReplicaState.LIVE));
        assertUnknown(Node.live(OLD), Node.live(OLD), Node.silent(ReplicaState.RETURNING));
        assertUnknown(Node.live(OLD), Node.live(OLD), Node.gone());
    }

    @Test
    void shouldDoWithoutANodeWhoseDiskHangsWhereNobodyElseIsMissing() throws Exception {
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(OLD), Node.hanging(), Node.live(LAST)));
        Node failed = new Node(ReplicaState.STORED, true, Optional.empty(), NodeInfo.HANGS);
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(OLD), failed, Node.live(LAST)));
        assertUnknown(Node.live(OLD), failed);
        assertUnknown(Node.live(OLD), Node.hanging());
        assertUnknown(Node.live(OLD), Node.hanging(), Node.live(OLD), Node.lost());
        assertUnknown(Node.live(OLD), Node.hanging(), Node.returning(OLD));
        assertUnknown(Node.live(OLD), Node.live(OLD), Node.hanging(), Node.hanging());
    }

    @Test
    void shouldDoWithoutAStoreThatHasFailedAndCannotBeReadWhereNobodyElseIsMissing() throws Exception {
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(OLD), Node.unreadable(), Node.live(LAST)));
        Node readable = new Node(ReplicaState.RETURNING, true, Optional.of(LAST), FAILED);
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(OLD), readable, Node.live(OLD)));
        assertUnknown(Node.live(OLD), Node.unreadable());
        assertUnknown(Node.live(OLD), Node.unreadable(), Node.live(OLD), Node.lost());
        assertUnknown(Node.live(OLD), Node.unreadable(), Node.live(OLD), Node.hanging());
    }

    @Test
    void shouldDoWithoutADiskThatHangsBesideAStoreThatHasFailedAndAnswers() throws Exception {
        Node readable = new Node(ReplicaState.RETURNING, true, Optional.of(LAST), FAILED);
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(OLD), Node.hanging(), Node.live(OLD), readable));
    }

    /** What it has with one other may have waited for minutes to reach the third. */
    @Test
    void shouldNotDoWithoutANodeWhoseLinksAreNarrow() throws Exception {
        Node congested = new Node(ReplicaState.LIVE, true, Optional.empty(), NodeInfo.CONGESTED);
        assertUnknown(Node.live(OLD), congested, Node.live(OLD));
    }

    /** It may have been away for so long that the others have forgotten its removal. */
    @Test
    void shouldNotKnowWhatIsOldAndOnlyAReplicaHasThatIsNotLive() throws Exception {
        Node without = Node.live(new Entry("m", "another", OLD.cell()));
        assertUnknown(without, Node.returning(OLD));
        assertEquals(Optional.of(List.of(OLD)), read(without, Node.returning(OLD), Node.live(OLD)));
        assertEquals(Optional.of(List.of(LAST)), read(without, Node.returning(LAST)));
        Entry removed = new Entry("m", "k", ValueCell.remove(Stamp.of(1, 0, "w")));
        assertEquals(Optional.of(List.of(removed)), read(without, Node.returning(removed)));
        Cell since = FieldsCell.set(Stamp.of(2, 0, "w"), Life.FOREVER, new String[] {"f"}, new byte[] {1});
        assertUnknown(Node.live(new Entry("m", "k", since)), Node.returning(removed));
    }

    /** All were stopped, say, and the others are not back yet. */
    @Test
    void shouldNotKnowWhileOthersMayHaveMore() throws Exception {
        assertUnknown(Node.live(OLD), Node.live(OLD), Node.silent(ReplicaState.STORED));
        assertUnknown(Node.silent(ReplicaState.STORED));
        assertEquals(Optional.empty(), read(PATIENCE, false, Node.live(OLD)));
        assertUnknown(new Node(ReplicaState.NEW, true, Optional.of(OLD)));
        assertEquals(Optional.of(List.of(LAST)), read(Node.live(LAST), Node.silent(ReplicaState.HANDED_OVER)));
    }
}

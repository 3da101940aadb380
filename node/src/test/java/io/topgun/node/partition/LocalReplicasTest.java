package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class LocalReplicasTest {
    private static final NodeId SELF = new NodeId("pekko://topgun@127.0.0.1:7270", 1);

    private static ClusterView view(boolean isComplete) {
        Replicas own = Replicas.NONE.with(0, ReplicaState.NEW);
        return new ClusterView(SELF, List.of(new NodeInfo(SELF, 1, 1, "", true, false, own)), isComplete);
    }

    /** Who waits for a sibling that may still tell of itself has to learn that there is none. */
    @Test
    void shouldTellAReplicaWhenAllNodesHaveToldThoughItsSiblingsAreTheSame() {
        TestInbox<PartitionReplica.Command> inbox = TestInbox.create();
        LocalReplicas replicas = new LocalReplicas();
        replicas.register(
                0,
                new LocalReplicas.Live(
                        new Inbox(1, Runnable::run, () -> {}), inbox.getRef(), new Head(), new RecentAnswers()));
        replicas.siblingsChanged(view(false));
        assertEquals(1, inbox.getAllReceived().size());
        replicas.siblingsChanged(view(false));
        assertTrue(inbox.getAllReceived().isEmpty());
        replicas.siblingsChanged(view(true));
        assertEquals(1, inbox.getAllReceived().size());
    }

    /** The other node would wait until it hears that the replica has moved. */
    @Test
    void shouldRefuseOperationsOfOtherNodesWhenTheReplicaHasStopped() {
        TestInbox<Submit.Result> answers = TestInbox.create();
        List<Op> ops = List.of(new Op(1, "m", "k", Histories.value(1, 1)));
        new LocalReplicas()
                .deliver(0, new Submit(1, ops, 10, List.of(), 0, Level.PERSISTED, answers.getRef()), Peers.NONE);
        assertEquals(
                ErrorCode.NOT_PERSISTED,
                answers.receiveMessage().rejections().getFirst().code());
    }

    /** Other nodes would pile them up there, as each asks the next replica after a while. */
    @Test
    void shouldRefuseOperationsOfOtherNodesThatAReplicaHasNoRoomForWhileItWaitsForItsJournal() {
        TestInbox<PartitionReplica.Command> waiting = TestInbox.create();
        TestInbox<Submit.Result> answers = TestInbox.create();
        LocalReplicas.Live replica = new LocalReplicas.Live(
                new Inbox(1, Runnable::run, () -> {}), waiting.getRef(), new Head(), new RecentAnswers());
        LocalReplicas replicas = new LocalReplicas();
        replicas.register(0, replica);
        List<Op> ops = List.of(new Op(1, "m", "k", Histories.value(1, 1)));
        for (int tag = 1; tag <= 2; tag++) {
            replicas.deliver(0, new Submit(tag, ops, 10, List.of(), 0, Level.PERSISTED, answers.getRef()), Peers.NONE);
        }
        List<Submit.Result> refused = answers.getAllReceived();
        assertEquals(1, refused.size());
        assertEquals(2, refused.getFirst().tag());
        assertEquals(
                ErrorCode.OVERLOADED, refused.getFirst().rejections().getFirst().code());
    }

    @Test
    void shouldRefuseOperationsOfOtherNodesWhileThoseOfAllPartitionsTakeTooMuchOfTheHeap() {
        TestInbox<Submit.Result> answers = TestInbox.create();
        ActorRef<PartitionReplica.Command> waiting =
                TestInbox.<PartitionReplica.Command>create().getRef();
        LocalReplicas replicas = new LocalReplicas();
        byte[] value = new CborWriter()
                .bytes(new byte[(int) (Apply.HEAP_BYTES_MAX / 100)])
                .toByteArray();
        List<Op> ops = List.of(new Op(1, "m", "k", ValueCell.set(Stamp.of(1, 0, "w"), value, Life.FOREVER)));
        Submit submit = new Submit(1, ops, 10, List.of(), 0, Level.REPLICATED, answers.getRef());
        for (int partition = 0; partition < 110; partition++) {
            Inbox inbox = new Inbox(10, Runnable::run, () -> {});
            replicas.register(partition, new LocalReplicas.Live(inbox, waiting, new Head(), new RecentAnswers()));
            replicas.deliver(partition, submit, Peers.NONE);
        }
        assertEquals(10, answers.getAllReceived().size());

        replicas.of(0)
                .orElseThrow()
                .inbox()
                .drain(10)
                .getFirst()
                .complete(new Verdict(List.of(), List.of(1L)), Level.PERSISTED);
        replicas.deliver(0, submit, Peers.NONE);

        assertEquals(List.of(new Submit.Result(1, List.of(), Level.PERSISTED, List.of(1L))), answers.getAllReceived());
    }
}

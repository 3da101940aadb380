package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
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
                .deliver(0, new Submit(1, ops, 10, List.of(), Level.PERSISTED, answers.getRef()), Peers.NONE);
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
        List<Op> ops = List.of(new Op(1, "m", "k", Histories.value(1, 1)));
        for (int tag = 1; tag <= 2; tag++) {
            replica.tell(new Submit(tag, ops, 10, List.of(), Level.PERSISTED, answers.getRef()), Peers.NONE);
        }
        List<Submit.Result> refused = answers.getAllReceived();
        assertEquals(1, refused.size());
        assertEquals(2, refused.getFirst().tag());
        assertEquals(
                ErrorCode.OVERLOADED, refused.getFirst().rejections().getFirst().code());
    }
}

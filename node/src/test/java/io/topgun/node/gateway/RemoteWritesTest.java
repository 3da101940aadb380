package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Delay;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.CopyingReplica;
import io.topgun.node.partition.LocalReplicas;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.Submission;
import io.topgun.node.partition.Submit;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

class RemoteWritesTest {
    private static final int PARTITION = 3;
    private static final long TIMEOUT_MS = 1_000;

    /** Operations that were sent to a node. */
    private record Sent(NodeId to, Submit submit) {}

    private final List<Sent> sent = new ArrayList<>();
    private final List<Submission> done = new ArrayList<>();
    private final Set<String> away = new HashSet<>();
    private final Map<String, Delay> delays = new HashMap<>();
    private final LocalReplicas replicas = new LocalReplicas();
    private long nowMs;

    private final BehaviorTestKit<RemoteWrites.Command> writes = BehaviorTestKit.create(RemoteWrites.create(
            new GridSettings(Duration.ofMillis(TIMEOUT_MS), 10, Duration.ofSeconds(5), Duration.ZERO),
            new RemoteWrites.Ports(new Fixed(), replicas, new Links(), () -> true, () -> nowMs)));

    /** Two others have the partition live, one catches up, one does not have it. */
    private ClusterView view() {
        List<NodeInfo> nodes = Stream.of("self", "live1", "live2", "new", "other")
                .map(name -> new NodeInfo(id(name), 1, 1, "", !away.contains(name), false, replicas(name)))
                .toList();
        return new ClusterView(id("self"), nodes);
    }

    private static NodeId id(String name) {
        return new NodeId(name, name.hashCode());
    }

    private static Replicas replicas(String name) {
        return switch (name) {
            case "live1", "live2" -> Replicas.NONE.with(PARTITION, ReplicaState.LIVE);
            case "new" -> Replicas.NONE.with(PARTITION, ReplicaState.NEW);
            default -> Replicas.NONE;
        };
    }

    private final class Links implements Peers {
        @Override
        public void tell(NodeId to, int partition, PartitionReplica.Command command) {
            sent.add(new Sent(to, (Submit) command));
        }

        @Override
        public Delay delay(NodeId to) {
            return delays.getOrDefault(to.address(), Delay.NONE);
        }
    }

    private final class Fixed implements Directory {
        @Override
        public ClusterView view() {
            return RemoteWritesTest.this.view();
        }

        @Override
        public void listen(Consumer<ClusterView> listener) {}

        @Override
        public void report(int partition, ReplicaState state) {}
    }

    private void send(int ops) {
        List<Op> all = new ArrayList<>();
        for (int id = 0; id < ops; id++) {
            all.add(new Op(id, "m", "k" + id, ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.FOREVER)));
        }
        Submission submission = new Submission(1, Level.REPLICATED, done::add);
        writes.run(new RemoteWrites.Send(PARTITION, new Apply(all, 99, submission)));
    }

    private void tick(long afterMs) {
        nowMs += afterMs;
        writes.run(new RemoteWrites.Tick());
    }

    private void answer(Sent to, Level level, Rejection... rejections) {
        writes.run(new RemoteWrites.Answered(new Submit.Result(to.submit().tag(), List.of(rejections), level)));
    }

    private List<String> to() {
        return sent.stream().map(one -> one.to().address()).toList();
    }

    private List<ErrorCode> codes() {
        return done.getFirst().rejections().stream().map(Rejection::code).toList();
    }

    @Test
    void shouldTellWhatTheReplicaAnswers() {
        send(2);
        assertEquals(Level.REPLICATED, sent.getFirst().submit().level());
        assertEquals(99, sent.getFirst().submit().stampMsMax());
        answer(sent.getFirst(), Level.PERSISTED, new Rejection(1, ErrorCode.STALE, ""));
        assertEquals(Level.PERSISTED, done.getFirst().level());
        assertEquals(List.of(ErrorCode.STALE), codes());
        assertEquals(1, sent.size());
    }

    @Test
    void shouldPutNothingOnALinkThatWouldKeepItUntilItIsGivenUp() {
        List.of("live1", "live2", "new").forEach(node -> delays.put(node, new Delay(6 * TIMEOUT_MS, 0)));
        send(1);
        tick(TIMEOUT_MS);
        assertEquals(List.of(), to());
        delays.put("live2", new Delay(0, 60 * TIMEOUT_MS));
        tick(1);
        assertEquals(List.of("live2"), to());
    }

    @Test
    void shouldTryTheLiveOnesFirstAndEachOnceBeforeItBeginsAgain() {
        send(1);
        for (int i = 0; i < 3; i++) {
            tick(TIMEOUT_MS);
        }
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to().subList(0, 2)));
        assertEquals(List.of("new", to().getFirst()), to().subList(2, 4));
    }

    @Test
    void shouldWaitAsLongAsTheSettingsSayForANodeThatAnswersOthers() {
        send(1);
        for (int i = 0; i < 9; i++) {
            tick(TIMEOUT_MS / 10);
            send(1);
            answer(sent.getLast(), Level.REPLICATED);
        }
        assertEquals(Set.of(to().getFirst()), Set.copyOf(to()));
        tick(TIMEOUT_MS / 10);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
    }

    @Test
    void shouldWaitTwiceAsLongWhileANodeAnswersWhatWasSentBefore() {
        for (int i = 0; i < 10; i++) {
            send(1);
        }
        for (Sent one : List.copyOf(sent).subList(0, 9)) {
            tick(TIMEOUT_MS / 5);
            answer(one, Level.REPLICATED);
        }
        assertEquals(10, sent.size());
        tick(TIMEOUT_MS / 5);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
    }

    @Test
    void shouldAskASiblingSoonOfANodeThatTellsNothingButOnceOnly() {
        send(1);
        tick(TIMEOUT_MS / 4 - 1);
        assertEquals(1, sent.size());
        tick(1);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
        tick(TIMEOUT_MS - 1);
        assertEquals(2, sent.size());
    }

    /** Else a node that was silent for a moment would make its siblings slow, and they it. */
    @Test
    void shouldTrustANodeAgainThatAnswersLate() {
        send(1);
        tick(TIMEOUT_MS / 4);
        answer(sent.getLast(), Level.PERSISTED);
        answer(sent.getFirst(), Level.PERSISTED);
        send(1);
        assertEquals(to().getFirst(), to().getLast());
    }

    @Test
    void shouldNotTakeANodeForSilentThatAnswersWhatASiblingHasAnsweredAlready() {
        send(1);
        tick(TIMEOUT_MS / 4);
        answer(sent.getLast(), Level.PERSISTED);
        tick(TIMEOUT_MS);
        send(1);
        tick(TIMEOUT_MS / 10);
        answer(sent.getFirst(), Level.PERSISTED);
        tick(TIMEOUT_MS / 4 - 1);
        assertEquals(3, sent.size());
        tick(1);
        assertEquals(4, sent.size());
    }

    /** Else all of them would pile up in the queue to it, and each would wait before it goes to the sibling. */
    @Test
    void shouldSendANodeThatLagsOneMessageInEachTimeout() {
        send(1);
        String lagging = to().getFirst();
        tick(TIMEOUT_MS / 4);
        answer(sent.getLast(), Level.PERSISTED);
        for (int i = 0; i < 12; i++) {
            send(1);
            tick(TIMEOUT_MS / 4 - 1);
            if (to().getLast().equals(lagging)) {
                tick(1);
                answer(sent.getLast(), Level.PERSISTED);
            } else {
                answer(sent.getLast(), Level.PERSISTED);
                tick(1);
            }
        }
        assertEquals(13, done.size());
        assertEquals(1 + 3, Collections.frequency(to(), lagging));
    }

    @Test
    void shouldSpareANodeUntilItHasAnsweredTheLatest() {
        send(1);
        send(1);
        tick(TIMEOUT_MS / 4);
        answer(sent.getFirst(), Level.PERSISTED);
        send(1);
        assertNotEquals(to().getFirst(), to().getLast());
        answer(sent.get(1), Level.PERSISTED);
        send(1);
        assertEquals(to().getFirst(), to().getLast());
    }

    @Test
    void shouldNotAskTheOnlyOneMoreOften() {
        away.addAll(Set.of("live1", "new"));
        writes.run(new RemoteWrites.Seen(view()));
        send(1);
        for (int i = 0; done.isEmpty(); i++) {
            tick(TIMEOUT_MS / 10);
            assertEquals(Math.min(6, (i + 1) / 10 + 1), sent.size());
        }
    }

    @Test
    void shouldTakeTheFirstAnswerWhoeverGivesIt() {
        send(1);
        tick(TIMEOUT_MS);
        answer(sent.getFirst(), Level.REPLICATED);
        answer(sent.getLast(), Level.APPLIED);
        assertEquals(1, done.size());
        assertEquals(Level.REPLICATED, done.getFirst().level());
    }

    @Test
    void shouldGoOnAtOnceWhenTheNodeIsGone() {
        send(1);
        away.add(to().getFirst());
        writes.run(new RemoteWrites.Seen(view()));
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
    }

    @Test
    void shouldGoOnAtOnceWhenAReplicaCannotTakeThem() {
        send(1);
        answer(sent.getFirst(), Level.REPLICATED, new Rejection(0, ErrorCode.NOT_PERSISTED, "stops"));
        assertEquals(2, sent.size());
        answer(sent.get(1), Level.PERSISTED);
        assertEquals(List.of(), codes());
    }

    @Test
    void shouldTellTheRefusalOfTheLastOne() {
        send(1);
        for (int i = 0; i < 3; i++) {
            answer(sent.get(i), Level.REPLICATED, new Rejection(0, ErrorCode.OVERLOADED, "busy"));
        }
        assertEquals(3, sent.size());
        assertEquals(List.of(ErrorCode.OVERLOADED), codes());
    }

    @Test
    void shouldGiveUpAfterAWhile() {
        send(2);
        for (int i = 0; i < 10 && done.isEmpty(); i++) {
            tick(TIMEOUT_MS);
        }
        assertEquals(List.of(ErrorCode.NOT_PERSISTED, ErrorCode.NOT_PERSISTED), codes());
        answer(sent.getFirst(), Level.REPLICATED);
        assertEquals(1, done.size());
    }

    @Test
    void shouldRefuseMoreThanItMayHaveOnTheWay() {
        send(8);
        send(3);
        assertEquals(11 - 8, codes().size());
        assertEquals(Set.of(ErrorCode.OVERLOADED), Set.copyOf(codes()));
        answer(sent.getFirst(), Level.PERSISTED);
        send(3);
        assertEquals(2, sent.size());
    }

    private Apply sendUpdate() {
        return send(FieldsCell.update(Stamp.of(1, 0, "w"), new String[] {"f"}, new byte[] {1}));
    }

    private Apply send(FieldsCell delta) {
        Op op = new Op(0, "m", "k", delta);
        Apply apply = new Apply(List.of(op), 99, new Submission(1, Level.REPLICATED, done::add));
        writes.run(new RemoteWrites.Send(PARTITION, apply));
        return apply;
    }

    @Test
    void shouldHaveALiveReplicaJudgeAnUpdateWhenTheOwnOneCopies() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        sendUpdate();
        assertEquals(List.of(), own.taken());
        answer(sent.getFirst(), Level.REPLICATED, new Rejection(0, ErrorCode.KIND_MISMATCH, ""));
        assertEquals(List.of(ErrorCode.KIND_MISMATCH), codes());
    }

    @Test
    void shouldGiveAnUpdateToTheOwnReplicaWhenNoLiveOneAnswers() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        Apply first = sendUpdate();
        tick(TIMEOUT_MS);
        tick(TIMEOUT_MS);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
        assertEquals(List.of(first), own.taken());
    }

    @Test
    void shouldGiveAnUpdateToTheOwnReplicaWhenASingleLiveOneWouldWaitForItsCopy() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        away.add("live2");
        writes.run(new RemoteWrites.Seen(view()));
        assertEquals(List.of(sendUpdate()), own.taken());
    }

    @Test
    void shouldGiveATouchToASingleLiveReplicaWhenTheOwnOneCopies() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        away.add("live2");
        writes.run(new RemoteWrites.Seen(view()));
        send(FieldsCell.set(Stamp.of(1, 0, "w"), Life.of(0, 1_000, 2), new String[0], new byte[0]));
        assertEquals(List.of(), own.taken());
        assertEquals(List.of("live1"), to());
    }

    @Test
    void shouldHaveAnUpdateSentAgainWhenTheLiveReplicasAreBusy() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        sendUpdate();
        for (int i = 0; i < 2; i++) {
            answer(sent.get(i), Level.REPLICATED, new Rejection(0, ErrorCode.OVERLOADED, ""));
        }
        assertEquals(List.of(), own.taken());
        assertEquals(List.of(ErrorCode.OVERLOADED), codes());
    }

    @Test
    void shouldGiveAnUpdateToAnotherNodeThatCopiesOnlyWhenTooFewAreLive() {
        sendUpdate();
        tick(TIMEOUT_MS);
        tick(TIMEOUT_MS);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
        away.addAll(Set.of("live1", "live2"));
        writes.run(new RemoteWrites.Seen(view()));
        assertEquals("new", to().getLast());
    }
}

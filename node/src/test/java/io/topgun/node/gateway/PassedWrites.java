package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;

/** The writes that a node passes on for one partition, with what it sends and what it answers. */
abstract class PassedWrites {
    static final int PARTITION = 3;
    static final long TIMEOUT_MS = 1_000;

    /** Operations that were sent to a node. */
    record Sent(NodeId to, Submit submit) {}

    final List<Sent> sent = new ArrayList<>();
    final List<Submission> done = new ArrayList<>();
    final Set<String> away = new HashSet<>();
    final Map<String, Delay> delays = new HashMap<>();
    final LocalReplicas replicas = new LocalReplicas();
    final ForwardedOps forwarded = new ForwardedOps(10);
    private long nowMs;

    final BehaviorTestKit<RemoteWrites.Command> writes = BehaviorTestKit.create(RemoteWrites.create(
            new GridSettings(Duration.ofMillis(TIMEOUT_MS), 10, Duration.ofSeconds(5), Duration.ZERO),
            new RemoteWrites.Ports(new Fixed(), replicas, new Links(), forwarded, () -> true, () -> nowMs)));

    /** Two others have the partition live, one catches up, one does not have it. */
    ClusterView view() {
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
            return PassedWrites.this.view();
        }

        @Override
        public void listen(Consumer<ClusterView> listener) {}

        @Override
        public void report(int partition, ReplicaState state) {}
    }

    void send(int ops) {
        List<Op> all = new ArrayList<>();
        for (int id = 0; id < ops; id++) {
            all.add(new Op(id, "m", "k" + id, ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.FOREVER)));
        }
        Submission submission = new Submission(1, Level.REPLICATED, done::add);
        assertTrue(forwarded.admit(ops));
        writes.run(new RemoteWrites.Send(PARTITION, new Apply(all, 99, submission)));
    }

    void tick(long afterMs) {
        nowMs += afterMs;
        writes.run(new RemoteWrites.Tick());
    }

    void answer(Sent to, Level level, Rejection... rejections) {
        writes.run(
                new RemoteWrites.Answered(new Submit.Result(to.submit().tag(), List.of(rejections), level, List.of())));
    }

    List<String> to() {
        return sent.stream().map(one -> one.to().address()).toList();
    }

    List<ErrorCode> codes() {
        return done.getFirst().rejections().stream().map(Rejection::code).toList();
    }
}

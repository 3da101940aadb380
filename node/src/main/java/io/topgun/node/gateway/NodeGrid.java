package io.topgun.node.gateway;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.Directory;
import io.topgun.node.hub.Hub;
import io.topgun.node.hub.Source;
import io.topgun.node.hub.Subscriber;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.Incarnations;
import io.topgun.node.partition.LocalReplicas;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.SharedChunk;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Position;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/** The grid as a session reaches it from its node: replicas here directly, others over the network. */
public final class NodeGrid implements Grid {
    /** Some 100,000 small operations for each event loop: more are done no faster, and every write waits behind them. */
    private static final long CROWDED_BYTES = Math.min(Apply.HEAP_BYTES_MAX / 2, (32L << 20) * HttpServer.EVENT_LOOPS);

    private final Ports ports;
    private final AtomicLong bytesInFlight = new AtomicLong();

    /**
     * What the grid is made of.
     *
     * @param incarnations of this node's store
     * @param writes takes the operations that no replica here does, or should
     * @param forwarded counts these, until that is done with them
     * @param takesWrites whether the replicas of this node do
     */
    public record Ports(
            Directory directory,
            LocalReplicas replicas,
            Incarnations incarnations,
            Peers peers,
            ActorRef<Hub.Command> hub,
            ActorRef<RemoteWrites.Command> writes,
            ForwardedOps forwarded,
            NodeClock clock,
            BooleanSupplier takesWrites) {}

    public NodeGrid(Ports ports) {
        this.ports = ports;
    }

    @Override
    public Optional<String> fault() {
        if (bytesInFlight.get() >= Apply.HEAP_BYTES_MAX) {
            return Optional.of("too many operations wait on this node");
        }
        // By a clock that has stepped stamps are judged right still, and others can take them.
        return ports.clock().hasStepped() && !isAlone()
                ? Optional.empty()
                : ports.clock().fault();
    }

    /** Whether backlogs are to wait, so that those who write little are not refused. */
    boolean isCrowded() {
        return bytesInFlight.get() >= CROWDED_BYTES || ports.forwarded().isCrowded();
    }

    @Override
    public AtomicLong bytesInFlight() {
        return bytesInFlight;
    }

    @Override
    public void submit(int partition, Apply apply) {
        Optional<LocalReplicas.Live> here = ports.replicas().taking(partition, apply);
        if (here.isPresent() && (isBestHere(partition, apply) || isAlone())) {
            here.get().inbox().submit(apply);
        } else if (isAlone()) {
            apply.refuse(ErrorCode.OVERLOADED, "the partition has no replica here yet");
        } else if (ports.forwarded().admit(apply.ops().size())) {
            ports.writes().tell(new RemoteWrites.Send(partition, apply));
        } else {
            apply.refuse(ErrorCode.OVERLOADED, "too many operations are on their way to other nodes");
        }
    }

    private boolean isBestHere(int partition, Apply apply) {
        return ports.takesWrites().getAsBoolean() && !ports.replicas().isBetterElsewhere(partition, apply);
    }

    private boolean isAlone() {
        return ports.directory().view().nodes().size() < 2;
    }

    @Override
    public void ask(Source source, int partition, PartitionReplica.Command question) {
        if (source.ref() == 0) {
            ports.replicas()
                    .readable(partition)
                    .ifPresent(replica -> replica.ref().tell(question));
        } else {
            ports.peers().tell(source.node(), partition, question);
        }
    }

    @Override
    public long delayMs(Source source) {
        return ports.peers().delay(source.node()).ms();
    }

    @Override
    public boolean goesOnFrom(Source source, int partition, Position earlier) {
        return source.ref() == 0 && ports.incarnations().of(partition).includes(earlier.incarnation(), earlier.seq());
    }

    @Override
    public boolean endsWith(Source source, int partition, long seq) {
        return here(source, partition).filter(replica -> replica.head().is(seq)).isPresent();
    }

    @Override
    public Optional<SharedChunk> recent(Source source, int partition, Set<String> maps, Cursor from) {
        return here(source, partition).flatMap(replica -> replica.recent().find(maps, from));
    }

    @Override
    public List<ReadReply> known(Source source, int partition, Set<String> maps, Cursor from) {
        return here(source, partition)
                .map(replica -> replica.known(partition, maps, from))
                .orElse(List.of());
    }

    private Optional<LocalReplicas.Live> here(Source source, int partition) {
        return source.ref() == 0 ? ports.replicas().readable(partition) : Optional.empty();
    }

    @Override
    public void interest(Subscriber subscriber, long tag, Set<String> maps) {
        ports.hub().tell(new Hub.Interest(subscriber, tag, maps));
    }

    @Override
    public void noInterest(Subscriber subscriber, OptionalLong tag, Set<String> maps) {
        ports.hub().tell(new Hub.NoInterest(subscriber, tag, maps));
    }
}

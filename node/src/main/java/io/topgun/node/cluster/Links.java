package io.topgun.node.cluster;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.vitals.Vitals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/**
 * The ways to the other nodes. What is sent may be lost, as nodes and networks are; what is not lost comes in its order, but that a
 * message of more than {@value Link#PARCEL_BYTES_MAX} bytes may be overtaken, unless it is {@link ClusterMessage.InTurn}. Of no
 * size is a message too large.
 */
public final class Links {
    /** Where parcels arrive on every node, below the root of system actors. */
    private static final String GATE = "replicas";
    /** Named in {@code reference.conf}, too, with its echo: remoting gives them a stream of their own. */
    static final String LARGE_GATE = "replicas-large";

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final Serialization serialization;
    private final ConcurrentMap<String, Link> byAddress = new ConcurrentHashMap<>();
    private final Delays delays = new Delays();

    private Links(ActorSystem<?> system) {
        this.system = system;
        this.resolver = ActorRefResolver.get(system);
        this.serialization = SerializationExtension.get(Adapter.toClassic(system));
    }

    /** Opens this node's gate: what comes for the node itself is handed to {@code inbound}, one at a time or two. */
    public static Links open(ActorSystem<?> system, Consumer<ClusterMessage> inbound) {
        Vitals vitals = Vitals.of(system);
        Links links = new Links(system);
        Map<String, ActorRef<ActorIdentity>> echoes = new HashMap<>();
        for (String gate : List.of(GATE, LARGE_GATE)) {
            vitals.start(Gate.create(inbound), gate);
            echoes.put(gate, vitals.start(links.echo(gate), gate + "-echo"));
        }
        vitals.repeat(() -> links.probe(echoes), "probes", Delays.PROBE_EVERY, system.executionContext());
        return links;
    }

    /**
     * Probes are questions that any actor answers. They also keep the lane of large messages alive, which may be idle for hours: once it
     * was forgotten on the way, replicas would not be copied until TCP gives up, while heartbeats say that all is well.
     */
    private void probe(Map<String, ActorRef<ActorIdentity>> echoes) {
        Cluster cluster = Cluster.get(system);
        Map<Delays.Lane, ActorRef<ActorIdentity>> lanes = new HashMap<>();
        for (Member member : cluster.state().getMembers()) {
            if (!member.address().equals(cluster.selfMember().address())) {
                echoes.forEach((gate, echo) ->
                        lanes.put(new Delays.Lane(member.address().toString(), gate), echo));
            }
        }
        long nowMs = NodeClock.awakeMs();
        delays.probing(lanes.keySet(), nowMs);
        lanes.forEach((lane, echo) -> Adapter.toClassic(resolver.resolveActorRef(lane.path()))
                .tell(new Identify(nowMs), Adapter.toClassic(echo)));
    }

    private Behavior<ActorIdentity> echo(String gate) {
        return Behaviors.receiveMessage(answer -> {
            answer.getActorRef()
                    .map(there -> new Delays.Lane(there.path().address().toString(), gate))
                    .ifPresent(lane -> delays.answered(lane, (Long) answer.correlationId()));
            return Behaviors.same();
        });
    }

    /** How far behind the link to a member is. */
    public Delay delay(NodeId to) {
        long nowMs = NodeClock.awakeMs();
        return new Delay(
                delays.ms(new Delays.Lane(to.address(), GATE), nowMs),
                delays.ms(new Delays.Lane(to.address(), LARGE_GATE), nowMs));
    }

    /** Sends a message to a node. */
    public void send(NodeId to, ClusterMessage message) {
        link(to.address()).send(() -> letter("", message), message instanceof ClusterMessage.InTurn);
    }

    /** Sends a message to an actor, wherever it is. */
    public <M extends ClusterMessage> void send(ActorRef<? super M> to, M message) {
        if (to.path().address().hasLocalScope()) {
            to.tell(message);
        } else {
            link(to.path().address().toString())
                    .send(
                            () -> letter(resolver.toSerializationFormat(to), message),
                            message instanceof ClusterMessage.InTurn);
        }
    }

    private Letter letter(String to, ClusterMessage message) {
        Serializer serializer = serialization.findSerializerFor(message);
        byte[] bytes = serialization.serialize(message).get();
        return new Letter(to, serializer.identifier(), Serializers.manifestFor(serializer, message), bytes);
    }

    private Link link(String address) {
        return byAddress.computeIfAbsent(
                address, node -> new Link(gate(node, GATE), gate(node, LARGE_GATE), system.executionContext()));
    }

    /**
     * Resolved for each parcel, which is a look into a cache. A reference that is kept holds on to remoting's association with the node,
     * also when that was removed an hour after the node left: nothing would reach the next node at that address.
     */
    private Consumer<Parcel> gate(String address, String name) {
        String path = new Delays.Lane(address, name).path();
        return parcel -> resolver.resolveActorRef(path).tell(parcel);
    }
}

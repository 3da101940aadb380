package io.topgun.node.cluster;

import io.topgun.node.vitals.Vitals;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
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
    /** Named in {@code reference.conf}, too: remoting gives it a stream of its own. */
    static final String LARGE_GATE = "replicas-large";

    /** Far less than the minutes after which a firewall or a translator of addresses forgets an idle connection. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final Serialization serialization;
    private final ConcurrentMap<String, Link> byAddress = new ConcurrentHashMap<>();

    private Links(ActorSystem<?> system) {
        this.system = system;
        this.resolver = ActorRefResolver.get(system);
        this.serialization = SerializationExtension.get(Adapter.toClassic(system));
    }

    /** Opens this node's gate: what comes for the node itself is handed to {@code inbound}, one at a time or two. */
    public static Links open(ActorSystem<?> system, Consumer<ClusterMessage> inbound) {
        Vitals.of(system).start(Gate.create(inbound), GATE);
        Vitals.of(system).start(Gate.create(inbound), LARGE_GATE);
        Links links = new Links(system);
        Vitals.of(system).repeat(links::keepAlive, "keep-alive", KEEP_ALIVE, system.executionContext());
        return links;
    }

    /**
     * The lane of large messages may be idle for hours, and remoting has no keep-alive. Once it was forgotten on the way, replicas would
     * not be copied until TCP gives up, a quarter of an hour later, while heartbeats say that all is well.
     */
    private void keepAlive() {
        for (Member member : Cluster.get(system).state().getMembers()) {
            gate(member.address().toString(), LARGE_GATE).accept(new Parcel(0, 0, true, new byte[0]));
        }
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
        String path = address + "/system/" + name;
        return parcel -> resolver.resolveActorRef(path).tell(parcel);
    }
}

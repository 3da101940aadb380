package io.topgun.node.cluster;

import io.topgun.node.vitals.Vitals;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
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
    /** Behind so much a {@link Receipt} is asked for: the next probe may be minutes away on a lane that is narrow. */
    private static final int RECEIPT_BYTES = 64 << 10;

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final Serialization serialization;
    private final ConcurrentMap<String, Link> byAddress = new ConcurrentHashMap<>();
    private final Probes probes;

    private Links(ActorSystem<?> system) {
        this.system = system;
        this.resolver = ActorRefResolver.get(system);
        this.serialization = SerializationExtension.get(Adapter.toClassic(system));
        this.probes = Probes.start(system);
    }

    /** Opens this node's gate: what comes for the node itself is handed to {@code inbound}, one at a time or two. */
    public static Links open(ActorSystem<?> system, Consumer<ClusterMessage> inbound) {
        for (String gate : List.of(Lane.GATE, Lane.LARGE_GATE)) {
            Vitals.of(system).start(Gate.create(inbound), gate);
        }
        return new Links(system);
    }

    /** How far behind the link to a member is. */
    public Delay delay(NodeId to) {
        return probes.delay(to.address());
    }

    /** Whether the link to a member has had to connect anew repeatedly in the last minutes, or its ordinary lane is half a minute behind, though heartbeats pass. */
    public boolean isFailing(NodeId to) {
        return probes.isFailing(to.address());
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
                address,
                node -> new Link(
                        new Outbound(Lane.ordinary(node)), new Outbound(Lane.large(node)), system.executionContext()));
    }

    /** Puts parcels on a lane, one at a time. */
    private final class Outbound implements Consumer<Parcel> {
        private final Lane lane;
        /**
         * Resolved for each parcel, which is a look into a cache. A reference that is kept holds on to remoting's association with the
         * node, also when that was removed an hour after the node left: nothing would reach the next node at that address.
         */
        private final String path;

        private int unaskedBytes;

        Outbound(Lane lane) {
            this.lane = lane;
            this.path = lane.path();
        }

        @Override
        public void accept(Parcel parcel) {
            unaskedBytes += parcel.bytes().length;
            if (unaskedBytes < RECEIPT_BYTES) {
                resolver.resolveActorRef(path).tell(parcel);
            } else {
                unaskedBytes = 0;
                probes.ask(lane, parcel);
            }
        }
    }
}

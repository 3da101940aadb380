package io.topgun.node.cluster;

import io.topgun.node.cluster.Islands.Sighting;
import io.topgun.protocol.CborReader;
import io.topgun.protocol.CborWriter;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Sightings to bytes and back, and the way by which they reach {@link Islands}: each that is read is published on the event stream.
 * Remoting reads what comes from a node that the cluster went on without, and then drops it (its quarantine), so two sides that gave
 * each other up would never hear of each other again.
 */
public final class SightingSerializer extends SerializerWithStringManifest {
    private static final String SIGHTING = "S1";

    private final ExtendedActorSystem system;

    public SightingSerializer(ExtendedActorSystem system) {
        this.system = system;
    }

    @Override
    public int identifier() {
        return 271004;
    }

    @Override
    public String manifest(Object sighting) {
        return SIGHTING;
    }

    @Override
    public byte[] toBinary(Object object) {
        Sighting sighting = (Sighting) object;
        CborWriter out = new CborWriter();
        write(sighting.who(), out);
        out.array(sighting.members().size());
        sighting.members().forEach(member -> write(member, out));
        return out.bool(sighting.isAnswer())
                .text(sighting.to())
                .bool(sighting.hasLeft())
                .toByteArray();
    }

    private static void write(NodeId node, CborWriter out) {
        out.text(node.address()).bytes(node.uid());
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        if (!manifest.equals(SIGHTING)) {
            throw new IllegalArgumentException("a sighting of a later version: " + manifest);
        }
        CborReader in = new CborReader(bytes);
        NodeId who = read(in);
        List<NodeId> members = new ArrayList<>();
        for (int left = in.array(); left > 0; left--) {
            members.add(read(in));
        }
        String self = system.provider().getDefaultAddress().toString();
        // An earlier version ends behind isAnswer.
        Sighting sighting =
                new Sighting(who, members, in.bool(), in.atEnd() ? self : in.text(), !in.atEnd() && in.bool());
        // Remoting has not looked yet whether it is of another cluster, which knew a node at this address.
        if (sighting.to().equals(self) && who.address().startsWith("pekko://" + system.name() + "@")) {
            system.getEventStream().publish(sighting);
        }
        return sighting;
    }

    private static NodeId read(CborReader in) {
        return new NodeId(in.text(), in.bytesAsLong());
    }
}

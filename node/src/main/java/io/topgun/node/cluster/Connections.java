package io.topgun.node.cluster;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.stream.SharedKillSwitch;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Map;

/**
 * Ends connections of remoting as that ends idle ones: what waits for them is lost, and the next message opens another.
 *
 * <p>Artery has no time limit for what it writes, nor Java {@code TCP_USER_TIMEOUT}. All of this is internal to Pekko 1.7: {@code
 * DeadConnectionsTest} tells whether it holds in another version.
 */
final class Connections {
    private static final VarHandle STREAMS = streams();

    private final ArteryTransport transport;

    Connections(ActorSystem<?> system) {
        transport = (ArteryTransport) ((RARP) RARP.get(system)).provider().transport();
    }

    private static VarHandle streams() {
        try {
            return MethodHandles.privateLookupIn(Association.class, MethodHandles.lookup())
                    .findVarHandle(Association.class, "streamMatValues", AtomicReference.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Another version of Pekko's remoting", e);
        }
    }

    void abort(Lane lane) {
        @SuppressWarnings("unchecked")
        var streams = (AtomicReference<Map<Integer, Association.OutboundStreamMatValues>>)
                STREAMS.get(association(lane.address()));
        int queue = lane.isLarge() ? Association.LargeQueueIndex() : Association.OrdinaryQueueIndex();
        var stream = Objects.requireNonNull(streams.get()).get(queue);
        if (stream.isDefined()) {
            abort(stream.get().streamKillSwitch());
        }
    }

    /** That of heartbeats, too; its stream stays, and sends again what must not be lost. */
    void abortAll(String address) {
        Lane.both(address).forEach(this::abort);
        abort(association(address).associationState().controlIdleKillSwitch());
    }

    /** Whether remoting takes a node at this address for alive: it has greeted, and is in no quarantine. */
    boolean isInTouch(String address) {
        var state = association(address).associationState();
        return state.uniqueRemoteAddress().isDefined() && !state.isQuarantined();
    }

    private Association association(String address) {
        return transport.association(AddressFromURIString.parse(address));
    }

    private static void abort(@Nullable SharedKillSwitch running) {
        if (running != null) {
            running.abort(Association.OutboundStreamStopIdleSignal$.MODULE$);
        }
    }
}

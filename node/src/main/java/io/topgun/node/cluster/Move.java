package io.topgun.node.cluster;

import io.topgun.node.cluster.Islands.Sighting;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node whose name stands for another address than at its last start, as that of a pod does, speaks to nobody until all members have
 * called on it there ({@link Islands}).
 *
 * <p>They call on a new connection each time, but only until they hear of its new run. From then on they keep the one they have, also if it
 * leads to the old address, where nobody may answer or another node listens: that member and this node would never hear each other.
 */
final class Move {
    private static final Logger LOG = LoggerFactory.getLogger(Move.class);

    /** Who has called, and this node. */
    private final Set<String> found = new HashSet<>();

    Move(String self) {
        found.add(self);
    }

    /** Takes note of a call; whether all members of the caller's cluster have called by now. */
    boolean isKnownToAll(Sighting call) {
        found.add(call.who().address());
        return call.members().stream().map(NodeId::address).allMatch(found::contains);
    }

    /** Completes once all have called, or the time is over. */
    static CompletionStage<Void> whenKnown(ActorSystem<?> system, Duration timeout) {
        LOG.info(
                "The name of this node stands for another address now: it waits up to {} s for all members to find it there",
                timeout.toSeconds());
        Move move = new Move(Cluster.get(system).selfMember().address().toString());
        CompletableFuture<Boolean> known = new CompletableFuture<>();
        system.systemActorOf(Behaviors.<Sighting>setup(context -> move.listen(context, known)), "move", Props.empty());
        system.scheduler().scheduleOnce(timeout, () -> known.complete(false), system.executionContext());
        return known.thenAccept(haveCalled -> {
            if (!haveCalled) {
                LOG.info("Not all members have called, as after a stop of all: this node asks them itself");
            }
        });
    }

    private Behavior<Sighting> listen(ActorContext<Sighting> context, CompletableFuture<Boolean> known) {
        context.getSystem().eventStream().tell(new EventStream.Subscribe<>(Sighting.class, context.getSelf()));
        return Behaviors.receiveMessage(call -> {
            if (isKnownToAll(call)) {
                known.complete(true);
            }
            return known.isDone() ? Behaviors.stopped() : Behaviors.same();
        });
    }
}

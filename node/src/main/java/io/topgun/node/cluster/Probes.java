package io.topgun.node.cluster;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.vitals.Vitals;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds how far behind the lanes to the other members are, and has those connect anew that carry nothing. TCP would keep them for a
 * quarter of an hour, while heartbeats on their own connection say that all is well.
 *
 * <p>Probes are questions that any actor answers. They also keep the lane of large messages known to firewalls, which may be idle for hours.
 */
final class Probes {
    private static final Logger LOG = LoggerFactory.getLogger(Probes.class);
    private static final Parcel EMPTY = new Parcel(0, 0, true, new byte[0]);
    /** Where it is the way back that is dead, the other node cannot tell anybody. */
    private static final long FAILING_MS = 30_000;

    private final Cluster cluster;
    private final ActorRefResolver resolver;
    private final Connections connections;
    private final Delays delays = new Delays();
    private final Map<Lane, Stall> stalls = new ConcurrentHashMap<>();
    /** For how many rounds nothing has answered at the address of a member that went silent and is gone. */
    private final Map<String, Integer> goneRounds = new ConcurrentHashMap<>();

    private final ActorRef echo;
    private final ActorRef largeEcho;
    private Set<NodeId> members = Set.of();

    private Probes(ActorSystem<?> system) {
        cluster = Cluster.get(system);
        resolver = ActorRefResolver.get(system);
        connections = new Connections(system);
        echo = startEcho(system, Lane.GATE);
        largeEcho = startEcho(system, Lane.LARGE_GATE);
    }

    static Probes start(ActorSystem<?> system) {
        Probes probes = new Probes(system);
        Vitals.of(system).repeat(probes::round, "probes", Delays.PROBE_EVERY, system.executionContext());
        return probes;
    }

    private ActorRef startEcho(ActorSystem<?> system, String gate) {
        Behavior<Object> hearing = Behaviors.receiveMessage(answer -> {
            if (answer instanceof Receipt(String address)) {
                endStall(new Lane(address, gate));
            } else if (answer instanceof ActorIdentity back && back.ref().isDefined()) {
                Lane lane = new Lane(back.ref().get().path().address().toString(), gate);
                delays.answered(lane, (Long) back.correlationId());
                endStall(lane);
                goneRounds.remove(lane.address());
            }
            return Behaviors.same();
        });
        return Adapter.toClassic(Vitals.of(system).start(hearing, gate + "-echo"));
    }

    private void endStall(Lane lane) {
        Optional.ofNullable(stalls.get(lane)).ifPresent(Stall::end);
    }

    Delay delay(String address) {
        long nowMs = NodeClock.awakeMs();
        return new Delay(delays.ms(Lane.ordinary(address), nowMs), delays.ms(Lane.large(address), nowMs));
    }

    boolean isFailing(String address) {
        return delay(address).ordinaryMs() >= FAILING_MS
                || Lane.both(address).map(stalls::get).anyMatch(stall -> stall != null && stall.isRecurring());
    }

    /** Sends something that is answered here: a parcel by a {@link Receipt}. */
    void ask(Lane lane, Object message) {
        Adapter.toClassic(resolver.resolveActorRef(lane.path())).tell(message, lane.isLarge() ? largeEcho : echo);
    }

    private void round() {
        CurrentClusterState state = cluster.state();
        Set<NodeId> before = members;
        members = others(state.getMembers());
        before.stream().filter(node -> !members.contains(node)).forEach(this::onGone);
        long nowMs = NodeClock.awakeMs();
        reconnectToSuccessors(nowMs);
        Set<Lane> lanes = lanes(members);
        delays.probing(lanes, nowMs);
        lanes(others(state.getUnreachable())).forEach(this::endStall);
        for (Lane lane : lanes) {
            ask(lane, new Identify(nowMs));
            switch (stalls.computeIfAbsent(lane, none -> new Stall()).round()) {
                case CARRIES -> {}
                case IN_DOUBT -> ask(lane, EMPTY);
                case DEAD -> reconnect(lane);
            }
        }
    }

    private void reconnect(Lane lane) {
        LOG.warn(
                "{} answers heartbeats, but {} messages do not get there: connecting anew",
                NodeId.hostPort(lane.address()),
                lane.isLarge() ? "large" : "ordinary");
        connections.abort(lane);
    }

    private void onGone(NodeId member) {
        Lane.both(member.address()).forEach(stalls::remove);
        if (delay(member.address()).ordinaryMs() >= Delays.PROBE_EVERY.toMillis()) { // else it has closed all
            goneRounds.put(member.address(), 0);
        }
    }

    /**
     * Remoting ends its connections to a node that was given up, but not if the next run has greeted by then. Where that is on another
     * machine, and the first has closed nothing, it is answered into the void and cannot join.
     */
    private void reconnectToSuccessors(long nowMs) {
        goneRounds.replaceAll((address, rounds) -> rounds + 1);
        Map.copyOf(goneRounds).forEach((address, rounds) -> {
            if (!connections.isInTouch(address)) {
                if (rounds > 2) { // stop-quarantined-after-idle, which a call may begin once more
                    goneRounds.remove(address);
                }
            } else if (rounds < Stall.ROUNDS_MAX) {
                ask(Lane.ordinary(address), new Identify(nowMs));
            } else {
                goneRounds.remove(address);
                LOG.info(
                        "A new node at {} has greeted, and does not answer: connecting anew", NodeId.hostPort(address));
                connections.abortAll(address);
            }
        });
    }

    private Set<NodeId> others(Iterable<Member> all) {
        Set<NodeId> others = new HashSet<>();
        all.forEach(member -> others.add(NodeId.of(member.uniqueAddress())));
        others.remove(NodeId.of(cluster.selfUniqueAddress()));
        return others;
    }

    private static Set<Lane> lanes(Set<NodeId> nodes) {
        return nodes.stream().map(NodeId::address).flatMap(Lane::both).collect(Collectors.toSet());
    }
}

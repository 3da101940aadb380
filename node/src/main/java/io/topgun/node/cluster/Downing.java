package io.topgun.node.cluster;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.vitals.Vitals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a node that reaches half of the members or more give up those that are silent, one by one, before the split brain resolver would
 * decide. Two halves that both go on merge again, by {@link Islands}.
 *
 * <p>The resolver is left with minorities, as it ends healthy nodes where replicas that merge need not: all of them if one of the silent
 * had reported another before it failed itself (akka/akka-core#32794), both of two that cannot reach each other, and one of two halves
 * though the other may be dead.
 */
final class Downing {
    private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
    private static final Duration LOOK_EVERY = Duration.ofMillis(250);
    private static final Duration BEFORE_RESOLVER = Duration.ofSeconds(2);
    /** Where two would give each other up, and both end if they heard of it, one waits until the other is through. */
    private static final long GIVING_WAY_MS = 1_500;

    /** Where a cut heals the others are heard one after the other, each with its next heartbeat. */
    private static final long HEALING_MS = 2_000;

    /** What a node knows of another member that is not given up or let go yet. */
    enum Contact {
        REACHABLE,
        /** Reachable, and without a vote yet. */
        JOINING,
        /** It has not answered yet or gets no heartbeats, as each sends them to nine others only, and has seen the latest gossip. */
        HEARD_OF,
        /** The same of one that has not seen it. */
        UNKNOWN,
        /** This node does not hear it, but it takes part in the gossip by way of others; it has joined later than this one. */
        INDIRECT,
        /** The same of one that has joined before this one: what keeps two apart is more likely to lie with who came last. */
        INDIRECT_OLDER,
        /** This node hears neither it nor of it. */
        SILENT;

        boolean isUnheard() {
            return this == INDIRECT || this == INDIRECT_OLDER || this == SILENT;
        }

        boolean isHeard() {
            return this == REACHABLE || this == JOINING;
        }

        int vote() {
            return switch (this) {
                case REACHABLE, HEARD_OF -> 1;
                case JOINING -> 0;
                case UNKNOWN, INDIRECT, INDIRECT_OLDER, SILENT -> -1;
            };
        }
    }

    private final NodeId self;
    private final long patienceMs;
    private final Map<NodeId, Long> unheardSinceMs = new TreeMap<>();
    private boolean wasMinority;
    private long notBeforeMs = Long.MIN_VALUE;

    Downing(NodeId self, Duration patience) {
        this.self = self;
        this.patienceMs = patience.toMillis();
    }

    /** Takes note of the other members; those that are to be given up now, or this node itself. */
    List<NodeId> look(SortedMap<NodeId, Contact> others, long nowMs) {
        note(others, nowMs);
        int lead = 1 + others.values().stream().mapToInt(Contact::vote).sum();
        // A single link brings the gossip of all: those that get its heartbeats show how many this node reaches.
        long heard = 1 + others.values().stream().filter(Contact::isHeard).count();
        wasMinority = lead < 0 || unheardSinceMs.size() > heard;
        if (wasMinority) {
            // The resolver counts for this side all that are not reported, and would end those that are.
            boolean isTakenForMajority = 2 * unheardSinceMs.size() <= 1 + others.size();
            return isTakenForMajority && overdue(node -> true, nowMs).size() > heard ? List.of(self) : List.of();
        }
        boolean isSecondHalf = lead == 0 && !hasLowest(others);
        return overdue(
                node -> others.get(node) == Contact.SILENT ? isSecondHalf : others.get(node) == Contact.INDIRECT_OLDER,
                nowMs);
    }

    private void note(SortedMap<NodeId, Contact> others, long nowMs) {
        unheardSinceMs.keySet().retainAll(others.keySet());
        others.forEach((node, contact) -> {
            if (contact.isUnheard()) {
                unheardSinceMs.putIfAbsent(node, nowMs);
            } else if (unheardSinceMs.remove(node) != null && wasMinority) {
                notBeforeMs = nowMs + HEALING_MS;
            }
        });
    }

    private List<NodeId> overdue(Predicate<NodeId> givesWayTo, long nowMs) {
        List<NodeId> overdue = new ArrayList<>();
        unheardSinceMs.forEach((node, sinceMs) -> {
            if (nowMs >= Math.max(notBeforeMs, sinceMs + patienceMs) + (givesWayTo.test(node) ? GIVING_WAY_MS : 0)) {
                overdue.add(node);
            }
        });
        return overdue;
    }

    /** Whether the member with the lowest address is on this side. */
    private boolean hasLowest(SortedMap<NodeId, Contact> others) {
        SortedMap<NodeId, Contact> lower = others.headMap(self);
        return lower.isEmpty() || lower.firstEntry().getValue().vote() >= 0;
    }

    /** Has a node do so for as long as it runs. */
    static void start(ActorSystem<?> system) {
        Cluster cluster = Cluster.get(system);
        Duration stableAfter =
                system.settings().config().getDuration("pekko.cluster.split-brain-resolver.stable-after");
        Downing downing = new Downing(NodeId.of(cluster.selfUniqueAddress()), stableAfter.minus(BEFORE_RESOLVER));
        Vitals.of(system).repeat(() -> downing.act(cluster), "downing", LOOK_EVERY, system.executionContext());
    }

    private void act(Cluster cluster) {
        if (!hasVote(cluster.selfMember())) {
            return;
        }
        for (NodeId node : look(contacts(cluster), NodeClock.awakeMs())) {
            if (node.equals(self)) {
                LOG.warn("This node reaches too few of the others: see to its network");
            } else {
                LOG.warn("{} does not answer: the cluster goes on without it", node.hostPort());
            }
            cluster.down(AddressFromURIString.parse(node.address()));
        }
    }

    private SortedMap<NodeId, Contact> contacts(Cluster cluster) {
        CurrentClusterState state = cluster.state();
        SortedMap<NodeId, Contact> contacts = new TreeMap<>();
        for (Member member : state.getMembers()) {
            if (!member.status().equals(MemberStatus.down()) && !member.status().equals(MemberStatus.exiting())) {
                contacts.put(NodeId.of(member.uniqueAddress()), contact(cluster, state, member));
            }
        }
        contacts.remove(self);
        return contacts;
    }

    private static Contact contact(Cluster cluster, CurrentClusterState state, Member member) {
        boolean isGossiping = state.getSeenBy().contains(member.address());
        if (!cluster.failureDetector().isAvailable(member.address())) {
            Contact indirect = member.isOlderThan(cluster.selfMember()) ? Contact.INDIRECT_OLDER : Contact.INDIRECT;
            return isGossiping ? indirect : Contact.SILENT;
        }
        boolean hasAnswered = cluster.failureDetector().isMonitoring(member.address());
        if (!isGossiping && !hasAnswered) {
            return Contact.UNKNOWN;
        }
        if (!hasVote(member)) {
            return Contact.JOINING;
        }
        return hasAnswered ? Contact.REACHABLE : Contact.HEARD_OF;
    }

    private static boolean hasVote(Member member) {
        return member.status().equals(MemberStatus.up()) || member.status().equals(MemberStatus.leaving());
    }
}

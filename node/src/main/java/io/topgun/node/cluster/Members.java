package io.topgun.node.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** What is known of the cluster: who is a member, who of them can be reached, what each has told of itself. */
final class Members {
    private final Set<NodeId> members = new HashSet<>();
    private final Set<NodeId> unreachable = new HashSet<>();
    private final Map<NodeId, Told> told = new HashMap<>();
    private final BooleanSupplier isDowned;
    private Told self;
    private Roster roster;

    Members(Told self, Roster roster, BooleanSupplier isDowned) {
        this.self = self;
        this.roster = roster;
        this.isDowned = isDowned;
    }

    Told self() {
        return self;
    }

    void self(Told now) {
        self = now;
    }

    /** Takes what all have told, in place of what they had told before. */
    void told(Iterable<Told> all) {
        told.clear();
        all.forEach(one -> told.put(one.info().id(), one));
    }

    void joined(NodeId node) {
        members.add(node);
    }

    /** Whether this node is one. */
    boolean isMember() {
        return members.contains(self.info().id());
    }

    void left(NodeId node) {
        members.remove(node);
        unreachable.remove(node);
    }

    void reachable(NodeId node, boolean isReachable) {
        if (isReachable) {
            unreachable.remove(node);
        } else {
            unreachable.add(node);
        }
    }

    /** The members that have told of themselves; this node too, even before it is one. */
    Map<NodeId, Told> known() {
        Map<NodeId, Told> known = new HashMap<>(told);
        known.keySet().retainAll(members);
        known.put(self.info().id(), self);
        return known;
    }

    ClusterView view() {
        List<NodeInfo> nodes = known().values().stream()
                .map(Told::info)
                .map(info -> info.reachable(!unreachable.contains(info.id())))
                .sorted((a, b) -> a.id().compareTo(b.id()))
                .toList();
        Set<Integer> moving = new HashSet<>();
        known().values().forEach(node -> moving.addAll(node.moving()));
        return new ClusterView(self.info().id(), nodes, isComplete(), moving, isKnownToLeave());
    }

    /** Brings the roster up to what is known now, and with it what this node has to tell. */
    void remember() {
        ClusterView view = view();
        Map<NodeId, Roster> others = rosters();
        roster = roster.after(view, others, isDowned.getAsBoolean());
        self = self.with(roster.toTell(view, others));
    }

    Roster roster() {
        return roster;
    }

    /** What the other members tell of theirs. */
    Map<NodeId, Roster> rosters() {
        Map<NodeId, Roster> rosters = new HashMap<>();
        known().forEach((node, told) -> rosters.put(node, told.roster()));
        rosters.remove(self.info().id());
        return rosters;
    }

    private boolean isKnownToLeave() {
        NodeId own = self.info().id();
        return self.info().isLeaving()
                && known().entrySet().stream()
                        .filter(node -> !node.getKey().equals(own) && !unreachable.contains(node.getKey()))
                        .allMatch(node -> node.getValue().leavers().contains(own));
    }

    private boolean isComplete() {
        NodeId own = self.info().id();
        return isMember() && members.stream().allMatch(node -> node.equals(own) || told.containsKey(node));
    }
}

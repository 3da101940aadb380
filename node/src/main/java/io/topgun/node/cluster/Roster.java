package io.topgun.node.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * What each member had when the cluster was last whole. Every node keeps one, and of those that meet behind a stop of all the latest
 * counts: who went first does not know who inherited. After Skeen, "Determining the last process to fail", ACM TOCS 3(1), 1985.
 *
 * @param generation rises when the members change or the store of one fails, unless one alone is left; the same for those who stayed together
 * @param had by address; as it is told to others, nothing unless one of them needs it
 */
public record Roster(long generation, Map<String, Replicas> had) {
    /** Of a node that has been with no other, or had another address then. */
    public static final Roster NONE = new Roster(0, Map.of());

    public Roster {
        had = Map.copyOf(had);
    }

    /** The same with addresses in another form. */
    Roster by(UnaryOperator<String> form) {
        Map<String, Replicas> changed = new HashMap<>();
        had.forEach((address, replicas) -> changed.put(form.apply(address), replicas));
        return new Roster(generation, changed);
    }

    /**
     * The one to keep now.
     *
     * @param told what the other members {@link #toTell tell}
     * @param isDowned see {@link ClusterView#isToBeRemembered}
     */
    public Roster after(ClusterView view, Map<NodeId, Roster> told, boolean isDowned) {
        if (view.isToBeRemembered(isDowned)) {
            return renewed(view, Math.max(generation, latest(told)));
        }
        // Before it joins, a node has not told what its disk has.
        return view.isLasting() || (told.isEmpty() && !view.isComplete()) ? this : learnt(view, told);
    }

    /** One that is alone may be cut off: it keeps the others, to ask them, and does not get ahead of them. */
    private Roster renewed(ClusterView view, long latest) {
        Map<String, Replicas> now = new HashMap<>();
        boolean hasLostOne = false;
        if (view.nodes().size() == 1) {
            now.putAll(had);
            now.replace(view.self().address(), view.own().replicas());
        } else {
            for (NodeInfo node : view.nodes()) {
                // One whose store has failed may stay for days, and gets nothing that is written.
                boolean hasFailed = node.leavesWithBadDisk() && !node.id().equals(view.self());
                now.put(node.id().address(), hasFailed ? Replicas.NONE : node.replicas());
                hasLostOne |= hasFailed && !hadNothing(node);
            }
        }
        if (view.own().isLeaving()) {
            return new Roster(generation, now); // it still hears of the one that the others begin without it
        }
        return new Roster(now.keySet().equals(had.keySet()) && !hasLostOne ? latest : latest + 1, now);
    }

    private boolean hadNothing(NodeInfo node) {
        return Replicas.NONE.equals(had.get(node.id().address()));
    }

    private Roster learnt(ClusterView view, Map<NodeId, Roster> told) {
        Roster latest = this;
        for (Roster other : told.values()) {
            latest = !other.had.isEmpty() && other.generation > latest.generation ? other : latest;
        }
        if (latest.had.isEmpty()) {
            return this;
        }
        Map<String, Replicas> now = new HashMap<>(latest.had);
        for (NodeInfo node : view.nodes()) {
            Roster its = told.getOrDefault(node.id(), brief(view));
            boolean wentBefore = (its.generation > 0 && its.generation < latest.generation) || its.hadNothing(node);
            if (node.hasNewDisk()) {
                now.put(node.id().address(), Replicas.NONE);
            } else if (wentBefore || node.replicas().equals(Replicas.NONE)) {
                // Any other may be a member at a new address: its disk is trusted as long as it is not named.
                now.putIfAbsent(node.id().address(), Replicas.NONE);
            }
        }
        return new Roster(latest.generation, now);
    }

    /**
     * What the others are to be told: all of it only where it is needed, and by one node, as it is as long as the directory. And by one that
     * has learnt that it was replaced, which its generation does not show any more.
     */
    public Roster toTell(ClusterView view, Map<NodeId, Roster> told) {
        Roster brief = brief(view);
        boolean isNeeded = told.values().stream().anyMatch(other -> other.generation < brief.generation)
                && told.values().stream().noneMatch(other -> other.generation == generation && !other.had.isEmpty());
        boolean isFirst = view.nodes().stream()
                .takeWhile(node -> !node.id().equals(view.self()))
                .noneMatch(node -> node.isReachable() && told.getOrDefault(node.id(), NONE).generation == generation);
        boolean wasReplaced = hadNothing(view.own()) && !view.own().replicas().equals(Replicas.NONE);
        return ((isNeeded && isFirst) || wasReplaced) && isLatest(told) && !view.isLasting() ? this : brief;
    }

    private Roster brief(ClusterView view) {
        return had.containsKey(view.self().address()) ? new Roster(generation, Map.of()) : NONE;
    }

    /** Whether no member has a later one, which is still to be told. */
    public boolean isLatest(Map<NodeId, Roster> told) {
        return generation >= latest(told);
    }

    private static long latest(Map<NodeId, Roster> told) {
        return told.values().stream().mapToLong(Roster::generation).max().orElse(0);
    }
}

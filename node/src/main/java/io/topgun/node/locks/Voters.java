package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeInfo;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whose majority decides about locks, by the ids of their stores: a node that lost its disk is another one, as it forgot what it agreed to. */
final class Voters {
    /** More would wait for each other longer, and no cluster loses three nodes at once. */
    private static final int MAX = 5;

    private Voters() {}

    /**
     * Who should be instead: others only if more nodes may be lost then, so a restart of one or of all changes nothing. But of two the leader
     * decides alone, whose view this is: with both, the loss of either would end it.
     */
    static Optional<Set<Long>> next(Set<Long> voters, ClusterView view) {
        SequencedSet<Long> next =
                staying(voters, view).map(NodeInfo::storeId).collect(Collectors.toCollection(LinkedHashSet::new));
        int staying = next.size();
        view.nodes().stream()
                .filter(node -> mayVote(node) && node.isReachable() && !node.hangs())
                .map(NodeInfo::storeId)
                .takeWhile(node -> next.size() < MAX)
                .forEach(next::add);
        if (next.size() % 2 == 0 && next.size() > staying) {
            next.removeLast(); // of an even number no more may be lost than of one less
        }
        if (voters.size() == 2 && next.size() % 2 == 0) {
            return Optional.of(Set.of(view.own().storeId())); // a change was broken off half-way
        }
        boolean isBetter = spare(next.size(), next.size()) > spare(staying, voters.size());
        return isBetter && !next.isEmpty() ? Optional.of(next) : Optional.empty();
    }

    /**
     * Whether a change can be agreed on by those who write: that takes a majority before it and one behind it. A newcomer is given its vote
     * only once it has the log.
     */
    static boolean mayChange(Set<Long> voters, Set<Long> next, Set<Long> writing) {
        Predicate<Long> agrees = node -> writing.contains(node) || !voters.contains(node);
        return Stream.of(voters, next)
                .allMatch(all -> spare((int) all.stream().filter(agrees).count(), all.size()) >= 0);
    }

    /**
     * The first who should come or go on the way from one set of voters to another; nobody if only the leader is left to go. One at a time: so
     * a majority of those from before knows of each change, whoever is lost meanwhile. First those who are gone, or whose log has failed: to agree
     * on anything, a majority has to be there. Of the rest first those with a fault: one whose store has failed may not agree to the
     * going of another, and that change would stand in the way of all else.
     */
    static Optional<Long> step(Set<Long> voters, Set<Long> wanted, long leader, ClusterView view) {
        Set<Long> there = view.nodes().stream()
                .filter(node -> !node.hasLockLogFailed())
                .map(NodeInfo::storeId)
                .collect(Collectors.toSet());
        Predicate<Long> isSurplus = node -> !wanted.contains(node) && node != leader;
        return voters.stream()
                .filter(isSurplus.and(node -> !there.contains(node)))
                .findFirst()
                .or(() -> wanted.stream().filter(node -> !voters.contains(node)).findFirst())
                .or(() -> view.nodes().stream()
                        .filter(node -> voters.contains(node.storeId()) && isSurplus.test(node.storeId()))
                        .min(Comparator.comparing(NodeInfo::isReachable).thenComparing(node -> !node.isFaulty()))
                        .map(NodeInfo::storeId));
    }

    /** With one who does not vote, or without one who does. */
    static Set<Long> behind(Set<Long> voters, long step) {
        Set<Long> next = new HashSet<>(voters);
        if (!next.remove(step)) {
            next.add(step);
        }
        return next;
    }

    /** For where a step cannot be agreed on: it may be the going of one who is still needed to let another go. */
    static Optional<Set<Long>> withoutASilentOne(Set<Long> voters, Set<Long> wanted, Set<Long> writing) {
        return voters.stream()
                .filter(node -> !wanted.contains(node) && !writing.contains(node))
                .map(node -> behind(voters, node))
                .filter(next -> mayChange(voters, next, writing))
                .findFirst();
    }

    private static boolean mayVote(NodeInfo node) {
        return !node.isLeaving() && !node.hasLockLogFailed();
    }

    /** Those who are there, with their logs, and do not leave. */
    private static Stream<NodeInfo> staying(Set<Long> voters, ClusterView view) {
        return view.nodes().stream().filter(node -> mayVote(node) && voters.contains(node.storeId()));
    }

    /**
     * Who of them should lead in the place of one that leaves. Nothing is decided until it has the whole log, so the furthest
     * comes first; none that is silent or whose disk hangs, if there is another.
     *
     * @param commitIndexes by store, as far as they are known
     */
    static List<Long> heirs(Set<Long> voters, ClusterView view, Map<Long, Long> commitIndexes) {
        List<NodeInfo> sound = staying(voters, view)
                .filter(node -> node.isReachable() && !node.hangs())
                .toList();
        return (sound.isEmpty() ? staying(voters, view) : sound.stream())
                .map(NodeInfo::storeId)
                .sorted(Comparator.comparingLong(store -> -commitIndexes.getOrDefault(store, -1L)))
                .toList();
    }

    /** Whether those who stay have a majority without those that are silent or whose disks hang, or nobody stays who could want one. */
    static boolean areEnough(Set<Long> voters, ClusterView view) {
        int working = (int) staying(voters, view)
                .filter(node -> node.isReachable() && !node.hangs())
                .count();
        return spare(working, voters.size()) >= 0
                || view.nodes().stream()
                        .allMatch(node ->
                                node.isLeaving() && (node.stops() || node.id().equals(view.self())));
    }

    /** How many of those who are there may be lost; less than none if too few are there. */
    private static int spare(int there, int voters) {
        return voters == 0 ? -1 : there - (voters / 2 + 1);
    }
}

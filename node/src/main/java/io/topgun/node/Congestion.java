package io.topgun.node;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Delay;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import java.util.List;
import java.util.function.Function;

/**
 * Whether a node's own network is too narrow for what it has to carry, though heartbeats pass: a card that has fallen back to a lower
 * speed, say. A link that is behind does not tell which end is to blame, so it is where those to most other nodes are, and to two at least.
 */
final class Congestion {
    private static final long BEHIND_MS = 5_000;
    private static final int LOOKS_TO_BEGIN = 3;
    private static final int LOOKS_TO_END = 10;

    /** For a probe to leave, and for a node that has found the same at the same time to tell it. */
    private static final long NEWS_MS = 5_000;

    /** What is found. */
    enum Finding {
        NONE,
        CONGESTED,
        /** And another node is not. All may find it of themselves at once, and their word of it waits for the same links. */
        CONGESTED_ALONE
    }

    private Finding finding = Finding.NONE;
    private int looks;
    /** In a row at which it was alone. One is not enough: a link that heals brings the news a moment before the last lane is free. */
    private int looksAlone;

    private long sinceMs;

    /** Looks again; called once a second. */
    Finding look(ClusterView view, Function<NodeId, Delay> delays, long nowMs) {
        List<NodeInfo> others = view.nodes().stream()
                .filter(node -> node.isReachable() && !node.id().equals(view.self()))
                .toList();
        // Links to who copies are behind for that reason, and no client could go there.
        List<NodeInfo> serving = others.stream().filter(Congestion::isServing).toList();
        boolean wasSo = finding != Finding.NONE;
        boolean areMost = areMostBehind(serving, delays) || (wasSo && areMostBehind(others, delays));
        looks = areMost == wasSo ? 0 : looks + 1;
        if (looks == (wasSo ? LOOKS_TO_END : LOOKS_TO_BEGIN)) {
            looks = 0;
            begin(areMost ? Finding.CONGESTED : Finding.NONE, nowMs);
        } else if (wasSo) {
            List<Delay> ofSound = serving.stream()
                    .filter(node -> node.fault().isEmpty())
                    .map(node -> delays.apply(node.id()))
                    .toList();
            boolean isAlone = areMost && ofSound.stream().anyMatch(delay -> wouldHaveBroughtNews(delay, nowMs));
            looksAlone = isAlone ? looksAlone + 1 : 0;
            if (ofSound.isEmpty()) {
                begin(Finding.CONGESTED, nowMs);
            } else if (looksAlone == LOOKS_TO_BEGIN) {
                finding = Finding.CONGESTED_ALONE;
            }
        }
        return finding;
    }

    private void begin(Finding found, long nowMs) {
        finding = found;
        sinceMs = nowMs;
        looksAlone = 0;
    }

    private static boolean areMostBehind(List<NodeInfo> nodes, Function<NodeId, Delay> delays) {
        long behind = nodes.stream()
                .filter(node -> delays.apply(node.id()).ms() >= BEHIND_MS)
                .count();
        return behind >= 2 && 2 * behind > nodes.size();
    }

    private static boolean isServing(NodeInfo node) {
        int live = ClusterView.partitions(partition -> node.replicas().of(partition) == ReplicaState.LIVE);
        int running = ClusterView.partitions(
                partition -> node.replicas().of(partition).isRunning());
        return !node.isLeaving() && live > 0 && live == running;
    }

    private boolean wouldHaveBroughtNews(Delay link, long nowMs) {
        return link.ordinaryMs() < Delay.MS_MAX && nowMs - link.ordinaryMs() >= sinceMs + NEWS_MS;
    }
}

package io.topgun.node.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What the log says of the other nodes: a line for each that joins, leaves, is lost, does not answer, or takes no writes. */
final class MemberNews {
    private Optional<ClusterView> before = Optional.empty();
    /** Who was about to leave in a view that was not complete. */
    private final Set<NodeId> leaving = new HashSet<>();

    /** What is new in a view; nothing where one is missing who may be there, as for this node while it is no member. */
    List<String> of(ClusterView view) {
        if (!view.isComplete()) {
            view.nodes().stream().filter(NodeInfo::isLeaving).map(NodeInfo::id).forEach(leaving::add);
            return List.of();
        }
        List<String> news = before.map(last -> changes(last, view)).orElseGet(() -> List.of(begin(view)));
        before = Optional.of(view);
        leaving.clear();
        return news;
    }

    private static String begin(ClusterView view) {
        String others = others(view).stream().map(node -> node.id().hostPort()).collect(Collectors.joining(", "));
        return others.isEmpty() ? "This node begins a cluster" : "This node has joined " + others;
    }

    private static List<NodeInfo> others(ClusterView view) {
        return view.nodes().stream()
                .filter(node -> !node.id().equals(view.self()))
                .toList();
    }

    private List<String> changes(ClusterView before, ClusterView now) {
        List<String> news = new ArrayList<>();
        String count = ": " + now.nodes().size() + (now.nodes().size() == 1 ? " node" : " nodes");
        for (NodeInfo node : others(before)) {
            String who = node.id().hostPort();
            now.node(node.id())
                    .ifPresentOrElse(
                            after -> news.addAll(changes(who, node, after)),
                            () -> news.add(who
                                    + (node.isLeaving() || leaving.contains(node.id()) ? " has left" : " is lost")
                                    + count));
        }
        for (NodeInfo node : others(now)) {
            if (before.node(node.id()).isEmpty()) {
                news.add(node.id().hostPort() + " has joined" + forClients(node) + noWrites(node) + count);
            }
        }
        return news;
    }

    /** In a container without a public URL nobody knows where clients reach it. */
    private static String forClients(NodeInfo node) {
        return node.url().isEmpty() ? "" : ", " + node.url() + " for clients";
    }

    private static String noWrites(NodeInfo node) {
        return node.fault().isEmpty() ? "" : ", " + node.trouble();
    }

    private static List<String> changes(String who, NodeInfo before, NodeInfo now) {
        List<String> news = new ArrayList<>();
        if (now.isReachable() != before.isReachable()) {
            news.add(who + (now.isReachable() ? " answers again" : " does not answer"));
        }
        if (!now.fault().equals(before.fault())) {
            String over = before.isFaulty() ? "takes writes again" : "is avoided no longer";
            news.add(who + " " + (now.fault().isEmpty() ? over : now.trouble()));
        }
        if (now.isLeaving() && !before.isLeaving()) {
            news.add(who + " is about to leave");
        }
        return news;
    }
}

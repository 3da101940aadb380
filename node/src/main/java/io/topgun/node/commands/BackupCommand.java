package io.topgun.node.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The command {@code backup}: has a node, or all of its cluster, back up its store; exit code 0, 1 if a node or a partition is missing, 2 if misused. */
public final class BackupCommand {
    private static final String USAGE = "usage: topgun backup [--url URL] [--all]\n";
    private static final Duration STATUS_PATIENCE = Duration.ofSeconds(5);
    /** For a store of some 100 GB, all of which is read. */
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    private BackupCommand() {}

    /** Runs the command with the arguments behind its name; returns the exit code. */
    public static int run(List<String> args) {
        String url = NodeRequest.URL;
        boolean isForAll = false;
        for (int i = 0; i < args.size(); i++) {
            if (args.get(i).equals("--all")) {
                isForAll = true;
            } else if (args.get(i).equals("--url") && i + 1 < args.size()) {
                url = args.get(++i);
            } else {
                System.err.print("topgun backup: not understood: " + args.get(i) + "\n" + USAGE);
                return 2;
            }
        }
        if (!NodeRequest.isAddress("backup", url)) {
            return 2;
        }
        try {
            return isForAll ? backUpAll(url) : backUp(url, "");
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("topgun backup: no answer from " + url + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 1;
    }

    /** Has all nodes of a cluster make theirs, by the addresses at which they serve clients; none where one has no such address of its own. */
    private static int backUpAll(String url) throws IOException, InterruptedException {
        HttpResponse<String> status =
                new NodeRequest("GET", NodeRequest.route(url, "/status?format=json"), STATUS_PATIENCE).send();
        if (!NodeRequest.isGiven(status)) {
            return NodeRequest.print(status);
        }
        JsonNode cluster = new ObjectMapper().readTree(status.body());
        List<String> nodes = new ArrayList<>();
        for (JsonNode node : cluster.path("nodes")) {
            String told = node.path("url").asText();
            Optional<String> flaw = flaw(told, url, nodes);
            if (flaw.isPresent()) {
                System.err.println("topgun backup: " + node.path("address").asText() + " " + flaw.get()
                        + ": ask each node with --url, or see to its topgun.http.public-url");
                return 1;
            }
            nodes.add(told);
        }
        int exitCode = 0;
        for (JsonNode node : cluster.path("nodes")) {
            exitCode |= backUp(
                    node.path("url").asText(), "?store=" + node.path("storeId").asText());
        }
        doubt(cluster)
                .ifPresent(why -> System.err.println("topgun backup: " + why + ": make another once all is well"));
        if (cluster.path("lackingNodes").asInt() > 0) {
            // It may be that small, or have gone on without the others: it cannot tell.
            System.err.println("topgun backup: " + url + " knows of fewer nodes than there are to be replicas, "
                    + nodes.size() + ": if there are more it is cut off from them, and what they took is not saved");
        }
        int missing = cluster.path("withoutLiveReplica").size();
        if (missing > 0) {
            System.err.println(
                    "topgun backup: " + missing + " partitions are live on none of these nodes: see topgun status");
            return 1;
        }
        if (!cluster.path("complete").asBoolean()) {
            System.err.println("topgun backup: " + url + " has not told of all nodes of a cluster: see topgun status");
            return 1;
        }
        return exitCode;
    }

    /** Why the copies of a cluster with this status may be worth less than usual, though they have all together. */
    static Optional<String> doubt(JsonNode cluster) {
        for (JsonNode node : cluster.path("nodes")) {
            if (Stream.of("new", "returning", "stored")
                    .anyMatch(state -> node.path(state).asInt() > 0)) {
                return Optional.of(
                        node.path("url").asText() + " has not caught up, and a restore may read its copy first");
            }
        }
        int few = cluster.path("underReplicated").size();
        return few > 0 ? Optional.of(few + " partitions are in fewer of the copies than they shall") : Optional.empty();
    }

    /** Why a node is not asked at the address that it tells; empty if it is. */
    static Optional<String> flaw(String told, String asked, List<String> ofOthers) {
        if (told.isEmpty()) {
            return Optional.of("tells no address for clients");
        }
        if (ofOthers.contains(told)) {
            return Optional.of("tells the same address as another node, " + told);
        }
        // A token that was meant for TLS is not sent without.
        boolean losesTls = isTls(asked) && !isTls(told);
        return losesTls ? Optional.of("tells an address without TLS, " + told) : Optional.empty();
    }

    private static boolean isTls(String url) {
        return url.toLowerCase(Locale.ROOT).matches("(https|wss):.*");
    }

    private static int backUp(String node, String query) throws InterruptedException {
        try {
            HttpResponse<String> answer =
                    new NodeRequest("POST", NodeRequest.route(node, "/backup" + query), PATIENCE).send();
            (NodeRequest.isGiven(answer) ? System.out : System.err).print(node + ": ");
            return NodeRequest.print(answer);
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("topgun backup: no answer from " + node + ": " + e);
            return 1;
        }
    }
}

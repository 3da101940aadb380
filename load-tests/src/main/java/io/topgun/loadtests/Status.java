package io.topgun.loadtests;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.topgun.crdt.Partitions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What a node says of its cluster.
 *
 * @param members nodes that it reaches and that stay
 * @param asked its own address
 * @param storeId its own store
 * @param hasFault whether it takes no writes
 * @param live the partitions that each node which it reaches has live, by its address
 * @param mostHeld the most replicas that one of them has live
 * @param leastHeld the least
 */
public record Status(
        int members,
        String asked,
        long storeId,
        boolean hasFault,
        Map<String, BitSet> live,
        int mostHeld,
        int leastHeld) {
    /** Of a partition, where there are as many nodes. */
    public static final int REPLICAS = 3;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Reads the body of {@code /status?format=json}. */
    public static Status of(String body) {
        try {
            return of(JSON.readTree(body));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Not a status: " + body, e);
        }
    }

    /** Whether it sees so many nodes, and every partition has all its replicas live. */
    public boolean isWhole(int nodes) {
        return members == nodes && leastLive() == Math.min(REPLICAS, nodes);
    }

    /** The least number of replicas that a partition has live on nodes that it reaches. */
    public int leastLive() {
        return leastLive(List.of(this), Set.of());
    }

    /**
     * The same by several: each knows best of itself, as what it hears of others may be old. Of one that is silent all are believed.
     *
     * @param ended host and cluster port of nodes whose processes have ended, which have none whatever is said of them
     */
    public static int leastLive(List<Status> told, Set<String> ended) {
        Map<String, BitSet> live = new HashMap<>();
        for (Status status : told) {
            status.live.forEach((node, partitions) ->
                    live.computeIfAbsent(node, first -> new BitSet()).or(partitions));
        }
        live.keySet().removeIf(node -> ended.contains(node.substring(node.indexOf('@') + 1)));
        told.forEach(status -> live.put(status.asked, status.live.getOrDefault(status.asked, new BitSet())));
        return IntStream.range(0, Partitions.COUNT)
                .map(partition -> (int) live.values().stream()
                        .filter(held -> held.get(partition))
                        .count())
                .min()
                .orElseThrow();
    }

    private static Status of(JsonNode status) {
        List<JsonNode> nodes = new ArrayList<>();
        status.path("nodes").forEach(nodes::add);
        int members = 0;
        int mostHeld = 0;
        int leastHeld = Integer.MAX_VALUE;
        for (JsonNode node : nodes) {
            if (isThere(node)) {
                members++;
                mostHeld = Math.max(mostHeld, node.path("live").asInt());
                leastHeld = Math.min(leastHeld, node.path("live").asInt());
            }
        }
        String asked = status.path("asked").asText();
        JsonNode own = nodes.stream()
                .filter(node -> node.path("address").asText().equals(asked))
                .findFirst()
                .orElse(MissingNode.getInstance());
        long storeId = Long.parseUnsignedLong(own.path("storeId").asText("0"), 16);
        boolean hasFault = !own.path("fault").asText().isEmpty();
        return new Status(
                members, asked, storeId, hasFault, live(nodes, status.path("partitions")), mostHeld, leastHeld);
    }

    private static Map<String, BitSet> live(List<JsonNode> nodes, JsonNode partitions) {
        Map<String, BitSet> live = new HashMap<>();
        for (JsonNode partition : partitions) {
            for (JsonNode number : partition.path("live")) {
                JsonNode node = nodes.get(number.asInt());
                if (node.path("reachable").asBoolean()) {
                    live.computeIfAbsent(node.path("address").asText(), first -> new BitSet())
                            .set(partition.path("partition").asInt());
                }
            }
        }
        return live;
    }

    private static boolean isThere(JsonNode node) {
        return node.path("reachable").asBoolean() && !node.path("leaving").asBoolean();
    }
}

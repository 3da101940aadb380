package io.topgun.node.cluster;

import java.util.List;
import java.util.OptionalLong;

/**
 * Nodes that are away and had some partitions last, which are live nowhere and of which nobody here has as much.
 *
 * @param nodes where they were, as {@code host:port}
 * @param partitions that wait for them
 * @param leftMs until the next of these go on without them; empty where another node decides that, which counts from its own start
 */
public record Awaited(List<String> nodes, int partitions, OptionalLong leftMs) {
    /** When no partition waits. */
    public static final Awaited NOBODY = new Awaited(List.of(), 0, OptionalLong.empty());

    private static final int SECONDS_SHOWN_MAX = 120;

    public Awaited {
        nodes = List.copyOf(nodes);
    }

    /** As {@code 88 wait up to 14 min for 10.0.0.3:7270}. */
    public String inWords() {
        return waitFor() + String.join(", ", nodes);
    }

    /** As {@code 88 wait up to 14 min for 2 nodes}: strangers need not know where these are. */
    String inNumbers() {
        return waitFor() + nodes.size() + (nodes.size() == 1 ? " node" : " nodes");
    }

    private String waitFor() {
        return partitions + " wait " + (leftMs.isEmpty() ? "" : "up to " + time(leftMs.getAsLong()) + " ") + "for ";
    }

    private static String time(long ms) {
        long seconds = ms / 1_000;
        return seconds <= SECONDS_SHOWN_MAX ? seconds + " s" : seconds / 60 + " min";
    }
}

package io.topgun.node.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.topgun.crdt.Partitions;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Who is in the cluster and has what, as one node sees it: in words for people, in JSON for programs.
 *
 * @param replicas that each partition shall have, where there are as many nodes
 * @param awaited for whom partitions wait that are live nowhere
 * @param failingLinks for a node, those to which its link {@linkplain Links#isFailing is failing}
 */
public record ClusterStatus(ClusterView view, int replicas, Awaited awaited, Map<NodeId, Set<NodeId>> failingLinks) {
    private static final JsonFactory JSON = new JsonFactory();

    /** Partitions with fewer live replicas than there can be, on nodes that stay and keep up: who stops the next one counts on these. */
    public List<Integer> underReplicated() {
        return partitions(
                node -> node.keepsUp()
                        && !node.isLeaving()
                        && failingLinks(node).isEmpty(),
                wanted());
    }

    private List<NodeId> failingLinks(NodeInfo from) {
        return failingLinks.getOrDefault(from.id(), Set.of()).stream().sorted().toList();
    }

    private List<Integer> withoutReplica() {
        return partitions(NodeInfo::isReachable, 1);
    }

    private int wanted() {
        return Math.min(replicas, view.nodes().size());
    }

    private int lackingNodes() {
        return replicas - wanted();
    }

    /** Those that are live on fewer than so many such nodes. */
    private List<Integer> partitions(Predicate<NodeInfo> such, int least) {
        List<NodeInfo> nodes = view.nodes().stream().filter(such).toList();
        return IntStream.range(0, Partitions.COUNT)
                .filter(partition -> nodes.stream()
                                .filter(node -> node.replicas().of(partition) == ReplicaState.LIVE)
                                .count()
                        < least)
                .boxed()
                .toList();
    }

    /** As text of several lines. */
    public String inWords() {
        StringBuilder text = new StringBuilder();
        Room room = Room.of(view);
        for (NodeInfo node : view.nodes()) {
            text.append(node.url().isEmpty() ? node.id().address() : node.url())
                    .append(node.id().equals(view.self()) ? " (asked)" : "")
                    .append(": ")
                    .append(node.isReachable() ? "" : "not reachable, ")
                    .append(node.isLeaving() ? "leaving, " : "")
                    .append(node.isFull() ? "memory full, " : "")
                    .append(replicasInWords(node))
                    .append(room.capacity(node) < Partitions.COUNT ? ", memory for " + room.capacity(node) : "")
                    .append(node.fault().isEmpty() ? "" : "; " + node.trouble())
                    .append(node.hasLockLogFailed() ? "; its log of locks has failed" : "")
                    .append(failingLinksInWords(node))
                    .append('\n');
        }
        if (!view.isComplete()) {
            text.append("Nodes may be missing here: the one asked is no member yet, or has not heard of all.\n");
        }
        List<Integer> none = withoutReplica();
        List<Integer> few = underReplicated();
        if (!none.isEmpty()) {
            text.append("No live replica: ")
                    .append(ranges(none))
                    .append(awaited.nodes().isEmpty() ? "" : "; " + awaited.inWords())
                    .append('\n');
        }
        if (few.isEmpty()) {
            text.append("All ")
                    .append(Partitions.COUNT)
                    .append(" partitions have ")
                    .append(wanted());
            text.append(wanted() == 1 ? " live replica.\n" : " live replicas.\n");
        } else {
            text.append(few.size()).append(" of ").append(Partitions.COUNT).append(" partitions have fewer than ");
            text.append(wanted()).append(" live replicas: ").append(ranges(few)).append('\n');
        }
        int withoutRoom = room.lackedBy(replicas).size();
        if (withoutRoom > 0) {
            text.append(withoutRoom(withoutRoom)).append(".\n");
        }
        if (lackingNodes() > 0) {
            text.append("For ")
                    .append(replicas)
                    .append(" replicas the cluster lacks ")
                    .append(lackingNodes());
            text.append(lackingNodes() == 1 ? " node.\n" : " nodes.\n");
        }
        return text.toString();
    }

    /** In words, that there is no memory for all replicas of so many partitions. */
    public static String withoutRoom(int partitions) {
        return "There is no memory for all replicas of " + partitions + " of " + Partitions.COUNT
                + " partitions: add nodes, or give them a greater heap";
    }

    private String failingLinksInWords(NodeInfo from) {
        List<String> to = failingLinks(from).stream().map(NodeId::hostPort).toList();
        return to.isEmpty() ? "" : "; messages do not get to or from " + String.join(", ", to);
    }

    private static String replicasInWords(NodeInfo node) {
        int live = count(node, ReplicaState.LIVE);
        int catchingUp = count(node, ReplicaState.NEW) + count(node, ReplicaState.RETURNING);
        int stored = count(node, ReplicaState.STORED) + count(node, ReplicaState.HANDED_OVER);
        return live + " live" + (catchingUp > 0 ? ", " + catchingUp + " catching up" : "")
                + (stored > 0 ? ", " + stored + " on disk only" : "");
    }

    private static int count(NodeInfo node, ReplicaState state) {
        return ClusterView.partitions(partition -> node.replicas().of(partition) == state);
    }

    /** Numbers in words, as {@code 1, 3-5}. */
    static String ranges(List<Integer> ascending) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < ascending.size(); i++) {
            int first = ascending.get(i);
            while (i + 1 < ascending.size() && ascending.get(i + 1) == ascending.get(i) + 1) {
                i++;
            }
            text.append(text.isEmpty() ? "" : ", ").append(first);
            if (ascending.get(i) > first) {
                text.append('-').append(ascending.get(i));
            }
        }
        return text.toString();
    }

    /** As a JSON object: the nodes, then of each partition the numbers of the nodes that have it, by state. */
    public String inJson() {
        StringWriter text = new StringWriter();
        Room room = Room.of(view);
        try (JsonGenerator json = JSON.createGenerator(text).useDefaultPrettyPrinter()) {
            json.writeStartObject();
            json.writeStringField("asked", view.self().address());
            json.writeNumberField("replicas", replicas);
            json.writeBooleanField("complete", view.isComplete());
            json.writeNumberField("lackingNodes", lackingNodes());
            json.writeArrayFieldStart("nodes");
            for (NodeInfo node : view.nodes()) {
                write(json, node, room.capacity(node));
            }
            json.writeEndArray();
            write(json, "underReplicated", underReplicated());
            write(json, "withoutLiveReplica", withoutReplica());
            write(json, "withoutMemory", room.lackedBy(replicas));
            writeAwaited(json);
            json.writeArrayFieldStart("partitions");
            for (int partition = 0; partition < Partitions.COUNT; partition++) {
                writePartition(json, partition);
            }
            json.writeEndArray();
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text + "\n";
    }

    private void writeAwaited(JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("awaited");
        json.writeFieldName("nodes");
        json.writeArray(
                awaited.nodes().toArray(String[]::new), 0, awaited.nodes().size());
        json.writeNumberField("partitions", awaited.partitions());
        if (awaited.leftMs().isPresent()) {
            json.writeNumberField("leftSeconds", awaited.leftMs().getAsLong() / 1_000);
        }
        json.writeEndObject();
    }

    private void write(JsonGenerator json, NodeInfo node, int capacity) throws IOException {
        json.writeStartObject();
        json.writeStringField("address", node.id().address());
        json.writeStringField("url", node.url());
        json.writeStringField("storeId", Long.toHexString(node.storeId()));
        json.writeNumberField("incarnation", node.incarnation());
        json.writeBooleanField("reachable", node.isReachable());
        json.writeBooleanField("leaving", node.isLeaving());
        json.writeBooleanField("full", node.isFull());
        json.writeNumberField("capacity", capacity);
        json.writeStringField("fault", node.fault());
        json.writeBooleanField("lockLogFailed", node.hasLockLogFailed());
        String[] failing = failingLinks(node).stream().map(NodeId::address).toArray(String[]::new);
        json.writeFieldName("failingLinks");
        json.writeArray(failing, 0, failing.length);
        for (ReplicaState state : ReplicaState.values()) {
            json.writeNumberField(name(state), count(node, state));
        }
        json.writeEndObject();
    }

    private void writePartition(JsonGenerator json, int partition) throws IOException {
        json.writeStartObject();
        json.writeNumberField("partition", partition);
        for (ReplicaState state : ReplicaState.values()) {
            if (state != ReplicaState.ABSENT) {
                List<Integer> nodes = new ArrayList<>();
                for (int i = 0; i < view.nodes().size(); i++) {
                    if (view.nodes().get(i).replicas().of(partition) == state) {
                        nodes.add(i);
                    }
                }
                write(json, name(state), nodes);
            }
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, String name, List<Integer> numbers) throws IOException {
        json.writeFieldName(name);
        json.writeArray(numbers.stream().mapToInt(Integer::intValue).toArray(), 0, numbers.size());
    }

    private static String name(ReplicaState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}

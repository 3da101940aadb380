package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Op;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/** What a replica tells its readers, without an actor or a journal. Its one sibling is shipped all that it changes. */
public final class PairedReplica {
    private final int partition;
    private final PartitionState state = Histories.state();
    private final SelectedChanges selected;
    private final Queue<List<Entry>> fromSibling;
    private final Queue<List<Entry>> toSibling;
    private final Head head = new Head();
    private final RecentAnswers recent = new RecentAnswers();
    private long oldMs;

    private PairedReplica(
            int partition, Selections selections, Queue<List<Entry>> fromSibling, Queue<List<Entry>> toSibling) {
        this.partition = partition;
        this.selected = new SelectedChanges(selections);
        this.fromSibling = fromSibling;
        this.toSibling = toSibling;
    }

    /** Two empty ones. */
    public static List<PairedReplica> siblings(int partition, Selections selections) {
        Queue<List<Entry>> there = new ArrayDeque<>();
        Queue<List<Entry>> back = new ArrayDeque<>();
        return List.of(
                new PairedReplica(partition, selections, back, there),
                new PairedReplica(partition, selections, there, back));
    }

    /** Whether it would acknowledge a write. */
    public boolean takes(Op op) {
        return Histories.decide(state, List.of(op))
                .verdicts()
                .getFirst()
                .refused()
                .isEmpty();
    }

    /** Whether its sibling has written what it has not been shipped. */
    public boolean isBehind() {
        return !fromSibling.isEmpty();
    }

    /** Takes the oldest of that; gives what it publishes. */
    public List<Change> follow() {
        List<Change> changes = new ArrayList<>();
        if (isBehind()) {
            List<List<Entry>> news = state.arrive(fromSibling.remove(), false).changes();
            for (List<Entry> effects :
                    news.isEmpty() ? List.of(List.<Entry>of()) : news) { // then only the position is kept
                changes.addAll(apply(new Event.Shipped(LogPosition.START, effects, BlockCodec.toBytes(effects))));
            }
        }
        return changes;
    }

    /** Gives what it publishes; nothing if the write is refused or adds nothing. */
    public List<Change> write(Op op) {
        return Histories.event(state, new Histories.Step.Batch(List.of(op)))
                .map(this::apply)
                .orElse(List.of());
    }

    /** The frontier may soon move up to this time. */
    public void age(long ms) {
        oldMs = ms;
    }

    /** The same of a frontier that is so much before that time. */
    public List<Change> forget(long beforeMs) {
        return isForgetting(beforeMs) ? apply(new Event.FrontierAdvanced(oldMs - beforeMs)) : List.of();
    }

    /** Whether that would take anything. */
    public boolean isForgetting(long beforeMs) {
        return state.isForgetting(oldMs - beforeMs);
    }

    private List<Change> apply(Event event) {
        if (!event.entries().isEmpty()) {
            toSibling.add(event.entries());
        }
        selected.apply(state, event);
        head.moveTo(state);
        recent.clear();
        return selected.changes(partition, state, List.of(event), oldMs);
    }

    /** What it answers now. */
    public List<ReadReply> answer(PartitionReplica.Command question) {
        Reader reader = new Reader(partition, state);
        List<ReadReply> replies = new ArrayList<>();
        switch (question) {
            case PartitionReplica.Read read -> {
                reader.read(read, replies::add);
                replies.forEach(reply -> recent.told(read, reply));
            }
            case PartitionReplica.ReadDigests read -> replies.add(reader.digests(read));
            case PartitionReplica.ReadBuckets read -> replies.add(reader.buckets(read));
            case PartitionReplica.ReadKeys read -> replies.add(reader.keys(read));
            case PartitionReplica.PickCells pick -> replies.add(reader.cells(pick));
            default -> throw new AssertionError("no question: " + question);
        }
        return replies;
    }

    /** What the sessions of its node know without a question; it has no inbox and no address. */
    @SuppressWarnings("NullAway")
    public LocalReplicas.Live live() {
        return new LocalReplicas.Live(null, null, head, recent);
    }

    /** What it has under the name of a map or of a selection. */
    public Map<String, Cell> cells(String name) {
        Map<String, Cell> cells = new TreeMap<>();
        state.inBuckets(name, 0, Set.of(0), (bucket, entry, digest) -> cells.put(entry.key(), entry.cell()));
        return cells;
    }
}

package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.protocol.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What a replica without siblings tells its readers, without an actor or a journal. */
public final class LoneReplica {
    private final int partition;
    private final PartitionState state = Histories.state();
    private final SelectedChanges selected;
    private long oldMs;

    /** An empty one. */
    public LoneReplica(int partition, Selections selections) {
        this.partition = partition;
        this.selected = new SelectedChanges(selections);
    }

    /** Gives what it publishes; nothing if the write is refused or adds nothing. */
    public List<Change> write(Op op) {
        return happens(new Histories.Step.Batch(List.of(op)));
    }

    /** The frontier may soon move up to this time. */
    public void age(long ms) {
        oldMs = ms;
    }

    /** The same of a frontier that is so much before that time. */
    public List<Change> forget(long beforeMs) {
        long frontierMs = oldMs - beforeMs;
        return state.isForgetting(frontierMs) ? happens(new Histories.Step.Frontier(frontierMs)) : List.of();
    }

    private List<Change> happens(Histories.Step step) {
        return Histories.event(state, step)
                .map(event -> selected.changes(partition, selected.apply(state, event), List.of(event), oldMs))
                .orElse(List.of());
    }

    /** What it answers now. */
    public List<ReadReply> answer(PartitionReplica.Command question) {
        Reader reader = new Reader(partition, state);
        List<ReadReply> replies = new ArrayList<>();
        switch (question) {
            case PartitionReplica.Read read -> reader.read(read, replies::add);
            case PartitionReplica.ReadDigests read -> replies.add(reader.digests(read));
            case PartitionReplica.ReadBuckets read -> replies.add(reader.buckets(read));
            case PartitionReplica.ReadKeys read -> replies.add(reader.keys(read));
            case PartitionReplica.PickCells pick -> replies.add(reader.cells(pick));
            default -> throw new AssertionError("no question: " + question);
        }
        return replies;
    }

    /** Number of its last change. */
    public long seq() {
        return state.seq();
    }

    /** What it has under the name of a map or of a selection. */
    public Map<String, Cell> cells(String name) {
        Map<String, Cell> cells = new TreeMap<>();
        state.inBuckets(name, 0, Set.of(0), (bucket, entry, digest) -> cells.put(entry.key(), entry.cell()));
        return cells;
    }
}

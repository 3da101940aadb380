package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state of one partition and every rule about it, without an actor, a clock or a disk.
 *
 * <p>Mutable and confined to its replica: a copy per change would cost more than everything else on the write path.
 */
final class PartitionState {
    private final Slices slices;
    private final List<Dropped> dropped = new ArrayList<>();
    private final Logs logs = new Logs();
    private final RecentChanges recent = new RecentChanges();
    private final CellCodec codec;
    private final SipHash sip;
    private long seq;
    private long savedSeq;
    private long frontierMs;
    private long droppedSeq;
    private long newestMs;
    /** Number of the last change that readers see, or of a later one. */
    private long seenSeq;

    private long ownSeq;
    private long handedOverIn;
    /** Whether the last event is one that a snapshot holds, which by an earlier version may be that of a hand-over. */
    private boolean isLastUnknown;

    private boolean isCopying;
    private long liveMs;
    private long originMs;

    /**
     * The state of a partition nothing has happened to.
     *
     * @param codec of this replica; nobody else uses it meanwhile
     * @param sip what keys are hashed with
     */
    PartitionState(CellCodec codec, SipHash sip) {
        this.codec = codec;
        this.sip = sip;
        this.slices = new Slices(codec, sip);
    }

    /** Number of the last change; one event is one change. */
    long seq() {
        return seq;
    }

    long frontierMs() {
        return frontierMs;
    }

    /** How far the replica had dropped changes. */
    long droppedSeq() {
        return droppedSeq;
    }

    /** How far the logs of siblings are in this state. */
    Logs logs() {
        return logs;
    }

    /** Those that have entries here; good until the next change. */
    Set<String> maps() {
        return slices.maps();
    }

    /** Has every map that has entries now, and may be looked at on other threads. */
    MapFilter mapFilter() {
        return slices.filter();
    }

    long heapBytes() {
        return slices.heapBytes();
    }

    /** Greatest time in any cell that came in. */
    long newestMs() {
        return newestMs;
    }

    /** The store in which live replicas elsewhere had all of this, if nothing has happened since; else 0. */
    long handedOverIn() {
        return handedOverIn;
    }

    /** Whether the last event in the journal may name a store. */
    boolean mayBeNotedHandedOver() {
        return handedOverIn != 0 || (isLastUnknown && !isBlank());
    }

    /** Who has all up to this change has all there is. */
    long seenSeq() {
        return seenSeq;
    }

    /** No change behind this number is one that siblings get only from here. */
    long ownSeq() {
        return ownSeq;
    }

    /** Whether there may be only a part of the partition here, as its replica began with nothing and has not caught up with another since. */
    boolean isCopying() {
        return isCopying;
    }

    /** When the replica is known to have been live last, or has begun to copy; 0 if that is not known. */
    long liveMs() {
        return liveMs;
    }

    /**
     * When the first replica began, with nothing or anew on an old copy, of all whose cells were merged here in whole, through whichever
     * others; 0 if that is not known. One of another origin may never have had what it lacks.
     */
    long originMs() {
        return originMs;
    }

    /** A state to which nothing has happened. */
    PartitionState ofSameOrigin() {
        PartitionState blank = new PartitionState(codec, sip);
        blank.originMs = originMs;
        return blank;
    }

    /** Kept by the next note or snapshot. */
    void originIs(long ms) {
        originMs = ms;
    }

    /** Whether nothing is known of the partition here: nothing has ever happened to it, or nothing since it was {@link Mark#cleared}. */
    boolean isBlank() {
        return seq == 0 || droppedSeq > seq;
    }

    /** Whether it has no entries. */
    boolean isEmpty() {
        return slices.isEmpty();
    }

    /** Number of a map's entries. */
    int size(String map) {
        Slice slice = slices.get(map);
        return slice == null ? 0 : slice.size();
    }

    long heapBytes(String map) {
        Slice slice = slices.get(map);
        return slice == null ? 0 : slice.heapBytes();
    }

    /**
     * An admission to the state as it is now.
     *
     * @param isFull whether clients may only remove
     */
    Admission admission(Limits limits, boolean isFull) {
        return new Admission(limits, isFull, frontierMs, this::cell);
    }

    /**
     * Decides what of a sibling's cells has an effect.
     *
     * @param isTrusted whether they are taken however old they are
     */
    Admission.Arrival arrive(List<Entry> entries, boolean isTrusted) {
        return admission(Limits.defaults(), false).arrive(entries, isTrusted);
    }

    /** Applies an event; the same on replay. */
    PartitionState apply(Event event) {
        seq++;
        handedOverIn = event instanceof Event.HandedOver noted ? noted.storeId() : 0;
        isLastUnknown = false;
        seenSeq = event.isUnseen() ? seenSeq : seq;
        ownSeq = event.isOwn() ? seq : ownSeq;
        logs.applied(event);
        switch (event) {
            case Event.Merged merged -> merged.entries().forEach(this::merge);
            case Event.Shipped shipped -> shipped.entries().forEach(this::merge);
            case Event.Repaired repaired -> {
                repaired.dropped().forEach(this::drop);
                repaired.entries().forEach(this::merge);
            }
            case Event.FrontierAdvanced advanced -> advanceFrontier(advanced.frontierMs());
            case Event.HandedOver handedOver -> {}
            case Event.Copying copying -> {
                isCopying = true;
                liveMs = copying.ms();
            }
            case Event.Live live -> {
                isCopying = false;
                liveMs = live.ms();
                originMs = live.originMs();
                live.parted().forEach(logs::forget);
            }
        }
        return this;
    }

    private void merge(Entry entry) {
        newestMs = Math.max(newestMs, entry.cell().newestMs());
        note(entry.map(), entry.key(), slices.merge(entry, seq, frontierMs), seq);
    }

    private void drop(Repair.Address at) {
        // Nobody is told, so whoever was here before may have it.
        slices.drop(at, (map, key, kept, changedSeq) -> note(map, key, kept, seq));
    }

    /**
     * Whether a frontier would take anything. One that would not is not set: who began empty would be ahead of replicas that are away and
     * have older entries, as if those had been removed.
     */
    boolean isForgetting(long ms) {
        return ms > frontierMs && slices.isForgetting(ms);
    }

    private void advanceFrontier(long ms) {
        frontierMs = Math.max(frontierMs, ms);
        slices.prune(frontierMs, this::note);
    }

    /**
     * Something was pruned. Who has not got the entry's last change before that will not learn from the rest of it what was removed, so
     * the positions in front of that change are no longer good.
     */
    private void note(String map, String key, Slice.Kept kept, long changedSeq) {
        if (kept == Slice.Kept.PART || kept == Slice.Kept.NOTHING) {
            droppedSeq = Math.max(droppedSeq, changedSeq);
        }
        if (kept == Slice.Kept.NOTHING) {
            dropped.add(new Dropped(map, key, seq));
        }
    }

    /** Whether a reader can go on from there: it was there, and nothing that it has not got was dropped since it began. */
    boolean isGood(Cursor cursor) {
        return cursor.isGoodAt(seq, droppedSeq);
    }

    /** Whether a reader of these maps can: who kept a position may have entries that are not selected any more. */
    boolean isGood(Cursor cursor, Set<String> maps) {
        return isGood(cursor)
                && (!cursor.isKept()
                        || maps.stream()
                                .noneMatch(map -> rows(map)
                                        .filter(rows -> rows.mayHaveLost(cursor.seq()))
                                        .isPresent()));
    }

    /**
     * What changed behind a position, cut at a change so that the answer's own position is exact.
     *
     * @param fromSeq a position that is good
     * @param bytesMax the cut comes with the first change at which this is passed; one change is never split
     */
    Changes changesSince(Set<String> maps, long fromSeq, int bytesMax) {
        return recent.of(new RecentChanges.Span(fromSeq, seq, maps), bytesMax, () -> {
            List<Rows> read = new ArrayList<>(maps.size());
            maps.forEach(map -> rows(map).ifPresent(read::add));
            return Changes.of(read, fromSeq, bytesMax, new Cursor(seq, droppedSeq));
        });
    }

    /** The same of all maps. */
    Changes changesSince(long fromSeq, int bytesMax) {
        return Changes.of(slices.changedBehind(fromSeq), fromSeq, bytesMax, new Cursor(seq, droppedSeq));
    }

    /** As {@link Slices#digests}. */
    long[] bucketDigests() {
        return slices.digests();
    }

    long[] digests(String map, int depth) {
        return rows(map).map(rows -> rows.digests(depth)).orElseGet(() -> new long[1 << (4 * depth)]);
    }

    /** Walks the entries of some buckets of a map. */
    void inBuckets(String map, int depth, Set<Integer> buckets, Slice.BucketVisitor visitor) {
        rows(map).ifPresent(rows -> rows.inBuckets(buckets, depth, visitor));
    }

    /** Digest of an entry. */
    long digest(Entry entry) {
        return codec.hash(entry.key(), entry.cell());
    }

    /** What is read under the name of a map, or of a selection. */
    private Optional<Rows> rows(String name) {
        Slice slice = slices.get(Selection.mapOf(name));
        if (slice == null || !Selection.isName(name)) {
            return Optional.ofNullable(slice);
        }
        return Selection.of(name).map(selection -> new SelectedRows(selection, slice));
    }

    Optional<Cell> cell(String map, String key) {
        Slice slice = slices.get(map);
        return slice == null ? Optional.empty() : slice.cell(key);
    }

    /** What an incremental snapshot must carry: everything since the last one that is known to be stored. */
    Unsaved unsaved() {
        List<Slice.Changed> rows = new ArrayList<>();
        for (Slice slice : slices.changedBehind(savedSeq)) {
            for (Slice.Walk walk = slice.changedBehind(savedSeq); walk.hasNext(); ) {
                long changedSeq = walk.seq();
                rows.add(new Slice.Changed(walk.next(), changedSeq));
            }
        }
        return new Unsaved(
                new Mark(seq, frontierMs, droppedSeq, logs.all(), isCopying, liveMs, originMs, ownSeq),
                rows,
                List.copyOf(dropped));
    }

    /** The snapshot taken at this number is stored; that of a journal which has lost events is ahead of those counted here. */
    void saved(long upToSeq) {
        savedSeq = Math.max(savedSeq, Math.min(seq, upToSeq));
        dropped.removeIf(key -> key.seq() <= upToSeq);
    }

    /**
     * Begins from a stored snapshot; rows follow in any order. A row was stored when it last changed, so what has been pruned of it since
     * is pruned again.
     */
    static PartitionState restored(CellCodec codec, SipHash sip, Mark mark, List<Slice.Changed> rows) {
        PartitionState state = new PartitionState(codec, sip);
        state.seq = mark.seq();
        state.seenSeq = mark.seq();
        state.ownSeq = mark.ownSeq();
        state.savedSeq = mark.seq();
        state.frontierMs = mark.frontierMs();
        state.droppedSeq = mark.droppedSeq();
        state.isCopying = mark.isCopying();
        state.liveMs = mark.liveMs();
        state.originMs = mark.originMs();
        state.isLastUnknown = true;
        mark.logs().forEach(state.logs::reached);
        rows.sort(Comparator.comparingLong(Slice.Changed::seq));
        for (Slice.Changed row : rows) {
            state.newestMs = Math.max(state.newestMs, row.entry().cell().newestMs());
            state.slices.merge(row.entry(), row.seq(), state.frontierMs);
        }
        return state;
    }

    /** The numbers of a state and the positions in siblings' logs, as a snapshot's header holds them. */
    record Mark(
            long seq,
            long frontierMs,
            long droppedSeq,
            List<LogPosition> logs,
            boolean isCopying,
            long liveMs,
            long originMs,
            long ownSeq) {
        /** Of a state whose content was cleared: not even who has had all of it can go on from there, as others went on without it. */
        static Mark cleared(long seq) {
            return new Mark(seq, 0, seq + 1, List.of(), false, 0, 0, seq);
        }
    }

    /** Rows and removals an incremental snapshot writes. */
    record Unsaved(Mark mark, List<Slice.Changed> rows, List<Dropped> dropped) {}

    /** An entry of which the change with this number left nothing. */
    record Dropped(String map, String key, long seq) {}
}

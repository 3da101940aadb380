package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CellKind;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a state takes of what siblings ship and clients send: one after the other, as if each had been applied before the next. Each
 * call's effects are for an event of its own, and the events are applied in the order of the calls.
 */
final class Admission {
    /** Of the entries that a change makes: above it, it is followed by another one. */
    private static final long CHANGE_BYTES_MAX = 1 << 20;
    /** Of what is copied or walked for clients' operations in one turn, however small these are. */
    private static final long MERGED_BYTES_MAX = 256 << 20;
    /** Entries up to this size are changed beyond that, or who adds to a large set would have those beside it refused. */
    private static final long SMALL_ENTRY_BYTES = 16 << 10;
    /** Of the objects that are written again for touches in one turn. One frame can fill the turns of all partitions. */
    private static final long TOUCHED_BYTES_MAX = 128 << 10;

    private final Limits limits;
    private final boolean isFull;
    private final long frontierMs;
    private final Staleness staleness;
    private final BiFunction<String, String, Optional<Cell>> cells;
    private final Map<Address, Pending> pending = new LinkedHashMap<>();
    /** Of small objects and of large ones, or who touches a large one would have those beside it refused. */
    private final long[] touchedBytes = new long[2];

    private long mergedBytes;

    /**
     * An admission to a state.
     *
     * @param limits of what clients may make of an entry
     * @param isFull whether clients may only remove, as there is no memory left
     * @param frontierMs at which the state is pruned
     * @param cells the state's cell by map and key
     */
    Admission(Limits limits, boolean isFull, long frontierMs, BiFunction<String, String, Optional<Cell>> cells) {
        this.limits = limits;
        this.isFull = isFull;
        this.frontierMs = frontierMs;
        this.staleness = new Staleness(frontierMs);
        this.cells = cells;
    }

    /**
     * What a batch comes to.
     *
     * @param changes its effects, one entry per key; several where the entries are so large that one would be too much for a reader, who is
     *     sent whole changes
     * @param verdicts on each frame: ids of operations are a connection's own
     */
    record Decision(List<List<Entry>> changes, List<Verdict> verdicts) {
        List<Entry> effects() {
            return changes.stream().flatMap(List::stream).toList();
        }
    }

    /**
     * What of a sibling's cells has an effect.
     *
     * @param changes as those of a {@link Decision}: what is little on the way may be changes of many large entries
     * @param stale how many came from before the frontier and were refused, but for such as would be forgotten at once
     * @param clashes how many are of another kind than the state's
     */
    record Arrival(List<List<Entry>> changes, int stale, int clashes) {
        List<Entry> effects() {
            return changes.stream().flatMap(List::stream).toList();
        }
    }

    /** Comparable, so that keys chosen to share a hash cost a batch no more than a tree's search. */
    private record Address(String map, String key) implements Comparable<Address> {
        @Override
        public int compareTo(Address that) {
            int order = key.compareTo(that.key);
            return order != 0 ? order : map.compareTo(that.map);
        }
    }

    /** An entry while things are decided: the state it would have, and what the call under way adds to it. */
    private static final class Pending {
        private @Nullable Cell state;
        private @Nullable Cell delta;
        private boolean isLarge;

        Pending(Optional<Cell> state) {
            this.state = state.orElse(null);
        }

        /** Kept, as to find that out takes as long as it is large. */
        boolean isLarge(String key) {
            isLarge = isLarge || (state != null && Bounds.approximateBytes(key, state) > SMALL_ENTRY_BYTES);
            return isLarge;
        }
    }

    Decision decide(List<Apply> batch) {
        List<Verdict> verdicts = new ArrayList<>(batch.size());
        for (Apply apply : batch) {
            verdicts.add(verdict(apply));
        }
        return new Decision(takeChanges(), verdicts);
    }

    private List<List<Entry>> takeChanges() {
        List<List<Entry>> changes = new ArrayList<>(1);
        long bytes = Long.MAX_VALUE;
        for (Map.Entry<Address, Pending> one : pending.entrySet()) {
            Address at = one.getKey();
            Pending entry = one.getValue();
            if (entry.delta != null) {
                if (bytes >= CHANGE_BYTES_MAX) {
                    changes.add(new ArrayList<>());
                    bytes = 0;
                }
                changes.getLast().add(new Entry(at.map(), at.key(), entry.delta));
                bytes += entry.state == null ? 0 : Bounds.wholeBytes(at.key(), entry.state);
                entry.delta = null;
            }
        }
        return changes;
    }

    /** Takes a sibling's cells: it has them already, so nothing is refused for its size or its kind. */
    @SuppressWarnings("ReferenceEquality") // merge returns the same instance when the other adds nothing
    Arrival arrive(List<Entry> cellsOfSibling, boolean isTrusted) {
        int stale = 0;
        int clashes = 0;
        List<List<Entry>> changes = new ArrayList<>(1);
        for (Entry arriving : cellsOfSibling) {
            Pending entry = pending(arriving.map(), arriving.key());
            Cell state = entry.state;
            if (state == null
                    && entry.delta != null
                    && entry.delta.kind() != arriving.cell().kind()) {
                changes.addAll(takeChanges()); // or a removal that is forgotten at once would outdo it
            }
            boolean isOther = state != null && state.kind() != arriving.cell().kind();
            clashes += isOther ? 1 : 0;
            Cell cell = Kinds.withOwnShares(arriving.cell(), state);
            Cell delta = Clash.settled(cell, state);
            Cell joined = state == null ? delta : Kinds.merge(state, delta);
            if (joined == state || (state != null && isForgotten(cell, state))) {
                continue;
            }
            if (isTrusted || !staleness.isStale(cell, isOther ? null : state)) {
                take(entry, delta, joined);
                continue;
            }
            stale += cell.pruned(frontierMs).isPresent() ? 1 : 0;
            // The rest may be what a client has just added there, which counts as replicated once this is answered.
            new Remains(frontierMs).of(cell, state).ifPresent(rest -> takeIfNew(entry, rest));
        }
        changes.addAll(takeChanges());
        return new Arrival(changes, stale, clashes);
    }

    @SuppressWarnings("ReferenceEquality") // merge returns the same instance when the other adds nothing
    private void takeIfNew(Pending entry, Cell delta) {
        Cell joined = entry.state == null ? delta : Kinds.merge(entry.state, delta);
        if (joined != entry.state) {
            take(entry, delta, joined);
        }
    }

    /** Whether it was removed before the state's cell came in its place: as one of another kind it would outdo that. */
    private boolean isForgotten(Cell arriving, Cell state) {
        return arriving.kind() != state.kind()
                && arriving.newestMs() < state.newestMs()
                && arriving.pruned(frontierMs).isEmpty();
    }

    private Pending pending(String map, String key) {
        return pending.computeIfAbsent(new Address(map, key), at -> new Pending(cells.apply(at.map(), at.key())));
    }

    @SuppressWarnings("ReferenceEquality") // pruning returns the same instance when nothing goes
    private void take(Pending entry, Cell delta, Cell joined) {
        Optional<Cell> rest = joined.pruned(frontierMs);
        // What the frontier takes again at once, as the removal of a tag that is forgotten, has no effect.
        boolean isTakenAgain =
                rest.isPresent() ? rest.get() != joined && rest.get().equals(entry.state) : entry.state == null;
        if (!isTakenAgain) {
            entry.state = rest.orElse(null);
            entry.delta = entry.delta == null ? delta : Kinds.merge(entry.delta, delta);
        }
    }

    private Verdict verdict(Apply apply) {
        List<Rejection> refused = new ArrayList<>(0);
        List<Long> overruled = new ArrayList<>(0);
        Allowed allowed = apply.allowed().orAt(apply.stampMsMax() - limits.clockAheadMsMax());
        for (Op op : apply.ops()) {
            Pending entry = pending(op.map(), op.key());
            Optional<Rejection> rejection = decide(op, apply.stampMsMax(), allowed, entry);
            if (rejection.isPresent()) {
                refused.add(rejection.get());
            } else if (isToldAsOverruled(op, allowed, entry.state)) {
                overruled.add(op.id());
            }
        }
        return new Verdict(refused, overruled);
    }

    /** Nobody learns what has become of an entry since it is another's. */
    private static boolean isToldAsOverruled(Op op, Allowed allowed, @Nullable Cell state) {
        return state != null && Overruled.is(op.delta(), state) && allowed.isToChange(op, state);
    }

    @SuppressWarnings("ReferenceEquality") // merge returns the same instance when the other adds nothing
    private Optional<Rejection> decide(Op op, long stampMsMax, Allowed allowed, Pending entry) {
        Cell state = entry.state;
        if (!allowed.isToChange(op, state)) { // first, or another reason would tell what is there
            return Allowed.wasTaken(op, state)
                    ? Optional.empty()
                    : rejection(op, ErrorCode.FORBIDDEN, "no right to write this entry");
        }
        if (mergedBytes > MERGED_BYTES_MAX && entry.isLarge(op.key())) {
            return rejection(op, ErrorCode.OVERLOADED, "too many changes of large entries at once");
        }
        Optional<CellKind> kind =
                Optional.ofNullable(state != null ? state : entry.delta).map(Cell::kind);
        boolean isOther = kind.isPresent() && kind.get() != op.delta().kind();
        if (isOther && !Clash.isToReplace(state, op.delta())) {
            return rejection(op, ErrorCode.KIND_MISMATCH, "the key holds a cell of kind " + kind.get());
        }
        if (staleness.isStale(op.delta(), isOther ? null : state)) {
            return rejection(op, ErrorCode.STALE, "older than the frontier " + frontierMs);
        }
        Cell joined = state == null ? op.delta() : Kinds.merge(state, op.delta());
        mergedBytes += Bounds.mergedBytes(op.key(), joined, frontierMs);
        if (joined == state) {
            return Optional.empty();
        }
        // Not before: what was taken must not be refused when it comes again, or it is stamped anew and counts twice.
        if (op.delta().newestMs() > stampMsMax) {
            return rejection(op, ErrorCode.FUTURE_STAMP, "the stamp is ahead of this node's clock");
        }
        if (!allowed.isToGoOn(op)) {
            return rejection(op, ErrorCode.FORBIDDEN, "no right to make an entry so");
        }
        if (!allowed.isToBe(op, joined)) {
            return allowed.mayBeSoon(op, joined)
                    ? rejection(op, ErrorCode.NOT_PERSISTED, "not yet a change of an own entry")
                    : rejection(op, ErrorCode.FORBIDDEN, "no right to make this entry so");
        }
        if (isFull && !Bounds.isRemoval(state, op.delta(), joined)) {
            return rejection(op, ErrorCode.NOT_PERSISTED, "the nodes have no memory left for more than removals");
        }
        if (FieldsCell.touchesNothing(op.delta(), state)) { // behind that: its object may wait for memory
            return rejection(op, ErrorCode.STALE, "the object that is touched is not there");
        }
        Optional<ErrorCode> outgrown = state == null ? Optional.empty() : Bounds.outgrown(state, joined, limits);
        if (outgrown.isPresent()) {
            return rejection(op, outgrown.get(), "the entry would grow past its limit");
        }
        if (Bounds.isPastSum(joined) && !(state != null && Bounds.isPastSum(state))) {
            return rejection(op, ErrorCode.INVALID_VALUE, "a sum of the counter would pass 2^53-1");
        }
        if (op.delta() instanceof FieldsCell touch && touch.isTouch()) {
            return touch(op, entry, joined);
        }
        take(entry, op.delta(), joined);
        return Optional.empty();
    }

    /** Passes on all of an object: a reader or a sibling whom its touch reached first would show an empty one. */
    private Optional<Rejection> touch(Op op, Pending entry, Cell object) {
        int size = entry.isLarge(op.key()) ? 1 : 0;
        if (touchedBytes[size] > TOUCHED_BYTES_MAX) {
            return rejection(op, ErrorCode.OVERLOADED, "too many touches at once");
        }
        touchedBytes[size] += Bounds.wholeBytes(op.key(), object);
        take(entry, object, object);
        return Optional.empty();
    }

    private static Optional<Rejection> rejection(Op op, ErrorCode code, String text) {
        return Optional.of(new Rejection(op.id(), code, text));
    }
}

package io.topgun.client;

import io.topgun.client.Touches.Entry;
import io.topgun.client.repair.Repair;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Kinds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What an application was shown and the store that is read now does not have (yet), as a write may have reached two others of three, or
 * has not sent yet to a selection. It is shown on for a while, so that nobody reads less than before.
 */
final class Receding {
    /** Long enough for the replicas of a partition to bring each other up to date. */
    private static final long SHOWN_FOR_MS = 10_000;
    /** A lag may last for good, and all that is written meanwhile would be kept. */
    private static final long LAG_MS_MAX = 120_000;

    private final LongSupplier elapsedMs;
    /** The latest of an entry first. */
    private final Map<Entry, Deque<Shown>> all = new LinkedHashMap<>();
    /** Those of each entry as one: they may be hundreds, and are asked for with each write. */
    private final Map<Entry, Cell> merged = new HashMap<>();

    private final RecentWrites recent;

    private boolean lags;

    private static final class Shown implements Replica.Delta {
        final Cell cell;
        final boolean needsEntry;
        long untilMs;

        Shown(Cell cell, boolean needsEntry, long untilMs) {
            this.cell = cell;
            this.needsEntry = needsEntry;
            this.untilMs = untilMs;
        }

        @Override
        public Cell cell() {
            return cell;
        }
    }

    Receding(LongSupplier elapsedMs) {
        this.elapsedMs = elapsedMs;
        this.recent = new RecentWrites(elapsedMs);
    }

    /** Keeps in view what a repair of this replica takes from it. */
    Repair.Receding of(Replica replica) {
        return (key, before, after, frontierMs) -> {
            // What a selection has no more was changed most of the time, of which there is no sign.
            boolean stays = after.map(cell -> Cells.contains(cell, before)).orElse(replica.isSelection());
            // What is so old the server may have removed and forgotten, but for what was counted.
            if (!stays && (before.newestMs() > frontierMs || before instanceof CounterCell)) {
                keep(replica, key, before, false);
            }
        };
    }

    /** Has in view what the cluster has, though the server that is read from may not have it yet. */
    void showAhead(Replica replica, String key, Cell cell) {
        boolean isInView =
                replica.cell(key).map(own -> Cells.contains(own, cell)).orElse(false);
        if (!isInView || shown(replica, key).isPresent()) { // whose time may be nearly over
            replica.observe(cell);
            keep(replica, key, cell, false);
        }
    }

    /**
     * Keeps in view what a server has, and is expected to send to this replica; in place of what it holds, as each may be a whole entry.
     *
     * @param needsEntry whether it goes when the entry leaves, as the server may have something later of which it tells nothing here
     */
    void keep(Replica replica, String key, Cell cell, boolean needsEntry) {
        keep(replica, key, cell, needsEntry, Optional.empty());
    }

    /** The same over an entry that is about to come. */
    private void keep(Replica replica, String key, Cell cell, boolean needsEntry, Optional<Cell> entering) {
        Shown shown = new Shown(cell, needsEntry, elapsedMs.getAsLong() + SHOWN_FOR_MS);
        if (entering.isPresent()) {
            replica.lay(key, shown, entering);
        } else {
            replica.lay(key, shown);
        }
        Entry entry = new Entry(replica, key);
        merged.merge(entry, cell, Kinds::merge);
        Deque<Shown> ofEntry = all.computeIfAbsent(entry, none -> new ArrayDeque<>(1));
        while (!ofEntry.isEmpty() && Cells.contains(cell, ofEntry.getFirst().cell)) {
            replica.lift(key, ofEntry.removeFirst());
        }
        // Where the server's changes lag behind its acknowledgements it holds only those from some writes ago.
        while (!ofEntry.isEmpty() && Cells.contains(cell, ofEntry.getLast().cell)) {
            replica.lift(key, ofEntry.removeLast());
        }
        ofEntry.addFirst(shown);
    }

    /** All that a replica keeps in view of a key. */
    Optional<Cell> shown(Replica replica, String key) {
        return merged.isEmpty() ? Optional.empty() : Optional.ofNullable(merged.get(new Entry(replica, key)));
    }

    /** Takes from view at once what a replica keeps of a key. */
    void forget(Replica replica, String key) {
        lift(replica, key);
        replica.refresh(key);
    }

    /** The same, but it is shown until the key is refreshed. */
    void lift(Replica replica, String key) {
        Entry entry = new Entry(replica, key);
        merged.remove(entry);
        Optional.ofNullable(all.remove(entry)).ifPresent(ofEntry -> ofEntry.forEach(shown -> replica.lift(key, shown)));
    }

    RecentWrites recent() {
        return recent;
    }

    /** A selection is about to have an entry, which may be from before own writes that did not concern it. */
    void onEntered(Replica selection, String key, Cell entry) {
        Optional<Cell> shown = shown(selection, key);
        recent.get(selection.map(), key)
                .filter(own -> !Cells.contains(Cells.merge(shown, entry), own))
                .ifPresent(own ->
                        keep(selection, key, own, shown.isEmpty() || needsEntry(selection, key), Optional.of(entry)));
    }

    /** A selection is about to lose an entry. */
    void onLeft(Replica selection, String key) {
        if (needsEntry(selection, key)) {
            lift(selection, key); // it is refreshed once it has gone
        }
    }

    /** Whether what a replica keeps in view of a key goes when the entry leaves. */
    boolean needsEntry(Replica replica, String key) {
        Deque<Shown> ofEntry = all.isEmpty() ? null : all.get(new Entry(replica, key));
        return ofEntry != null && ofEntry.getFirst().needsEntry;
    }

    /** Whether changes wait at the server. */
    void onLag(boolean lagsNow) {
        lags = lagsNow;
    }

    /** Takes from view what has been there for long enough. */
    void drop() {
        long nowMs = elapsedMs.getAsLong();
        all.forEach((entry, ofEntry) -> drop(entry.replica(), entry.key(), ofEntry, nowMs));
        all.values().removeIf(Deque::isEmpty);
        recent.dropUpTo(nowMs - SHOWN_FOR_MS - (lags ? LAG_MS_MAX : 0));
    }

    private boolean isOver(Shown shown, long nowMs) {
        return shown.untilMs + (lags ? LAG_MS_MAX : 0) <= nowMs;
    }

    private void drop(Replica replica, String key, Deque<Shown> ofEntry, long nowMs) {
        if (replica.isBehind()) {
            // No server could have sent it, and the next one has all the time again.
            ofEntry.forEach(shown -> shown.untilMs = nowMs + SHOWN_FOR_MS);
        }
        int before = ofEntry.size();
        while (!ofEntry.isEmpty() && isOver(ofEntry.getLast(), nowMs)) {
            replica.lift(key, ofEntry.removeLast());
        }
        if (ofEntry.size() < before) {
            Entry entry = new Entry(replica, key);
            merged.remove(entry);
            ofEntry.forEach(shown -> merged.merge(entry, shown.cell, Kinds::merge));
            replica.refresh(key); // once: it costs as much as lies over the key
            replica.map().refreshBorrowers(key);
        }
    }
}

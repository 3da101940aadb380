package io.topgun.node.partition;

import io.topgun.protocol.Entry;
import java.util.List;

/** What a replica's journal holds. */
public sealed interface Event {
    /** The cells that it merges. */
    default List<Entry> entries() {
        return List.of();
    }

    /** The same, encoded; never to be changed. */
    default byte[] block() {
        return new byte[0];
    }

    /** Whether it is one that siblings get only from this replica. */
    default boolean isOwn() {
        return this instanceof Merged || this instanceof FrontierAdvanced;
    }

    /** Whether it changes nothing that readers see. */
    default boolean isUnseen() {
        return this instanceof Note || (this instanceof Shipped && entries().isEmpty());
    }

    /**
     * Cells to merge, one per key.
     *
     * <p>They are the deltas that had an effect, not the merged cells: merging is idempotent, so replay gives the same state, and an
     * edit of one field of a large object costs that field in the journal and on every socket.
     *
     * @param block the entries in the protocol's block encoding; the journal and every DELTA share these bytes
     */
    @SuppressWarnings("ArrayRecordComponent") // shared bytes, never changed and never compared
    record Merged(List<Entry> entries, byte[] block) implements Event {
        public Merged {
            entries = List.copyOf(entries);
        }
    }

    /**
     * What a sibling's log had that was new here; cells of another kind than those here may be among them. None, where only the position
     * is to be kept.
     *
     * @param next the position in the sibling's log behind this
     */
    @SuppressWarnings("ArrayRecordComponent") // shared bytes, never changed and never compared
    record Shipped(LogPosition next, List<Entry> entries, byte[] block) implements Event {
        public Shipped {
            entries = List.copyOf(entries);
        }
    }

    /**
     * What a comparison with a sibling showed: entries that go, as they came back from before the frontier, then cells to merge. Or the
     * first cells of a shipment that is more than one change.
     */
    @SuppressWarnings("ArrayRecordComponent") // shared bytes, never changed and never compared
    record Repaired(List<Repair.Address> dropped, List<Entry> entries, byte[] block) implements Event {
        public Repaired {
            dropped = List.copyOf(dropped);
            entries = List.copyOf(entries);
        }
    }

    /** Tombstones of this age and older were dropped, and operations as old can no longer be ordered. */
    record FrontierAdvanced(long frontierMs) implements Event {}

    /** What says nothing of the entries. */
    sealed interface Note extends Event {}

    /**
     * The replica ended, and live ones elsewhere had all of this; as the last event it says that nobody needs to read this copy. Whoever
     * goes back to a copy of the store may have emptied those.
     *
     * @param storeId of the store that it was noted in
     */
    record HandedOver(long storeId) implements Note {}

    /**
     * The replica began with nothing and copies the partition from others: without this a restart would take a part of the partition for
     * all of it as it was some time ago.
     *
     * @param ms when it began, and so since when it may lack removals; 0 if that is not known
     */
    record Copying(long ms) implements Note {}

    /**
     * The replica is live at this time, and others rely on what it has. What was noted before, as that it copies or has handed over, holds no
     * more; and a restart knows for how long it was away.
     *
     * @param originMs see {@link PartitionState#originMs}
     * @param parted stores that it has lived without: how far it had their logs is forgotten
     */
    record Live(long ms, long originMs, List<Long> parted) implements Note {
        public Live {
            parted = List.copyOf(parted);
        }

        Live(long ms, long originMs) {
            this(ms, originMs, List.of());
        }
    }
}

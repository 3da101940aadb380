package io.topgun.node.partition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** How far a replica has the logs of its siblings' stores, those it heard last. */
final class Logs {
    /** Far more than a partition has siblings at a time. */
    static final int MAX = 16;

    private final SequencedMap<Long, LogPosition> byStore = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, LogPosition> eldest) {
            return size() > MAX;
        }
    };

    /** What {@link #bytes} was when the position in a log was last in an event. */
    private final Map<Long, Long> savedAtBytes = new HashMap<>();

    /** Of the cells in the replica's events since the snapshot that it began with. */
    private long bytes;

    Optional<LogPosition> of(long storeId) {
        return Optional.ofNullable(byStore.get(storeId));
    }

    void reached(LogPosition position) {
        if (position.isKnown()) {
            byStore.putLast(position.storeId(), position);
        }
    }

    /** An event is applied. */
    void applied(Event event) {
        bytes += event.entries().isEmpty() ? 0 : event.block().length;
        if (event instanceof Event.Shipped shipped) {
            reached(shipped.next());
            savedAtBytes.put(shipped.next().storeId(), bytes);
            if (savedAtBytes.size() > MAX) {
                savedAtBytes.keySet().retainAll(byStore.keySet());
            }
        }
    }

    /** What a store's log may have behind the position that a restart would find, though it is here: siblings have the same cells. */
    long unsavedBytes(long storeId) {
        return bytes - savedAtBytes.getOrDefault(storeId, 0L);
    }

    void forget(long storeId) {
        byStore.remove(storeId);
        savedAtBytes.remove(storeId);
    }

    /** All of them, the one that was heard last at the end. */
    List<LogPosition> all() {
        return new ArrayList<>(byStore.values());
    }

    /** Place of a log among those that are known: 0 for the one that was heard last, their number for one that is not known. */
    int place(long storeId) {
        int place = 0;
        for (long known : byStore.sequencedKeySet().reversed()) {
            if (known == storeId) {
                return place;
            }
            place++;
        }
        return place;
    }
}

package io.topgun.node.partition;

import java.util.List;

/** Behind which events a replica takes a snapshot, so that what it has to read again after a kill stays bounded. */
final class SnapshotPace {
    private final int everyEvents;
    private final long everyBytes;
    private long unsavedBytes;

    SnapshotPace(int everyEvents, long everyBytes) {
        this.everyEvents = everyEvents;
        this.everyBytes = everyBytes;
    }

    /** What is read again counts too: else who is killed again and again would have more to read each time. */
    void replayed(Event event) {
        unsavedBytes += Bounds.unsavedBytes(event);
    }

    /** A snapshot is stored, or all since the last one is to be read again. */
    void reset() {
        unsavedBytes = 0;
    }

    /**
     * Counts an event that is persisted under a number. Where something is forgotten a snapshot frees it.
     *
     * @param batch the events that it is persisted with, behind all of which the snapshot would be taken
     */
    boolean isDueBehind(Event event, long seq, List<Event> batch) {
        if (batch.getLast() instanceof Event.HandedOver) {
            return false; // a snapshot does not tell that, and the next start has to know
        }
        unsavedBytes += Bounds.unsavedBytes(event);
        boolean isDue = seq % everyEvents == 0 || unsavedBytes >= everyBytes || event instanceof Event.FrontierAdvanced;
        unsavedBytes = isDue ? 0 : unsavedBytes;
        return isDue;
    }
}

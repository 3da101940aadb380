package io.topgun.node;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.Awaited;
import io.topgun.node.cluster.ClusterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * What the log says of whether a node is ready, for whom it waits and whether its disk and the heaps have room, by a look each second: each change once,
 * and nothing of what is over within moments, as when a partition has moved to another node.
 */
final class Notices {
    /** Looks that find the same before it is worth a line. */
    private static final int LASTING = 3;
    /** A minute, behind which somebody wonders why a node does not get ready. */
    private static final int SLOW_START_LOOKS = 60;
    /** The next look could come too late to find that partitions still wait. */
    private static final long LAST_LOOK_MS = 2_000;

    /** The store writes its memory out in tables of some 64 MiB, and merges up to 25 at a time, which stay until all is written anew. */
    private static final long DISK_BYTES_MIN = 2L << 30;

    private boolean isReady;
    private boolean wasEverReady;
    private long looks;
    /** Looks that found it otherwise than was said. */
    private int changed;

    private List<String> awaited = List.of();
    /** Looks that found the same nodes awaited, since any partition was given up: others may wait on. */
    private int lasting;

    /** Looks in a row that found too little memory. */
    private int cramped;

    private boolean isGivenUp;
    /** The next warning comes below this: at half of what was left at the last one. */
    private long warnedBelowBytes = DISK_BYTES_MIN;

    /** A line of the log. */
    record Notice(Level level, String text) {}

    /**
     * What is to be said now.
     *
     * @param withoutRoom partitions for all whose replicas there is no memory
     */
    List<Notice> look(Optional<String> whyNotReady, Awaited now, long diskFreeBytes, int withoutRoom) {
        List<Notice> notices = new ArrayList<>();
        onDisk(diskFreeBytes).ifPresent(notices::add);
        onRoom(withoutRoom).ifPresent(notices::add);
        onAwaited(now).ifPresent(notices::add);
        onReady(whyNotReady).ifPresent(notices::add);
        onSlowStart(whyNotReady).ifPresent(notices::add);
        return notices;
    }

    private Optional<Notice> onDisk(long freeBytes) {
        if (freeBytes >= warnedBelowBytes) {
            warnedBelowBytes = Math.clamp(freeBytes / 2, warnedBelowBytes, DISK_BYTES_MIN);
            return Optional.empty();
        }
        warnedBelowBytes = freeBytes / 2;
        return Optional.of(new Notice(
                Level.WARN,
                "The disk has " + (freeBytes >> 20) + " MiB left: once it is full this node takes no writes"));
    }

    private Optional<Notice> onRoom(int partitions) {
        cramped = partitions == 0 ? 0 : cramped + 1;
        return cramped == LASTING
                ? Optional.of(new Notice(Level.WARN, ClusterStatus.withoutRoom(partitions)))
                : Optional.empty();
    }

    private Optional<Notice> onReady(Optional<String> whyNot) {
        changed = whyNot.isEmpty() == isReady ? 0 : changed + 1;
        if (changed < (isReady ? LASTING : 1)) {
            return Optional.empty();
        }
        changed = 0;
        isReady = !isReady;
        return Optional.of(new Notice(
                Level.INFO,
                whyNot.map(why -> "This node is not ready any more: " + why).orElse("This node is ready")));
    }

    /** After one, two, four minutes and so on; for whom partitions wait is said already. */
    private Optional<Notice> onSlowStart(Optional<String> whyNot) {
        wasEverReady |= isReady;
        boolean isDue = ++looks % SLOW_START_LOOKS == 0 && Long.bitCount(looks / SLOW_START_LOOKS) == 1;
        return whyNot.filter(why -> isDue && !wasEverReady && awaited.isEmpty())
                .map(why -> new Notice(Level.INFO, "This node is not ready yet: " + why));
    }

    private Optional<Notice> onAwaited(Awaited now) {
        lasting = now.nodes().equals(awaited) && !isGivenUp ? lasting + 1 : 1;
        awaited = now.nodes();
        boolean wasGivenUp = isGivenUp;
        isGivenUp = !awaited.isEmpty() && now.leftMs().orElse(Long.MAX_VALUE) < LAST_LOOK_MS;
        if (isGivenUp && !wasGivenUp) {
            return Optional.of(new Notice(
                    Level.WARN,
                    now.partitions() + " of " + Partitions.COUNT + " partitions go on without "
                            + String.join(", ", awaited)
                            + ", which had them last: with what others have on disk, which may be older, or empty"));
        }
        return awaited.isEmpty() || isGivenUp || lasting != LASTING
                ? Optional.empty()
                : Optional.of(new Notice(Level.INFO, "Not all partitions are live: " + now.inWords()));
    }
}

package io.topgun.node;

import com.sun.management.GarbageCollectionNotificationInfo;
import io.topgun.node.clock.NodeClock;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells when the heap has no room for more entries, by what collections leave. A node that goes on until it is out of memory ends, and
 * would again at each start.
 *
 * <p>Behind a collection of the young generation much of the rest may be garbage. It counts once so much was left for a while, since a collector
 * that needs room has taken the garbage by then, and at once where half of what was to stay free is in use.
 */
final class HeapGuard {
    private static final Logger LOG = LoggerFactory.getLogger(HeapGuard.class);
    private static final int COLLECTIONS = 5;
    private static final long LASTING_MS = 5_000;

    /** Collectors keep some hundredths of the heap for new objects: so one collection follows the other within seconds. */
    private static final int PRODDED_PART = 50;
    /** Far less than what a collector takes for a large object. */
    private static final int PROD_BYTES = 64 << 10;

    private final long maxBytes;
    private final long roomBytes;
    private final long dangerBytes;
    private final Consumer<Boolean> whenChanged;
    private int above;
    private long aboveSinceMs;
    private volatile boolean isFull;

    @SuppressWarnings("unused") // or a compiler would leave out what is only made to be garbage
    private volatile byte[] garbage = {};

    /**
     * A guard of a heap that has room.
     *
     * @param maxBytes that it has
     * @param part of it that may be in use
     * @param whenChanged told whether it is full, each time that changes
     */
    HeapGuard(long maxBytes, double part, Consumer<Boolean> whenChanged) {
        this.maxBytes = maxBytes;
        this.roomBytes = (long) (maxBytes * part);
        this.dangerBytes = (roomBytes + maxBytes) / 2;
        this.whenChanged = whenChanged;
    }

    /** Begins to guard this JVM's heap, of which such a part may be in use. */
    static HeapGuard start(double part, Consumer<Boolean> whenChanged) {
        long maxBytes = Runtime.getRuntime().maxMemory();
        Footprint.ofThisProcess().warning().ifPresent(LOG::warn);
        HeapGuard guard = new HeapGuard(maxBytes, part, whenChanged);
        Set<String> heap = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getName)
                .collect(Collectors.toSet());
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) collector)
                    .addNotificationListener((notification, none) -> guard.on(notification, heap), null, null);
        }
        return guard;
    }

    /** How much of the heap may be in use. */
    long roomBytes() {
        return roomBytes;
    }

    /**
     * Has collections go on while the heap is full; called once a second. Only they find that there is room again, and only new objects bring
     * them about, of which a node that takes no writes makes next to none. {@link System#gc} would halt a large heap until its node is given up.
     */
    void prod() {
        for (long bytes = 0; isFull && bytes < maxBytes / PRODDED_PART; bytes += PROD_BYTES) {
            garbage = new byte[PROD_BYTES];
        }
    }

    private void on(Notification notification, Set<String> heap) {
        var told = GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
        long left = 0;
        for (Map.Entry<String, MemoryUsage> pool :
                told.getGcInfo().getMemoryUsageAfterGc().entrySet()) {
            left += heap.contains(pool.getKey()) ? pool.getValue().getUsed() : 0;
        }
        if (left > 0) { // of its pauses ZGC tells nothing
            boolean isWhole = told.getGcAction().equals("end of major GC");
            collected(left, isWhole, NodeClock.awakeMs());
        }
    }

    /**
     * A collection is over.
     *
     * @param leftBytes in use behind it
     * @param isWhole whether it left no garbage
     */
    synchronized void collected(long leftBytes, boolean isWhole, long nowMs) {
        // Once it is full some room has to be made, or it would be so anew with every few entries.
        boolean isAbove = leftBytes > (isFull ? roomBytes - roomBytes / 16 : roomBytes);
        aboveSinceMs = above == 0 ? nowMs : aboveSinceMs;
        above = isAbove ? above + 1 : 0;
        boolean isLasting = above >= COLLECTIONS && nowMs - aboveSinceMs >= LASTING_MS;
        boolean now = isAbove && (isFull || isWhole || isLasting || leftBytes > dangerBytes);
        if (now != isFull) {
            isFull = now;
            LOG.warn(
                    now
                            ? "The heap is full: the cluster takes nothing but removals until it has room"
                            : "The heap has room again");
            whenChanged.accept(now);
        }
    }
}

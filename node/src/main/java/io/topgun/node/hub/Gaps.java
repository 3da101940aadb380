package io.topgun.node.hub;

import io.topgun.node.cluster.ClusterView;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The partitions that have lost their source on this node and have no other yet. */
final class Gaps {
    private final Map<Integer, Long> sinceMs = new HashMap<>();
    private final long graceMs;
    private final LongSupplier nowMs;

    /** @param grace how long subscribers wait for such a partition */
    Gaps(Duration grace, LongSupplier nowMs) {
        this.graceMs = grace.toMillis();
        this.nowMs = nowMs;
    }

    void switched(int partition, Optional<Source> to) {
        if (to.isPresent()) {
            sinceMs.remove(partition);
        } else {
            sinceMs.put(partition, nowMs.getAsLong());
        }
    }

    /** Whether subscribers have waited long enough. */
    boolean isAnyOverdue() {
        return sinceMs.values().stream().anyMatch(this::isOverdue);
    }

    /** How many only wait for the promise of another hub, as each does that moves away. */
    int closing(ClusterView view) {
        return (int) sinceMs.entrySet().stream()
                .filter(gap -> !isOverdue(gap.getValue()))
                .filter(gap -> Sources.reader(view, gap.getKey(), false, Optional.empty())
                        .isPresent())
                .count();
    }

    private boolean isOverdue(long gapSinceMs) {
        return nowMs.getAsLong() - gapSinceMs >= graceMs;
    }
}

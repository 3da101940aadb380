package io.topgun.loadtests.large;

import io.topgun.loadtests.bench.Entrant;
import io.topgun.loadtests.bench.Metric;
import io.topgun.loadtests.bench.Scenario;
import java.util.List;

/** {@code large-entries}: a set with many members, and a counter that many have counted at. */
public final class LargeScenario {
    private LargeScenario() {}

    public static Scenario<?> create() {
        return new Scenario<>(
                "large-entries",
                "one writer, " + LargeContender.OPS_PER_FRAME
                        + " writes to one entry in a frame, PERSISTED, in a map whose digests were asked for",
                List.of(Writing.values()),
                List.of(
                        entrant(Entrant.OURS, LargeContender.PARTS),
                        entrant("small entries", LargeContender.OPS_PER_FRAME)),
                List.of(Metric.RATE, Metric.CPU, Metric.MEMORY),
                List.of(Metric.RATE, Metric.CPU),
                List.of());
    }

    private static Entrant<Writing> entrant(String name, int partsPerEntry) {
        return new Entrant<>(
                name,
                "one node; an entry begins with " + partsPerEntry + " members or shares",
                directory -> new LargeContender(directory, partsPerEntry));
    }
}

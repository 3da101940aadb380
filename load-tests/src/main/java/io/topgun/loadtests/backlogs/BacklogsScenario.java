package io.topgun.loadtests.backlogs;

import io.topgun.loadtests.bench.Entrant;
import io.topgun.loadtests.bench.Metric;
import io.topgun.loadtests.bench.Scenario;
import java.util.List;

/** {@code backlogs}: how soon they are delivered, and how long others wait meanwhile. */
public final class BacklogsScenario {
    /** Who delivers. */
    record Crowd(int clients) {
        @Override
        public String toString() {
            return clients + " clients";
        }
    }

    private BacklogsScenario() {}

    /** With so many operations of all clients together. */
    public static Scenario<?> create(int ops) {
        return new Scenario<>(
                "backlogs",
                "each client delivers " + Backlog.OPS + " operations to the first node, and again what is refused or"
                        + " taken at a lower level; a turn lasts until all have. Meanwhile others write a small value"
                        + " there, or connect and open a small map; their longest waits count, with a second before each new try."
                        + " CPU time ends with the last acknowledgement",
                List.of(new Crowd(Math.ceilDiv(ops, Backlog.OPS))),
                List.of(
                        new Entrant<>(Entrant.OURS, "three nodes, REPLICATED", dir -> new BacklogsContender(dir, 3)),
                        new Entrant<>("one node", "the line: PERSISTED", dir -> new BacklogsContender(dir, 1))),
                List.of(
                        Metric.RATE,
                        Metric.CPU,
                        Metric.SENT_AGAIN,
                        Metric.WRITE_WAIT,
                        Metric.OPEN_WAIT,
                        Metric.SELECT_WAIT,
                        Metric.COMPARE_WAIT),
                List.of(Metric.RATE, Metric.CPU),
                List.of());
    }
}

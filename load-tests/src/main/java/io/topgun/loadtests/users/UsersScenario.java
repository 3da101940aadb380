package io.topgun.loadtests.users;

import io.topgun.loadtests.bench.Entrant;
import io.topgun.loadtests.bench.Goal;
import io.topgun.loadtests.bench.Metric;
import io.topgun.loadtests.bench.Scenario;
import java.util.List;

/** {@code users}: a user should cost as much among many as among few. */
public final class UsersScenario {
    private static final int FEW = 160;
    private static final String LINE = FEW + " users";

    /** What users do. */
    enum Doing {
        OPEN_MAP("open an own map"),
        OPEN_SELECTION("open an own selection"),
        WRITE("write to an own map");

        private final String title;

        Doing(String title) {
            this.title = title;
        }

        @Override
        public String toString() {
            return title;
        }
    }

    private UsersScenario() {}

    /** With so many entries of all users together. */
    public static Scenario<?> create(int entries) {
        int users = Math.max(FEW, entries / Tasks.ENTRIES_PER_USER);
        List<Doing> cases = List.of(Doing.values());
        return new Scenario<>(
                "users",
                "four nodes with the quick compiler; each user has ten tasks in a map of their own and ten in one of all, and one in five is subscribed all the"
                        + " time. To open is to connect, subscribe, get all and go; a write is one operation, REPLICATED",
                cases,
                List.of(
                        new Entrant<>(
                                Entrant.OURS, users + " users", directory -> new UsersContender(directory, users)),
                        new Entrant<>(
                                LINE, "the line: the same with few", directory -> new UsersContender(directory, FEW))),
                List.of(Metric.RATE, Metric.CPU, Metric.P50, Metric.P99, Metric.MEMORY),
                List.of(Metric.RATE, Metric.CPU),
                cases.stream()
                        .map(doing -> Goal.atMost(2, Metric.CPU, LINE, doing))
                        .toList());
    }
}

package io.topgun.loadtests.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/** Has nodes join and leave, as a fault of its own or beside another, and sees that each takes its share in time. */
final class Scaling {
    /** About how long a node takes to leave; a fault comes somewhere in that time. */
    private static final int CHURN_MS = 2_000;

    private static final int LOOK_EVERY_MS = 500;
    private static final int IMBALANCE_PERCENT_MAX = 10;
    private static final Duration BALANCED_WITHIN = Duration.ofSeconds(60);
    /** For each node that comes or goes; later than that it will never be, and nothing more can be tried. */
    private static final Duration BALANCED_AT_ALL_WITHIN = Duration.ofMinutes(4);

    private final Grid grid;
    private final Clients clients;
    private final Consumer<String> figures;
    private final Consumer<String> findings;

    Scaling(Grid grid, Clients clients, Consumer<String> figures, Consumer<String> findings) {
        this.grid = grid;
        this.clients = clients;
        this.figures = figures;
        this.findings = findings;
    }

    /** Returns in the midst of a join or a leave, if the step has one. */
    void beginChurn(Schedule.Step step) throws IOException, InterruptedException {
        switch (step.churn()) {
            case NONE -> {
                return;
            }
            case JOINING -> {
                Victim joining = grid.add();
                joining.start(joining.data(), step.snapshotEvery());
                grid.awaitFirstReplicas();
            }
            case LEAVING -> grid.dismiss(1);
        }
        Thread.sleep(step.holdMs() % CHURN_MS); // when the fault comes, not a wait for anything
    }

    /** Waits for the end of that, behind the fault; {@code last} was the last node before. */
    void endChurn(Schedule.Step step, Victim last) throws IOException, InterruptedException {
        switch (step.churn()) {
            case NONE -> {}
            case JOINING -> awaitBalance("behind the fault " + grid.nodes().size() + " nodes", 1, System.nanoTime());
            case LEAVING -> awaitGone(last);
        }
    }

    private void awaitGone(Victim leaving) throws IOException, InterruptedException {
        if (grid.nodes().contains(leaving)) {
            figures.accept(leaving + " was kept from leaving, and started again");
            grid.dismiss(1);
            grid.awaitWhole();
            clients.require(!grid.nodes().contains(leaving), leaving + " cannot leave");
        }
    }

    /** So many times so many nodes join at once, and then leave in the same way. */
    void scale(int times, int atOnce) throws IOException, InterruptedException {
        for (int i = 0; i < times; i++) {
            grow(atOnce);
        }
        for (int i = 0; i < times; i++) {
            long beganNanos = System.nanoTime();
            grid.dismiss(atOnce);
            awaitShrunk(atOnce, beganNanos);
        }
    }

    /** The second to leave needs new replicas while the coordinators are busy with the slots of the first. */
    void scaleStaggered() throws IOException, InterruptedException {
        grow(2);
        long beganNanos = System.nanoTime();
        grid.dismiss(1);
        grid.awaitClosed();
        long secondNanos = System.nanoTime();
        grid.dismiss(1);
        grid.awaitClosed();
        figures.accept("the second could go after %d ms"
                .formatted(Duration.ofNanos(System.nanoTime() - secondNanos).toMillis()));
        awaitShrunk(2, beganNanos);
    }

    private void grow(int count) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        for (int added = 0; added < count; added++) {
            grid.add().startToBeTimed();
        }
        awaitBalance(grid.nodes().size() + " nodes", count, beganNanos);
        clients.spread(grid.addresses());
    }

    private void awaitShrunk(int dismissed, long beganNanos) throws IOException, InterruptedException {
        int staying = grid.staying().size();
        awaitBalance(staying + " nodes again", dismissed, beganNanos);
        clients.require(grid.nodes().size() == staying, "A node has not handed over");
        clients.open(grid.addresses());
    }

    /** Waits until replicas are evenly spread, and then until all are live, counted from the start, or the stop, of so many processes. */
    private void awaitBalance(String with, int changed, long beganNanos) throws IOException, InterruptedException {
        grid.awaitLeaving();
        long patienceNanos = BALANCED_AT_ALL_WITHIN.multipliedBy(changed).toNanos();
        while (grid.imbalancePercent().orElse(100) > IMBALANCE_PERCENT_MAX) {
            clients.require(System.nanoTime() - beganNanos < patienceNanos, "Not balanced");
            Thread.sleep(LOOK_EVERY_MS);
        }
        Duration balanced = Duration.ofNanos(System.nanoTime() - beganNanos);
        grid.awaitWhole();
        Duration whole = Duration.ofNanos(System.nanoTime() - beganNanos);
        figures.accept("%s: balanced within %d %% after %d ms, all replicas live after %d ms"
                .formatted(with, IMBALANCE_PERCENT_MAX, balanced.toMillis(), whole.toMillis()));
        if (balanced.compareTo(BALANCED_WITHIN.multipliedBy(changed)) > 0) {
            findings.accept(FaultsRun.LATE + with + " were balanced after " + balanced + " only");
        }
    }
}

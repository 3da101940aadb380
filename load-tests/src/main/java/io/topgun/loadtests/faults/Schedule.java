package io.topgun.loadtests.faults;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The faults of one trial and when they are made: the same for the same seed. */
final class Schedule {
    /** Startup, or what is left of it, that a kill may fall into. */
    private static final int STARTUP_MS = 2_500;

    private static final int DELAY_MS_MAX = 800;
    private static final int ACKNOWLEDGEMENTS_MAX = 1_000;
    /** Too short to be taken for dead, and long enough. */
    private static final int[] HOLDS_MS = {2_000, 15_000};

    /** As by the unit in deploy/. */
    private static final int RESTART_MS = 2_000;

    private Schedule() {}

    /** When a node is killed. */
    enum Moment {
        STARTING,
        WRITING,
        ACKNOWLEDGED
    }

    /** What one more node does while a fault is made. */
    enum Churn {
        NONE,
        JOINING,
        LEAVING
    }

    /**
     * One fault.
     *
     * @param node who suffers, from 0 on
     * @param moment when a node is killed; other faults are made while it writes
     * @param acknowledgements so many writes are acknowledged before
     * @param delayMs how long it writes on, or starts, before the fault
     * @param holdMs how long it lasts, if it does not end by itself
     * @param snapshotEvery after so many events a node takes snapshots that is started by this step
     */
    record Step(
            Fault fault,
            int node,
            Moment moment,
            int acknowledgements,
            int delayMs,
            int holdMs,
            int snapshotEvery,
            Churn churn) {
        Step with(Churn other) {
            return new Step(fault, node, moment, acknowledgements, delayMs, holdMs, snapshotEvery, other);
        }

        /** Another fault in its place, while nobody joins or leaves. */
        Step as(Fault other) {
            return new Step(other, node, moment, acknowledgements, delayMs, holdMs, snapshotEvery, Churn.NONE);
        }

        /** Behind half of the kills a new JVM takes the processors just when clients change nodes; behind the others it comes later. */
        int restartAfterMs() {
            return fault == Fault.KILL && holdMs % 2 == 0 ? RESTART_MS : 0;
        }

        @Override
        public String toString() {
            String when = fault == Fault.KILL ? " " + moment : "";
            String restart = restartAfterMs() > 0 ? ", restarted " + restartAfterMs() + " ms later" : "";
            String meanwhile = churn == Churn.NONE ? "" : ", another one " + churn;
            return "%s%s of node %d after %d acknowledgements and %d ms%s%s"
                    .formatted(fault, when, node + 1, acknowledgements, delayMs, restart, meanwhile);
        }
    }

    /** Each of the faults once, shuffled, and then the other kills. */
    static List<Step> shuffled(long seed, Collection<Fault> faults, int kills, int nodes) {
        List<Fault> all = new ArrayList<>(faults);
        Collections.sort(all);
        Random random = new Random(seed);
        Collections.shuffle(all, random);
        if (faults.contains(Fault.KILL)) {
            all.addAll(Collections.nCopies(Math.max(kills - 1, 0), Fault.KILL));
        }
        return steps(random, all, nodes);
    }

    /** Each step twice, while one more node joins and while it leaves; but for those that measure how nodes come and go. */
    static List<Step> churned(List<Step> steps) {
        return steps.stream()
                .flatMap(step -> step.fault().isAboutMembers()
                        ? Stream.of(step)
                        : Stream.of(step.with(Churn.JOINING), step.with(Churn.LEAVING)))
                .toList();
    }

    /** These faults in their order; moments and the snapshots' distance go round, so that they meet. */
    static List<Step> steps(Random random, List<Fault> faults, int nodes) {
        List<Step> steps = new ArrayList<>();
        Moment[] moments = Moment.values();
        for (Fault fault : faults) {
            Moment moment = moments[steps.size() % moments.length];
            int delayMs = random.nextInt(moment == Moment.STARTING && fault == Fault.KILL ? STARTUP_MS : DELAY_MS_MAX);
            int snapshotEvery =
                    steps.size() % 4 == 0 ? 3 : 10 + random.nextInt(200); // 3: so that a kill falls into one
            int holdMs = HOLDS_MS[random.nextInt(HOLDS_MS.length)] + random.nextInt(2_000);
            int acknowledgements = 1 + random.nextInt(ACKNOWLEDGEMENTS_MAX);
            int node = random.nextInt(nodes);
            steps.add(new Step(
                    fault,
                    fault.isOfFirst() ? 0 : node,
                    moment,
                    acknowledgements,
                    delayMs,
                    holdMs,
                    snapshotEvery,
                    Churn.NONE));
        }
        return steps;
    }
}

package io.topgun.loadtests.faults;

import static io.topgun.loadtests.faults.Operator.hold;

import io.topgun.loadtests.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes faults, and heals them. */
final class Making {
    private static final int CLOCK_JUMP_SECONDS = 600;
    private static final int ISOLATED_MS = 60_000;
    /** Longer than a node waits for a sibling before it answers. */
    private static final int UNREPLICATED_MS = 3_000;

    private static final int ALONE_ACKNOWLEDGEMENTS = 1_000;
    private static final int AWAY_MS = 45_000;
    /** Within some 3 s from then on both sides of a cut decide who goes on. */
    private static final int GIVEN_UP_FROM_MS = 7_000;

    private static final int LOST_PERCENT = 30;
    private static final int RESET_PERCENT = 1;
    private static final int IMPAIRED_MS = 30_000;
    /** A node waits longer on a lane that it has given up a short time ago. */
    private static final int BLACK_HOLE_HOLDS_MAX = 3;

    private static final int NARROW_KILOBYTES = 30;
    private static final Duration STARVED = Duration.ofMillis(480);
    private static final int FED_MS = 20;
    private static final int FLAPS = 5;
    private static final Duration FLAP = Duration.ofSeconds(5);
    /** A little less than a node is silent before it is given up. */
    private static final int STAGGER_MS = 4_000;

    private static final int NODES_ADDED = 2;

    private final Grid grid;
    private final Clients clients;
    private final Network network = new Network();
    private final List<String> figures = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private final Operator operator;
    private final Scaling scaling;
    private final DiskFaults disks;
    private Optional<Behind> behind = Optional.empty();

    Making(Grid grid, Clients clients) {
        this.grid = grid;
        this.clients = clients;
        this.scaling = new Scaling(grid, clients, figures::add, findings::add);
        this.operator = new Operator(grid, clients);
        this.disks = new DiskFaults(grid, clients, scaling, figures::add, findings::add);
    }

    /** What was measured since the last time. */
    List<String> takeFigures() {
        return take(figures);
    }

    /** What the faults themselves found wrong since the last time. */
    List<String> takeFindings() {
        return take(findings);
    }

    /** What was written in bulk while a node was away and is not everywhere, whatever has been done since: nobody writes it again. */
    List<String> unequalInBulk() throws InterruptedException {
        List<String> unequal = new ArrayList<>();
        for (Victim node : behind.isPresent() ? grid.nodes() : List.<Victim>of()) {
            if (!behind.get().isEqual(node)) {
                unequal.add("unequal: " + node + " has not what was written in bulk");
            }
        }
        return unequal;
    }

    private static List<String> take(List<String> from) {
        List<String> taken = List.copyOf(from);
        from.clear();
        return taken;
    }

    /** Makes a fault and heals it; whether nobody has written since all nodes were started anew. */
    boolean make(Schedule.Step step) throws IOException, InterruptedException {
        Victim last = grid.nodes().getLast();
        if (step.fault() != Fault.DISK_FULL) { // that one moves a node to a small disk first
            scaling.beginChurn(step);
        }
        long beganNanos = System.nanoTime();
        makeAndHeal(step);
        Duration whole = Duration.ofNanos(System.nanoTime() - beganNanos);
        figures.add("all replicas live %,d ms after the fault began".formatted(whole.toMillis()));
        scaling.endChurn(step, last);
        clients.watch(grid.addresses());
        return step.fault() == Fault.KILL_ALL
                || (grid.isOne()
                        && switch (step.fault()) {
                            case KILL, TERM, DISK_FULL, SYNC_ERROR -> true;
                            default -> false;
                        });
    }

    private void makeAndHeal(Schedule.Step step) throws IOException, InterruptedException {
        Victim node = grid.nodes().get(step.node());
        switch (step.fault()) {
            case KILL -> {
                operator.kill(node);
                hold(step.restartAfterMs());
                if (step.moment() == Schedule.Moment.STARTING) {
                    node.start(node.data(), step.snapshotEvery());
                    Thread.sleep(step.delayMs());
                    node.kill();
                }
                operator.start(node, step);
            }
            case KILL_LEADER -> {
                operator.kill(node);
                operator.start(node, step);
            }
            case KILL_TWO -> {
                operator.kill(node);
                operator.start(node, step);
                Victim other = grid.others(node).get(0);
                operator.kill(other);
                operator.start(other, step);
            }
            case KILL_STAGGERED -> killStaggered(node, step);
            case KILL_ALL -> killAll(step);
            case WIPE -> disks.wipe(node, step);
            case REVERTED -> disks.revert(node, step);
            case TERM -> {
                operator.terminate(node);
                operator.start(node, step);
            }
            case AWAY -> {
                operator.terminate(node);
                hold(AWAY_MS);
                operator.start(node, step);
            }
            case ROLLING -> {
                for (Victim each : grid.staying()) {
                    operator.terminate(each);
                    operator.start(each, step);
                }
            }
            case STOP_1, STOP_10, STOP_40 ->
                node.halt(Duration.ofSeconds(step.fault().stopSeconds()));
            case CLOCK_AHEAD -> jump(node, CLOCK_JUMP_SECONDS, step);
            case CLOCK_BEHIND -> jump(node, -CLOCK_JUMP_SECONDS, step);
            case DISK_FULL -> disks.fill(node, step);
            case SYNC_ERROR, SYNC_ERROR_TERM -> disks.failSyncs(node, step);
            case DISK_HANGS -> disks.hang(node, step);
            case DISK_STUCK -> disks.stick(node, step);
            case DISK_SLOW -> disks.slow(node);
            case ROT -> disks.rot(node, step);
            case HALVES -> halve(step.holdMs());
            case HALVES_9 -> halve(GIVEN_UP_FROM_MS + 4 * step.delayMs());
            case ISOLATED -> split(List.of(node), grid.others(node), step.holdMs());
            case ISOLATED_60 -> split(List.of(node), grid.others(node), ISOLATED_MS);
            case ALONE -> leaveAlone(node);
            case ISOLATED_WIPE -> {
                network.split(List.of(node), grid.others(node));
                hold(UNREPLICATED_MS);
                node.kill();
                operator.loseDisk(node);
                network.heal();
                operator.start(node, step);
            }
            case POWER_CUT -> cutPower(node, step);
            case SUSPENDED -> suspend(node, () -> hold(AWAY_MS));
            case OVERSLEPT -> oversleep(node, step);
            case ONE_WAY -> {
                network.cut(node, grid.others(node).get(0));
                hold(step.holdMs());
                network.heal();
            }
            case LOSSY -> {
                network.impair(node, grid.others(node), LOST_PERCENT);
                hold(IMPAIRED_MS);
                network.heal();
            }
            case RESETS -> {
                network.reset(node, grid.others(node), RESET_PERCENT);
                hold(IMPAIRED_MS);
                network.heal();
            }
            case BLACK_HOLE -> blackHole(node, grid.others(node).getFirst());
            case NARROW -> {
                network.narrow(node, grid.others(node), NARROW_KILOBYTES);
                hold(IMPAIRED_MS);
                network.heal();
            }
            case STARVED -> {
                for (int i = 0; i < IMPAIRED_MS / (STARVED.toMillis() + FED_MS); i++) {
                    node.halt(STARVED);
                    hold(FED_MS);
                }
            }
            case FLAPPING -> {
                for (int i = 0; i < FLAPS; i++) {
                    node.halt(FLAP);
                    hold(step.delayMs());
                }
            }
            case BEHIND -> fallBehind(node);
            case SCALE -> scaling.scale(NODES_ADDED, 1);
            case SCALE_STAGGERED -> scaling.scaleStaggered();
            case SCALE_AT_ONCE -> scaling.scale(1, Status.REPLICAS); // some partitions are on these alone
        }
        grid.awaitWhole();
    }

    private void leaveAlone(Victim node) throws InterruptedException {
        long cutNanos = System.nanoTime();
        network.split(List.of(node), grid.others(node));
        grid.awaitReadyAgain(node);
        figures.add("ready alone %,d ms after the cut"
                .formatted(Duration.ofNanos(System.nanoTime() - cutNanos).toMillis()));
        clients.settle();
        clients.open(grid.addresses());
        clients.awaitAcknowledgements(node.sync(), ALONE_ACKNOWLEDGEMENTS);
        network.heal();
    }

    /** Nobody heals that. */
    private void blackHole(Victim from, Victim to) throws IOException, InterruptedException {
        String port = network.blackHole(from, to);
        for (int holds = 0; Network.isConnected(from, port, to); holds++) {
            clients.require(holds < BLACK_HOLE_HOLDS_MAX, "A connection that carries nothing is kept");
            hold(IMPAIRED_MS);
        }
    }

    /** A minute: TCP tries again 51 and 102 s after a packet was lost, and the node is to be back between the two. */
    private void cutPower(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        network.unplug(node, grid.others(node));
        node.kill();
        hold(ISOLATED_MS);
        if (step.holdMs() % 2 == 0) {
            operator.loseDisk(node);
        }
        network.heal();
        operator.start(node, step);
    }

    private void suspend(Victim node, Victim.Meanwhile meanwhile) throws IOException, InterruptedException {
        node.whileHalted(() -> network.without(node, grid.others(node), meanwhile));
    }

    private void oversleep(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        suspend(node, () -> {
            hold(2 * GIVEN_UP_FROM_MS);
            for (Victim other : grid.staying()) {
                if (other != node) {
                    other.terminate();
                    other.start(other.data(), step.snapshotEvery());
                    other.awaitReady();
                }
            }
        });
    }

    private void killStaggered(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        List<Victim> both = List.of(node, grid.others(node).getFirst());
        for (Victim each : both) {
            each.kill();
            hold(STAGGER_MS + step.delayMs());
        }
        hold(step.holdMs());
        for (Victim each : both) {
            each.start(each.data(), step.snapshotEvery());
        }
    }

    /** At the same moment, as when the power fails; sometimes one disk is lost with it. */
    private void killAll(Schedule.Step step) throws IOException, InterruptedException {
        List<String> kill = new ArrayList<>(List.of("kill", "-KILL"));
        grid.nodes().forEach(Victim::expectEnd);
        grid.nodes().forEach(node -> kill.add(Long.toString(node.pid())));
        Tool.succeeds(kill.toArray(String[]::new)); // one that leaves may have ended
        for (Victim node : grid.nodes()) {
            node.kill();
        }
        clients.shut();
        if (!grid.isOne() && step.holdMs() % 2 == 0) {
            operator.loseDisk(grid.nodes().get(step.node()));
        }
        for (Victim node : grid.staying()) {
            node.start(node.data(), step.snapshotEvery());
        }
    }

    private void jump(Victim node, int seconds, Schedule.Step step) throws IOException, InterruptedException {
        node.clock().set(seconds);
        try {
            operator.awaitTrouble(node, step);
        } finally {
            node.clock().set(0);
        }
    }

    private void halve(int holdMs) throws InterruptedException {
        List<Victim> all = grid.nodes();
        split(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()), holdMs);
    }

    private void split(List<Victim> side, List<Victim> others, int holdMs) throws InterruptedException {
        network.split(side, others);
        hold(holdMs);
        network.heal();
    }

    private void fallBehind(Victim node) throws IOException, InterruptedException {
        // So that the traffic is that of the changes, and the processors' time that of catching up.
        clients.settle();
        clients.restLocks();
        Victim other = grid.others(node).get(0);
        Behind bulk = new Behind();
        behind = Optional.of(bulk);
        bulk.prepare(other.sync());
        bulk.awaitEqual(node);
        node.kill();
        bulk.change(other.sync());
        network.count(node, grid.others(node));
        long startNanos = System.nanoTime();
        node.startToBeTimed();
        node.awaitReady();
        Duration ready = Duration.ofNanos(System.nanoTime() - startNanos);
        bulk.awaitEqual(node);
        Duration equal = Duration.ofNanos(System.nanoTime() - startNanos);
        grid.awaitWhole();
        Network.Traffic traffic = network.counted();
        String caughtUp = bulk.inWords(ready, equal, traffic);
        figures.add(caughtUp);
        if (bulk.isOverTheLine(equal, traffic)) {
            findings.add(FaultsRun.LATE + caughtUp);
        }
        clients.holds().listen(); // nobody has asked meanwhile
    }
}

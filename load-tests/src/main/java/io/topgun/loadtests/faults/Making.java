package io.topgun.loadtests.faults;

import io.topgun.loadtests.Status;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes faults, and heals them. */
final class Making {
    private static final int HANG_SECONDS = 30;
    private static final int CLOCK_JUMP_SECONDS = 600;
    private static final int ISOLATED_MS = 60_000;
    /** Within some 3 s from then on both sides of a cut decide who goes on. */
    private static final int GIVEN_UP_FROM_MS = 7_000;

    private static final int LOST_PERCENT = 30;
    private static final int RESET_PERCENT = 1;
    private static final int LOSSY_MS = 30_000;
    private static final int FLAPS = 5;
    private static final Duration FLAP = Duration.ofSeconds(5);
    /** A little less than a node is silent before it is given up. */
    private static final int STAGGER_MS = 4_000;
    /** RocksDB would look after 5 s whether there is room again. */
    private static final int ROOM_MS = 7_000;

    private static final Duration TROUBLE_WITHIN = Duration.ofSeconds(30);

    private static final int NODES_ADDED = 2;

    private final Grid grid;
    private final Clients clients;
    private final Network network = new Network();
    private final List<String> figures = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private final Scaling scaling;
    private Optional<Behind> behind = Optional.empty();

    Making(Grid grid, Clients clients) {
        this.grid = grid;
        this.clients = clients;
        this.scaling = new Scaling(grid, clients, figures::add, findings::add);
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
    List<String> lostOfBulk() throws InterruptedException {
        List<String> lost = new ArrayList<>();
        for (Victim node : behind.isPresent() ? grid.nodes() : List.<Victim>of()) {
            if (!behind.get().awaitEqual(node)) {
                lost.add("lost: " + node + " has not what was written in bulk");
            }
        }
        return lost;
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
        makeAndHeal(step);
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
                kill(node);
                if (step.moment() == Schedule.Moment.STARTING) {
                    node.start(node.data(), step.snapshotEvery());
                    Thread.sleep(step.delayMs());
                    node.kill();
                }
                start(node, step);
            }
            case KILL_LEADER -> {
                kill(grid.nodes().get(0)); // who has the lowest address
                start(grid.nodes().get(0), step);
            }
            case KILL_TWO -> {
                kill(node);
                start(node, step);
                Victim other = grid.others(node).get(0);
                kill(other);
                start(other, step);
            }
            case KILL_STAGGERED -> killStaggered(node, step);
            case KILL_ALL -> killAll(step);
            case WIPE -> wipe(node, step);
            case REVERTED -> revert(node, step);
            case TERM -> {
                terminate(node);
                start(node, step);
            }
            case ROLLING -> {
                for (Victim each : grid.staying()) {
                    terminate(each);
                    start(each, step);
                }
            }
            case STOP_1, STOP_10, STOP_40 ->
                node.halt(Duration.ofSeconds(step.fault().stopSeconds()));
            case CLOCK_AHEAD -> jump(node, CLOCK_JUMP_SECONDS, step);
            case CLOCK_BEHIND -> jump(node, -CLOCK_JUMP_SECONDS, step);
            case DISK_FULL -> fillDisk(node, step);
            case SYNC_ERROR -> failSyncs(node, step);
            case DISK_HANGS -> hang(node);
            case HALVES -> halve(step.holdMs());
            case HALVES_9 -> halve(GIVEN_UP_FROM_MS + 4 * step.delayMs());
            case ISOLATED -> split(List.of(node), grid.others(node), step.holdMs());
            case ISOLATED_60 -> split(List.of(node), grid.others(node), ISOLATED_MS);
            case ONE_WAY -> {
                network.cut(node, grid.others(node).get(0));
                hold(step.holdMs());
                network.heal();
            }
            case LOSSY -> {
                network.impair(node, grid.others(node), LOST_PERCENT);
                hold(LOSSY_MS);
                network.heal();
            }
            case RESETS -> {
                network.reset(node, grid.others(node), RESET_PERCENT);
                hold(LOSSY_MS);
                network.heal();
            }
            case FLAPPING -> {
                for (int i = 0; i < FLAPS; i++) {
                    node.halt(FLAP);
                    hold(step.delayMs());
                }
            }
            case BEHIND -> fallBehind(node, step);
            case SCALE -> scaling.scale(NODES_ADDED, 1, step);
            case SCALE_AT_ONCE -> scaling.scale(1, Status.REPLICAS, step); // some partitions are on these alone
        }
        grid.awaitWhole();
    }

    /** As nobody may write before a node without others is checked, lest what it lost be written over. */
    private void rest() {
        if (grid.isOne()) {
            clients.shut();
        }
    }

    private void kill(Victim node) throws IOException, InterruptedException {
        node.kill();
        rest();
    }

    private void terminate(Victim node) throws IOException, InterruptedException {
        node.terminate();
        rest();
    }

    private void start(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        node.start(node.data(), step.snapshotEvery());
        grid.awaitWhole();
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
        grid.nodes().forEach(node -> kill.add(Long.toString(node.pid())));
        Tool.succeeds(kill.toArray(String[]::new)); // one that leaves may have ended
        for (Victim node : grid.nodes()) {
            node.kill();
        }
        clients.shut();
        if (!grid.isOne() && step.holdMs() % 2 == 0) {
            loseDisk(grid.nodes().get(step.node()));
        }
        for (Victim node : grid.staying()) {
            node.start(node.data(), step.snapshotEvery());
        }
    }

    private void wipe(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        node.kill();
        loseDisk(node);
        start(node, step);
    }

    /** Nobody tells the node that its disk is an older one. */
    private void revert(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        Path snapshot = node.data().resolveSibling("snapshot");
        node.whileHalted(() -> Tool.run("cp", "-a", node.data().toString(), snapshot.toString()));
        hold(step.holdMs());
        node.kill();
        loseDisk(node);
        Files.move(snapshot, node.data());
        start(node, step);
    }

    private void loseDisk(Victim node) throws InterruptedException {
        Tool.run("rm", "-rf", node.data().toString());
        clients.history().disksLost(grid.writersTo(node));
    }

    private void jump(Victim node, int seconds, Schedule.Step step) throws IOException, InterruptedException {
        node.clock().set(seconds);
        try {
            awaitTrouble(step);
        } finally {
            node.clock().set(0);
        }
    }

    private void failSyncs(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        BadSyncs errors = BadSyncs.failing(node.pid());
        try {
            awaitTrouble(step);
        } finally {
            errors.end();
        }
        kill(node);
        start(node, step);
    }

    private void hang(Victim node) throws IOException, InterruptedException {
        BadSyncs waiting = BadSyncs.waiting(node.pid(), HANG_SECONDS);
        try {
            hold(HANG_SECONDS * 1_000);
        } finally {
            waiting.end();
        }
    }

    private void fillDisk(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        kill(node);
        SmallDisk disk = new SmallDisk(node.disk(), bytes(node.data()));
        try {
            Tool.run("cp", "-a", node.data() + "/.", node.disk().toString());
            node.start(node.disk(), step.snapshotEvery());
            grid.awaitWhole();
            clients.open(grid.addresses());
            clients.awaitAcknowledgements(1);
            scaling.beginChurn(step);
            disk.fill();
            awaitTrouble(step);
            // One that is alone would have its clients compare what was away for a moment, which its checks take for a
            // fault.
            if (!grid.isOne() && step.holdMs() % 2 == 0) {
                disk.relieve(); // as by a log that is rotated: the node must not make use of it
                hold(ROOM_MS);
            }
            kill(node);
            disk.relieve();
            Tool.run("rm", "-rf", node.data().toString());
            Tool.run("cp", "-a", node.disk().toString(), node.data().toString());
        } finally {
            disk.unmount();
        }
        start(node, step);
    }

    private static long bytes(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /** A node alone must refuse writes; where there are others they take them, and nobody need notice. */
    private void awaitTrouble(Schedule.Step step) throws InterruptedException {
        if (grid.isOne()) {
            clients.require(clients.history().awaitRefusals(1, TROUBLE_WITHIN), "The fault is not felt");
        } else {
            hold(step.holdMs());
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

    /** Lets a fault last, not a wait for anything. */
    private static void hold(int ms) throws InterruptedException {
        Thread.sleep(ms);
    }

    private void fallBehind(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        // So that the traffic is that of the changes, and the processors' time that of catching up.
        clients.settle();
        clients.restLocks();
        node.kill();
        Victim other = grid.others(node).get(0);
        Behind bulk = new Behind();
        bulk.write(other.sync(), Level.REPLICATED);
        behind = Optional.of(bulk);
        network.count(node);
        long startNanos = System.nanoTime();
        start(node, step);
        Duration ready = Duration.ofNanos(System.nanoTime() - startNanos);
        if (!bulk.awaitEqual(node) || !bulk.awaitEqual(other)) {
            throw new IllegalStateException("What was written while " + node + " was away is not everywhere");
        }
        Duration equal = Duration.ofNanos(System.nanoTime() - startNanos);
        figures.add(
                "behind: changes of %,d bytes; ready %d ms and equal %d ms after its start, having been sent %,d bytes"
                        .formatted(bulk.writtenBytes(), ready.toMillis(), equal.toMillis(), network.counted()));
        clients.holds().listen(); // nobody has asked meanwhile
    }
}

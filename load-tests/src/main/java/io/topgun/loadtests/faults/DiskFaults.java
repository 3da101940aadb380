package io.topgun.loadtests.faults;

import static io.topgun.loadtests.faults.Operator.hold;

import io.topgun.client.TopGunClient;
import io.topgun.loadtests.NodeHttp;
import io.topgun.loadtests.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Makes the faults of a node's disk, and heals them. */
final class DiskFaults {
    private static final int DELAYED_MS = 30_000;
    /** Longer than a replica waits for its journal. */
    private static final int STUCK_MS = 70_000;

    private static final int FOR_EVER_MS = 3_600_000;
    private static final Duration READY_WITHIN = Duration.ofMinutes(1);
    /** Too short to count as no answer. */
    private static final int SLOW_MS = 1_500;
    /** For a node to start, and to meet the damage or tell others what it makes of it. */
    private static final int DAMAGED_MS = 20_000;
    /** RocksDB would look after 5 s whether there is room again. */
    private static final int ROOM_MS = 7_000;

    private static final int FETCHED_KEYS = 20;
    private static final int MISSED_MAX = 5;

    private final Grid grid;
    private final Clients clients;
    private final Operator operator;
    private final Scaling scaling;
    private final Consumer<String> figures;
    private final Consumer<String> findings;

    DiskFaults(Grid grid, Clients clients, Scaling scaling, Consumer<String> figures, Consumer<String> findings) {
        this.grid = grid;
        this.clients = clients;
        this.operator = new Operator(grid, clients);
        this.scaling = scaling;
        this.figures = figures;
        this.findings = findings;
    }

    void wipe(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        node.kill();
        operator.loseDisk(node);
        operator.start(node, step);
    }

    /** Nobody tells the node that its disk is an older one. */
    void revert(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        Path snapshot = node.data().resolveSibling("snapshot");
        long storeId = grid.storeId(node);
        clients.watchers().forEach(watcher -> watcher.holdings().putBack(storeId));
        node.whileHalted(() -> Tool.run("cp", "-a", node.data().toString(), snapshot.toString()));
        sync(snapshot);
        hold(step.holdMs());
        node.kill();
        operator.loseDisk(node);
        Files.move(snapshot, node.data());
        operator.start(node, step);
    }

    /** The node may refuse to start, stop writing or go on, but must tell nobody anything wrong. Then its disk is replaced. */
    void rot(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        awaitLock(step); // else the others found a group, and this one is just getting its vote when its disk goes
        node.kill();
        String where = Rot.flipBit(node.data(), new Random(step.holdMs()));
        node.start(node.data(), step.snapshotEvery());
        hold(DAMAGED_MS);
        boolean isReady = grid.isReady(node);
        Optional<Observation> told = read(node);
        told.map(cells -> Checker.invented(clients.history().copy(), cells))
                .orElse(List.of())
                .forEach(finding -> findings.accept(finding + ", of " + node + " with " + where));
        String fate = node.takeRefusal() ? "did not start" : isReady ? "went on" : "was not ready";
        clients.require(!node.hasFailed(), node + " has ended without saying why, for " + where);
        figures.accept("rot: " + where + "; it " + fate
                + told.map(cells -> ", and told " + cells.entries().size() + " cells")
                        .orElse(""));
        wipe(node, step);
    }

    /** All clients have left it with the kill. It may refuse to be read, and lack what it had last. */
    private static Optional<Observation> read(Victim node) throws InterruptedException {
        try {
            return Optional.of(Observation.of(node.sync(), Workload.MAPS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    void failSyncs(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        awaitLock(step);
        BadSyncs errors = BadSyncs.failing(node.pid());
        try {
            awaitTrouble(node, step);
            if (step.fault() == Fault.SYNC_ERROR_TERM) {
                Victim other = grid.others(node).getFirst();
                other.terminate();
                restartBesideTrouble(other, step);
            }
        } finally {
            errors.end();
        }
        operator.kill(node);
        operator.start(node, step);
    }

    /** The others give locks meanwhile, and not only once it is killed. */
    private void awaitTrouble(Victim node, Schedule.Step step) throws InterruptedException {
        operator.awaitTrouble(node, step);
        awaitLock(step);
    }

    /** Before a fault, too, as the very first lock takes the disks of all nodes. */
    private void awaitLock(Schedule.Step step) throws InterruptedException {
        if (clients.wantLocks() && step.churn() == Schedule.Churn.NONE) {
            clients.awaitLock();
        }
    }

    void hang(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        delaySyncs(node, DELAYED_MS, () -> {
            hold(DELAYED_MS / 2);
            requireEntries(node, step);
            requireWayOn(node, step);
            hold(DELAYED_MS / 2);
        });
    }

    void stick(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        awaitLock(step);
        delaySyncs(node, FOR_EVER_MS, () -> {
            hold(STUCK_MS);
            requireEntries(node, step);
            Victim other = grid.others(node).getFirst();
            other.kill();
            restartBesideTrouble(other, step);
        });
    }

    /** A sound node must get ready, and locks be given, without the disk that is in trouble. */
    private void restartBesideTrouble(Victim sound, Schedule.Step step) throws IOException, InterruptedException {
        sound.restart();
        if (step.churn() == Schedule.Churn.NONE) { // else a third node may be missing
            clients.require(grid.awaitReady(sound, READY_WITHIN), sound + " is not ready beside a disk in trouble");
        }
        awaitLock(step);
    }

    private void requireEntries(Victim hanging, Schedule.Step step) throws InterruptedException {
        if (grid.others(hanging).size() >= 2 && step.churn() == Schedule.Churn.NONE) {
            clients.require(fetches(grid.others(hanging).getFirst()), "Entries are not fetched while a disk hangs");
        }
    }

    /** For a new client that knows no other address. */
    private void requireWayOn(Victim hanging, Schedule.Step step) {
        if (grid.others(hanging).size() >= 2 && step.churn() == Schedule.Churn.NONE) {
            try (TopGunClient client = TopGunClient.connect(hanging.sync().toString())) {
                boolean isServed = client.getCounters("newcomers")
                        .synced()
                        .thenApply(done -> true)
                        .completeOnTimeout(false, DELAYED_MS / 2, TimeUnit.MILLISECONDS)
                        .join();
                clients.require(isServed, "A client that knows only a node whose disk hangs is not sent on");
            }
        }
    }

    /** Whether it gives entries that are written to, with few tries in vain. */
    private static boolean fetches(Victim node) throws InterruptedException {
        int missed = 0;
        for (int key = 0; key < FETCHED_KEYS && missed < MISSED_MAX; ) {
            if (NodeHttp.post(node.sync(), "/entry?map=" + Workload.MAPS.getFirst() + "&key=key/" + key)
                    .isPresent()) {
                key++;
            } else {
                missed++;
            }
        }
        return missed < MISSED_MAX;
    }

    void slow(Victim node) throws IOException, InterruptedException {
        delaySyncs(node, SLOW_MS, () -> hold(DELAYED_MS));
    }

    private void delaySyncs(Victim node, int ms, Victim.Meanwhile meanwhile) throws IOException, InterruptedException {
        BadSyncs waiting = BadSyncs.waiting(node.pid(), ms);
        try {
            meanwhile.run();
        } finally {
            waiting.end();
        }
    }

    void fill(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        awaitLock(step);
        operator.kill(node);
        SmallDisk disk = new SmallDisk(node.disk(), bytes(node.data()));
        try {
            Tool.run("cp", "-a", node.data() + "/.", node.disk().toString());
            node.start(node.disk(), step.snapshotEvery());
            grid.awaitWhole();
            clients.spread(grid.addresses());
            scaling.beginChurn(step);
            disk.fill();
            awaitTrouble(node, step);
            // One that is alone would have its clients compare what was away for a moment, which its checks take for a
            // fault.
            if (!grid.isOne() && step.holdMs() % 2 == 0) {
                disk.relieve(); // as by a log that is rotated: the node must not make use of it
                hold(ROOM_MS);
            }
            operator.kill(node);
            disk.relieve();
            Tool.run("rm", "-rf", node.data().toString());
            Tool.run("cp", "-a", node.disk().toString(), node.data().toString());
            sync(node.data());
        } finally {
            disk.unmount();
        }
        operator.start(node, step);
    }

    /** A kill may take the page cache with it. */
    private static void sync(Path copy) throws InterruptedException {
        Tool.run("find", copy.toString(), "-exec", "sync", "{}", "+");
    }

    private static long bytes(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}

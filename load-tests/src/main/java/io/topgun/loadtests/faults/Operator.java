package io.topgun.loadtests.faults;

import java.io.IOException;
import java.time.Duration;

/** What many faults are made of: nodes are ended and started, disks replaced, and time passes. */
final class Operator {
    private static final Duration TROUBLE_WITHIN = Duration.ofSeconds(30);

    private final Grid grid;
    private final Clients clients;

    Operator(Grid grid, Clients clients) {
        this.grid = grid;
        this.clients = clients;
    }

    void kill(Victim node) throws IOException, InterruptedException {
        node.kill();
        rest();
    }

    void terminate(Victim node) throws IOException, InterruptedException {
        node.terminate();
        rest();
    }

    /** As nobody may write before a node without others is checked, lest what it lost be written over. */
    private void rest() {
        if (grid.isOne()) {
            clients.shut();
        }
    }

    /** Starts it on its disk, and waits until the grid is whole. */
    void start(Victim node, Schedule.Step step) throws IOException, InterruptedException {
        node.start(node.data(), step.snapshotEvery());
        grid.awaitWhole();
    }

    void loseDisk(Victim node) throws InterruptedException {
        Tool.run("rm", "-rf", node.data().toString());
        clients.history().disksLost(grid.writersTo(node));
    }

    /** A node alone must refuse writes; where there are others they take them, and it must say that it takes none. */
    void awaitTrouble(Victim node, Schedule.Step step) throws InterruptedException {
        if (grid.isOne()) {
            clients.require(clients.history().awaitRefusals(1, TROUBLE_WITHIN), "The fault is not felt");
        } else {
            hold(step.holdMs());
            clients.require(grid.awaitFault(node, TROUBLE_WITHIN), "The fault is not felt");
        }
    }

    /** Lets a fault last, not a wait for anything. */
    static void hold(int ms) throws InterruptedException {
        Thread.sleep(ms);
    }
}

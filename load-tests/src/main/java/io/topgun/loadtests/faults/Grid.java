package io.topgun.loadtests.faults;

import io.topgun.crdt.Partitions;
import io.topgun.loadtests.NodeHttp;
import io.topgun.loadtests.Status;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The nodes of a cluster, on addresses of their own. */
final class Grid implements AutoCloseable {
    /** No grid is whole while slots move, and on busy processors three move in a second. */
    private static final Duration WHOLE_WITHIN = Duration.ofMinutes(4);

    private static final String STATUS = "/status?format=json";
    private static final int POLL_MS = 100;
    private static final int VOTERS_MAX = 5;
    private static final Pattern VOTERS = Pattern.compile("topgun_lock_voters (\\d+)");

    private final Path directory;
    private final Load load;
    private final List<Victim> nodes = new CopyOnWriteArrayList<>();
    private final List<Victim> ever = new CopyOnWriteArrayList<>();
    private List<Victim> leaving = List.of();

    /** So many nodes, not yet started: the first founds the cluster, the others join it. */
    Grid(Path directory, int count, Load load) throws IOException, InterruptedException {
        this.directory = directory;
        this.load = load;
        for (int i = 0; i < count; i++) {
            add();
        }
    }

    /** One more node, not yet started. */
    Victim add() throws IOException, InterruptedException {
        int number = nodes.size() + 1;
        List<String> join = nodes.stream().map(Victim::seed).toList();
        Victim node = new Victim(directory.resolve("node" + number), number, join, load);
        nodes.add(node);
        ever.add(node);
        return node;
    }

    /** Asks so many of the last that stay to leave at once; they are among the nodes, and suffer with them, until the grid is next awaited. */
    void dismiss(int count) throws InterruptedException {
        int first = staying().size() - count;
        leaving = nodes().subList(first, nodes.size());
        for (Victim node : leaving.subList(0, count)) {
            node.leave();
        }
    }

    /** Waits until those who leave have closed their ports for clients, as they do once the others can do without them. */
    void awaitClosed() throws InterruptedException {
        long end = System.nanoTime() + WHOLE_WITHIN.toNanos();
        for (Victim node : leaving) {
            while (NodeHttp.get(node.sync(), "/health/live").isPresent()) {
                if (System.nanoTime() > end) {
                    throw new IllegalStateException(node + " has not left after " + WHOLE_WITHIN);
                }
                Thread.sleep(POLL_MS);
            }
        }
    }

    /**
     * As an operator does: who has left is gone with its disk, so that the next of its number cannot bring back what it failed to hand
     * over. If one was kept from handing over, all are started again.
     */
    void awaitLeaving() throws IOException, InterruptedException {
        boolean haveLeft = true;
        for (Victim node : leaving) {
            node.terminate();
            haveLeft &= node.hasLeft();
        }
        for (Victim node : leaving) {
            if (haveLeft) {
                nodes.remove(node);
                node.close();
                Tool.run("rm", "-rf", node.data().toString());
            } else {
                node.restart();
            }
        }
        leaving = List.of();
    }

    /** Waits until every node has a live replica: the rest of a new one's share is on its way then. */
    void awaitFirstReplicas() throws InterruptedException {
        long end = System.nanoTime() + WHOLE_WITHIN.toNanos();
        while (status(nodes.getFirst())
                .filter(status -> status.members() == nodes.size() && status.leastHeld() > 0)
                .isEmpty()) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("A node has no replica after " + WHOLE_WITHIN);
            }
            Thread.sleep(POLL_MS);
        }
    }

    boolean isOne() {
        return nodes.size() == 1;
    }

    List<Victim> nodes() {
        return List.copyOf(nodes);
    }

    /** Also those that have left, in the order of their coming. */
    List<Victim> ever() {
        return List.copyOf(ever);
    }

    /** All that were not asked to leave. */
    List<Victim> staying() {
        return nodes.stream().filter(node -> !leaving.contains(node)).toList();
    }

    /** All but one. */
    List<Victim> others(Victim node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    List<URI> addresses() {
        return nodes.stream().map(Victim::sync).toList();
    }

    /** Who may have acknowledged what is on the disk of this node alone: it itself, or anybody where not every node has all partitions. */
    List<URI> writersTo(Victim node) {
        return nodes.size() > Status.REPLICAS ? addresses() : List.of(node.sync());
    }

    /** How often nodes were downed by the others. */
    int downings() {
        return ever.stream().mapToInt(Victim::downings).sum();
    }

    /** Waits until every node is there and says that it is ready. */
    void awaitWhole() throws IOException, InterruptedException {
        awaitLeaving();
        long end = System.nanoTime() + WHOLE_WITHIN.toNanos();
        awaitEach(this::isReady, end); // first, as a status of all partitions costs nodes that are being timed
        awaitEach(this::isWhole, end);
    }

    /** What a node is asked. */
    @FunctionalInterface
    private interface Condition {
        boolean holdsFor(Victim node) throws InterruptedException;
    }

    private void awaitEach(Condition condition, long end) throws InterruptedException {
        for (Victim node : nodes) {
            await(node, condition, end);
        }
    }

    private void await(Victim node, Condition condition, long end) throws InterruptedException {
        while (!condition.holdsFor(node)) {
            if (node.hasFailed() || System.nanoTime() > end) {
                throw new IllegalStateException(
                        node + (node.hasFailed() ? " ended by itself" : " is not ready after " + WHOLE_WITHIN) + "\n"
                                + output());
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Waits until a node has been downed, and its next run is ready. */
    void awaitReadyAgain(Victim node) throws InterruptedException {
        int before = node.downings();
        await(node, it -> it.downings() > before && isReady(it), System.nanoTime() + WHOLE_WITHIN.toNanos());
    }

    boolean isReady(Victim node) throws InterruptedException {
        return get(node, "/health/ready").isPresent();
    }

    /** Waits until a node is ready, whatever the others are; false if time runs out. */
    boolean awaitReady(Victim node, Duration atMost) throws InterruptedException {
        long end = System.nanoTime() + atMost.toNanos();
        while (!isReady(node) && System.nanoTime() < end) {
            Thread.sleep(POLL_MS);
        }
        return isReady(node);
    }

    /** Whether it is ready, sees all others, and every partition has all its replicas live. */
    private boolean isWhole(Victim node) throws InterruptedException {
        return isReady(node)
                && status(node).filter(status -> status.isWhole(nodes.size())).isPresent();
    }

    /** Waits until so many nodes decide about locks as may: one that lost its disk votes again some seconds later, and until then no other disk may be lost. */
    void awaitVoters() throws InterruptedException {
        int wanted = nodes.size() - (nodes.size() + 1) % 2; // an even number would bear no more losses
        long end = System.nanoTime() + WHOLE_WITHIN.toNanos();
        while (!haveVoters(Math.min(VOTERS_MAX, wanted))) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("Too few nodes decide about locks after " + WHOLE_WITHIN);
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Whether so many nodes know of as many that decide about locks. */
    boolean haveVoters(int wanted) throws InterruptedException {
        int knowing = 0;
        for (Victim node : nodes) {
            Matcher voters = VOTERS.matcher(get(node, "/metrics").orElse(""));
            if (voters.find() && Integer.parseInt(voters.group(1)) >= wanted) {
                knowing++;
            }
        }
        return knowing >= wanted;
    }

    /** The least number of replicas that a partition has live, by what all nodes say now, those that leave too; empty if none tells. */
    OptionalInt leastLive() throws InterruptedException {
        List<Status> told = new ArrayList<>();
        Set<String> ended = new HashSet<>();
        // Givers before takers: else a move might be seen as begun, and the one before as not ended.
        Set<Victim> inTurn = new LinkedHashSet<>();
        nodes.stream().filter(node -> !node.isRunning()).forEach(inTurn::add);
        inTurn.addAll(nodes);
        for (Victim node : inTurn) {
            if (node.isAlive()) {
                NodeHttp.get(node.sync(), STATUS).map(Status::of).ifPresent(told::add);
            } else {
                ended.add(node.seed());
            }
        }
        return told.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Status.leastLive(told, ended));
    }

    /** Waits until a node says that it takes no writes, or says nothing, as one that leaves; false if time runs out. */
    boolean awaitFault(Victim node, Duration atMost) throws InterruptedException {
        long end = System.nanoTime() + atMost.toNanos();
        while (status(node).filter(status -> !status.hasFault()).isPresent()) {
            if (System.nanoTime() > end) {
                return false;
            }
            Thread.sleep(POLL_MS);
        }
        return true;
    }

    /** By how many per cent, begun ones too, the node furthest from the even share of replicas is off; empty if the first does not tell of all. */
    OptionalInt imbalancePercent() throws InterruptedException {
        Optional<Status> status = status(nodes.get(0));
        if (status.isEmpty()
                || status.get().members() != nodes.size()
                || status.get().leastLive() == 0) {
            return OptionalInt.empty();
        }
        double even = (double) Partitions.COUNT * Math.min(Status.REPLICAS, nodes.size()) / nodes.size();
        return OptionalInt.of((int) Math.ceil(100
                * Math.max(status.get().mostHeld() - even, even - status.get().leastHeld())
                / even));
    }

    /** The store of a node that runs. */
    long storeId(Victim node) throws InterruptedException {
        return status(node)
                .orElseThrow(() -> new IllegalStateException(node + " tells no status"))
                .storeId();
    }

    private static Optional<Status> status(Victim node) throws InterruptedException {
        return get(node, STATUS).map(Status::of);
    }

    private static Optional<String> get(Victim node, String path) throws InterruptedException {
        return node.isRunning() ? NodeHttp.get(node.sync(), path) : Optional.empty();
    }

    String output() {
        StringBuilder text = new StringBuilder();
        nodes.forEach(node -> text.append(node.output()).append('\n'));
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        for (Victim node : nodes) {
            node.close();
        }
    }
}

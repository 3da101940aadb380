package io.topgun.loadtests.faults;

import io.topgun.loadtests.Observation;
import io.topgun.loadtests.Status;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/** A grid with its clients from empty disks on, and what is found wrong with it after each fault. */
final class Trial implements AutoCloseable {
    private static final Duration HEALED_WITHIN = Duration.ofSeconds(10);
    /** Until then what a node lacks may be on its way. Not much longer: every 30 s a comparison makes up for what shipping loses. */
    private static final Duration HEALED_AT_LAST = Duration.ofSeconds(25);

    private static final Duration PERSISTED_WITHIN = Duration.ofSeconds(1);
    private static final Duration REPLICATED_WITHIN = Duration.ofSeconds(3);

    private static final int LOOK_EVERY_MS = 100;
    private static final int FIRST_SNAPSHOT_AFTER = 100;
    /** Replicas that a partition has live at any time while nodes come and go as they are asked to. */
    private static final int LIVE_MIN = 2;

    private final Grid grid;
    private final Clients clients;
    private final Making faults;
    private final Checker checker;
    private final Selectors selectors = new Selectors();
    private final boolean isForgetting;
    private Duration warmUp = Duration.ZERO;
    /** Cold nodes that share two processors keep clients waiting without any fault, and may even be given up. */
    private long warmAtNanos = System.nanoTime();

    private long healedNanos;
    /** Since then until all were seen to be equal; judging the history comes behind that, and takes longer as it grows. */
    private Duration equal = Duration.ZERO;

    /**
     * What became of a fault.
     *
     * @param faults what is wrong; nothing if all is well
     * @param silence longest time between two acknowledgements, the checks left out
     * @param persisted longest time that a client waited for that level
     * @param replicated longest time that a client waited for that level
     * @param equal from when the grid was whole again until every node and every client had the same
     * @param figures what else was measured
     */
    record Outcome(
            List<String> faults,
            Duration silence,
            Duration persisted,
            Duration replicated,
            Duration equal,
            List<String> figures) {}

    Trial(Path directory, int nodes, Load load, long seed) throws IOException, InterruptedException {
        isForgetting = load.retention().isPresent();
        checker = new Checker(isForgetting);
        grid = new Grid(directory, nodes, load);
        clients = new Clients(nodes, load, seed);
        faults = new Making(grid, clients);
    }

    History history() {
        return clients.history();
    }

    long reads() {
        return clients.watchers().stream().mapToLong(w -> w.holdings().reads()).sum();
    }

    long repairs() {
        return clients.watchers().stream()
                .mapToLong(w -> w.holdings().repairs())
                .sum();
    }

    int downings() {
        return grid.downings();
    }

    /** Starts the grid and lets the clients write for a while. */
    void start(Duration warmUp) throws IOException, InterruptedException {
        Network.useReno();
        for (Victim node : grid.nodes()) {
            node.start(node.data(), FIRST_SNAPSHOT_AFTER);
        }
        grid.awaitWhole();
        // A client of the trial before may have asked while the first node was alone, which is the only voter then.
        boolean isAskedForLocks = grid.haveVoters(1);
        clients.open(grid.addresses());
        if (!grid.isOne()) { // else each kill would have them wait for as long as they back off
            selectors.open(grid.addresses());
        }
        if (isAskedForLocks) {
            grid.awaitVoters();
        }
        Thread.sleep(warmUp.toMillis()); // a time to be compiled in, not a wait for anything
        this.warmUp = warmUp;
        if (clients.wantLocks() && warmUp.isPositive()) {
            clients.awaitLock(); // or the time that cold nodes take to found their group would be told as the fault's
        }
        history().forgetWaits();
    }

    /** Makes a fault under load, heals it, and checks; then the clients go on. */
    Outcome step(Schedule.Step step) throws IOException, InterruptedException {
        try {
            return make(step, fitClocks(step));
        } catch (IllegalStateException e) {
            throw new IllegalStateException(e.getMessage() + "\n" + grid.output(), e);
        }
    }

    /**
     * Starts the nodes again with faked clocks before one is to be set, all, so that it may be that of a leader; and without before they
     * are timed, as it makes them slow. Gives what was found behind that.
     */
    private List<String> fitClocks(Schedule.Step step) throws IOException, InterruptedException {
        boolean isFaked = grid.nodes().getFirst().clock().isUsed();
        if (isFaked ? !step.fault().isAboutMembers() : !step.fault().setsClock()) {
            return List.of();
        }
        grid.nodes().forEach(node -> node.clock().use(!isFaked));
        return make(step.as(grid.isOne() ? Fault.TERM : Fault.ROLLING), List.of()).faults().stream()
                .map(finding -> finding + ", behind the restart that came first")
                .toList();
    }

    private Outcome make(Schedule.Step step, List<String> foundBefore) throws IOException, InterruptedException {
        boolean isUndisturbed = isUndisturbed(step);
        history().listen();
        clients.holds().listen();
        clients.awaitAcknowledgements(step.acknowledgements());
        if (step.fault() != Fault.KILL || step.moment() == Schedule.Moment.WRITING) {
            Thread.sleep(step.delayMs()); // when the fault comes, not a wait for anything
        }
        Sampler sampler = new Sampler(grid, liveMin(step) > 0);
        Map<Victim, Integer> downings = new HashMap<>();
        grid.nodes().forEach(node -> downings.put(node, node.downings()));
        int nodesBefore = grid.nodes().size();
        int known = grid.ever().size();
        boolean areAllNew = faults.make(step);
        grid.ever().stream().skip(known).forEach(added -> downings.put(added, 0));
        OptionalInt leastLive = sampler.end();
        healedNanos = System.nanoTime();
        if (isForgetting) {
            clients.open(grid.addresses());
        }
        if (isForgetting || !areAllNew) {
            clients.settle();
        }
        history().hold();
        List<String> found = new ArrayList<>(foundBefore);
        if (sinceHealed().compareTo(HEALED_WITHIN) > 0) { // whoever waits for a sibling would hide that nodes differ
            found.add(FaultsRun.LATE + "writes came to an end after " + sinceHealed() + " only");
        }
        found.addAll(check(areAllNew ? Checker.Stores.RESTARTED : Checker.Stores.SAME));
        if (leastLive.orElse(0) < liveMin(step)) {
            found.add("placement: " + sampler.seen());
        }
        if (step.fault() != Fault.KILL_ALL) { // those who start at once may begin apart, and give way
            found.addAll(tooManyEnded(
                    step,
                    isUndisturbed,
                    downings,
                    Math.max(nodesBefore, grid.nodes().size())));
        }
        checkSelections(found);
        found.addAll(faults.takeFindings());
        history().goOn();
        clients.open(grid.addresses());
        clients.awaitAcknowledgements(1);
        if (clients.wantLocks()) {
            clients.awaitEachLock();
            grid.awaitVoters();
        }
        List<String> figures = new ArrayList<>(faults.takeFigures());
        List<URI> dropped = clients.watchers().stream()
                .flatMap(watcher -> watcher.goHome().stream())
                .toList();
        if (!grid.isOne()) {
            figures.add(sampler.seen());
        }
        if (clients.wantLocks()) {
            figures.add("locks: %,d given, none for %d ms"
                    .formatted(
                            clients.holds().given(),
                            clients.holds().longestSilence().toMillis()));
        }
        History.Waited persisted = history().longestWait(Level.PERSISTED);
        History.Waited replicated = history().longestWait(Level.REPLICATED);
        History.Waited longest = persisted.orLonger(replicated);
        figures.add("the longest wait was %s's, from %,d ms into this step"
                .formatted(longest.client(), longest.from().toMillis()));
        if (step.fault().isDeathOfOne() && isUndisturbed) {
            URI killed = grid.nodes().get(step.node()).sync();
            found.addAll(noticed(
                    persisted.time(),
                    replicated.time(),
                    dropped.stream().filter(node -> !node.equals(killed)).toList()));
        }
        if (areAllNew) {
            history().forgetWaits(); // they began with the fault, and the writers were held since
        }
        if (step.fault() == Fault.KILL_ALL || step.fault() == Fault.ROLLING) {
            warmAtNanos = System.nanoTime() + warmUp.toNanos();
        }
        return new Outcome(found, history().longestSilence(), persisted.time(), replicated.time(), equal, figures);
    }

    /** Whether nothing but the fault is in the way of three nodes. Of more, one reads some partitions from the node that goes. */
    private boolean isUndisturbed(Schedule.Step step) {
        boolean isWarm = warmUp.isPositive() && System.nanoTime() > warmAtNanos;
        return isWarm && step.churn() == Schedule.Churn.NONE && grid.nodes().size() == Status.REPLICAS;
    }

    /** What clients have noticed of a node's death, and must not; {@code gaps} are at the other nodes. */
    private static List<String> noticed(Duration persisted, Duration replicated, List<URI> gaps) {
        List<String> found = new ArrayList<>();
        if (persisted.compareTo(PERSISTED_WITHIN) > 0 || replicated.compareTo(REPLICATED_WITHIN) > 0) {
            found.add(FaultsRun.LATE + "clients waited " + persisted + " and " + replicated);
        }
        if (!gaps.isEmpty()) {
            found.add(FaultsRun.LATE + "subscribers lost their connection or live changes " + gaps.size()
                    + " times, at " + Set.copyOf(gaps));
        }
        return found;
    }

    /**
     * No fault takes more than half of the nodes, so no more may end for it; by how often each had ended before.
     */
    private List<String> tooManyEnded(
            Schedule.Step step, boolean isUndisturbed, Map<Victim, Integer> downings, int nodes) {
        List<Victim> ended = downings.keySet().stream()
                .filter(node -> node.downings() > downings.getOrDefault(node, 0))
                .toList();
        boolean mayNone = (step.fault().mayEndNone() && step.churn() == Schedule.Churn.NONE)
                || (step.fault().leavesOthersInTouch() && isUndisturbed);
        int endedMax = mayNone ? 0 : nodes / 2;
        return ended.size() > endedMax ? List.of("ended: " + ended + " of " + downings.size()) : List.of();
    }

    /** A node that joins or leaves takes one replica of a partition for a while, and one that fails another. */
    private int liveMin(Schedule.Step step) {
        return switch (step.fault()) {
            case SCALE, SCALE_AT_ONCE, SCALE_STAGGERED -> LIVE_MIN;
            case TERM, ROLLING, AWAY -> grid.nodes().size() > LIVE_MIN ? LIVE_MIN : 0; // it waits for what moves
            case KILL_ALL, KILL_TWO, DISK_STUCK, SYNC_ERROR_TERM, OVERSLEPT, HALVES, HALVES_9, ONE_WAY ->
                0; // more than one node may go
            case KILL_STAGGERED -> step.churn() == Schedule.Churn.NONE ? 1 : 0;
            default -> step.churn() == Schedule.Churn.NONE ? 0 : LIVE_MIN - 1;
        };
    }

    /** Lets every write come to its end, and checks. */
    List<String> finish() throws InterruptedException {
        clients.settle();
        healedNanos = System.nanoTime();
        List<String> found = check(Checker.Stores.SAME);
        checkSelections(found);
        return found;
    }

    /** Only if all else is sound: nodes that differ give nothing to compare with. */
    private void checkSelections(List<String> found) throws InterruptedException {
        if (found.stream().allMatch(finding -> finding.startsWith(FaultsRun.LATE))) {
            found.addAll(selectors.check(grid.nodes().getFirst(), HEALED_WITHIN));
        }
    }

    /** Looks at all nodes while nobody writes, as soon as they and all clients have the same. */
    private List<String> check(Checker.Stores stores) throws InterruptedException {
        List<String> before = awaitEqual();
        equal = sinceHealed();
        List<Observation> nodes = new ArrayList<>();
        List<String> unequal = observe(nodes);
        while (!unequal.isEmpty() && sinceHealed().compareTo(HEALED_AT_LAST) < 0) {
            before = unequal;
            Thread.sleep(LOOK_EVERY_MS);
            equal = sinceHealed();
            unequal = observe(nodes);
        }
        List<String> found = new ArrayList<>(unequal);
        if (unequal.isEmpty() && !before.isEmpty() && equal.compareTo(HEALED_WITHIN) > 0) {
            found.add(FaultsRun.LATE + "nodes and clients were equal after " + equal + " only, and before " + before);
        }
        if (nodes.size() == grid.nodes().size()) {
            found.addAll(checker.check(clients.history().copy(), nodes, grid.isOne() ? stores : Checker.Stores.ANY));
        }
        clients.watchers().forEach(watcher -> found.addAll(watcher.holdings().faults()));
        found.addAll(clients.holds().faults());
        return found;
    }

    /** By digests alone, as to read all cells takes seconds; gives what was unequal last, nothing if they were equal at once. */
    private List<String> awaitEqual() throws InterruptedException {
        List<String> last = List.of();
        for (List<String> now = compare(); !now.isEmpty(); now = compare()) {
            last = now;
            if (sinceHealed().compareTo(HEALED_AT_LAST) >= 0) {
                break;
            }
            Thread.sleep(LOOK_EVERY_MS);
        }
        return last;
    }

    private List<String> compare() throws InterruptedException {
        List<Map<Observation.Slice, Long>> digests = new ArrayList<>();
        for (Victim node : grid.nodes()) {
            try {
                digests.add(Observation.digests(node.sync(), Workload.MAPS));
            } catch (IOException e) {
                return List.of("stuck: " + node + " cannot be read: " + e);
            }
        }
        return unequal(digests);
    }

    private Duration sinceHealed() {
        return Duration.ofNanos(System.nanoTime() - healedNanos);
    }

    /** Fills a list with what every node tells; what is not equal. */
    private List<String> observe(List<Observation> nodes) throws InterruptedException {
        nodes.clear();
        for (Victim node : grid.nodes()) {
            try {
                nodes.add(Observation.of(node.sync(), Workload.MAPS));
            } catch (IOException e) {
                return List.of("stuck: " + node + " cannot be read: " + e);
            }
        }
        List<String> found = new ArrayList<>();
        // What still comes while a node is read is in the digests that it tells last, and not in the cells it told
        // first.
        boolean isMoving =
                nodes.stream().anyMatch(node -> !node.slicesThatDiffer().isEmpty());
        if (isMoving) {
            found.add("unequal: a node still changes");
        }
        found.addAll(unequal(nodes.stream().map(Observation::digests).toList()));
        return found;
    }

    private List<String> unequal(List<Map<Observation.Slice, Long>> digests) throws InterruptedException {
        List<String> found = new ArrayList<>(Checker.unequal(digests));
        found.addAll(faults.unequalInBulk());
        for (Watcher watcher : clients.watchers()) {
            List<Observation.Slice> differing = watcher.holdings().differing(digests.getFirst());
            if (!differing.isEmpty()) {
                found.add("unequal: a client differs from node 1 in " + differing);
            }
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        try (clients;
                selectors) {
            grid.close();
        }
    }
}

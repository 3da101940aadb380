package io.topgun.node.cluster;

import io.topgun.crdt.Partitions;
import io.topgun.node.settings.SettingsException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a node has come far enough to serve, and others far enough to do without it. */
public final class Readiness {
    /** For replicas beyond the second: longer than the usual grace and the placing behind it. */
    public static final long PATIENCE_MS = 60_000;

    /** Replicas that a partition should have elsewhere before one goes. */
    private static final int REMAINING = 2;

    /** A service manager kills a node that takes too long, and the others then take it for failed. */
    private static final int LEAVE_TIMEOUTS_MAX = 12;

    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
    /** Nodes that are stopped within this time stop together. */
    private static final long TOGETHER_MS = 1_000;

    private final Directory directory;
    private final int replicas;
    private final Supplier<Awaited> awaited;
    private final CompletableFuture<Void> whenSettled = new CompletableFuture<>();

    /** Whether this node leaves a cluster that goes on; one that is cut off sees none any more in the end. */
    private volatile boolean othersStay;

    /** The partitions for whose heirs it may wait: what is copied once one has had all its replicas is a move, and may be followed by more. */
    private final Set<Integer> lacking = ConcurrentHashMap.newKeySet();

    /**
     * The readiness of a node that starts.
     *
     * @param replicas of each partition, where there are as many nodes
     * @param awaited for whom partitions wait that are live nowhere
     */
    public Readiness(Directory directory, int replicas, Supplier<Awaited> awaited) {
        this.directory = directory;
        this.replicas = replicas;
        this.awaited = awaited;
        IntStream.range(0, Partitions.COUNT).forEach(lacking::add);
        directory.listen(this::noteReplicas);
        settle();
    }

    /** None is waited for once one was live nowhere, as behind a stop of all: there all might wait so, and nobody serve. */
    private void noteReplicas(ClusterView view) {
        if (!isSettledOnce() && view.isComplete()) {
            boolean isWhole = view.isWhole();
            lacking.removeIf(partition -> !isWhole || view.count(partition, Readiness::isLive) >= replicas);
        }
    }

    private void settle() {
        var unused = when(view -> isSettledOnce() || isSettled(view, replicas)).thenAccept(whenSettled::complete);
    }

    private CompletableFuture<Void> when(Predicate<ClusterView> what) {
        return first(what).thenAccept(view -> {});
    }

    private CompletableFuture<ClusterView> first(Predicate<ClusterView> such) {
        CompletableFuture<ClusterView> first = new CompletableFuture<>();
        directory.listen(view -> {
            if (!first.isDone() && such.test(view)) {
                first.complete(view);
            }
        });
        return first;
    }

    /**
     * Completes once this node is a member and no other one has its store. Where one had when it joined, that may be its own last run, which
     * falls silent and is given up. If it answers once this node is {@linkplain #whenSettled settled}, the stage fails with a
     * {@link SettingsException}.
     */
    public CompletionStage<Void> whenOnlyOfItsStore() {
        return first(ClusterView::isComplete)
                .thenCompose(joined -> joined.twins().isEmpty()
                        ? CompletableFuture.completedFuture(joined)
                        : whenSettled.thenCompose(settled -> first(Readiness::hasNoSilentTwin)))
                .thenAccept(Readiness::refuseTwin);
    }

    private static boolean hasNoSilentTwin(ClusterView view) {
        return view.isComplete() && view.twins().stream().allMatch(NodeInfo::isReachable);
    }

    /** Two nodes with one store would take each other's positions and votes for their own, and show clients a part of what there is. */
    private static void refuseTwin(ClusterView view) {
        if (!view.twins().isEmpty()) {
            throw new SettingsException(
                    "the store is a copy of that of "
                            + view.twins().getFirst().id().hostPort()
                            + ", which runs. Say so by cp -p DATA/store/synced DATA/store/restored, or start with an empty directory");
        }
    }

    /** Completes once this node is a member, every partition has its replicas, or {@linkplain #doWithFewerAfter two}, and those of this node are live. */
    public CompletionStage<Void> whenSettled() {
        return whenSettled;
    }

    /**
     * Has two replicas of each partition do once this node has been given no more for a time. The place of another one may be kept for a
     * node that is away, for a grace of hours, and who starts meanwhile cannot know of that.
     */
    public void doWithFewerAfter(long patienceMs) {
        var unused = when(this::isSettledWithFewer).thenRun(() -> {
            Replicas before = directory.view().own().replicas();
            CompletableFuture.delayedExecutor(patienceMs, TimeUnit.MILLISECONDS).execute(() -> {
                ClusterView now = directory.view();
                if (isSettledWithFewer(now) && now.own().replicas().equals(before)) {
                    whenSettled.complete(null);
                } else if (!isSettledOnce()) {
                    doWithFewerAfter(patienceMs);
                }
            });
        });
    }

    /** Ends the wait for the replicas that others make of what this node had: one of them may never get there. */
    public void doWithoutHeirsAfter(long patienceMs) {
        CompletableFuture.delayedExecutor(patienceMs, TimeUnit.MILLISECONDS).execute(() -> {
            lacking.clear();
            if (!isSettledOnce()) { // no other view may come
                settle();
                doWithFewerAfter(PATIENCE_MS);
            }
        });
    }

    private boolean isSettledWithFewer(ClusterView view) {
        return ClusterView.partitions(partition -> isToBeRead(view.own(), partition)) == 0
                && isSettled(view, Math.min(REMAINING, replicas));
    }

    /** What was handed over is told so until it has been read again. */
    private boolean isToBeRead(NodeInfo node, int partition) {
        ReplicaState state = node.replicas().of(partition);
        return state == ReplicaState.STORED || (!state.isRunning() && directory.slot(node, partition) >= 0);
    }

    /** Who joins hears of the others before it is a member, and of its own last run as if that still answered. */
    private boolean isSettled(ClusterView view, int wanted) {
        if (!view.isComplete()
                || whyNotServing(view).isPresent()
                || whyNotReplaced(view).isPresent()) {
            return false;
        }
        Room room = Room.of(view);
        return ClusterView.partitions(partition -> lacksReplica(view, room, partition, wanted)) == 0;
    }

    /**
     * One that is back behind its grace has no replica to wait for, but those made in its place: a rollout that goes by readiness would stop
     * the others that have them meanwhile.
     */
    private Optional<String> whyNotReplaced(ClusterView view) {
        int copied =
                ClusterView.partitions(partition -> lacking.contains(partition) && isBeingReplaced(partition, view));
        return copied == 0
                ? Optional.empty()
                : Optional.of(copied + " partitions that this node had are being copied to others");
    }

    private boolean isBeingReplaced(int partition, ClusterView view) {
        ReplicaState own = view.own().replicas().of(partition);
        return (own == ReplicaState.STORED || own == ReplicaState.HANDED_OVER)
                && directory.slot(view.own(), partition) < 0
                && staying(view).anyMatch(node -> !node.hangs() && isGetting(node, partition));
    }

    /** Whether a node copies a partition, or reads it from its disk. */
    private boolean isGetting(NodeInfo node, int partition) {
        ReplicaState state = node.replicas().of(partition);
        return state.isRunning() ? !isLive(state) : directory.slot(node, partition) >= 0 && !node.hangs();
    }

    /**
     * A node that leaves, and stays if its store has failed, runs what it has and is given nothing; so one without memory, and another one
     * whose disk hangs. What is not live on a failed store never will be. Others keep their slots though their replicas cannot start, and
     * none is placed instead: that is their trouble.
     */
    private boolean lacksReplica(ClusterView view, Room room, int partition, int wanted) {
        int running = 0;
        int hosts = 0;
        for (NodeInfo node : view.nodes()) {
            boolean isOther = !node.id().equals(view.self());
            boolean isStuck = isOther && node.hangs();
            ReplicaState state = node.replicas().of(partition);
            boolean isReplaced = isOther && node.hasFailed() && !isLive(state);
            boolean runs = !isReplaced && (state.isRunning() || (isOther && directory.slot(node, partition) >= 0));
            running += runs ? 1 : 0;
            hosts += runs || (!node.isLeaving() && !isStuck && room.isFor(node, partition)) ? 1 : 0;
        }
        return running < Math.min(wanted, hosts);
    }

    /**
     * Why the node is not ready, in words; empty if it is. Once it was, no replica that is made anew matters as long as others serve its
     * partition: those of a node that is lost are so on all others at once.
     */
    public Optional<String> whyNot() {
        ClusterView view = directory.view();
        if (view.own().isLeaving()) {
            return Optional.of("this node leaves");
        }
        return isSettledOnce()
                ? whyNotWhole(view)
                : whyNotServing(view).or(() -> whyNotReplaced(view)).or(() -> Optional.of("replicas are being placed"));
    }

    /** Whether {@link #whenSettled} is complete. */
    public boolean isSettledOnce() {
        return whenSettled.isDone();
    }

    private Optional<String> whyNotWhole(ClusterView view) {
        int served = ClusterView.partitions(partition -> view.count(partition, Readiness::isLive) > 0);
        if (served == Partitions.COUNT) {
            return Optional.empty();
        }
        Awaited others = awaited.get();
        return Optional.of(served + " of " + Partitions.COUNT + " partitions are live"
                + (others.nodes().isEmpty() ? "" : ", " + others.inNumbers()));
    }

    private Optional<String> whyNotServing(ClusterView view) {
        int running = view.own(ReplicaState::isRunning);
        int live = view.own(Readiness::isLive);
        return whyNotWhole(view)
                .or(() -> live < running
                        ? Optional.of(live + " of this node's " + running + " replicas are live")
                        : Optional.empty());
    }

    private static boolean isLive(ReplicaState state) {
        return state == ReplicaState.LIVE;
    }

    /**
     * Completes once the others can do without this node that has told to leave: they know that, and each partition is live on two that stay and
     * keep it, where there can be two. Or after a time in which they have not got on with that, or after {@value #LEAVE_TIMEOUTS_MAX} times as
     * long.
     */
    public CompletionStage<Void> whenDispensable(long timeoutMs) {
        if (directory.view().nodes().size() == 1) {
            return CompletableFuture.completedFuture(null);
        }
        ClusterView before = directory.view();
        Executor later = CompletableFuture.delayedExecutor(TOGETHER_MS, TimeUnit.MILLISECONDS);
        return CompletableFuture.runAsync(() -> othersStay = othersStay(before, directory.view()), later)
                .thenCompose(heard -> whileCopied(when(this::isDispensable), timeoutMs, LEAVE_TIMEOUTS_MAX))
                .thenAccept(this::warn);
    }

    boolean isDispensable(ClusterView view) {
        return view.isKnownToLeave() && neededFor(view).isEmpty();
    }

    /** Waits for a time, and again if the others get on; whether this node is dispensable then. */
    private CompletableFuture<Boolean> whileCopied(CompletableFuture<Void> dispensable, long timeoutMs, int timesMax) {
        ClusterView before = directory.view();
        return dispensable
                .thenApply(done -> true)
                .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
                .thenCompose(isDone -> {
                    ClusterView view = directory.view();
                    if (isDone || !isWorthStaying(before, view) || timesMax == 1) {
                        return CompletableFuture.completedFuture(isDone);
                    }
                    LOG.info(
                            "This node stays until others have {} more of its partitions",
                            neededFor(view).size());
                    return whileCopied(dispensable, timeoutMs, timesMax - 1);
                });
    }

    /**
     * Whether the others have got on, or have had no time to: one has just come, or gone silent, and nothing is placed until that is given up;
     * nor while the coordinators write down, one by one, the slots of another that has left.
     */
    boolean isWorthStaying(ClusterView before, ClusterView now) {
        List<Integer> needed = neededFor(now);
        return needed.size() < neededFor(before).size()
                || !staying(now)
                        .map(NodeInfo::id)
                        .toList()
                        .equals(staying(before).map(NodeInfo::id).toList())
                || !now.leavers().containsAll(before.leavers())
                || needed.stream()
                        .anyMatch(one -> isCopied(one, now) || now.moving().contains(one));
    }

    private boolean isCopied(int partition, ClusterView view) {
        boolean hasSource = isLive(view.own().replicas().of(partition))
                || !view.heirs(partition).isEmpty();
        return hasSource && staying(view).anyMatch(node -> isGetting(node, partition));
    }

    private static Stream<NodeInfo> staying(ClusterView view) {
        return notLeaving(view).filter(NodeInfo::isReachable);
    }

    private static Stream<NodeInfo> notLeaving(ClusterView view) {
        return view.nodes().stream().filter(node -> !node.id().equals(view.self()) && !node.isLeaving());
    }

    private static boolean othersStay(ClusterView before, ClusterView now) {
        return before.nodes().stream()
                .filter(node -> !node.id().equals(before.self()))
                .anyMatch(node -> !now.node(node.id()).orElse(node).stops());
    }

    /**
     * Of how many partitions a node that has left may have what those who stay have not, once its replicas have ended; empty if it knows
     * of nobody who stays.
     */
    public CompletionStage<OptionalInt> notHandedOver() {
        if (!othersStay) {
            return CompletableFuture.completedFuture(OptionalInt.empty());
        }
        return when(view -> view.own(ReplicaState::isRunning) == 0)
                .thenApply(ended -> true)
                .completeOnTimeout(false, 2, TimeUnit.SECONDS)
                .thenApply(ended -> directory.view().own(state -> state.isRunning() || state == ReplicaState.STORED))
                .thenApply(OptionalInt::of);
    }

    private void warn(boolean isDispensable) {
        if (isDispensable) {
            return;
        }
        List<Integer> needed = neededFor(directory.view());
        if (needed.isEmpty()) {
            LOG.warn("This node goes before all others have told that they know of it");
        } else {
            LOG.warn(
                    "This node goes before two others have all that it has: partitions {}",
                    ClusterStatus.ranges(needed));
        }
    }

    /** The partitions here that are live on too few of the nodes that stay. A silence may pass, and does not make fewer enough. */
    private List<Integer> neededFor(ClusterView view) {
        Room room = Room.of(view);
        Replicas own = view.own().replicas();
        return IntStream.range(0, Partitions.COUNT)
                .filter(partition -> own.of(partition).isRunning() && isNeeded(partition, view, room))
                .boxed()
                .toList();
    }

    /** An heir that lags counts only where there is neither a slot nor a node for one more that keeps up. */
    private boolean isNeeded(int partition, ClusterView view, Room room) {
        List<NodeInfo> heirs = view.heirs(partition);
        int lasting = Math.max(0, heirs.size() - (view.moving().contains(partition) ? 1 : 0));
        if (lasting < Math.min(Math.min(REMAINING, replicas), notLeaving(view).count())) {
            return true;
        }
        Predicate<NodeInfo> runs =
                node -> node.replicas().of(partition).isRunning() || directory.slot(node, partition) >= 0;
        long slots =
                replicas - notLeaving(view).filter(NodeInfo::lags).filter(runs).count();
        long nodes = notLeaving(view)
                .filter(node -> !node.lags() && (runs.test(node) || room.isFor(node, partition)))
                .count();
        long keepingUp =
                Math.max(0, lasting - heirs.stream().filter(NodeInfo::lags).count());
        return keepingUp < Math.min(REMAINING, Math.min(slots, nodes));
    }
}

package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterMessage;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Locks as any node of the cluster gives them: finds who decides, and asks again where it is not known what was decided. */
public final class Locks {
    private static final Logger LOG = LoggerFactory.getLogger(Locks.class);

    /** Who waits asks again so often: in time to keep its place, and soon enough when the node dies that it waits at. */
    private static final long SLICE_MS = 1_000;
    /** For so long somebody who decides is looked for: longer than it takes to elect one. */
    private static final long PATIENCE_MS = 8_000;

    private static final Executor SOON = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    private final Directory directory;
    private final LockPost post;
    private final Group group;
    private final AtomicBoolean isUndecided = new AtomicBoolean();
    private final LongAdder undecided = new LongAdder();
    private final Set<Question> open = ConcurrentHashMap.newKeySet();
    /** The store of the node that has decided last, or was said to; 0 if there is none. */
    private final AtomicLong leader = new AtomicLong();

    /** Whether it took part in its last run. */
    private final boolean hadPart;

    private volatile boolean isStarted;

    /** To the node of a store. */
    private record Question(long to, CompletableFuture<LockAnswer> answer) {}

    private Locks(Directory directory, LockPost post, Group group, boolean hadPart) {
        this.hadPart = hadPart;
        this.directory = directory;
        this.post = post;
        this.group = group;
    }

    /**
     * Those of a cluster, in which this node takes part once it has started.
     *
     * @param dir for what this node has to remember; of each store it remembers something else
     * @param isSettled whether this node's replicas have been settled once; it founds no group before
     */
    public static Locks of(
            ActorSystem<?> system, Directory directory, Path dir, long storeId, BooleanSupplier isSettled) {
        LockPost post = new LockPost(system, directory);
        Path own = dir.resolve(Long.toHexString(storeId));
        return new Locks(directory, post, new Group(own, storeId, directory, post, isSettled), Files.exists(own));
    }

    /** Takes part from now on. No other node may have a copy of its store. */
    public void start() {
        group.resume();
        post.open(this::receive);
        isStarted = true;
    }

    /** Takes what a node has sent. */
    void receive(ClusterMessage message) {
        if (message instanceof LockPost.Elected elected) {
            // Not to what is left of another group, which knows nothing of the locks that are held.
            if (group.raft().map(Raft::id).equals(Optional.of(elected.group()))) {
                turnTo(elected.leader());
            }
        } else {
            group.receive(message);
        }
    }

    /** Whoever else was asked may be the leader that was lost, whose silence takes seconds to tell. */
    private void turnTo(long elected) {
        leader.set(elected);
        for (Question question : open) {
            if (question.to() != elected) {
                question.answer().complete(new LockAnswer.Elsewhere(elected));
            }
        }
    }

    /**
     * Why the next node is not to be stopped yet, which would leave two without a vote; empty if it may. Also empty where its log cannot be
     * read, which is logged: that does not pass by waiting, and the node serves maps.
     */
    public Optional<String> whyNotReady() {
        return hadPart && !isStarted
                ? Optional.of("this node has not taken up its vote on locks yet")
                : Optional.empty();
    }

    /**
     * To be called about once a second.
     *
     * @param hasLogFailed told whether this node cannot read or write its log, which the others have to know
     */
    public void watch(Consumer<Boolean> hasLogFailed) {
        hasLogFailed.accept(group.hasLogFailed());
        group.watch();
    }

    /** How many of the nodes that decide are there, as far as this one knows; 0 if it has no part in that itself. */
    public int votersThere() {
        return group.votersThere();
    }

    /** Whether this node is alone and does not decide: who holds a lock has it from nodes that go on without this one. */
    public boolean isApart() {
        try {
            Optional<Raft> raft = group.raft();
            return directory.view().nodes().size() == 1
                    && (raft.isEmpty() || !raft.get().isLeader());
        } catch (IOException e) {
            return true; // it ends, or begins again
        }
    }

    /** How many requests to this node nobody has decided in time. */
    public long undecided() {
        return undecided.sum();
    }

    /** Has others decide, as this node cannot write. */
    public void stepDown() {
        group.stepDown();
    }

    /** Completes when the others can do without this node, which has told that it leaves, or after a time; with whether they can. */
    public CompletionStage<Boolean> retire() {
        return group.retire(PATIENCE_MS);
    }

    /** Answers a request; where another owner has the lock, after so long at the latest. */
    public CompletionStage<LockAnswer> ask(LockRequest request, long waitMs) {
        ClusterView view = directory.view();
        if (!isStarted && !view.isComplete() && view.nodes().size() == 1) { // another node would answer at once
            return CompletableFuture.completedFuture(new LockAnswer.Unknown("this node is in no cluster yet"));
        }
        long nowNanos = System.nanoTime();
        return ask(
                        request,
                        nowNanos + TimeUnit.MILLISECONDS.toNanos(waitMs),
                        nowNanos + TimeUnit.MILLISECONDS.toNanos(waitMs + PATIENCE_MS),
                        0)
                .thenApply(this::noted);
    }

    /** Who asks is told each time that nobody decides; an operator once. */
    private LockAnswer noted(LockAnswer answer) {
        if (answer instanceof LockAnswer.Undecided none) {
            undecided.increment();
            if (!isUndecided.getAndSet(true)) {
                LOG.warn("No lock is given: {}. See Locks in docs/operations.md", none.why());
            }
        } else if (isUndecided.getAndSet(false)) {
            LOG.info("Locks are given again");
        }
        return answer;
    }

    private CompletionStage<LockAnswer> ask(LockRequest request, long untilNanos, long lastNanos, int attempt) {
        long leftMs = Math.max(0, TimeUnit.NANOSECONDS.toMillis(untilNanos - System.nanoTime()));
        long known = leader.get();
        NodeInfo node = whom(known, attempt);
        return askOnce(node, request, Math.min(leftMs, SLICE_MS)).thenCompose(answer -> {
            if (!(answer instanceof LockAnswer.Undecided)) {
                leader.compareAndSet(known, node.storeId()); // those without a vote cannot name it
            }
            if (answer instanceof LockAnswer.Taken && System.nanoTime() < untilNanos) {
                return ask(request, untilNanos, lastNanos, attempt);
            }
            if (!(answer instanceof LockAnswer.Undecided) || System.nanoTime() >= lastNanos) {
                return CompletableFuture.completedFuture(answer);
            }
            long named = answer instanceof LockAnswer.Elsewhere elsewhere ? elsewhere.leader() : 0;
            // What was heard meanwhile is newer than this answer, or than its absence.
            long next = leader.updateAndGet(now -> now == known || now == 0 ? named : now);
            boolean isTold = next != known && next != 0;
            return CompletableFuture.runAsync(() -> {}, isTold ? Runnable::run : SOON)
                    .thenCompose(then -> ask(request, untilNanos, lastNanos, attempt + 1));
        });
    }

    private CompletionStage<LockAnswer> askOnce(NodeInfo node, LockRequest request, long waitMs) {
        CompletableFuture<LockAnswer> answer = post.ask(node, request, waitMs)
                .exceptionally(failure -> new LockAnswer.Unknown("no answer of who decides"))
                .toCompletableFuture();
        Question question = new Question(node.storeId(), answer);
        open.add(question);
        return answer.whenComplete((given, failure) -> open.remove(question));
    }

    /** Who decides, as far as that is known, else one after the other. */
    private NodeInfo whom(long known, int attempt) {
        ClusterView view = directory.view();
        return view.nodes().stream()
                .filter(node -> node.storeId() == known)
                .findFirst()
                .orElseGet(() -> answering(view, attempt));
    }

    private static NodeInfo answering(ClusterView view, int attempt) {
        List<NodeInfo> nodes = view.nodes().stream()
                .filter(node -> node.isReachable() || node.id().equals(view.self()))
                .toList();
        return nodes.get(attempt % nodes.size());
    }
}

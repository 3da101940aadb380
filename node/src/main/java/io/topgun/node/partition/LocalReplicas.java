package io.topgun.node.partition;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.protocol.ErrorCode;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;

/** The replicas that run in this process, by partition: the way to them without an envelope or a lookup. */
public final class LocalReplicas {
    private final AtomicReferenceArray<Live> byPartition = new AtomicReferenceArray<>(Partitions.COUNT);
    private final AtomicReferenceArray<Live> readable = new AtomicReferenceArray<>(Partitions.COUNT);
    private final AtomicInteger live = new AtomicInteger();
    private final CompletableFuture<Void> allLive = new CompletableFuture<>();
    private final AtomicReferenceArray<Told> told = new AtomicReferenceArray<>(Partitions.COUNT);
    private final AtomicReferenceArray<Set<NodeId>> soleHeirs = new AtomicReferenceArray<>(Partitions.COUNT);
    /** What the operations of other nodes take of the heap that are not answered. */
    private final AtomicLong submittedBytes = new AtomicLong();

    private final ReplicationMetrics metrics = new ReplicationMetrics();
    private final List<IntConsumer> listeners = new CopyOnWriteArrayList<>();

    /** A running replica: its inbox for operations, its address for questions, where its log ends, and what it has told of that. */
    public record Live(Inbox inbox, ActorRef<PartitionReplica.Command> ref, Head head, RecentAnswers recent) {
        /** What it would answer to who reads these maps from there, where that takes no question: they are absent, or their digests were just told. */
        public List<ReadReply> known(int partition, Set<String> maps, Cursor from) {
            List<ReadReply> ofAbsent = head.ofAbsent(partition, maps, from);
            return ofAbsent.isEmpty() && from.equals(Cursor.NOWHERE) ? recent.digests(maps) : ofAbsent;
        }
    }

    /** What a replica was told of its siblings. */
    private record Told(List<Sibling> siblings, boolean areAll) {}

    /** A replica takes operations from now on, until its inbox is closed. */
    void register(int partition, Live replica) {
        told.set(partition, null);
        byPartition.set(partition, replica);
    }

    /** A registered replica answers reads from now on. */
    void live(int partition, Live replica) {
        if (readable.getAndSet(partition, replica) == null && live.incrementAndGet() == Partitions.COUNT) {
            allLive.complete(null);
        }
        tell(partition);
    }

    /** A registered replica answers no reads, or no more: others have what it lacks. */
    void notLive(int partition, Live replica) {
        if (readable.compareAndSet(partition, replica, null)) {
            live.decrementAndGet();
            tell(partition);
        }
    }

    void unregister(int partition, Live replica) {
        byPartition.compareAndSet(partition, replica, null);
        notLive(partition, replica);
    }

    /** A replica ends as handed over, though of its live siblings only these have told that they have all. */
    void noteSoleHeirs(int partition, Set<NodeId> heirs) {
        soleHeirs.set(partition, heirs);
    }

    /** Those, once; none where all had told so. */
    public Set<NodeId> takeSoleHeirs(int partition) {
        return Objects.requireNonNullElse(soleHeirs.getAndSet(partition, null), Set.of());
    }

    private void tell(int partition) {
        listeners.forEach(listener -> listener.accept(partition));
    }

    /** Has a listener told the partitions of which {@link #readable} changes, on any thread; it must not block. */
    public void listen(IntConsumer listener) {
        listeners.add(listener);
    }

    /** The running replica of a partition, if it is here: it takes operations. */
    public Optional<Live> of(int partition) {
        return reachable(partition).filter(replica -> !replica.inbox().isClosed());
    }

    /** The same if it can judge these operations: what is allowed only for some entries takes one that has them all. */
    public Optional<Live> taking(int partition, Apply apply) {
        return of(partition)
                .filter(replica ->
                        apply.allowed().rows().isEmpty() || readable(partition).isPresent());
    }

    /** Whether a live sibling should have these operations rather than the replica here. */
    public boolean isBetterElsewhere(int partition, Apply apply) {
        return readable.get(partition) == null && apply.isForLiveReplica();
    }

    /** Tells the replicas here that have other siblings in this view than in the one before; called by one at a time. */
    public void siblingsChanged(ClusterView view) {
        Replication.SiblingsChanged changed = new Replication.SiblingsChanged(view);
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            Optional<Live> replica = reachable(partition);
            Told now = new Told(Sibling.of(view, partition), view.isComplete());
            if (replica.isPresent() && !now.equals(told.getAndSet(partition, now))) {
                replica.get().ref().tell(changed);
            }
        }
    }

    /** The replica of a partition that its siblings reach here, if there is one, though it may hand over. */
    Optional<Live> reachable(int partition) {
        return Optional.ofNullable(byPartition.get(partition));
    }

    /**
     * Hands on what another node has for a replica. What is sent most is left in the inbox: while the replica waits for its journal, only
     * that has a bound.
     *
     * @param peers the way back
     */
    void deliver(int partition, PartitionReplica.Command command, Peers peers) {
        Live replica = byPartition.get(partition);
        if (command instanceof Submit submit) {
            submit(partition, submit, peers);
        } else if (replica != null && command instanceof Replication.Exchange exchange) {
            replica.inbox().exchange(exchange);
        } else if (replica != null) {
            replica.ref().tell(command);
        }
    }

    /** What is refused goes to a sibling at once. Those who get no answer send again every second, as to a node whose disk hangs. */
    private void submit(int partition, Submit submit, Peers peers) {
        Live replica = byPartition.get(partition);
        boolean isFull = submittedBytes.get() >= Apply.HEAP_BYTES_MAX;
        Apply apply = submit.toApply(peers, submittedBytes);
        if (replica == null) {
            apply.refuse(ErrorCode.NOT_PERSISTED, "the replica has stopped");
        } else if (isFull) {
            apply.refuse(ErrorCode.OVERLOADED, "too many operations of other nodes wait");
        } else {
            replica.inbox().submit(apply);
        }
    }

    /** What the replicas here tell and are told by others. */
    public ReplicationMetrics metrics() {
        return metrics;
    }

    /** The live replica of a partition, if it is here: it answers reads too. */
    public Optional<Live> readable(int partition) {
        return Optional.ofNullable(readable.get(partition));
    }

    /** How many partitions have a live replica here. */
    public int liveCount() {
        return live.get();
    }

    /** What the entries of the live replicas here take of the heap, as reckoned: how many bytes together, and in the mean. */
    public LongSummaryStatistics heapBytes() {
        return IntStream.range(0, Partitions.COUNT)
                .mapToObj(this::readable)
                .flatMap(Optional::stream)
                .mapToLong(replica -> replica.head().heapBytes())
                .summaryStatistics();
    }

    /** Completes when every partition has had its first. */
    public CompletionStage<Void> whenAllLive() {
        return allLive.minimalCompletionStage();
    }
}

package io.topgun.node.gateway;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Murmur3;
import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.partition.Clash;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.Staleness;
import io.topgun.protocol.Entry;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.Done;

/**
 * Reads of single entries that miss nothing which was acknowledged as {@code REPLICATED} before, as who holds a lock needs them.
 *
 * <p>Such a write is in the journals of two replicas, one of which may be gone since. So all that may have it have to answer, and a node that
 * has not heard of all others yet, or knows of a disk whose replica does not run yet, or of no live one, cannot tell. A node whose disk
 * hangs, or has failed and cannot be read, is the one that is gone, unless another store has gone since.
 */
public final class EntryReads {
    private static final int DEPTH = 3;
    /** Of one bucket all is sent, however large. */
    private static final int BYTES_MAX = 1;

    private final Directory directory;
    private final Peers peers;
    private final Answers answers;
    private final Duration patience;
    private final LongSupplier frontierMs;
    /** The ids of all that there have been since all disks were sound; none before that was seen. */
    private volatile Set<Long> stores = Set.of();

    /**
     * Reads.
     *
     * @param patience how long a replica may take to answer
     * @param frontierMs up to which a replica may have forgotten what was removed
     */
    public EntryReads(Directory directory, Peers peers, Answers answers, Duration patience, LongSupplier frontierMs) {
        this.directory = directory;
        this.peers = peers;
        this.answers = answers;
        this.patience = patience;
        this.frontierMs = frontierMs;
        directory.listen(this::seen);
    }

    private void seen(ClusterView view) {
        if (view.isComplete() && view.nodes().stream().noneMatch(node -> node.hangs() || node.hasFailed())) {
            stores = stores(view);
        } else if (!stores.isEmpty()) {
            Set<Long> all = new HashSet<>(stores);
            all.addAll(stores(view));
            stores = all;
        }
    }

    private static Set<Long> stores(ClusterView view) {
        return view.nodes().stream().map(NodeInfo::storeId).collect(Collectors.toSet());
    }

    /** The entry as its replicas have it together, which is none or one; empty if that cannot be told now. */
    CompletionStage<Optional<List<Entry>>> read(String map, String key) {
        int partition = Partitions.of(key);
        ClusterView view = directory.view();
        List<NodeInfo> having = view.nodes().stream()
                .filter(node -> node.replicas().of(partition).isRunning()
                        || node.replicas().of(partition) == ReplicaState.STORED)
                .toList();
        List<NodeInfo> asked = withoutOneBadDisk(having, partition, view);
        boolean canAnswer = asked.stream()
                .allMatch(node ->
                        node.isReachable() && node.replicas().of(partition).isRunning());
        boolean isLive = view.count(partition, ReplicaState.LIVE::equals) > 0;
        if (!view.isComplete() || !isLive || !canAnswer) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        int bucket = Partitions.bucket(Partitions.bucketBits(Murmur3.hash(key)), DEPTH);
        Heard heard = new Heard(asked.size());
        Answers.Address address = answers.open(heard::on);
        long tag = address.firstTag();
        Set<Long> ofLive = new HashSet<>();
        for (NodeInfo node : asked) {
            if (node.replicas().of(partition) == ReplicaState.LIVE) {
                ofLive.add(tag);
            }
            var question =
                    new PartitionReplica.ReadBuckets(tag++, map, DEPTH, List.of(bucket), BYTES_MAX, address.ref());
            peers.tell(node.id(), partition, question);
        }
        return heard.all
                .completeOnTimeout(Done.getInstance(), patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(done -> {
                    answers.close(address);
                    return heard.entry(key, ofLive, new Staleness(frontierMs.getAsLong()));
                });
    }

    /** On one that hangs a replica may run, or have failed as the journal did not answer in time. */
    private List<NodeInfo> withoutOneBadDisk(List<NodeInfo> having, int partition, ClusterView view) {
        List<NodeInfo> sound = having.stream()
                .filter(node -> !node.hangs())
                .filter(node ->
                        !node.hasFailed() || node.replicas().of(partition).isRunning())
                .toList();
        long live = sound.stream()
                .filter(node -> node.replicas().of(partition) == ReplicaState.LIVE)
                .count();
        boolean areEnough = sound.size() == having.size() - 1
                && live >= 2
                && !stores.isEmpty()
                && stores(view).containsAll(stores);
        return areEnough ? sound : having;
    }

    /** What replicas have answered. */
    private static final class Heard {
        private final CompletableFuture<Done> all = new CompletableFuture<>();
        private final int asked;
        private final Map<Long, List<Entry>> byTag = new HashMap<>();

        Heard(int asked) {
            this.asked = asked;
        }

        synchronized void on(ReadReply reply) {
            if (reply instanceof ReadReply.Buckets buckets) {
                byTag.put(reply.tag(), buckets.entries());
            }
            if (byTag.size() == asked) {
                all.complete(Done.getInstance());
            }
        }

        /** What is old and only a replica has that is not live may have been removed, and forgotten by the others: that shows once it has caught up. */
        synchronized Optional<List<Entry>> entry(String key, Set<Long> ofLive, Staleness staleness) {
            Optional<Entry> all = merged(key, tag -> true);
            Cell live = merged(key, ofLive::contains).map(Entry::cell).orElse(null);
            boolean isInDoubt = all.filter(it -> !it.cell().equals(live) && staleness.isInDoubt(it.cell(), live))
                    .isPresent();
            return byTag.size() < asked || isInDoubt
                    ? Optional.empty()
                    : Optional.of(all.stream().toList());
        }

        private Optional<Entry> merged(String key, Predicate<Long> tags) {
            return byTag.entrySet().stream()
                    .filter(answer -> tags.test(answer.getKey()))
                    .flatMap(answer -> answer.getValue().stream())
                    .filter(entry -> entry.key().equals(key))
                    .sorted(Comparator.comparingLong(entry -> foldedMs(entry.cell())))
                    .reduce((a, b) -> new Entry(a.map(), key, together(a.cell(), b.cell())));
        }

        /** Shares have to meet each other before they are folded. */
        private static long foldedMs(Cell cell) {
            return cell instanceof CounterCell counter
                    ? counter.folded().map(CounterCell.Folded::ms).orElse(-1L)
                    : -1;
        }

        /** What two replicas will both have once each has heard of the other. */
        private static Cell together(Cell a, Cell b) {
            return Kinds.merge(
                    Clash.settled(Kinds.withOwnShares(a, b), b), Clash.settled(Kinds.withOwnShares(b, a), a));
        }
    }
}

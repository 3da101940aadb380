package io.topgun.node.placement;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * What a disk has of partitions that have moved to other nodes. It stays for a while, as they may come back, and then goes, or nodes that
 * are added would leave the disks of the others as full as they were.
 *
 * <p>Only what a replica has left since this node started: of what was there before nobody knows whether those who took it over then are
 * those who have it now, or others that began empty.
 *
 * <p>Safe for use by many threads: a replica that begins on its own thread must find either all of a copy or nothing.
 */
final class Leftovers {
    private static final long NEVER = Long.MAX_VALUE;

    private final int replicationFactor;
    private final long keepMs;
    private final IntFunction<Set<NodeId>> soleHeirs;
    /** Since when others have had a partition that a replica here has left. */
    private final Map<Integer, Long> sinceMs = new HashMap<>();
    /** Of such a partition those who had it then, or have been live beside them since; none once that chain is broken. */
    private final Map<Integer, Set<NodeId>> heirs = new HashMap<>();
    /** Those that a live sibling may not have had all of: who becomes live may have copied that one, and is no heir. */
    private final Set<Integer> lacked = new HashSet<>();
    /** How many replicas of a partition run here, or are about to. */
    private final int[] running = new int[Partitions.COUNT];

    /** @param soleHeirs those who have all of a replica that has just ended; none if that is every live sibling */
    Leftovers(int replicationFactor, Duration keep, IntFunction<Set<NodeId>> soleHeirs) {
        this.soleHeirs = soleHeirs;
        this.replicationFactor = replicationFactor;
        this.keepMs = keep.toMillis();
    }

    /** A replica is about to read what there is. */
    synchronized void begins(int partition) {
        running[partition]++;
        forget(partition);
    }

    private void forget(int partition) {
        sinceMs.remove(partition);
        heirs.remove(partition);
        lacked.remove(partition);
    }

    /** A replica has ended. */
    synchronized void ended(int partition, ClusterView view) {
        Set<NodeId> sole = soleHeirs.apply(partition);
        if (--running[partition] > 0) {
            return;
        }
        sinceMs.put(partition, NEVER);
        if (sole.isEmpty()) {
            heirs.put(
                    partition, view.heirs(partition).stream().map(NodeInfo::id).collect(Collectors.toSet()));
        } else {
            heirs.put(partition, sole);
            lacked.add(partition);
        }
    }

    /** Clears what has been of no use here for long enough. */
    synchronized void tidy(ClusterView view, long nowMs, IntConsumer clear) {
        sinceMs.replaceAll((partition, since) -> isElsewhere(partition, view) ? Math.min(since, nowMs) : NEVER);
        List<Integer> due = sinceMs.keySet().stream()
                .filter(partition -> sinceMs.getOrDefault(partition, NEVER) <= nowMs - keepMs)
                .toList();
        due.forEach(partition -> {
            forget(partition);
            clear.accept(partition);
        });
    }

    /**
     * Tells what is to be read again, as all who had it at the last look are gone: who goes on in their place may have an older copy, or a
     * part.
     */
    synchronized void recall(ClusterView view, IntConsumer recall) {
        if (!view.isComplete() || view.own().isLeaving()) {
            return;
        }
        heirs.replaceAll((partition, before) -> heirs(partition, view, before));
        heirs.forEach((partition, some) -> {
            if (some.isEmpty() && isHandedOver(partition, view)) {
                recall.accept(partition);
            }
        });
    }

    /** One that is silent stays an heir, as that may pass; but who is live beside it need not have read from it. */
    private Set<NodeId> heirs(int partition, ClusterView view, Set<NodeId> before) {
        List<NodeInfo> live = view.nodes().stream()
                .filter(node -> node.replicas().of(partition) == ReplicaState.LIVE)
                .toList();
        boolean isPassedOn = !lacked.contains(partition)
                && live.stream().anyMatch(node -> node.isReachable() && before.contains(node.id()));
        return live.stream()
                .map(NodeInfo::id)
                .filter(id -> isPassedOn || before.contains(id))
                .collect(Collectors.toSet());
    }

    private static boolean isHandedOver(int partition, ClusterView view) {
        return view.own().replicas().of(partition) == ReplicaState.HANDED_OVER;
    }

    /** Whether others had all that clients wrote here when it was left, and have it as often as they shall on nodes that stay. */
    private boolean isElsewhere(int partition, ClusterView view) {
        return view.isComplete()
                && isHandedOver(partition, view)
                && view.heirs(partition).size() >= replicationFactor;
    }
}

package io.topgun.node.placement;

import io.topgun.crdt.Partitions;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.Awaited;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Room;
import io.topgun.node.cluster.Roster;
import io.topgun.node.settings.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The slots that should run and do not. A node that is away, or about to be, keeps its replicas' places for a while: it may be about
 * to come back with all it had, and copying all that elsewhere would be for nothing. But never for so long that a partition has one
 * replica only. None is started for which there is no {@link Room}, unless it is the only one or has a disk to read.
 */
public final class Vacancies implements Demand {
    /** Replicas of a partition below which nobody waits for one that is away. */
    private static final int URGENT = 2;

    private final int replicationFactor;
    private final int initialSize;
    private final Duration grace;
    private final Duration leaving;
    private final Duration recovery;
    private final Holders holders;
    /** Nodes that are away or leaving, by address. */
    private final Map<String, Away> away = new HashMap<>();
    /** Those that were, within their grace: a node is a member some time before it takes slots. */
    private final Map<String, Away> back = new HashMap<>();

    /** Which slots each partition had when it had enough, as bits. */
    private final long[] numbers = new long[Partitions.COUNT];

    /** Partitions that lacked a slot at the last look; never changed once it is here. */
    private volatile BitSet lacking = new BitSet();

    /** Those of them that had no source then: nobody is waited for, and they begin with what there is. */
    private volatile BitSet beginning = new BitSet();

    private volatile Awaited awaited = Awaited.NOBODY;

    /** How many nodes must still come before a cluster begins of which nobody remembers anything. */
    private volatile int expected;

    private List<NodeInfo> seen = List.of();
    /** Whether its view has ever been complete. Before, it may take itself for alone, and the numbers of others' slots for free. */
    private boolean hasHeardOfAll;
    /** Whether some partition is live nowhere, and since when. */
    private boolean isBroken = true;

    private long brokenMs;
    /** When each partition was lost with those who had it, which may be long behind another one. */
    private final long[] lostMs = new long[Partitions.COUNT];

    private long nowMs;

    /**
     * What a node had when it was last seen with all of it; when it told that it leaves, or was missed, and when the grace began.
     *
     * @param storeId by which it is known if it comes back at another address; empty if it went before this node started
     */
    private record Away(OptionalLong storeId, Replicas had, long toldMs, long sinceMs) {
        Away(NodeInfo node, long nowMs) {
            this(OptionalLong.of(node.storeId()), node.replicas(), nowMs, nowMs);
        }
    }

    /**
     * Those that a node sees which starts.
     *
     * @param roster the latest of any member; none while that is still to be told
     */
    public static Vacancies of(ClusterSettings settings, Supplier<Optional<Roster>> roster) {
        return new Vacancies(settings, new Holders(roster), NodeClock.awakeMs());
    }

    Vacancies(ClusterSettings settings, Holders holders, long nowMs) {
        this.replicationFactor = settings.replicas();
        this.initialSize = settings.initialSize();
        this.grace = settings.grace();
        this.leaving = settings.leaveTimeout().plus(grace);
        this.recovery = settings.recoveryTimeout();
        this.holders = holders;
        begin(nowMs);
    }

    /** Has the time for which others are waited for begin now, as this node was kept from joining so far. Before anybody observes. */
    public void begin(long nowMs) {
        brokenMs = nowMs;
        Arrays.fill(lostMs, nowMs);
        // Who was there before this node started may be about to come back too.
        holders.last().forEach((address, had) -> away.put(address, new Away(OptionalLong.empty(), had, nowMs, nowMs)));
    }

    /** Takes note of who is there. */
    void observe(ClusterView view, long atMs) {
        nowMs = atMs;
        Map<String, NodeInfo> now = new HashMap<>();
        view.nodes().forEach(node -> now.put(node.id().address(), node));
        for (NodeInfo node : seen) {
            NodeInfo still = now.get(node.id().address());
            if (still == null || (still.isLeaving() && !node.isLeaving())) {
                away.putIfAbsent(node.id().address(), new Away(node, nowMs));
            }
        }
        for (NodeInfo node : view.nodes()) {
            String address = node.id().address();
            if (node.isLeaving()) {
                Away told = away.getOrDefault(address, new Away(node, nowMs));
                // The grace begins when it is gone; or before, as one whose store takes no writes leaves and stays.
                // So one that stays long for others to copy from has less of it.
                long sinceMs = Math.min(nowMs, told.toldMs() + leaving.toMillis());
                away.put(address, new Away(told.storeId(), told.had(), told.toldMs(), sinceMs));
            } else {
                Optional.ofNullable(away.remove(address)).ifPresent(one -> back.put(address, one));
                away.values().removeIf(one -> one.storeId().equals(OptionalLong.of(node.storeId())));
            }
        }
        away.entrySet().removeIf(one -> !isKept(one.getValue()) && !now.containsKey(one.getKey()));
        back.values().removeIf(one -> !isKept(one));
        holders.observe(view);
        isBroken = !view.isWhole();
        expected = holders.last().isEmpty() && isBroken ? initialSize - now.size() : 0;
        hasHeardOfAll |= view.isComplete();
        brokenMs = isBroken && expected <= 0 && hasHeardOfAll ? brokenMs : nowMs;
        for (int partition = 0; isBroken && partition < Partitions.COUNT; partition++) {
            if (holders.haveLive(partition, seen) && view.count(partition, ReplicaState.LIVE::equals) == 0) {
                lostMs[partition] = nowMs;
            }
        }
        seen = view.nodes();
        // Who is not a member yet sees nobody.
        awaited = isBroken && view.isComplete()
                ? holders.awaited(view, waiting -> leftMs(view, waiting))
                : Awaited.NOBODY;
    }

    /** Until the next of these partitions is given up. */
    private OptionalLong leftMs(ClusterView view, BitSet waiting) {
        return SlotKeeper.acting(view)
                        .filter(node -> node.id().equals(view.self()))
                        .isPresent()
                ? OptionalLong.of(waiting.stream()
                        .mapToLong(partition -> recovery.toMillis() - waitedMs(partition))
                        .filter(ms -> ms > 0)
                        .min()
                        .orElse(0))
                : OptionalLong.empty();
    }

    /** For whom partitions wait that are live nowhere, as of the last look. Safe to be asked from any thread. */
    public Awaited awaited() {
        return awaited;
    }

    /** Why a new cluster does not begin, in words, as of the last look; empty if it does. Safe to be asked from any thread. */
    public Optional<String> whyNotBegun() {
        int present = initialSize - expected;
        return present < initialSize
                ? Optional.of("the cluster has " + present + " of the " + initialSize
                        + " nodes of topgun.cluster.initial-size")
                : Optional.empty();
    }

    private boolean isKept(Away node) {
        return nowMs - node.sinceMs() < grace.toMillis();
    }

    private boolean keeps(@Nullable Away node, int partition) {
        return node != null && isKept(node) && node.had().of(partition).isRunning();
    }

    /** Which slot of a partition a node runs. */
    @FunctionalInterface
    interface Slots {
        /** Its number; -1 if there is none. */
        int of(NodeInfo node, int partition);
    }

    /**
     * The slots to start, each of which has a possible home: one that has none would hold up the others of its stripe.
     *
     * @param openTo the nodes that take slots of a partition
     */
    List<Slot> missing(ClusterView view, IntFunction<Predicate<NodeInfo>> openTo, Slots slots) {
        if (!hasHeardOfAll || expected > 0 || (isBroken && holders.isBehind())) {
            return List.of();
        }
        List<NodeInfo> staying =
                view.nodes().stream().filter(node -> !node.isLeaving()).toList();
        List<Slot> missing = new ArrayList<>();
        Room room = room(view, staying, slots);
        BitSet lacked = BitSet.valueOf(lacking.toLongArray()); // clone() writes to what others read
        BitSet begun = BitSet.valueOf(beginning.toLongArray());
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            Predicate<NodeInfo> isOpen = openTo.apply(partition);
            int hosts = (int) staying.stream().filter(isOpen).count();
            if (hosts == 0 && !staying.isEmpty()) {
                continue; // as when its coordinator has not answered in time: that does not mean that none is wanted
            }
            int count = room.isAmple()
                    ? missing(partition, hosts, staying, isOpen, slots)
                    : fitting(partition, room, staying, isOpen, slots);
            long taken = taken(partition, view, slots);
            if (count <= 0) {
                numbers[partition] = taken;
            }
            lacked.set(partition, count > 0);
            begun.set(partition, count > 0 && !hasSource(partition, view));
            for (; count > 0; count--) {
                // One that is on its way from node to node has no place, and would come back beside another number.
                long known = numbers[partition] & ~taken;
                int replica = Long.numberOfTrailingZeros(known == 0 ? ~taken : known);
                missing.add(new Slot(partition, replica));
                taken |= 1L << replica;
            }
        }
        lacking = lacked;
        beginning = begun;
        // Sharding places few slots at a time, in an order of its own, and a node that leaves does not wait for long.
        List<Slot> first = missing.stream()
                .filter(slot -> isAboutToGo(slot.partition(), view, slots))
                .toList();
        return first.isEmpty() ? missing : first;
    }

    /** Whether a partition is live on nodes that leave, and has no slot on any other. */
    private static boolean isAboutToGo(int partition, ClusterView view, Slots slots) {
        return view.count(partition, ReplicaState.LIVE::equals) > 0
                && view.nodes().stream().allMatch(node -> node.isLeaving() || !runs(node, partition, slots));
    }

    /** The disk of a node that was replaced comes behind that of a holder: whichever is read first is live with what it has. */
    @Override
    public Map<String, ReplicaState> copies(int partition, ClusterView now) {
        Map<String, ReplicaState> copies = new HashMap<>(Demand.super.copies(partition, now));
        if (!copies.containsValue(ReplicaState.LIVE)) {
            holders.superseded(partition, now)
                    .forEach(node -> copies.put(node.id().address(), ReplicaState.HANDED_OVER));
        }
        return copies;
    }

    /** By the last look. */
    @Override
    public boolean isWanted(int partition, ClusterView now, boolean isAsked) {
        return hasSource(partition, now) ? isAsked || lacking.get(partition) : beginning.get(partition);
    }

    private boolean hasSource(int partition, ClusterView view) {
        return view.nodes().stream().anyMatch(node -> switch (node.replicas().of(partition)) {
            case LIVE -> true;
            case RETURNING -> !node.isLeaving();
            case STORED -> !node.isLeaving() && !holders.isOutdated(node, partition);
            case ABSENT, HANDED_OVER, NEW -> false;
        });
    }

    /** The numbers of a partition's slots, as bits. */
    private static long taken(int partition, ClusterView view, Slots slots) {
        long taken = 0;
        for (NodeInfo node : view.nodes()) {
            int replica = slots.of(node, partition);
            taken |= replica < 0 ? 0 : 1L << replica;
        }
        return taken;
    }

    /** How many slots a partition is to get as far as there is room, in which they are counted. */
    private int fitting(int partition, Room room, List<NodeInfo> staying, Predicate<NodeInfo> isOpen, Slots slots) {
        List<NodeInfo> hosts = staying.stream()
                .filter(node -> isOpen.test(node) && room.isFor(node, partition))
                .toList();
        int forced = staying.isEmpty() || room.canWait(partition) ? 0 : 1;
        int count = missing(partition, Math.max(hosts.size(), forced), staying, isOpen, slots);
        room.take(
                partition,
                count,
                hosts.stream().filter(node -> !runs(node, partition, slots)).toList());
        return count;
    }

    /**
     * What memory there is goes to second replicas first: without one no write is replicated. Then to those that were asked for, and may be
     * placed any moment.
     */
    private Room room(ClusterView view, List<NodeInfo> staying, Slots slots) {
        Room room = new Room(
                view, (node, partition) -> slots.of(node, partition) >= 0 || isLastResort(node, partition, view));
        if (room.isAmple()) {
            return room;
        }
        List<List<NodeInfo>> free = IntStream.range(0, Partitions.COUNT)
                .mapToObj(partition -> staying.stream()
                        .filter(node -> !runs(node, partition, slots))
                        .toList())
                .toList();
        IntUnaryOperator running =
                partition -> staying.size() - free.get(partition).size();
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            int count = Math.min(URGENT, replicationFactor) - running.applyAsInt(partition);
            room.takeUrgently(partition, count, free.get(partition));
        }
        lacking.stream()
                .forEach(partition ->
                        room.take(partition, replicationFactor - running.applyAsInt(partition), free.get(partition)));
        return room;
    }

    /** Where all are gone who had a partition last, any older copy may be the best: each is read, whatever it takes. */
    private boolean isLastResort(NodeInfo node, int partition, ClusterView view) {
        return node.replicas().of(partition) == ReplicaState.HANDED_OVER
                && view.nodes().stream()
                        .noneMatch(other -> switch (other.replicas().of(partition)) {
                            case LIVE -> true;
                            case RETURNING, STORED, HANDED_OVER -> holders.had(other, partition);
                            case ABSENT, NEW -> false;
                        });
    }

    /** Before a replica is told to run it is told to have its slot. */
    private static boolean runs(NodeInfo node, int partition, Slots slots) {
        return slots.of(node, partition) >= 0 || node.replicas().of(partition).isRunning();
    }

    private int missing(int partition, int hosts, List<NodeInfo> staying, Predicate<NodeInfo> isOpen, Slots slots) {
        Tally has = new Tally(partition, holders);
        int kept = 0;
        // One that takes no slots, as it is too busy to say which it has, runs its replicas all the same.
        for (NodeInfo node : staying) {
            boolean isRunning = runs(node, partition, slots);
            boolean isFree = !isRunning && isOpen.test(node);
            has.add(node, isRunning, isFree);
            kept += !isRunning && !isFree && keeps(back.get(node.id().address()), partition) ? 1 : 0;
        }
        boolean isToBeLive = has.isAboutToBe && !has.isLive;
        boolean isHeirNext = isToBeLive && has.willBeRead;
        // Those who parted were stopped behind this node: an heir of theirs goes first.
        int returned = has.returned - ((has.isEmpty() && has.heirs == 0) || isHeirNext ? has.parted : 0);
        int wanted = Math.min(replicationFactor, hosts);
        boolean areSomeToCome = has.here < holders.count(partition)
                && isWaiting(partition, has.isEmpty() && returned == 0 ? recovery : grace);
        // Any other copy that is read sooner would be live with less.
        boolean isHolderFirst = isToBeLive
                && (has.running < wanted || (has.willBeRead && returned == 0))
                && isWaiting(partition, recovery);
        if (areSomeToCome || isHolderFirst) { // where new replicas have all slots, the holder needs one more
            return Math.min(Math.max(wanted - has.running, has.isEmpty() ? 1 : 0), returned);
        }
        for (Away node : away.values()) {
            kept += keeps(node, partition) ? 1 : 0;
        }
        // Never more than wanted: of too many a live one would be taken away again.
        int urgent = Math.min(URGENT + (has.isLive ? has.stuck : 0) + (has.better > 0 ? has.behind : 0), wanted);
        int missing = Math.max(wanted - kept, urgent) - has.running;
        // One more than wanted, for as long as it takes: what is acknowledged may be on that disk only.
        // New ones wait for every disk, so more while there are no others, and none is live on a node that leaves.
        boolean areWaiting =
                has.isEmpty() && seen.stream().noneMatch(node -> node.replicas().of(partition) == ReplicaState.LIVE);
        boolean isToBeRead = areWaiting ? has.unread + has.handedOver > 0 : has.unread > 0 && has.running <= wanted;
        return has.running > 0 && isToBeRead ? Math.max(1, missing) : missing;
    }

    /**
     * Whether those who are away and had a partition are waited for: all nodes were stopped, or many were lost. A replica made in their
     * place would be live with nothing, or something old, in it.
     */
    private boolean isWaiting(int partition, Duration patience) {
        return isBroken && waitedMs(partition) < patience.toMillis();
    }

    private long waitedMs(int partition) {
        return nowMs - Math.max(brokenMs, lostMs[partition]);
    }
}

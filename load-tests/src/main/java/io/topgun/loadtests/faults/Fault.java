package io.topgun.loadtests.faults;

import io.topgun.loadtests.Status;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What is done to a grid under load; to one node of it, unless something else is said. */
public enum Fault {
    /** Ended at once, while it writes or starts. */
    KILL(1),
    /** Asked to stop, as by a service manager. */
    TERM(1),
    STOP_1(1),
    STOP_10(1),
    STOP_40(1),
    /** Its wall clock jumps ten minutes, and back after a while. */
    CLOCK_AHEAD(1),
    CLOCK_BEHIND(1),
    /** No space is left on its disk. */
    DISK_FULL(1),
    /** Every sync of a file fails. */
    SYNC_ERROR(1),
    /** Its disk does not answer for half a minute, and then goes on. */
    DISK_HANGS(1),
    /** For as long each sync takes a second and a half. */
    DISK_SLOW(1),
    /** For half a minute it gets a twenty-fifth of the time, as on a machine that others keep busy. */
    STARVED(1),
    /** The member with the lowest address is killed, who leads. */
    KILL_LEADER(2),
    /** One is killed, and another as soon as the first is back. */
    KILL_TWO(2),
    /** Asked to stop, and away for longer than the others keep its place and remember the way to it. */
    AWAY(2),
    /** All are killed at once. */
    KILL_ALL(2),
    /** Killed, and started on an empty disk. */
    WIPE(2),
    /** Killed, and started on its disk as that was some seconds before, as from the snapshot of a volume. */
    REVERTED(2),
    /** Killed, and started with a bit flipped in one of its files; later on an empty disk. */
    ROT(2),
    /** All are stopped and started, one after another. */
    ROLLING(2),
    /** Nothing gets from one half of the nodes to the other. */
    HALVES(2),
    /** The same, and healed about when they give each other up. */
    HALVES_9(2),
    /** One's disk does not answer for longer than its replicas wait for it; then another one is killed and started. */
    DISK_STUCK(3),
    /** Every sync of one fails, and meanwhile another one is asked to stop, and started. */
    SYNC_ERROR_TERM(3),
    /** One can reach none of the others. */
    ISOLATED(3),
    /** The same for a minute. */
    ISOLATED_60(3),
    /** The same until it has ended, has gone on alone and has taken writes again: its writers do not come back by themselves. */
    ALONE(3),
    /** One is cut off, and lost with its disk before it is reached again: what it told as replicated must be elsewhere. */
    ISOLATED_WIPE(3),
    /** The machine of the node without seeds is off for a minute, and has closed no connection; sometimes it comes back with an empty disk. */
    POWER_CUT(3),
    /** One is halted and its machine with it, for longer than connections last and the others remember it. */
    SUSPENDED(3),
    /** The same while all others are restarted, one after another: it wakes among nodes of which it knows none. */
    OVERSLEPT(3),
    /** What one sends to another is lost, but not what comes back. */
    ONE_WAY(3),
    /** Of what one sends to the others, and they to it, three packets in ten are lost. */
    LOSSY(3),
    /** The connections between one and the others are reset again and again, as by a firewall that forgets them. */
    RESETS(3),
    /** One connection between two nodes loses all its packets for good, while heartbeats and new connections pass. */
    BLACK_HOLE(3),
    /** The links between one and the others carry less than is written. */
    NARROW(3),
    /** One is halted again and again, for long enough to be missed; it is given up only if it is not heard in between. */
    FLAPPING(3),
    /** It is away while the others take 100,000 changes that it reads afterwards. */
    BEHIND(3),
    /** Two more nodes join, then leave. */
    SCALE(3),
    /** Three more join at the same moment, and leave at the same moment. */
    SCALE_AT_ONCE(3),
    /** Two more join at the same moment; one leaves, and the other as soon as the first begins to give up its slots. */
    SCALE_STAGGERED(3),
    /** One is killed, and another just before the first is given up; both stay away for a while. */
    KILL_STAGGERED(5);

    private final int nodesMin;

    Fault(int nodesMin) {
        this.nodesMin = nodesMin;
    }

    /** For how long this fault stops a process; 0 if it does not. */
    int stopSeconds() {
        return switch (this) {
            case STOP_1 -> 1;
            case STOP_10 -> 10;
            case STOP_40 -> 40;
            default -> 0;
        };
    }

    boolean setsClock() {
        return this == CLOCK_AHEAD || this == CLOCK_BEHIND;
    }

    /** Whether it is done to the first node, who has the lowest address and no seeds. */
    boolean isOfFirst() {
        return this == KILL_LEADER || this == POWER_CUT;
    }

    /** Whether heartbeats pass, or a node comes back that finds the others as they were: if that ends, it has been a cluster of its own. */
    boolean mayEndNone() {
        return this == WIPE || this == POWER_CUT || this == BLACK_HOLE;
    }

    /** Whether one node dies, once or twice, which the clients of the others are hardly to notice. */
    boolean isDeathOfOne() {
        return this == KILL || this == KILL_LEADER || this == WIPE;
    }

    /** Whether nodes only come and go, so that none which runs has a reason to end. */
    boolean leavesOthersInTouch() {
        return switch (this) {
            case KILL, KILL_LEADER, KILL_TWO, TERM, AWAY, ROLLING, BEHIND -> true;
            case SCALE, SCALE_AT_ONCE, SCALE_STAGGERED -> true;
            default -> false;
        };
    }

    /** Whether it times nodes that start or go, so that no other may meanwhile. */
    boolean isAboutMembers() {
        return this == SCALE || this == SCALE_AT_ONCE || this == SCALE_STAGGERED || this == BEHIND || this == ALONE;
    }

    /** Why it cannot be made with so many nodes on this machine; empty if it can. */
    Optional<String> missing(int nodes) throws InterruptedException {
        if (nodes < nodesMin) {
            return Optional.of("it takes " + nodesMin + " nodes");
        }
        return switch (this) {
            case CLOCK_AHEAD, CLOCK_BEHIND -> FakeClock.missing();
            case DISK_FULL -> SmallDisk.missing();
            case SYNC_ERROR, SYNC_ERROR_TERM, DISK_HANGS, DISK_STUCK, DISK_SLOW -> BadSyncs.missing();
            case HALVES,
                    HALVES_9,
                    ISOLATED,
                    ISOLATED_60,
                    ISOLATED_WIPE,
                    POWER_CUT,
                    ONE_WAY,
                    LOSSY,
                    RESETS,
                    BLACK_HOLE,
                    NARROW,
                    BEHIND -> Network.missing();
            case ALONE ->
                nodes > Status.REPLICAS
                        ? Optional.of("none of " + nodes + " nodes has all partitions")
                        : Network.missing();
            case SUSPENDED, OVERSLEPT -> Network.missing().or(Network::missingSettings);
            default -> Optional.empty();
        };
    }

    /** The same under a load. */
    Optional<String> missing(int nodes, Load load) throws InterruptedException {
        // Who wants REPLICATED of a node that is alone sends one frame again and again.
        boolean isUnfit =
                this == ALONE && (load.writers() < 2 * nodes || load.retention().isPresent());
        return missing(nodes)
                .or(() -> isUnfit
                        ? Optional.of("it takes two writers for each node, and no retention")
                        : Optional.empty());
    }

    /** All that so many nodes are enough for. */
    public static Set<Fault> of(int nodes) {
        return Arrays.stream(values()).filter(fault -> fault.nodesMin <= nodes).collect(Collectors.toSet());
    }

    /** Reads names with commas between them. */
    public static Set<Fault> parse(String names) {
        EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
        for (String name : names.split(",", -1)) {
            faults.add(Arrays.stream(values())
                    .filter(fault -> fault.toString().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "No such fault: " + name + "; there are " + Arrays.toString(values()))));
        }
        return faults;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

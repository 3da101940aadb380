package io.topgun.node.placement;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Roster;
import io.topgun.node.settings.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Nodes that come and go, their disks, and the replicas of one partition on them, second by second. Replicas that run equal each other
 * within a second, as their own laws say they do.
 */
final class SimulatedNodes {
    private static final int PARTITION = 0;

    private final ClusterSettings settings;
    private final Placement placement;
    private final List<Machine> machines = new ArrayList<>();
    private final Set<Integer> acknowledged = new HashSet<>();
    private long nowMs;
    private int writes;
    private int started;
    private int surplus;
    private int cleared;

    /** A node, and what its disk has. */
    private final class Machine {
        final int number;
        final String address;
        final Set<Integer> disk = new HashSet<>();
        Roster roster = Roster.NONE;
        Roster told = Roster.NONE;
        long incarnation;

        /** Whether others had all of it when the last replica here ended. */
        boolean isHandedOver;

        /** Whether a replica began here with nothing, and was not live since. */
        boolean isCopying;

        boolean isUp;
        boolean isLeaving;
        long leavingSinceMs;
        /** Whether its disk takes no writes any more. */
        boolean isFull;

        long run;
        int slot = -1;
        ReplicaState state = ReplicaState.ABSENT;
        Vacancies vacancies = newVacancies();
        Leftovers leftovers = newLeftovers();

        Machine(int number) {
            this.number = number;
            this.address = "pekko://topgun@127.0.0." + (number + 1) + ":7270";
        }

        private Vacancies newVacancies() {
            Holders holders = new Holders(() -> Optional.of(roster).filter(own -> !isUp || own.isLatest(heard())));
            return new Vacancies(settings, holders, nowMs);
        }

        Map<NodeId, Roster> heard() {
            return up().stream()
                    .filter(other -> other != this)
                    .collect(Collectors.toMap(other -> other.info().id(), other -> other.told));
        }

        void remember(ClusterView view, Map<NodeId, Roster> heard) {
            roster = roster.after(view, heard, false);
            told = roster.toTell(view, heard);
        }

        private Leftovers newLeftovers() {
            return new Leftovers(settings.replicas(), settings.keepMoved(), partition -> Set.of());
        }

        void clear() {
            disk.clear();
            isHandedOver = false;
            stopReplica();
        }

        void stopReplica() {
            slot = -1;
            state = disk.isEmpty()
                    ? ReplicaState.ABSENT
                    : isHandedOver ? ReplicaState.HANDED_OVER : ReplicaState.STORED;
        }

        boolean change(Set<Integer> more) {
            if (!isFull && disk.addAll(more)) {
                isHandedOver = false;
            }
            return !isFull;
        }

        NodeInfo info() {
            Replicas all = new Replicas(String.valueOf(state.letter()).repeat(Partitions.COUNT));
            return new NodeInfo(new NodeId(address, run), number, incarnation, "", true, isLeaving, all);
        }
    }

    SimulatedNodes(int count, int replicas) {
        Duration grace = Duration.ofSeconds(30);
        settings = new ClusterSettings(
                "topgun",
                "127.0.0.1",
                0,
                List.of(),
                grace,
                1,
                replicas,
                grace,
                Duration.ofSeconds(900),
                Duration.ofSeconds(60),
                grace);
        placement = new Placement(replicas, node -> 0, node -> Partitions.COUNT, Set.of(), Set.of());
        for (int number = 0; number < count; number++) {
            machines.add(new Machine(number));
        }
    }

    void start(int number) {
        Machine machine = machines.get(number);
        if (!machine.isUp) {
            machine.isLeaving = false;
            machine.isFull = false;
            machine.run++;
            machine.stopReplica();
            machine.incarnation++;
            machine.remember(new ClusterView(machine.info().id(), List.of(machine.info()), false), Map.of());
            machine.vacancies = machine.newVacancies();
            machine.isUp = true;
            machine.leftovers = machine.newLeftovers();
        }
    }

    /** So that it is there, whole. */
    void restart(int number) {
        if (machines.get(number).isLeaving || machines.get(number).isFull) {
            kill(number);
        }
        start(number);
    }

    void kill(int number) {
        machines.get(number).isUp = false;
    }

    /** It is killed, and its disk is lost. */
    void lose(int number) {
        kill(number);
        machines.get(number).clear();
        machines.get(number).roster = Roster.NONE;
        machines.get(number).incarnation = 0;
    }

    /** It goes once others can do without it. */
    void leave(int number) {
        Machine machine = machines.get(number);
        if (machine.isUp && !machine.isLeaving) {
            machine.isLeaving = true;
            machine.leavingSinceMs = nowMs;
        }
    }

    /** Its disk takes no writes until it is started again. */
    void fill(int number) {
        machines.get(number).isFull = true;
    }

    /** Sharding evens out, where a partition may be touched. */
    void move(int from, int to) {
        Machine source = machines.get(from);
        Machine target = machines.get(to);
        boolean areStaying = source.isUp && target.isUp && !source.isLeaving && !target.isLeaving;
        if (areStaying && isSettled(source) && source.slot >= 0 && target.slot < 0) {
            int slot = source.slot;
            end(source);
            run(target, slot);
        }
    }

    private boolean isSettled(Machine self) {
        return SlotAllocation.isSettled(view(self), PARTITION, settings.replicas());
    }

    /** Notes that others have all of it, if a live one does that stays. */
    private void end(Machine machine) {
        machine.isHandedOver |= !machine.isFull
                && machine.slot >= 0
                && running().stream()
                        .anyMatch(other -> other != machine
                                && other.state == ReplicaState.LIVE
                                && !other.isLeaving
                                && other.disk.containsAll(machine.disk));
        if (machine.slot >= 0) {
            machine.leftovers.ended(PARTITION, view(machine));
        }
        machine.stopReplica();
    }

    private void run(Machine machine, int slot) {
        started++;
        machine.slot = slot;
        machine.leftovers.begins(PARTITION);
        machine.isCopying |= machine.disk.isEmpty();
        machine.state = machine.isCopying ? ReplicaState.NEW : ReplicaState.RETURNING;
    }

    /** A client's write, which is acknowledged if two disks have it. */
    void write() {
        writes++;
        long copies = running().stream()
                .filter(machine -> machine.change(Set.of(writes)))
                .limit(2)
                .count();
        if (copies == 2) {
            acknowledged.add(writes);
        }
    }

    /** A client's write that only one disk has, which is acknowledged as such, and then its node dies. */
    void writeAndDie(int number) {
        Machine machine = machines.get(number);
        if (machine.isUp && machine.slot >= 0 && machine.change(Set.of(++writes))) {
            acknowledged.add(writes);
            kill(number);
        }
    }

    /** Time passes, second by second until all has settled and then in greater steps. */
    void pass(int seconds) {
        int step = 1;
        for (int passed = 0; passed < seconds; passed += step) {
            step = passed < 10 ? 1 : 10;
            nowMs += step * 1_000L;
            merge();
            up().stream().filter(machine -> machine.isLeaving && mayGo(machine)).forEach(machine -> {
                end(machine);
                machine.remember(view(machine), machine.heard());
                machine.isUp = false;
            });
            place();
        }
    }

    private boolean mayGo(Machine leaver) {
        List<Machine> others =
                up().stream().filter(machine -> !machine.isLeaving).toList();
        long live = others.stream()
                .filter(machine -> machine.state == ReplicaState.LIVE)
                .count();
        return leaver.slot < 0 || live >= Math.min(2, others.size()) || nowMs - leaver.leavingSinceMs >= 20_000;
    }

    private void merge() {
        List<Machine> running = running();
        Set<Integer> all = new HashSet<>();
        running.forEach(machine -> all.addAll(machine.disk));
        running.forEach(machine -> machine.change(all));
        for (Machine machine : running) {
            boolean hasNobodyToReadFrom = up().stream()
                    .noneMatch(other -> other != machine
                            && switch (other.state) {
                                case LIVE -> true;
                                case HANDED_OVER, STORED, RETURNING -> machine.state == ReplicaState.NEW;
                                case NEW, ABSENT -> false;
                            });
            if (hasNobodyToReadFrom || running.stream().anyMatch(other -> other.state == ReplicaState.LIVE)) {
                machine.state = ReplicaState.LIVE;
                machine.isCopying = false;
                machine.isHandedOver &= machine.isFull; // others rely on it again
            }
        }
    }

    private void place() {
        List<Machine> up = up();
        for (Machine machine : up) {
            ClusterView view = view(machine);
            machine.remember(view, machine.heard());
            machine.vacancies.observe(view, nowMs);
            machine.leftovers.recall(view, partition -> machine.state = ReplicaState.STORED);
            machine.leftovers.tidy(view, nowMs, partition -> {
                cleared++;
                machine.clear();
            });
        }
        if (up.isEmpty()) {
            return;
        }
        Machine leader = up.getFirst();
        Set<Slot> going = placement.surplus(
                held(),
                Set.of(),
                partition -> partition == PARTITION && isSettled(leader),
                Set.of(),
                Integer.MAX_VALUE);
        surplus += going.size();
        going.forEach(slot ->
                up.stream().filter(machine -> machine.slot == slot.replica()).forEach(this::end));
        leader
                .vacancies
                .missing(
                        view(leader),
                        partition -> node -> true,
                        (node, partition) -> machines.get((int) node.storeId()).slot)
                .stream()
                .filter(slot -> slot.partition() == PARTITION)
                .forEach(slot -> placement
                        .home(slot, held(), leader.vacancies.copies(PARTITION, view(leader)))
                        .ifPresent(home -> run(find(home), slot.replica())));
    }

    private Machine find(String address) {
        return machines.stream()
                .filter(machine -> machine.address.equals(address))
                .findFirst()
                .orElseThrow();
    }

    private Map<String, Set<Slot>> held() {
        return up().stream()
                .filter(machine -> !machine.isLeaving)
                .collect(Collectors.toMap(
                        machine -> machine.address,
                        machine -> machine.slot < 0 ? Set.of() : Set.of(new Slot(PARTITION, machine.slot))));
    }

    private ClusterView view(Machine self) {
        return new ClusterView(
                self.info().id(), up().stream().map(Machine::info).toList());
    }

    private List<Machine> up() {
        return machines.stream().filter(machine -> machine.isUp).toList();
    }

    private List<Machine> running() {
        return up().stream().filter(machine -> machine.slot >= 0).toList();
    }

    /** Nodes that run a replica. */
    List<Integer> holders() {
        return running().stream().map(machine -> machine.number).toList();
    }

    /** Nodes whose replica runs and is not live. */
    List<Integer> unready() {
        return running().stream()
                .filter(machine -> machine.state != ReplicaState.LIVE)
                .map(machine -> machine.number)
                .toList();
    }

    /** How many replicas were one too many, and went. */
    int surplus() {
        return surplus;
    }

    /** How many disks gave back what others had. */
    int cleared() {
        return cleared;
    }

    /** How many replicas were started so far. */
    int started() {
        return started;
    }

    int live() {
        return running().size() - unready().size();
    }

    /** Acknowledged writes that some replica lacks. */
    List<Integer> missing() {
        return acknowledged.stream()
                .filter(write -> running().stream().anyMatch(machine -> !machine.disk.contains(write)))
                .sorted()
                .toList();
    }
}

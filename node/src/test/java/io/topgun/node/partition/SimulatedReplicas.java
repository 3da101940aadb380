package io.topgun.node.partition;

import io.topgun.crdt.Cell;
import io.topgun.node.clock.ClockSettings;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.GivenDirectory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.partition.SimulatedNetwork.Message;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;

/** The replicas of one partition on some nodes, their disks, and the network between them, in steps that a test chooses. */
final class SimulatedReplicas {
    final List<Machine> machines = new ArrayList<>();
    final SimulatedNetwork network = new SimulatedNetwork();
    /** What was on disks that are lost. */
    final List<PartitionState> lost = new ArrayList<>();

    private long nowMs = 1_000;
    /** The day is that of the newest write, however long replicas take to bring each other up to date. */
    long wallMs;

    private long uids;
    private long stores;

    long shippedBytes;
    long comparedMessages;

    SimulatedReplicas(int count) {
        IntStream.range(0, count).forEach(index -> machines.add(new Machine(index)));
    }

    /** A node: what its disk keeps, and the replica that runs on it, if one does. */
    final class Machine {
        final int index;
        SimulatedJournal journal = SimulatedJournal.behind(0);
        long storeId;
        private long incarnation;
        private Incarnations incarnations = Incarnations.UNKNOWN;
        private long uid;
        private NodeInfo info;
        PartitionState state = Histories.state();
        private Optional<Replicator> replicator = Optional.empty();
        private final NodeClock clock =
                new NodeClock(new ClockSettings(Duration.ofDays(999), Duration.ofDays(999)), () -> wallMs, () -> nowMs);
        /** Since when its disk takes nothing. */
        private Optional<Long> fullMs = Optional.empty();
        /** From its next start on. */
        Duration retention = Duration.ofMillis(250);

        Level journaled = Level.PERSISTED;
        /** By its clients. */
        Level wanted = Level.REPLICATED;

        Runnable whileItReadsItsDisk = () -> {};

        Machine(int index) {
            this.index = index;
            format();
            this.info = info(ReplicaState.ABSENT);
        }

        private void format() {
            storeId = ++stores;
            incarnation = 0;
            beginBehind(0);
        }

        private void beginBehind(long clearedSeq) {
            journal = SimulatedJournal.behind(clearedSeq);
            state = journal.replay();
        }

        private NodeInfo info(ReplicaState own) {
            return new NodeInfo(
                    new NodeId("n" + index, uid), storeId, incarnation, "", true, false, Replicas.NONE.with(0, own));
        }

        NodeId id() {
            return info.id();
        }

        boolean isAt(NodeId id) {
            return id().equals(id);
        }

        boolean isUp() {
            return replicator.isPresent();
        }

        ReplicaState own() {
            return info.replicas().of(0);
        }

        void start() {
            uid = ++uids;
            incarnation++;
            state = journal.replay();
            incarnations = incarnations.begin(incarnation, partition -> journal.seq());
            info = info(ReplicaState.ABSENT);
            Replicator started = new Replicator(
                    0,
                    Histories.replication(retention),
                    ports(),
                    () -> nowMs,
                    new Repair.Asker(
                            () -> ++uids,
                            64,
                            TestInbox.<Roots>create().getRef(),
                            TestInbox.<ReadReply>create().getRef()));
            whileItReadsItsDisk.run();
            replicator = Optional.of(started);
            started.recovered(state, this::report);
        }

        /** Its node runs and tells what is on its disk, but no replica runs yet. */
        void boot() {
            info = info(ReplicaState.STORED);
            viewChanged();
        }

        void stop() {
            if (isHandedOver()) {
                persist(replicator.orElseThrow().handOver().end(state));
            }
            replicator.ifPresent(Replicator::left);
            replicator = Optional.empty();
            network.messages.removeIf(message -> message.from() == this);
            info = info(ReplicaState.ABSENT);
            viewChanged();
        }

        void fillDisk() {
            fullMs = fullMs.or(() -> Optional.of(nowMs + 1));
            viewChanged();
        }

        /** Its journal takes nothing of what it has just made, and it does not go on. */
        void fail() {
            if (isUp()) {
                decide(List.of());
                stop();
            }
        }

        /** It is to stop once others have everything. */
        void handOver() {
            replicator.ifPresent(one -> one.handOver().begin(state, one.isLive()));
        }

        boolean takesWrites() {
            return replicator.filter(one -> !one.handOver().isBegun()).isPresent();
        }

        boolean isHandedOver() {
            return replicator.filter(one -> one.isHandedOver(state)).isPresent();
        }

        List<Machine> heirs() {
            return view(this).heirs(0).stream()
                    .flatMap(heir -> machines.stream().filter(machine -> machine.isAt(heir.id())))
                    .toList();
        }

        void wipe() {
            stop();
            lost.add(state);
            format();
        }

        /** Its store gives back the partition's room, and stays the same store. */
        void clear() {
            stop();
            lost.add(state);
            beginBehind(journal.seq());
        }

        /** What stops it, and starts it on its disk as that is now. */
        Runnable snapshot() {
            SimulatedJournal taken = journal.copy();
            Incarnations noted = incarnations;
            return () -> {
                stop();
                lost.add(state);
                journal = taken.copy();
                incarnations = noted;
                start();
            };
        }

        /** Whether its log, as far as it can tell, goes on from a position of its store. */
        boolean goesOnFrom(LogPosition position) {
            return incarnations.of(0).includes(position.incarnation(), position.seq());
        }

        void report(ReplicaState own) {
            if (own != own()) {
                info = info(own);
                viewChanged();
            }
        }

        private ReplicaPorts ports() {
            return new ReplicaPorts(
                    clock,
                    Histories.SIP,
                    new LocalReplicas(),
                    () -> fullMs.map(ms -> "the disk is full"),
                    incarnations,
                    new GivenDirectory(() -> SimulatedReplicas.this.view(this)),
                    network.peersOf(this),
                    journaled,
                    new InHand(),
                    new Selections(),
                    change -> {});
        }

        /** Takes a client's operations; what they come to is told as soon as it is known. */
        void write(List<Op> ops, Consumer<Level> whenDone) {
            turn(ops);
            Submission submission = new Submission(1, wanted, all -> whenDone.accept(all.level()));
            replicator.orElseThrow().complete(new Apply(List.of(), 0, submission), Verdict.TAKEN);
        }

        void write(String key, Cell delta) {
            write(List.of(new Op(0, "m", key, delta)), level -> {});
        }

        void advanceFrontier(long ms) {
            persist(List.of(new Event.FrontierAdvanced(ms)));
        }

        private void persist(List<Event> events) {
            for (Event event : events) {
                journal.events().add(event);
                state.apply(event);
            }
            wallMs = Math.max(wallMs, state.newestMs());
            replicator.orElseThrow().changed(events, state);
        }

        void take(Replication command) {
            replicator.ifPresent(one -> {
                Replicator.Outcome outcome = one.on(command, state);
                persist(outcome.events());
                outcome.then().accept(state);
                if (one.hasArrived() && !network.hasDrainOf(this)) {
                    network.send(this, info.id(), new PartitionReplica.Drain());
                }
            });
        }

        /** What a replica makes of what was shipped and these operations, before any of it is in the journal. */
        Turn decide(List<Op> ops) {
            Admission admission = state.admission(Limits.defaults(), false);
            return Turn.of(List.of(Histories.frame(ops, Long.MAX_VALUE)), admission, replicator.orElseThrow(), state);
        }

        /** Takes what was shipped and these operations, as a replica does; what came of it. */
        List<Event> turn(List<Op> ops) {
            Turn turn = decide(ops);
            persist(turn.events());
            turn.then().accept(state);
            return turn.events();
        }

        List<Apply> judge(Apply frame, long oldMs) {
            return replicator.orElseThrow().judge(List.of(frame), oldMs, state);
        }

        boolean has(Entry entry) {
            return Histories.has(state, entry);
        }
    }

    ClusterView view(Machine looking) {
        List<NodeInfo> nodes = new ArrayList<>();
        for (Machine machine : machines) {
            if (machine == looking || (machine.own() != ReplicaState.ABSENT && network.connects(looking, machine))) {
                nodes.add(machine.fullMs.map(machine.info::failed).orElse(machine.info));
            }
        }
        return new ClusterView(looking.info.id(), nodes);
    }

    /** Everybody learns of it some time: a message that is never lost. */
    private void viewChanged() {
        for (Machine machine : machines) {
            network.messages.removeIf(
                    message -> message.isNews() && message.to().equals(machine.info.id()));
            if (machine.isUp()) {
                network.send(machine, machine.info.id(), new Replication.SiblingsChanged(view(machine)));
            }
        }
    }

    void cut(int a, int b) {
        network.cut(a, b);
        viewChanged();
    }

    /** It hears nothing, and sees no time pass, until it is {@linkplain #wake woken}. */
    void halt(Machine machine) {
        network.halted.add(machine);
        viewChanged();
    }

    void wake(Machine machine) {
        network.halted.remove(machine);
        viewChanged();
    }

    void heal() {
        network.heal();
        viewChanged();
    }

    List<Machine> awake() {
        return machines.stream()
                .filter(it -> it.isUp() && !network.halted.contains(it))
                .toList();
    }

    void pass(long ms) {
        nowMs += ms;
        for (Machine machine : awake()) {
            machine.take(new Replication.FollowTick());
            machine.take(new Replication.WaitTick());
        }
    }

    void deliver(int which) {
        network.take(which).ifPresent(message -> {
            for (Machine machine : machines) {
                if (machine.isUp() && machine.isAt(message.to()) && network.carries(message, machine)) {
                    deliver(message, machine);
                }
            }
        });
    }

    private void deliver(Message message, Machine machine) {
        Reader reader = new Reader(0, machine.state);
        NodeId back = message.from().info.id();
        Replicator replicator = machine.replicator.orElseThrow();
        Consumer<ReadReply> reply = told -> answer(machine, back, new Replication.CellsTold(told));
        switch (message.command()) {
            case Replication.SiblingsChanged changed -> machine.take(new Replication.SiblingsChanged(view(machine)));
            case Replication told -> {
                shippedBytes += told instanceof Replication.Shipment shipment ? shipment.bytes() : 0;
                machine.take(told);
            }
            case PartitionReplica.Drain drain -> machine.turn(List.of());
            case PartitionReplica.ReadRoots read ->
                answer(machine, back, new Replication.RootsTold(replicator.roots(read, machine.state)));
            case PartitionReplica.Read read -> reader.read(read, reply);
            case PartitionReplica.ReadDigests read -> reply.accept(reader.digests(read));
            case PartitionReplica.ReadBuckets read -> reply.accept(reader.buckets(read));
            case PartitionReplica.ReadKeys read -> reply.accept(reader.keys(read));
            case PartitionReplica.PickCells pick -> reply.accept(reader.cells(pick));
            default -> throw new AssertionError("not between replicas: " + message);
        }
    }

    private void answer(Machine from, NodeId to, Replication told) {
        comparedMessages++;
        network.send(from, to, told);
    }

    /** Lets everything arrive, in order, and some time pass, until all are quiet. */
    void settle() {
        for (int round = 0; round < 60; round++) {
            deliverAll();
            pass(2_000);
        }
    }

    /** The same while no time passes. */
    void deliverAll() {
        for (int i = 0; i < 20_000 && !network.isQuiet(); i++) {
            deliver(0);
        }
        if (!network.isQuiet()) {
            throw new AssertionError("never quiet: " + network);
        }
    }
}

package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.Follower;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.node.gateway.Step.Edit;
import io.topgun.node.gateway.Step.Move;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.hub.Source;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.LocalReplicas;
import io.topgun.node.partition.PairedReplica;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.Selections;
import io.topgun.node.partition.SharedChunk;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;

/** Two replicas, a session and the Java client, the real ones, and between them the queues in which changes and answers overtake each other. */
final class ReadPath {
    private static final String MAP = "m";
    private static final List<String> NAMES = List.of(MAP, "m?{\"f\":1}");
    private static final int PARTITION = 0;
    /** Empty, and answers by a step of its own: until then no subscription is complete. */
    private static final int SLOW_PARTITION = 1;

    private static final List<String> KEYS = IntStream.iterate(0, one -> one + 1)
            .mapToObj(one -> "k" + one)
            .filter(key -> Partitions.of(key) == PARTITION)
            .limit(100)
            .toList();

    private static final List<String> WRITTEN = KEYS.subList(0, 2);

    private final MonotonicReads reads = new MonotonicReads();
    private final Selections selections = new Selections();
    private final List<PairedReplica> replicas = PairedReplica.siblings(PARTITION, selections);
    private final Follower client = new Follower(MAP);
    /** Changes and interests, in the order in which the hub gets them. */
    private final Queue<Runnable> atHub = new ArrayDeque<>();

    private final Set<String> wanted = new HashSet<>();
    private final List<SharedDelta> gathered = new ArrayList<>();
    private final Deque<List<ReadReply>> answers = new ArrayDeque<>();
    private final Queue<Message> sent = new ArrayDeque<>();
    private final Queue<Message> toClient = new ArrayDeque<>();

    /** The client's writes that have not reached a replica on this connection, and the answers to those that have. */
    private final Queue<Op> untaken = new ArrayDeque<>();

    private final Queue<Runnable> acks = new ArrayDeque<>();

    private Source source = SessionPeer.OWN;
    private SessionPeer peer;
    /** Nothing has reached the session of this connection. */
    private boolean isAway;

    /** The client may have what its source gets only from the sibling: an own write, or a change for a subscription that has ended. */
    private boolean mayBeAhead;

    private long nowMs = CounterCell.SHARE_MS + 100;

    /** With so many entries that nobody changes: they make for several chunks, and for repairs in several steps. */
    ReadPath(int lasting) {
        for (String key : KEYS.subList(2, 2 + lasting)) {
            Op op = new Op(0, MAP, key, Edit.SET_SELECTED.at(Stamp.of(nowMs, 0, "w")));
            replicas.forEach(replica -> replica.write(op));
        }
        peer = connect();
    }

    private SessionPeer connect() {
        isAway = true;
        answers.clear();
        sent.clear();
        toClient.clear();
        acks.clear();
        untaken.clear();
        untaken.addAll(client.unconfirmed());
        sent.addAll(client.reconnect());
        client.on(List.of(new Message.Store(0, SessionPeer.STORE, SessionPeer.INCARNATION)));
        int chunkBytes = nowMs % 2 == 0 ? 100 : 4_000; // several chunks, or room for peeks
        SessionPeer next = SessionPeer.peeking(4_000, 400, 8, chunkBytes);
        next.sources = next.sources.with(Map.of(PARTITION, Optional.of(source)));
        LocalReplicas.Live own = replicas.getFirst().live();
        next.ends = (of, partition, seq) -> isOwn(of, partition) ? own.head().is(seq) : partition > SLOW_PARTITION;
        next.recent = (of, partition, from) ->
                isOwn(of, partition) ? own.recent().find(Set.of(MAP), from).map(SharedChunk::chunk) : Optional.empty();
        next.absent = (of, partition, from) -> isOwn(of, partition)
                ? own.known(partition, Set.of(MAP), from)
                : partition > SLOW_PARTITION ? List.of(empty(0, partition)) : List.of();
        next.told = tag -> {
            Set<String> names = Set.copyOf(next.lastWanted);
            atHub.add(() -> {
                flush();
                selections.add(names);
                wanted.addAll(names);
                next.tellInterest(tag);
            });
        };
        atHub.add(() -> unwant(NAMES));
        return next;
    }

    private static boolean isOwn(Source of, int partition) {
        return partition == PARTITION && of.ref() == 0;
    }

    private static ReadReply empty(long tag, int partition) {
        return new ReadReply.Chunk(tag, partition, Cursor.at(0), false, List.of(), 0);
    }

    private void unwant(List<String> names) {
        flush();
        wanted.removeAll(names);
    }

    private void tick() {
        if (atHub.isEmpty()) { // else a selection may miss that an entry leaves: docs/reliability.md
            selections.retain(wanted::contains);
        }
    }

    /** Whether a step may do anything now. */
    boolean isPossible(Step step) {
        return switch (step) {
            case Step.Own own -> !client.open().isEmpty();
            case Step.Take take -> !untaken.isEmpty();
            case Step.Ship ship -> replicas.get(ship.replica()).isBehind();
            case Step.Forget forget -> replicas.get(forget.replica()).isForgetting(forget.beforeMs());
            case Step.Tell tell -> !atHub.isEmpty();
            case Move.ANSWER -> isAsked(PARTITION);
            case Move.ANSWER_SLOW -> isAsked(SLOW_PARTITION);
            case Move.ARRIVE, Move.LOSE -> !answers.isEmpty();
            case Move.OVERTAKE -> answers.size() > 1;
            case Move.ASK_AGAIN -> peer.session.awaitsAnswers();
            case Move.ACKNOWLEDGE -> !acks.isEmpty();
            case Move.SEND -> !sent.isEmpty();
            default -> true;
        };
    }

    private boolean isAsked(int partition) {
        return peer.asked.stream().anyMatch(one -> one.partition() == partition);
    }

    void run(Step step) {
        if (!isPossible(step)) {
            return;
        }
        switch (step) {
            case Step.Write write -> write(write);
            case Step.Own own -> writeOwn(own);
            case Step.Take take -> take(take.replica());
            case Step.Ship ship -> ship(ship.replica());
            case Step.Forget forget ->
                publish(forget.replica(), replicas.get(forget.replica()).forget(forget.beforeMs()));
            case Step.Toggle toggle -> toggle(NAMES.get(toggle.name()), toggle.keeps());
            case Step.Tell tell -> tell(tell.count());
            case Move.ANSWER -> answer();
            case Move.ARRIVE -> answers.removeFirst().forEach(peer.session::onRead);
            case Move.OVERTAKE -> answers.removeLast().forEach(peer.session::onRead);
            case Move.LOSE -> answers.removeFirst();
            case Move.ASK_AGAIN -> peer.session.askAgain();
            case Move.SWITCH -> switchTo(1 - source.ref());
            case Move.MISTRUST -> mistrust();
            case Move.TICK -> tick();
            case Move.ACKNOWLEDGE -> acks.remove().run();
            case Move.AGE -> age();
            case Move.ANSWER_SLOW -> answerEmpty(SLOW_PARTITION);
            case Move.POLL -> poll();
            case Move.DELIVER -> deliver();
            case Move.SEND -> send();
            case Move.FILL_LINK -> peer.fillLink();
            case Move.DRAIN_LINK -> peer.drainLink();
            case Move.STALL -> peer.session.onSocketFull();
            case Move.RECONNECT -> peer = connect();
            case Move.FLOW -> {
                send();
                tell(Integer.MAX_VALUE);
                deliver();
            }
            case Move.SETTLE -> settle();
        }
    }

    private void toggle(String name, boolean keeps) {
        mayBeAhead |= name.equals(MAP) && client.open().contains(name);
        sent.addAll(client.toggle(name, keeps));
        reads.beginAnew();
    }

    private void write(Step.Write write) {
        Stamp stamp = Stamp.of(++nowMs - write.lateMs(), write.lateMs(), "w");
        Op op = new Op(0, MAP, KEYS.get(write.key()), write.edit().at(stamp));
        publish(write.replica(), replicas.get(write.replica()).write(op));
    }

    private void writeOwn(Step.Own own) {
        Op op = new Op(++nowMs, MAP, KEYS.get(own.key()), own.edit().at(Stamp.of(nowMs, 0, "w")));
        client.write(op);
        mayBeAhead = true;
        untaken.add(op);
    }

    private void take(int replica) {
        Op op = untaken.remove();
        isAway = false;
        boolean isTaken = replicas.get(replica).takes(op);
        publish(replica, replicas.get(replica).write(op));
        acks.add(() -> {
            client.onAnswer(op, isTaken);
            if (!isTaken) {
                reads.beginAnew();
            }
            read();
        });
    }

    private void ship(int replica) {
        publish(replica, replicas.get(replica).follow());
    }

    private void publish(int replica, List<Change> changes) {
        changes.forEach(change -> atHub.add(() -> {
            if (replica == source.ref() && change.concerns(wanted)) {
                gathered.add(SharedDelta.of(change, source));
            }
        }));
    }

    private void switchTo(int replica) {
        flush();
        long epoch = source.epoch() + 1;
        Source own = SessionPeer.OWN;
        source = replica == 0
                ? new Source(own.node(), own.storeId(), own.incarnation(), 0, epoch)
                : SessionPeer.other(epoch);
        peer.sources = peer.sources.with(Map.of(PARTITION, Optional.of(source)));
        if (!wanted.isEmpty()) {
            peer.session.onSources(peer.sources);
        }
    }

    private void mistrust() {
        if (!atHub.isEmpty()) {
            atHub.remove().run();
        }
        gathered.clear();
        switchTo(source.ref());
    }

    private void tell(int count) {
        for (int i = 0; i < count && !atHub.isEmpty(); i++) {
            atHub.remove().run();
        }
        flush();
    }

    private void flush() {
        if (!gathered.isEmpty()) {
            peer.session.onChanges(new SharedFrame(gathered, wanted, gathered.size() % 2 == 0 ? 1_000 : 1));
            gathered.clear();
        }
    }

    private void answer() {
        Optional<SessionPeer.Asked> first =
                peer.asked.stream().filter(one -> one.partition() == PARTITION).findFirst();
        first.ifPresent(peer.asked::remove);
        first.ifPresent(one -> answers.add(replicas.get(one.source().ref()).answer(one.question())));
    }

    /** Of the partitions from this one on. */
    private void answerEmpty(int first) {
        List<SessionPeer.Asked> some = new ArrayList<>();
        peer.asked.removeIf(one -> one.partition() >= first && some.add(one));
        some.forEach(
                one -> peer.session.onRead(empty(((PartitionReplica.Read) one.question()).tag(), one.partition())));
    }

    private boolean poll() {
        if (toClient.isEmpty()) {
            toClient.addAll(nextFrame());
        }
        Optional<Message> next = Optional.ofNullable(toClient.poll());
        sent.addAll(client.on(next.stream().toList()));
        read();
        return next.isPresent();
    }

    private void read() {
        WRITTEN.forEach(key -> reads.read(key, client.shown(MAP, key)));
    }

    private List<Message> nextFrame() {
        while (peer.asked.stream().anyMatch(one -> one.partition() > SLOW_PARTITION)) {
            answerEmpty(SLOW_PARTITION + 1);
        }
        return peer.poll();
    }

    private void send() {
        isAway = false;
        while (!sent.isEmpty()) {
            peer.receive(sent.remove());
            List<String> names = List.copyOf(peer.unwanted);
            peer.unwanted.clear();
            if (!names.isEmpty()) {
                atHub.add(() -> unwant(names));
            }
        }
    }

    private void deliver() {
        while (poll()) {}
    }

    /** Until the session has nothing more of the partition for the client. */
    private void drain() {
        do {
            answer();
            run(Move.ARRIVE);
            tell(Integer.MAX_VALUE);
            deliver();
        } while (!answers.isEmpty() || isAsked(PARTITION));
    }

    private void age() {
        shipAll();
        // An own write so old may bring back what is removed: docs/reliability.md.
        if (isAway && client.unconfirmed().isEmpty()) {
            tell(Integer.MAX_VALUE);
        } else {
            settle();
        }
        reads.age(nowMs);
        replicas.forEach(replica -> replica.age(nowMs));
    }

    private void shipAll() {
        while (replicas.stream().anyMatch(PairedReplica::isBehind)) {
            ship(0);
            ship(1);
        }
    }

    private void settle() {
        while (!untaken.isEmpty()) {
            take(source.ref());
        }
        while (!acks.isEmpty()) {
            acks.remove().run();
        }
        if (mayBeAhead) { // else the replicas may differ, which shows more
            shipAll();
        }
        peer.drainLink();
        int rounds = 0;
        do {
            assertTrue(++rounds < 100, "it never comes to rest");
            send();
            answerEmpty(SLOW_PARTITION);
            drain();
            if (sent.isEmpty() && peer.asked.isEmpty()) {
                peer.session.askAgain();
            }
        } while (!sent.isEmpty() || !peer.asked.isEmpty() || peer.session.awaitsAnswers());
        assertEquals(client.open(), client.complete());
        mayBeAhead = false;
        client.outlast();
        reads.beginAnew();
        for (String name : client.open()) {
            Map<String, Cell> there = replicas.get(source.ref()).cells(name);
            Map<String, Cell> here = client.cells(name, PARTITION);
            KEYS.forEach(key -> assertEquals(there.get(key), here.get(key), name));
            WRITTEN.forEach(key ->
                    assertEquals(Optional.ofNullable(there.get(key)), client.shown(name, key), "shown of " + name));
        }
    }
}

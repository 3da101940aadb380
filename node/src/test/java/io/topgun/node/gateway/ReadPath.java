package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.Follower;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.LoneReplica;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.Selections;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A replica, a session and the Java client, the real ones, and between them the queues in which changes and answers overtake each other. */
final class ReadPath {
    private static final String MAP = "m";
    private static final List<String> NAMES = List.of(MAP, "m?{\"f\":1}");
    private static final int PARTITION = 0;
    /** Empty, and answers by a step of its own: until then no subscription is complete. */
    private static final int SLOW_PARTITION = 1;

    private static final List<String> KEYS = IntStream.iterate(0, one -> one + 1)
            .mapToObj(one -> "k" + one)
            .filter(key -> Partitions.of(key) == PARTITION)
            .limit(400)
            .toList();
    private static final byte REMOVED = (byte) 0xf7;

    /** What is done to an entry. The selection has the objects whose field f is 1. */
    enum Edit {
        SET_VALUE,
        REMOVE_VALUE,
        SET_SELECTED,
        SET_OTHER,
        DELETE,
        ENTER,
        LEAVE,
        SET_FIELD,
        SET_TWO_FIELDS,
        REMOVE_FIELD,
        SET_EXPIRING,
        /** As a sibling sends it, or two writes of one frame. */
        SET_EARLIER_AND_UPDATE,
        ADD,
        REMOVE_ADDED,
        COUNT;

        Cell at(Stamp stamp) {
            return switch (this) {
                case SET_VALUE -> ValueCell.set(stamp, new byte[] {1}, Life.FOREVER);
                case REMOVE_VALUE -> ValueCell.remove(stamp);
                case SET_SELECTED -> FieldsCell.set(stamp, Life.FOREVER, new String[] {"f", "g"}, new byte[] {1, 1});
                case SET_OTHER -> FieldsCell.set(stamp, Life.FOREVER, new String[] {"f", "g"}, new byte[] {2, 1});
                case DELETE -> FieldsCell.delete(stamp);
                case ENTER -> FieldsCell.update(stamp, new String[] {"f"}, new byte[] {1});
                case LEAVE -> FieldsCell.update(stamp, new String[] {"f"}, new byte[] {2});
                case SET_FIELD -> FieldsCell.update(stamp, new String[] {"g"}, new byte[] {2});
                case SET_TWO_FIELDS -> FieldsCell.update(stamp, new String[] {"g", "h"}, new byte[] {3, 3});
                case REMOVE_FIELD -> FieldsCell.update(stamp, new String[] {"g"}, new byte[] {REMOVED});
                case SET_EXPIRING ->
                    FieldsCell.set(stamp, Life.until(stamp.ms() + 2), new String[] {"f", "g"}, new byte[] {1, 1});
                case SET_EARLIER_AND_UPDATE ->
                    Kinds.merge(
                            SET_SELECTED.at(Stamp.of(stamp.ms() - 3, 0, "earlier")),
                            FieldsCell.update(stamp, new String[] {"h"}, new byte[] {4}));
                case ADD -> OrCell.add(stamp, new byte[] {1});
                case REMOVE_ADDED -> OrCell.remove(List.of(Stamp.of(stamp.ms() - 1, 0, "w")), stamp.ms());
                case COUNT -> CounterCell.share(Stamp.of(stamp.ms() - CounterCell.SHARE_MS, 0, "w"), 1, 0);
            };
        }
    }

    /** What may happen next. Each write takes a millisecond. */
    sealed interface Step {
        record Write(int key, Edit edit, int lateMs) implements Step {}

        record Forget(int beforeMs) implements Step {}

        /** The client opens one of the names, or lets go of it. */
        record Toggle(int name) implements Step {}

        /** The hub goes through some of what it was told. */
        record Tell(int count) implements Step {}
    }

    enum Move implements Step {
        /** The replica answers the oldest question; the answer is on its way. */
        ANSWER,
        /** The oldest answer reaches the session. */
        ARRIVE,
        /** The slow partition answers. */
        ANSWER_SLOW,
        /** A frame reaches the client. */
        POLL,
        /** What the client has sent reaches the session. */
        SEND,
        /** The socket takes no more for now. */
        STALL,
        /** What is on its way is lost, and the client connects anew. */
        RECONNECT,
        /** All comes that does not wait for an answer. */
        FLOW,
        /** All that is on its way comes; then the client must have what the replica has. */
        SETTLE,
        /** The latest answer reaches the session, as a small one may before a large one. */
        OVERTAKE,
        /** The oldest answer is lost between nodes. */
        LOSE,
        /** A period is over for the questions that have had no answer. */
        ASK_AGAIN,
        /** Days pass, which no change is on its way for: the frontier may pass what was written until now. */
        AGE
    }

    private final Selections selections = new Selections();
    private final LoneReplica replica = new LoneReplica(PARTITION, selections);
    private final Follower client = new Follower(MAP);
    /** Changes and interests, in the order in which the hub gets them. */
    private final Queue<Runnable> atHub = new ArrayDeque<>();

    private final Set<String> wanted = new HashSet<>();
    private final List<SharedDelta> gathered = new ArrayList<>();
    private final Deque<List<ReadReply>> answers = new ArrayDeque<>();
    private final Queue<Message> sent = new ArrayDeque<>();

    private SessionPeer peer;
    /** Nothing has reached the session of this connection. */
    private boolean isAway;

    private long nowMs = CounterCell.SHARE_MS + 100;

    /** With so many entries that nobody changes: they make for several chunks, and for repairs in several steps. */
    ReadPath(int lasting) {
        for (String key : KEYS.subList(2, 2 + lasting)) {
            replica.write(new Op(0, MAP, key, Edit.SET_SELECTED.at(Stamp.of(nowMs, 0, "w"))));
        }
        peer = connect();
    }

    private SessionPeer connect() {
        isAway = true;
        answers.clear();
        sent.clear();
        sent.addAll(client.reconnect());
        client.on(List.of(new Message.Store(0, SessionPeer.STORE, SessionPeer.INCARNATION)));
        SessionPeer next = new SessionPeer(4_000, 400, 8);
        next.ends =
                (source, partition, seq) -> partition == PARTITION ? seq == replica.seq() : partition != SLOW_PARTITION;
        next.absent =
                (source, partition, from) -> partition > SLOW_PARTITION ? List.of(empty(0, partition)) : List.of();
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

    private static ReadReply empty(long tag, int partition) {
        return new ReadReply.Chunk(tag, partition, Cursor.at(0), false, List.of(), 0);
    }

    private void unwant(List<String> names) {
        flush();
        wanted.removeAll(names);
        if (atHub.isEmpty()) { // else a selection may miss that an entry leaves: docs/reliability.md
            selections.retain(wanted::contains);
        }
    }

    void run(Step step) {
        switch (step) {
            case Step.Write write -> write(write);
            case Step.Forget forget -> publish(replica.forget(forget.beforeMs()));
            case Step.Toggle toggle -> sent.addAll(client.toggle(NAMES.get(toggle.name())));
            case Step.Tell tell -> tell(tell.count());
            case Move.ANSWER -> answer();
            case Move.ARRIVE -> arrive(answers.pollFirst());
            case Move.OVERTAKE -> arrive(answers.pollLast());
            case Move.LOSE -> answers.pollFirst();
            case Move.ASK_AGAIN -> peer.session.askAgain();
            case Move.AGE -> age();
            case Move.ANSWER_SLOW -> answerEmpty(SLOW_PARTITION);
            case Move.POLL -> poll();
            case Move.SEND -> send();
            case Move.STALL -> peer.session.onSocketFull();
            case Move.RECONNECT -> peer = connect();
            case Move.FLOW -> {
                send();
                flow();
            }
            case Move.SETTLE -> settle();
        }
    }

    private void write(Step.Write write) {
        Stamp stamp = Stamp.of(++nowMs - write.lateMs(), write.lateMs(), "w");
        publish(replica.write(new Op(0, MAP, KEYS.get(write.key()), write.edit().at(stamp))));
    }

    private void publish(List<Change> changes) {
        changes.forEach(change -> atHub.add(() -> {
            if (change.concerns(wanted)) {
                gathered.add(SharedDelta.of(change, SessionPeer.OWN));
            }
        }));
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

    private Optional<PartitionReplica.Command> takeQuestion(int partition) {
        Optional<SessionPeer.Asked> first =
                peer.asked.stream().filter(one -> one.partition() == partition).findFirst();
        first.ifPresent(peer.asked::remove);
        return first.map(SessionPeer.Asked::question);
    }

    private void answer() {
        takeQuestion(PARTITION).map(replica::answer).ifPresent(answers::add);
    }

    private void arrive(@Nullable List<ReadReply> answer) {
        if (answer != null) {
            answer.forEach(peer.session::onRead);
        }
    }

    /** Of the partitions from this one on. */
    private void answerEmpty(int first) {
        List<SessionPeer.Asked> some = new ArrayList<>();
        peer.asked.removeIf(one -> one.partition() >= first && some.add(one));
        some.forEach(
                one -> peer.session.onRead(empty(((PartitionReplica.Read) one.question()).tag(), one.partition())));
    }

    private boolean poll() {
        while (peer.asked.stream().anyMatch(one -> one.partition() > SLOW_PARTITION)) {
            answerEmpty(SLOW_PARTITION + 1);
        }
        List<Message> frame = peer.poll();
        sent.addAll(client.on(frame));
        return !frame.isEmpty();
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

    private void flow() {
        tell(Integer.MAX_VALUE);
        while (poll()) {}
    }

    /** Until the session has nothing more of the partition for the client. */
    private void drain() {
        do {
            answer();
            arrive(answers.pollFirst());
            flow();
        } while (!answers.isEmpty() || peer.asked.stream().anyMatch(one -> one.partition() == PARTITION));
    }

    private void age() {
        if (isAway) {
            tell(Integer.MAX_VALUE);
        } else {
            settle();
        }
        replica.age(nowMs);
    }

    private void settle() {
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
        for (String name : client.open()) {
            assertEquals(replica.cells(name), client.cells(name, PARTITION), name);
        }
    }
}

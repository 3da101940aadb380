package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** How a replica ships its log: every rule about what a sibling that asks is sent, and when. */
final class Shipping {
    private final NodeInfo self;
    private final Lineage lineage;
    private final Tail tail;
    private final Followers followers = new Followers();
    private final Laps laps = new Laps();
    private long recoveredSeq;
    private long recoveredOwnSeq;

    /** A log that is shipped, of this run of a node and its store. */
    Shipping(NodeInfo self, Lineage lineage, int tailBytesMax) {
        this.self = self;
        this.lineage = lineage;
        this.tail = new Tail(tailBytesMax);
    }

    Followers followers() {
        return followers;
    }

    /** Number of the last change that siblings have to get. */
    long writtenSeq() {
        return tail.writtenSeq();
    }

    /** Whether a sibling has told that it has all which is to be shipped, or there is none. */
    boolean isShipped() {
        return !followers.hasSiblings() || followers.highWater() >= tail.writtenSeq();
    }

    /** By how many events the log is ahead of all siblings. Those that it has recovered count as one: most often it has only not been told who has these. */
    long lag() {
        long highWater = followers.highWater();
        return isShipped()
                ? 0
                : tail.writtenSeq() - Math.max(highWater, recoveredSeq) + (highWater < recoveredOwnSeq ? 1 : 0);
    }

    /** The replica has recovered; who asked it before asks again. */
    void restart(PartitionState state) {
        recoveredSeq = state.seq();
        recoveredOwnSeq = state.ownSeq();
        tail.restart(state.ownSeq(), state.seq());
        followers.restart();
    }

    /** A change is in the journal. */
    void changed(Event event, long seq) {
        if (event.isOwn()) {
            tail.written(seq, event.entries().isEmpty() ? List.of() : List.of(event.block()));
        } else {
            tail.passed(seq);
        }
        if (!followers.hasSiblings()) {
            tail.trim(seq); // what those who are there have was let go when they told
        }
    }

    /** The siblings are these from now on. */
    void siblings(List<Sibling> now) {
        followers.siblings(now);
        laps.retain(now.stream().filter(Sibling::isRunning).map(Sibling::id).toList());
        tail.trim(followers.allHave());
    }

    /** A sibling asks; the answer, if there is one yet. */
    Optional<Replication.Shipment> follow(Replication.Follow follow, PartitionState state, ReplicaState own) {
        LogPosition from = follow.from();
        if (!follow.isParting() && from.isComplete() && isOfThisLog(from, state)) {
            followers.acknowledge(follow.who(), from.seq());
            tail.trim(followers.allHave());
        }
        boolean again = followers.ask(follow);
        Optional<Replication.Shipment> answer = answer(follow, state, own, again);
        answer.ifPresent(shipment -> followers.answered(follow.who()));
        return answer;
    }

    /** A shipment and who asked for it. */
    record Addressed(NodeId to, Replication.Shipment shipment) {}

    /** What those who ask can be answered by now. */
    List<Addressed> answers(PartitionState state, ReplicaState own) {
        List<Addressed> answers = new ArrayList<>();
        for (Replication.Follow follow : followers.asking()) {
            answer(follow, state, own, false).ifPresent(shipment -> {
                followers.answered(follow.who());
                answers.add(new Addressed(follow.who(), shipment));
            });
        }
        return answers;
    }

    /** @param move whether to answer if there is nothing to tell but that the log has got on */
    private Optional<Replication.Shipment> answer(
            Replication.Follow follow, PartitionState state, ReplicaState own, boolean move) {
        LogPosition from = follow.from();
        boolean isStart = !from.isKnown();
        if (!isStart && !isOfThisLog(from, state)) {
            return Optional.of(refusal(from, state, own));
        }
        if (!follow.isWhole()) {
            // In the midst of a first reading it lacks changes in front of its position, and would be taken for one
            // that has them.
            return (isStart || from.isComplete()) && tail.covers(from.seq())
                    ? written(follow, state, own, move)
                    : Optional.of(refusal(from, state, own));
        }
        // A log that was cleared has no good position before its first change, and would be compared with without end.
        if (!state.isGood(from.cursor()) && !state.isBlank()) {
            return Optional.of(refusal(from, state, own));
        }
        Changes changes = state.changesSince(from.seq(), laps.bytesMax(follow, state.seq()));
        if (!changes.more()) {
            laps.end(follow.who());
        }
        LogPosition next = position(changes.next(), !changes.more());
        return Optional.of(shipment(from, true, next, changes.more(), blocks(changes.entries()), state, own));
    }

    private Optional<Replication.Shipment> written(
            Replication.Follow follow, PartitionState state, ReplicaState own, boolean move) {
        LogPosition from = follow.from();
        boolean isStart = !from.isKnown();
        boolean hasMoved = move && from.seq() < state.seq();
        if (from.seq() >= tail.writtenSeq() && !hasMoved && !isStart) {
            return Optional.empty();
        }
        Tail.Run run = tail.since(from.seq(), follow.bytesMax());
        LogPosition next = position(new Cursor(run.toSeq(), state.droppedSeq()), true);
        return Optional.of(shipment(from, true, next, run.more(), run.blocks(), state, own));
    }

    private Replication.Shipment refusal(LogPosition from, PartitionState state, ReplicaState own) {
        return shipment(from, false, from, false, List.of(), state, own);
    }

    /** One that is not complete counts on changes behind it, too, which a disk that was put back may have lost. */
    private boolean isOfThisLog(LogPosition position, PartitionState state) {
        return position.storeId() == self.storeId()
                && (position.isComplete() || position.incarnation() == self.incarnation())
                && lineage.includes(position.incarnation(), position.seq())
                && position.seq() <= state.seq();
    }

    private LogPosition position(Cursor cursor, boolean isComplete) {
        return new LogPosition(self.storeId(), self.incarnation(), cursor, isComplete);
    }

    private Replication.Shipment shipment(
            LogPosition from,
            boolean isGood,
            LogPosition next,
            boolean more,
            List<byte[]> blocks,
            PartitionState state,
            ReplicaState own) {
        return new Replication.Shipment(self.id(), from, isGood, next, more, blocks, state.frontierMs(), own);
    }

    private static List<byte[]> blocks(List<Entry> entries) {
        if (entries.isEmpty()) {
            return List.of();
        }
        return List.of(BlockCodec.toBytes(entries));
    }
}

package io.topgun.node.gateway;

import io.topgun.crdt.Partitions;
import io.topgun.node.hub.Source;
import io.topgun.node.hub.SourceTable;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.MapSet;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import io.topgun.protocol.Selection;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import java.util.Set;

/** A subscription on its way to being live: which partitions were read, and from which position the others are. */
final class CatchUp {
    /** What it is told while others wait: a small map is whole after few turns. */
    private static final int TURN_BYTES = 32 << 10;

    /** Few at first, as replicas may decline them all, and so many more for each that is answered. */
    private static final int PEEKS_FIRST = 32;

    private static final int PEEKS_PER_ANSWER = 8;
    private static final int PEEK_BYTES_MIN = 768;
    /** Each is named in the question, and may have a message of digests in the answer. */
    private static final int PEEK_BYTES_PER_MAP = 256;

    private final long subId;
    private final Set<String> maps;
    private final Map<Integer, Position> positions;
    private final BitSet mayHaveCells;
    private final BitSet done = new BitSet(Partitions.COUNT);
    /** Partitions that got another source meanwhile: the whole session compares those, so they are not read for this subscription. */
    private final BitSet compared = new BitSet(Partitions.COUNT);

    /** Partitions of which the client may not be any more where it said. */
    private final BitSet forgotten = new BitSet(Partitions.COUNT);

    private final long peekBytesMin;
    private int peeksLeft = PEEKS_FIRST;
    private long turnBytes;
    private boolean isFirstTurn = true;
    private int next;
    private int left = Partitions.COUNT;

    /**
     * A subscription of which nothing was read.
     *
     * @param positions the client's position of each partition it has state of
     * @param mayHaveCells the partitions of which it may get cells that it did not know of when it stated them, which a read from them, or from the start, would leave there
     */
    CatchUp(long subId, Set<String> maps, Map<Integer, Position> positions, BitSet mayHaveCells) {
        this.subId = subId;
        this.maps = MapSet.copyOf(maps);
        this.positions = positions;
        this.mayHaveCells = mayHaveCells;
        this.peekBytesMin = PEEK_BYTES_MIN
                + maps.stream()
                        .mapToLong(map -> PEEK_BYTES_PER_MAP + map.length())
                        .sum();
    }

    long subId() {
        return subId;
    }

    Set<String> maps() {
        return maps;
    }

    /** Whether a partition is left that was not begun. */
    boolean hasNext() {
        while (compared.get(next) || done.get(next)) {
            next++;
        }
        return next < Partitions.COUNT;
    }

    /** The next partition to read, once. */
    int next() {
        if (!hasNext()) {
            throw new NoSuchElementException("all partitions are begun");
        }
        return next++;
    }

    boolean mayPeek() {
        return peeksLeft > 0;
    }

    long peekBytesMin() {
        return peekBytesMin;
    }

    void onPeekAsked() {
        peeksLeft--;
    }

    /** A partition has told the last that it has. */
    void onAnswered(int partition, boolean isToPeek) {
        peeksLeft += isToPeek ? PEEKS_PER_ANSWER : 0;
        done(partition);
    }

    /** From where a partition is read, by what the client has of it. */
    Cursor start(int partition, Source source, Grid grid) {
        if (mayHaveCells.get(partition)) {
            return Cursor.NOWHERE;
        }
        Position position = positions.get(partition);
        if (position == null) {
            return Cursor.START;
        }
        return isAt(partition, position, source, grid) ? Cursor.at(position.seq()) : Cursor.NOWHERE;
    }

    private boolean isAt(int partition, Position position, Source source, Grid grid) {
        return !forgotten.get(partition)
                && position.storeId() == source.storeId()
                && (position.incarnation() == source.incarnation() || grid.goesOnFrom(source, partition, position));
    }

    /**
     * Whether the end of a log tells what the replica would. What changes in a selection that nobody has read is known of the events
     * that begin from now on, and one may be on its way to the journal: only the replica answers behind that.
     */
    boolean mayTrustLogs() {
        return maps.stream().noneMatch(Selection::isName);
    }

    /**
     * Leaves out the partitions of which the client has all there is, without a question. Where the log ends with the position's change,
     * the position is good: nothing behind it can have been lost.
     */
    void leaveOut(SourceTable sources, Grid grid) {
        if (!mayTrustLogs()) {
            return;
        }
        positions.forEach((partition, position) -> sources.of(partition)
                .filter(source ->
                        isAt(partition, position, source, grid) && grid.endsWith(source, partition, position.seq()))
                .ifPresent(source -> done(partition)));
    }

    /** Whether this says that the client has all there is of a partition: nothing is sent of it, and SYNCED stands for it. */
    boolean isUnchanged(ReadReply reply) {
        Position position = positions.get(reply.partition());
        return position != null
                && reply instanceof ReadReply.Chunk chunk
                && !chunk.more()
                && chunk.entries().isEmpty()
                && chunk.next().seq() == position.seq();
    }

    /** It is told this; gives whether its turn is over. */
    boolean spendTurn(ReadReply told) {
        turnBytes += told.approximateBytes();
        boolean isOver = turnBytes >= TURN_BYTES;
        turnBytes = isOver ? 0 : turnBytes;
        isFirstTurn &= !isOver;
        return isOver;
    }

    boolean isFirstTurn() {
        return isFirstTurn;
    }

    /** A partition was read to its end, or is as the client left it. */
    void done(int partition) {
        if (!done.get(partition)) {
            done.set(partition);
            left--;
        }
    }

    /** A partition has another source, or will have one; its maps will be compared, with those of all subscriptions. */
    void compare(int partition) {
        compared.set(partition);
        if (done.get(partition)) {
            done.clear(partition);
            left++;
        }
    }

    /** A partition got another source before anything was read; since the client told its position it may have had to give that up. */
    void forgetPosition(int partition) {
        forgotten.set(partition);
    }

    /** All maps of a partition were compared. */
    void onCompared(int partition) {
        if (compared.get(partition)) {
            done(partition);
        }
    }

    boolean isDone() {
        return left == 0;
    }

    /** The message that carries an answer to the client. */
    static Message toMessage(long subId, ReadReply reply, int ref) {
        return switch (reply) {
            case ReadReply.Chunk chunk -> toMessage(subId, chunk, ref);
            case ReadReply.Digests digests ->
                new Message.Digest(
                        subId,
                        digests.map(),
                        digests.partition(),
                        ref,
                        digests.seq(),
                        digests.depth(),
                        digests.width(),
                        Arrays.stream(digests.digests()).boxed().toList(),
                        frontier(digests.frontierMs()));
            case ReadReply.Buckets fetched ->
                new Message.Buckets(
                        subId,
                        fetched.map(),
                        fetched.partition(),
                        fetched.depth(),
                        fetched.buckets(),
                        fetched.entries());
            case ReadReply.Keys fetched ->
                new Message.Keys(
                        subId, fetched.map(), fetched.partition(), fetched.depth(), fetched.width(), fetched.buckets());
            case ReadReply.Cells fetched ->
                new Message.Cells(
                        subId,
                        fetched.map(),
                        fetched.partition(),
                        fetched.depth(),
                        fetched.width(),
                        fetched.buckets(),
                        fetched.entries());
        };
    }

    /** The SNAPSHOT that carries a chunk to the client. */
    static Message.Snapshot toMessage(long subId, ReadReply.Chunk chunk, int ref) {
        return new Message.Snapshot(
                subId,
                chunk.partition(),
                ref,
                chunk.next().seq(),
                chunk.more(),
                chunk.entries(),
                frontier(chunk.frontierMs()));
    }

    private static OptionalLong frontier(long ms) {
        return ms == 0 ? OptionalLong.empty() : OptionalLong.of(ms);
    }
}

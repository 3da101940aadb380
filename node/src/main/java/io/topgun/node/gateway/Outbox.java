package io.topgun.node.gateway;

import io.topgun.crdt.Partitions;
import io.topgun.node.hub.DeltaWriter;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Cursor;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * What a connection still has to be sent; drained only when its socket asks.
 *
 * <p>Messages keep their order. Live changes are sent as the bytes that others are sent too, however many have waited for the event loop: if
 * each session merged them, a loop that is behind would have the more to do. They are merged, by partition, where bytes cost more than
 * that: if they wait for the link, or are large and of few keys.
 *
 * <p>Past {@code deltaBytesMax} the changes are let go and only the position in front of them is kept: the session reads them again when
 * the socket has drained. So a reader that stops costs a bounded amount and nobody waits for it.
 */
final class Outbox {
    /** Of a cell that takes as long to send as to find out whether a later one replaces it. */
    static final int LARGE_CELL_BYTES = 400;

    private final IntSupplier frameBytes;
    private final int deltaBytesMax;
    private final Runnable onOverflow;
    private final WaitingMessages messages = new WaitingMessages();
    /** Changes wait either here, or split up in {@link #deltas}. */
    private ArrayDeque<SharedFrame> whole = new ArrayDeque<>(1);

    private final LinkedHashMap<Integer, List<SharedDelta>> deltas = new LinkedHashMap<>();
    /** The longest behind comes first: while changes outrun the link, those that were just read are so again before all were. */
    private final Map<Integer, Cursor> behind = new LinkedHashMap<>();

    private final Set<Integer> readAgain = new HashSet<>();
    /** Partitions with changes that came while an answer was awaited, which they would overtake. */
    private final BitSet early = new BitSet(0);

    private long deltaBytes;
    private long deltaCells;
    private boolean isToMerge;
    /** Changes go behind all messages, and got little of the last frame: so it would be while these are added faster than frames leave. */
    private boolean wereChangesPassedOver;

    private boolean closing;

    /**
     * An empty outbox.
     *
     * @param frameBytes size at which a frame is closed; one message or shared frame may pass it
     * @param deltaBytesMax bytes of waiting changes at most
     * @param onOverflow told when they are let go
     */
    Outbox(IntSupplier frameBytes, int deltaBytesMax, Runnable onOverflow) {
        this.frameBytes = frameBytes;
        this.deltaBytesMax = deltaBytesMax;
        this.onOverflow = onOverflow;
    }

    void add(Message message) {
        messages.add(message, 0);
    }

    /** Adds a SNAPSHOT that others are sent too, with cells of so many bytes. */
    void addShared(Message.Snapshot snapshot, int bytes) {
        messages.add(snapshot, bytes);
    }

    /** Whether those who add in bulk are to hold back. */
    boolean isFull() {
        return wereChangesPassedOver || messages.areEnough(frameBytes.getAsInt());
    }

    /** Whether there is nothing but a few small SNAPSHOTs, which may wait for others to go in one frame with. */
    boolean mayGather() {
        return messages.areFewSnapshots() && whole.isEmpty() && deltas.isEmpty() && behind.isEmpty();
    }

    /** Adds changes that the session gets all of. */
    void add(SharedFrame frame) {
        if (deltas.isEmpty()
                && !isBehind()
                && deltaBytes + frame.keptBytes() <= deltaBytesMax
                && !frame.omits()
                && !closing) {
            whole.add(frame);
            deltaBytes += frame.keptBytes();
            deltaCells += frame.cells();
        } else {
            frame.deltas().forEach(this::add);
        }
    }

    void add(SharedDelta delta) {
        split();
        keep(delta);
    }

    /** Where the partition of one of these changes is among those of which answers are awaited, all of its changes wait until none is. */
    void holdBack(List<SharedDelta> changes, BitSet awaited) {
        for (SharedDelta delta : changes) {
            if (awaited.get(delta.change().partition())) {
                split();
                early.set(delta.change().partition());
            }
        }
    }

    /** Those whose answers are here, or given up, may go. */
    void release(Supplier<BitSet> awaited) {
        if (!early.isEmpty()) {
            early.and(awaited.get());
        }
    }

    /** Has the changes that wait merged, with those that come until all are sent. */
    void merge() {
        split();
        isToMerge = !deltas.isEmpty();
    }

    private void split() {
        while (!whole.isEmpty()) {
            takeWhole().deltas().forEach(this::keep);
        }
    }

    private SharedFrame takeWhole() {
        SharedFrame frame = whole.remove();
        deltaBytes -= frame.keptBytes();
        deltaCells -= frame.cells();
        if (whole.isEmpty()) {
            whole = new ArrayDeque<>(1); // it may have grown
        }
        return frame;
    }

    private void keep(SharedDelta delta) {
        int partition = delta.change().partition();
        if (closing || behind.containsKey(partition)) {
            return;
        }
        deltas.computeIfAbsent(partition, none -> new ArrayList<>(1)).add(delta);
        deltaBytes += delta.message().length;
        deltaCells += delta.change().entries().size();
        if (deltaBytes > deltaBytesMax) {
            letGo();
            onOverflow.run();
        } else if (delta.change() instanceof Change.Omitted) {
            letGo(partition);
        }
    }

    /** Lets waiting changes go, to be read again. */
    void letGo() {
        split();
        List.copyOf(deltas.keySet()).forEach(this::letGo);
    }

    private void letGo(int partition) {
        behind.put(
                partition, Cursor.at(takeDeltas(partition).getFirst().change().seq() - 1));
    }

    private List<SharedDelta> takeDeltas(int partition) {
        List<SharedDelta> waiting = Objects.requireNonNullElse(deltas.remove(partition), List.of());
        waiting.forEach(this::countOut);
        return waiting;
    }

    private void countOut(SharedDelta delta) {
        deltaBytes -= delta.message().length;
        deltaCells -= delta.change().entries().size();
    }

    /**
     * A partition got another source: what waits of the one before is let go.
     *
     * @param compare whether the client may have got anything of that one, so that its maps have to be compared
     */
    void onSource(int partition, boolean compare) {
        split();
        takeDeltas(partition);
        readAgain.remove(partition);
        behind.remove(partition);
        if (compare && !closing) {
            behind.put(partition, Cursor.NOWHERE);
        }
    }

    boolean isEmpty() {
        return messages.isEmpty() && !hasChangesToSend();
    }

    private boolean hasChangesToSend() {
        return !whole.isEmpty()
                || (!deltas.isEmpty() && !deltas.keySet().stream().allMatch(this::isHeld));
    }

    private boolean isHeld(int partition) {
        return early.get(partition) || readAgain.contains(partition);
    }

    /** Lets waiting and future changes go: the connection is closing. */
    void dropDeltas() {
        whole.clear();
        deltas.clear();
        deltaBytes = 0;
        deltaCells = 0;
        closing = true;
    }

    int messageCount() {
        return messages.size();
    }

    /** Refused operations that wait to be told; each takes more than it took its sender. */
    int refusals() {
        return messages.refusals();
    }

    /**
     * Takes a partition whose changes were let go, with the position to read it again from.
     *
     * <p>Later changes to it are kept again but not sent before {@link #readAgainDone}: a DELTA says that everything up to its number
     * is there, so none may overtake the gap.
     *
     * @param isHeldBack whether a partition is not to be read again yet
     */
    Optional<Map.Entry<Integer, Cursor>> takeBehind(IntPredicate isHeldBack) {
        for (Map.Entry<Integer, Cursor> gap : behind.entrySet()) {
            if (!isHeldBack.test(gap.getKey()) && readAgain.add(gap.getKey())) {
                behind.remove(gap.getKey());
                return Optional.of(Map.entry(gap.getKey(), gap.getValue()));
            }
        }
        return Optional.empty();
    }

    /** The last chunk of a partition that was read again has been added; what was kept meanwhile may follow it. */
    void readAgainDone(int partition) {
        readAgain.remove(partition);
    }

    /** Whether changes were let go, and are not all read again. */
    boolean isBehind() {
        return !behind.isEmpty() || !readAgain.isEmpty();
    }

    /** Whether any wait, or were let go, as they are when it closes. */
    boolean owesChanges() {
        return !whole.isEmpty() || !deltas.isEmpty() || isBehind() || closing;
    }

    /** The changes that wait have had their share of the link, so it would not help them to read less. */
    void letReadsPass() {
        wereChangesPassedOver = false;
    }

    /** The next frame as {@link #poll} gives it, but that live changes go on waiting for the link. */
    Optional<Payload> pollMessages() {
        return messages.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Payload.of(messages.takeFrame(frameBytes.getAsInt()).toByteArray()));
    }

    /** The next frame: whole messages up to about {@code frameBytes}; empty if there is nothing to send. */
    Optional<Payload> poll(Set<String> maps) {
        if (isEmpty()) {
            wereChangesPassedOver = false;
            return Optional.empty();
        }
        if (areLargeAndOfFewKeys()) {
            merge();
        }
        Payload frame = isWholeNext(maps) ? frameWithWhole(maps) : frameWithSplit(maps);
        wereChangesPassedOver = frame.liveBytes() < frame.bytes() / 2 && hasChangesToSend();
        return Optional.of(frame);
    }

    /** Whether to merge the changes that wait takes less than to send them. Many keys would lie in more partitions, as they spread evenly. */
    private boolean areLargeAndOfFewKeys() {
        boolean isOneSharedFrame = whole.size() == 1; // merged already, if many read it
        if (isOneSharedFrame || deltaBytes <= deltaCells * LARGE_CELL_BYTES) {
            return false;
        }
        int changes = 0;
        for (SharedFrame frame : whole) {
            changes += frame.deltas().size();
        }
        for (List<SharedDelta> some : deltas.values()) {
            changes += some.size();
        }
        int writes = changes / 2; // at least: each may be a change of selections, too
        int partitions = deltas.size() + SharedFrame.partitionCount(whole);
        return 2 * partitions <= Math.min(writes, Partitions.COUNT);
    }

    /** A subscription may have ended since a frame came. */
    private boolean isWholeNext(Set<String> maps) {
        return !whole.isEmpty() && maps.containsAll(whole.element().maps());
    }

    private Payload frameWithWhole(Set<String> maps) {
        List<byte[]> pieces = new ArrayList<>();
        boolean hasMessages = !messages.isEmpty();
        pieces.add(
                hasMessages
                        ? messages.takeFrame(frameBytes.getAsInt()).toByteArray()
                        : takeWhole().bytes());
        int bytes = pieces.getFirst().length;
        int messageBytes = hasMessages ? bytes : 0;
        while (isWholeNext(maps) && bytes + whole.element().bytes().length <= frameBytes.getAsInt()) {
            pieces.add(takeWhole().bytes());
            bytes += pieces.getLast().length;
        }
        return new Payload(pieces, bytes, bytes - messageBytes);
    }

    private Payload frameWithSplit(Set<String> maps) {
        split();
        CborWriter frame = messages.takeFrame(frameBytes.getAsInt());
        int messageBytes = frame.size();
        Iterator<Map.Entry<Integer, List<SharedDelta>>> waiting =
                deltas.entrySet().iterator();
        while (waiting.hasNext() && frame.size() < frameBytes.getAsInt()) {
            Map.Entry<Integer, List<SharedDelta>> partition = waiting.next();
            if (!isHeld(partition.getKey())) {
                write(partition.getValue(), maps, frame);
                waiting.remove();
            }
        }
        isToMerge &= !deltas.isEmpty();
        return new Payload(List.of(frame.toByteArray()), frame.size(), frame.size() - messageBytes);
    }

    private void write(List<SharedDelta> changes, Set<String> maps, CborWriter frame) {
        long before = deltaBytes;
        changes.forEach(this::countOut);
        // Those of a partition go in one frame, and behind a gap they may be of seconds.
        if (isToMerge || before - deltaBytes > frameBytes.getAsInt()) {
            DeltaWriter.writeMerged(changes, maps, frame);
        } else {
            DeltaWriter.writeEach(changes, maps, frame);
        }
    }
}

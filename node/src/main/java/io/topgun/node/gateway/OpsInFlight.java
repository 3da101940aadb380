package io.topgun.node.gateway;

import io.topgun.crdt.Partitions;
import io.topgun.node.partition.Allowed;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.Submission;
import io.topgun.node.partition.Verdict;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Frames of operations between their arrival and their acknowledgement. */
final class OpsInFlight {
    private static final long BYTES_MAX = 16 << 20;

    private final Grid grid;
    private final Consumer<Frame> whenDone;
    private int ops;
    private long bytes;

    /**
     * What became of a frame. Without its cells, which nothing counts any more: it may wait while the event loop reads hundreds of other
     * sockets.
     *
     * @param ops how many it had, of so many {@code bytes}
     * @param level the least of those that were accepted
     * @param reached those that have the level {@code wanted}, if not all do: sent again with the others they would never be told so
     */
    record Frame(
            int ops, long bytes, List<Run> accepted, Verdict verdict, Level level, Level wanted, List<Run> reached) {
        /** @param below the ids of those that have not reached the level wanted */
        static Frame of(Message.Ops frame, long bytes, Verdict verdict, Level level, List<Long> below) {
            Set<Long> without = new HashSet<>();
            verdict.refused().forEach(rejection -> without.add(rejection.opId()));
            List<Run> accepted = runs(frame.ops(), without);
            without.addAll(below);
            List<Run> reached = below.isEmpty() ? List.of() : runs(frame.ops(), without);
            return new Frame(frame.ops().size(), bytes, accepted, verdict, level, frame.level(), reached);
        }
    }

    /**
     * Nothing in flight.
     *
     * @param whenDone called once per frame that goes to its partitions, from any thread
     */
    OpsInFlight(Grid grid, Consumer<Frame> whenDone) {
        this.grid = grid;
        this.whenDone = whenDone;
    }

    /** Whether no more should come. */
    boolean isFull(int opsMax) {
        return ops >= opsMax || bytes >= BYTES_MAX;
    }

    /**
     * Sends a frame's operations to their partitions, where what is new and stamped later than {@code stampMsMax} is refused, and what is
     * not allowed.
     *
     * @return the frame if all of it is refused here, as on a node that is overrun: its rejections are not to wait
     */
    Optional<Frame> submit(Message.Ops frame, Allowed allowed, long stampMsMax) {
        List<Rejection> refused = new ArrayList<>(frame.rejections());
        // Before any stamp is judged: by a wrong clock good ones would be from the future.
        Optional<String> fault = grid.fault();
        fault.ifPresent(text ->
                frame.ops().forEach(op -> refused.add(new Rejection(op.id(), ErrorCode.NOT_PERSISTED, text))));
        List<Op> taken = fault.isPresent() ? List.of() : frame.ops();
        ops += frame.ops().size();
        if (taken.isEmpty()) {
            return Optional.of(Frame.of(frame, 0, Verdict.refusing(refused), frame.level(), List.of()));
        }
        long size = Apply.bytes(taken);
        bytes += size;
        long heapBytes = Apply.heapBytes(size, taken.size());
        grid.bytesInFlight().addAndGet(heapBytes);
        Map<Integer, List<Op>> byPartition = byPartition(taken);
        Submission submission = new Submission(byPartition.size(), frame.level(), done -> {
            grid.bytesInFlight().addAndGet(-heapBytes); // here, as the session may be gone by then
            refused.addAll(done.rejections());
            whenDone.accept(Frame.of(frame, size, new Verdict(refused, done.overruled()), done.level(), done.below()));
        });
        byPartition.forEach(
                (partition, some) -> grid.submit(partition, new Apply(some, stampMsMax, allowed, submission)));
        return Optional.empty();
    }

    /** The acknowledgement of a frame that is done. */
    Message.Ack done(Frame frame, long serverMs) {
        ops -= frame.ops();
        bytes -= frame.bytes();
        Verdict verdict = frame.verdict();
        return new Message.Ack(
                frame.level(),
                frame.accepted(),
                verdict.refused(),
                serverMs,
                runs(verdict.overruled()),
                frame.reached());
    }

    private static List<Run> runs(List<Long> ids) {
        long[] ascending = new long[ids.size()];
        Arrays.setAll(ascending, ids::get);
        Arrays.sort(ascending);
        return Run.of(ascending);
    }

    private static List<Run> runs(List<Op> ops, Set<Long> without) {
        long[] ids = new long[ops.size()];
        int count = 0;
        for (Op op : ops) {
            if (!without.contains(op.id())) {
                ids[count++] = op.id();
            }
        }
        return Run.of(Arrays.copyOf(ids, count));
    }

    /** Operations by partition, in the order they came. */
    private static Map<Integer, List<Op>> byPartition(List<Op> ops) {
        Map<Integer, List<Op>> grouped = new HashMap<>();
        for (Op op : ops) {
            grouped.computeIfAbsent(Partitions.of(op.key()), none -> new ArrayList<>())
                    .add(op);
        }
        return grouped;
    }
}

package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.OrTag;
import io.topgun.crdt.Stamp;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Op;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replicas of entries that are larger than a shipment or a tail. */
class LargeCellsTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(2);
    private final SimulatedReplicas.Machine writer = replicas.machines.getFirst();
    private final SimulatedReplicas.Machine follower = replicas.machines.getLast();
    private int stamps;

    private FieldsCell field(String name, int bytes) {
        byte[] value = new CborWriter().bytes(new byte[bytes]).toByteArray();
        return FieldsCell.update(Stamp.of(100, ++stamps, "w"), new String[] {name}, value);
    }

    /** Writes a field of so many bytes into the first so many entries, all at once. */
    private void write(int entries, String name, int bytes) {
        FieldsCell delta = field(name, bytes);
        writer.write(
                IntStream.range(0, entries)
                        .mapToObj(i -> new Op(i, "m", "k" + i, delta))
                        .toList(),
                level -> {});
    }

    private void write(String key) {
        writer.write(List.of(new Op(0, "m", key, Histories.value(100 + ++stamps, 1))), level -> {});
    }

    private void deliverAll() {
        while (!replicas.network.isQuiet()) {
            replicas.deliver(0);
        }
    }

    private void startBoth() {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        deliverAll();
    }

    @Test
    void shouldCatchUpThoughMoreThanAShipmentChangesBetweenTwoQuestions() {
        writer.start();
        List<String> hot = List.of("a", "b", "c", "d", "e", "f");
        hot.forEach(this::write);
        follower.start();
        for (int i = 0; i < 200 && follower.own() != ReplicaState.LIVE; i++) {
            hot.forEach(this::write);
            replicas.deliver(0);
        }
        assertEquals(ReplicaState.LIVE, follower.own());
    }

    /** Who reads there is sent whole changes, of whole cells. */
    @Test
    void shouldMakeSeveralChangesOfAShipmentOfSmallDeltasOfManyLargeEntries() {
        startBoth();
        write(30, "text", 200_000);
        deliverAll();
        long seq = follower.state.seq();
        List<Entry> flags = IntStream.range(0, 30)
                .mapToObj(i -> new Entry("m", "k" + i, field("flag", 1)))
                .toList();
        LogPosition from = follower.state.logs().of(writer.storeId).orElseThrow();
        follower.take(new Replication.Shipment(
                writer.id(), from, true, from, false, List.of(BlockCodec.toBytes(flags)), 0, ReplicaState.LIVE));
        assertInstanceOf(Event.Shipped.class, follower.turn(List.of()).getLast());
        assertEquals(
                6, follower.state.changesSince(Set.of("m"), seq, 1).entries().size(), "a MiB, and one more");
        assertEquals(
                flags.size(),
                follower.state
                        .changesSince(Set.of("m"), seq, Integer.MAX_VALUE)
                        .entries()
                        .size());
    }

    @Test
    void shouldFetchLittleElseWithALargeEntryThatIsWrittenToWhileItIsCompared() {
        Sides sides = new Sides();
        for (int i = 0; i < 1_000; i++) {
            Event event = Histories.merged("m", "k" + i, field("text", 20_000));
            List.of(sides.source, sides.own).forEach(side -> side.apply(event));
        }
        for (int i = 0; i < 100; i++) {
            sides.live.add(() -> sides.source.apply(Histories.merged("m", "k0", field("n", 1))));
        }
        sides.live.remove().run();
        sides.repair(Repair.Keep.ALL, 256 << 10, Integer.MAX_VALUE, new Random(1));
        assertTrue(sides.bytes > 20_000 && sides.bytes < 256 << 10, sides.bytes + " bytes");
    }

    @Test
    void shouldCompareNoDigestsWhenTheTailWasTooShortForAMoment() {
        startBoth();
        write("a");
        deliverAll();
        long compared = replicas.comparedMessages;
        for (int i = 0; i < 3; i++) {
            write(1, "f" + i, 300);
        }
        deliverAll();
        assertEquals(Histories.content(writer.state), Histories.content(follower.state));
        assertEquals(compared, replicas.comparedMessages);
    }

    private static OrCell member(int number) {
        return OrCell.add(
                Stamp.of(100 + number, 0, "w"),
                new CborWriter().bytes(new byte[100]).toByteArray());
    }

    @Test
    void shouldHaveTheRightDigestsWhenThoseOfALargeSetWaitForTheNextQuestion() {
        PartitionState asked = Histories.filled("m", 100);
        PartitionState unasked = Histories.filled("m", 100);
        for (int i = 0; i < 100; i++) {
            for (PartitionState state : List.of(asked, unasked)) {
                state.apply(Histories.merged("m", "set", member(i)));
                state.apply(Histories.merged("m", "other" + i % 7, Histories.value(100 + i, 1)));
            }
            if (i % 10 == 0) {
                asked.bucketDigests();
            }
        }
        assertArrayEquals(unasked.digests("m", 1), asked.digests("m", 1));
        assertArrayEquals(unasked.bucketDigests(), asked.bucketDigests());
    }

    @Test
    void shouldHashALargeObjectWhenItIsAskedForAndNotWithEachFieldThatIsWritten() {
        PartitionState asked = Histories.filled("m", 100);
        PartitionState unasked = Histories.filled("m", 100);
        List<Event.Merged> events = IntStream.range(0, 500)
                .mapToObj(i -> Histories.merged("m", "object", field("field-" + i, 1)))
                .toList();
        asked.bucketDigests();
        long bytes = allocatedBy(() -> events.forEach(unasked::apply));
        assertTrue(allocatedBy(() -> events.forEach(asked::apply)) < 1.5 * bytes);
        assertArrayEquals(unasked.digests("m", 1), asked.digests("m", 1));
    }

    private static long allocatedBy(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** 10.5 kB were measured. */
    @Test
    void shouldReckonWithTheNamesAndStampsOfAnObjectWhoseFieldsAreIds() {
        PartitionState state = Histories.state();
        for (int i = 0; i < 100; i++) {
            state.apply(Histories.merged("m", "likes", field(new UUID(i, i).toString(), 0)));
        }
        assertEquals(10_500, state.heapBytes(), 1_000);
    }

    /** Their values are not copied: by these the turn would be past its bound. */
    @Test
    void shouldRefuseNoneWhenThousandsOfMembersAreAddedAtOnce() {
        assertEquals(5_000, takenOfMany(Histories.state(), LargeCellsTest::member));
    }

    @Test
    void shouldBoundATurnByWhatItCopiesOrWalksOfASet() {
        PartitionState state = Histories.state();
        OrTag[] tags = IntStream.range(0, 20_000)
                .mapToObj(i -> member(i).tags().getFirst())
                .toArray(OrTag[]::new);
        state.apply(Histories.merged("m", "set", OrCell.of(tags)));
        state.apply(new Event.FrontierAdvanced(50));
        assertEquals(3_100, takenOfMany(state, i -> member(20_000 + i)), 100);
        OrCell forgotten = OrCell.remove(List.of(Stamp.of(1, 0, "w")), 2);
        assertEquals(114, takenOfMany(state, i -> forgotten), 2, "each is pruned again");
    }

    private static int takenOfMany(PartitionState state, IntFunction<OrCell> delta) {
        List<Op> ops = IntStream.range(0, 5_000)
                .mapToObj(i -> new Op(i, "m", "set", delta.apply(i)))
                .toList();
        return ops.size()
                - Histories.decide(state, ops).verdicts().getFirst().refused().size();
    }
}

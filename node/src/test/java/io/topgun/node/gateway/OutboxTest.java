package io.topgun.node.gateway;

import static io.topgun.node.gateway.Changes.change;
import static io.topgun.node.gateway.Changes.entry;
import static io.topgun.node.gateway.Changes.frame;
import static io.topgun.node.gateway.Changes.messages;
import static io.topgun.node.gateway.Changes.pruned;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.OrTag;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Cursor;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.lang.management.ManagementFactory;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private static final Set<String> MAP = Set.of("m");

    private int overflows;
    private final Outbox outbox = new Outbox(() -> 1000, 10_000, () -> overflows++);

    private List<Message> poll() {
        return messages(outbox.poll(MAP));
    }

    @Test
    void shouldSendNothingWhenEmpty() {
        assertTrue(outbox.isEmpty());
        assertEquals(Optional.empty(), outbox.poll(MAP));
    }

    @Test
    void shouldHandOnALoneFrameAsTheBytesThatAllSubscribersShare() {
        SharedDelta delta = change(3, 7, entry("m", "k", 1));
        assertSame(delta.message(), frame(delta).bytes());
        SharedFrame frame = frame(delta, change(3, 8, entry("m", "k", 2)), change(4, 1, entry("m", "l", 1)));
        outbox.add(frame);
        assertEquals(List.of(frame.bytes()), outbox.poll(MAP).orElseThrow().pieces());
        assertEquals(
                List.of(
                        new Message.Delta(3, 0, 7, List.of(entry("m", "k", 1))),
                        new Message.Delta(3, 0, 8, List.of(entry("m", "k", 2))),
                        new Message.Delta(4, 0, 1, List.of(entry("m", "l", 1)))),
                messages(Optional.of(Payload.of(frame.bytes()))));
        assertTrue(outbox.isEmpty());
    }

    @Test
    void shouldSendFramesAsTheyAreWhenTheyHaveWaitedForTheEventLoop() {
        List<SharedFrame> frames = IntStream.range(0, 10)
                .mapToObj(seq -> frame(IntStream.range(0, 200)
                        .mapToObj(partition -> change(partition, seq, entry("m", "k" + seq, 1)))
                        .toList()))
                .toList();
        Outbox roomy = new Outbox(() -> 1 << 20, 1 << 20, () -> {});
        roomy.add(new Message.Synced(1));
        frames.forEach(roomy::add);
        List<byte[]> pieces = roomy.poll(MAP).orElseThrow().pieces();
        assertArrayEquals(MessageCodec.encode(new Message.Synced(1)), pieces.getFirst());
        assertEquals(
                frames.stream().map(SharedFrame::bytes).toList(), pieces.subList(1, pieces.size()), "the same arrays");
    }

    @Test
    void shouldMergeWhatWaitsForTheLinkAndNothingBehindThat() {
        outbox.add(frame(change(3, 7, entry("m", "k", 1))));
        outbox.merge();
        outbox.add(frame(change(3, 8, entry("m", "l", 2)), change(4, 1, entry("m", "l", 1))));
        assertEquals(
                List.of(
                        new Message.Delta(3, 0, 8, List.of(entry("m", "k", 1), entry("m", "l", 2))),
                        new Message.Delta(4, 0, 1, List.of(entry("m", "l", 1)))),
                poll());
        outbox.add(change(3, 9, entry("m", "k", 3)));
        outbox.add(change(3, 10, entry("m", "k", 4)));
        assertEquals(2, poll().size());
    }

    private static Entry large(long ms) {
        byte[] value = new CborWriter().bytes(new byte[Outbox.LARGE_CELL_BYTES]).toByteArray();
        return new Entry("m", "k", ValueCell.set(Stamp.of(ms, 0, "w"), value, Life.FOREVER));
    }

    @Test
    void shouldSendTheLastOneOnlyWhenLargeCellsOfAKeyMeet() {
        for (int seq = 4; seq < 20; seq += 4) {
            IntStream.rangeClosed(seq - 3, seq).forEach(next -> outbox.add(frame(change(3, next, large(next)))));
            assertEquals(List.of(new Message.Delta(3, 0, seq, List.of(large(seq)))), poll());
        }
    }

    @Test
    void shouldMergeNothingWhenLargeCellsAreOfManyKeys() {
        Outbox roomy = new Outbox(() -> 1 << 20, 1 << 20, () -> {});
        for (int writes : List.of(2, 100, 1000)) {
            for (int seq = 1; seq <= writes; seq++) {
                Entry entry = new Entry("m", "k" + seq, large(1).cell());
                SharedDelta change = change(Partitions.of(entry.key()), seq, entry);
                roomy.add(frame(change, change)); // as for a map and its selection
            }
            assertEquals(2 * writes, messages(roomy.poll(MAP)).size());
        }
    }

    @Test
    void shouldMergeWhenMoreThanAFrameHasWaitedBehindAGap() {
        outbox.onSource(3, true);
        assertTrue(outbox.takeBehind(none -> false).isPresent());
        IntStream.rangeClosed(1, 100).forEach(seq -> outbox.add(frame(change(3, seq, entry("m", "k", seq)))));
        outbox.readAgainDone(3);
        assertEquals(List.of(new Message.Delta(3, 0, 100, List.of(entry("m", "k", 100)))), poll());
    }

    @Test
    void shouldCloseAFrameOfSharedOnesWhenItIsFull() {
        IntStream.range(0, 100).forEach(seq -> outbox.add(frame(change(3, seq, entry("m", "k", 1)))));
        assertEquals(980, outbox.poll(MAP).orElseThrow().bytes(), 20);
    }

    @Test
    void shouldLetFramesGoThatPassTheBoundTogether() {
        IntStream.range(5, 1000).forEach(seq -> outbox.add(frame(change(3, seq, entry("m", "k", 1)))));
        assertEquals(Optional.empty(), outbox.poll(MAP));
        assertEquals(Optional.of(Map.entry(3, Cursor.at(4))), outbox.takeBehind(none -> false));
    }

    @Test
    void shouldSplitAFrameThatHasMapsWhichAreSubscribedNoMore() {
        outbox.add(frame(change(3, 7, entry("m", "k", 1))));
        outbox.add(frame(change(3, 8, entry("m", "l", 2), entry("secret", "l", 2))));
        assertEquals(List.of(new Message.Delta(3, 0, 7, List.of(entry("m", "k", 1)))), poll());
        assertEquals(List.of(new Message.Delta(3, 0, 8, List.of(entry("m", "l", 2)))), poll());
    }

    @Test
    void shouldLetGoWhatAFrameHasOfASourceThatThePartitionHasNoMore() {
        outbox.add(frame(change(3, 7, entry("m", "k", 1)), change(4, 1, entry("m", "l", 1))));
        outbox.onSource(3, true);
        assertEquals(List.of(new Message.Delta(4, 0, 1, List.of(entry("m", "l", 1)))), poll());
    }

    @Test
    void shouldSendNothingOfAFrameOnceItCloses() {
        outbox.add(frame(change(3, 7, entry("m", "k", 1))));
        outbox.dropDeltas();
        outbox.add(frame(change(3, 8, entry("m", "k", 1))));
        assertEquals(Optional.empty(), outbox.poll(MAP));
    }

    @Test
    void shouldLetNothingOfAFrameOvertakeWhatItOmits() {
        SharedDelta omitted = SharedDelta.of(new Change.Omitted(3, 7, MAP), SessionPeer.OWN);
        outbox.add(frame(change(4, 1, entry("m", "l", 1)), omitted, change(3, 8, entry("m", "k", 1))));
        assertEquals(List.of(new Message.Delta(4, 0, 1, List.of(entry("m", "l", 1)))), poll());
        assertEquals(Optional.of(Map.entry(3, Cursor.at(6))), outbox.takeBehind(none -> false));
    }

    @Test
    void shouldLetAFrameGoThatPassesTheBound() {
        List<SharedDelta> many = new ArrayList<>();
        for (int seq = 1; seq <= 1000; seq++) {
            many.add(change(3, seq, entry("m", "k" + seq, seq)));
        }
        outbox.add(frame(many));
        assertEquals(Optional.empty(), outbox.poll(MAP));
        assertEquals(Optional.of(Map.entry(3, Cursor.at(0))), outbox.takeBehind(none -> false));
    }

    @Test
    void shouldKeepMessagesInOrderAndInFrontOfChanges() {
        outbox.add(change(3, 7, entry("m", "k", 1)));
        outbox.add(new Message.Synced(1));
        outbox.add(new Message.Synced(2));
        assertEquals(
                List.of(
                        new Message.Synced(1),
                        new Message.Synced(2),
                        new Message.Delta(3, 0, 7, List.of(entry("m", "k", 1)))),
                poll());
    }

    @Test
    void shouldMakeOneMessageOfAPartitionsChanges() {
        outbox.add(change(3, 7, entry("m", "a", 1)));
        outbox.add(change(3, 8, entry("m", "b", 2), entry("m", "a", 3)));
        outbox.merge();
        assertEquals(List.of(new Message.Delta(3, 0, 8, List.of(entry("m", "a", 3), entry("m", "b", 2)))), poll());
    }

    /** Servers that were split may have made different kinds of one key. */
    @Test
    void shouldKeepTheLowerKindOfTwoThatMeetInOneMessage() {
        OrTag tag = OrTag.live(Stamp.of(9, 0, "w"), new byte[] {1});
        outbox.add(change(3, 7, new Entry("m", "a", OrCell.of(tag))));
        outbox.add(change(3, 8, entry("m", "a", 1)));
        outbox.merge();
        assertEquals(List.of(new Message.Delta(3, 0, 8, List.of(entry("m", "a", 1)))), poll());
    }

    @Test
    void shouldLeaveOutMapsThatAreNotSubscribed() {
        outbox.add(change(3, 7, entry("m", "a", 1), entry("secret", "a", 1)));
        assertEquals(List.of(new Message.Delta(3, 0, 7, List.of(entry("m", "a", 1)))), poll());
    }

    @Test
    void shouldCloseAFrameWhenItIsFull() {
        for (int i = 0; i < 300; i++) {
            outbox.add(new Message.Synced(1000 + i));
        }
        int frames = 0;
        List<Message> all = new ArrayList<>();
        for (Optional<Payload> frame = outbox.poll(MAP); frame.isPresent(); frame = outbox.poll(MAP)) {
            assertTrue(frame.get().bytes() < 1010, "a frame of " + frame.get().bytes());
            all.addAll(messages(frame));
            frames++;
        }
        assertEquals(300, all.size());
        assertTrue(frames > 1);
    }

    @Test
    void shouldLetChangesGoPastTheBoundAndRememberThePositionInFrontOfThem() {
        for (int seq = 11; seq <= 1000; seq++) {
            outbox.add(change(seq % 2, seq, entry("m", "k" + seq, seq)));
        }
        Map<Integer, Cursor> behind = new HashMap<>();
        for (var one = outbox.takeBehind(none -> false); one.isPresent(); one = outbox.takeBehind(none -> false)) {
            behind.put(one.get().getKey(), one.get().getValue());
        }
        assertEquals(Map.of(0, Cursor.at(11), 1, Cursor.at(10)), behind);
        assertTrue(outbox.isEmpty(), "what the reading will bring is not kept as well");
        assertEquals(1, overflows);
    }

    @Test
    void shouldKeepChangesAgainOnceTheirPartitionIsReadAgain() {
        for (int seq = 1; seq <= 1000; seq++) {
            outbox.add(change(0, seq, entry("m", "k" + seq, seq)));
        }
        assertEquals(Optional.of(Map.entry(0, Cursor.at(0))), outbox.takeBehind(none -> false));
        outbox.add(change(0, 1001, entry("m", "k", 1)));
        assertEquals(List.of(), poll(), "a later change must not overtake the gap");
        outbox.readAgainDone(0);
        assertEquals(List.of(new Message.Delta(0, 0, 1001, List.of(entry("m", "k", 1)))), poll());
    }

    @Test
    void shouldReadAPartitionOnceMoreWhenItFallsBehindWhileItIsRead() {
        for (int seq = 1; seq <= 1000; seq++) {
            outbox.add(change(0, seq, entry("m", "k" + seq, seq)));
        }
        assertEquals(Optional.of(Map.entry(0, Cursor.at(0))), outbox.takeBehind(none -> false));
        for (int seq = 2001; seq <= 3000; seq++) {
            outbox.add(change(0, seq, entry("m", "k" + seq, seq)));
        }
        assertEquals(Optional.empty(), outbox.takeBehind(none -> false), "one reading of a partition at a time");
        outbox.readAgainDone(0);
        assertEquals(Optional.of(Map.entry(0, Cursor.at(2000))), outbox.takeBehind(none -> false));
    }

    @Test
    void shouldLetGoWhatWaitsOfASourceThatThePartitionHasNoMore() {
        outbox.add(change(3, 7, entry("m", "a", 1)));
        outbox.add(change(4, 7, entry("m", "b", 1)));
        outbox.onSource(3, true);
        outbox.add(change(3, 8, entry("m", "c", 1)));
        assertEquals(List.of(new Message.Delta(4, 0, 7, List.of(entry("m", "b", 1)))), poll());
        assertEquals(Optional.of(Map.entry(3, Cursor.NOWHERE)), outbox.takeBehind(none -> false));
        outbox.onSource(3, true);
        assertEquals(
                Optional.of(Map.entry(3, Cursor.NOWHERE)), outbox.takeBehind(none -> false), "the reading is void too");
        outbox.onSource(3, false);
        outbox.add(change(3, 9, entry("m", "d", 1)));
        assertEquals(Optional.empty(), outbox.takeBehind(none -> false));
        assertEquals(List.of(new Message.Delta(3, 0, 9, List.of(entry("m", "d", 1)))), poll());
    }

    /** The bound counts what waits: a reader that keeps up never falls behind, however much passes. */
    @Test
    void shouldNeverFallBehindWhenDrainedInTime() {
        List<Entry> received = new ArrayList<>();
        for (int seq = 1; seq <= 5000; seq++) {
            outbox.add(change(seq % 3, seq, entry("m", "k" + seq, seq)));
            if (seq % 50 == 0) {
                for (List<Message> frame = poll(); !frame.isEmpty(); frame = poll()) {
                    frame.forEach(message -> received.addAll(((Message.Delta) message).entries()));
                }
            }
        }
        assertEquals(Optional.empty(), outbox.takeBehind(none -> false));
        assertEquals(0, overflows);
        assertEquals(5000, received.size());
    }

    @Test
    void shouldKeepAFrontierInItsPlaceBetweenTheChangesOfItsPartition() {
        outbox.add(change(3, 7, entry("m", "a", 1)));
        outbox.add(change(3, 8, entry("m", "b", 2)));
        outbox.add(pruned(3, 9, 1000));
        outbox.add(change(3, 10, entry("m", "c", 3)));
        outbox.merge();
        assertEquals(
                List.of(
                        new Message.Delta(3, 0, 8, List.of(entry("m", "a", 1), entry("m", "b", 2))),
                        new Message.Frontier(3, 0, 9, 1000),
                        new Message.Delta(3, 0, 10, List.of(entry("m", "c", 3)))),
                poll());
    }

    @Test
    void shouldHandOnALoneFrontierToWhoeverIsSubscribed() {
        outbox.add(pruned(3, 9, 1000));
        assertEquals(List.of(new Message.Frontier(3, 0, 9, 1000)), poll());
        assertTrue(outbox.isEmpty());
    }

    @Test
    void shouldNotCopyACounterForEachShareWhenThousandsHaveGathered() {
        int writers = 8_000;
        Outbox roomy = new Outbox(() -> 1000, 1 << 20, () -> {});
        for (int seq = 1; seq <= writers; seq++) {
            roomy.add(change(3, seq, new Entry("m", "likes", CounterCell.share(Stamp.of(1, 0, "w" + seq), 1, 0))));
        }
        roomy.merge();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Optional<Payload> frame = roomy.poll(MAP);
        long bytesEach = (threads.getCurrentThreadAllocatedBytes() - before) / writers;
        Message.Delta delta = (Message.Delta) messages(frame).getFirst();
        assertEquals(writers, ((CounterCell) delta.entries().getFirst().cell()).value());
        assertTrue(bytesEach < 20_000, bytesEach + " bytes for each share");
    }

    @Test
    void shouldLookAtItsOwnEntriesOnlyWhenAChangeHasManyMaps() {
        List<Entry> all = IntStream.range(0, 200)
                .mapToObj(i -> entry("m" + i % 100, "k" + i, 1))
                .toList();
        Set<Entry> seen = new HashSet<>();
        List<Entry> watched = new AbstractList<>() {
            @Override
            public Entry get(int i) {
                seen.add(all.get(i));
                return all.get(i);
            }

            @Override
            public int size() {
                return all.size();
            }
        };
        Set<String> maps = all.stream().map(Entry::map).collect(Collectors.toSet());
        SharedDelta wide = SharedDelta.of(new Change.Merged(3, 7, maps, watched, new byte[0]), SessionPeer.OWN);
        List<Entry> own = List.of(all.get(5), all.get(70), all.get(105), all.get(170));
        for (int waiting = 1; waiting <= 2; waiting++) {
            seen.clear();
            Collections.nCopies(waiting, wide).forEach(outbox::add);
            outbox.merge();
            assertArrayEquals(
                    MessageCodec.encode(new Message.Delta(3, 0, 7, own)),
                    Changes.bytes(outbox.poll(Set.of("m5", "m70", "other")).orElseThrow()));
            assertEquals(Set.copyOf(own), seen);
        }
    }
}

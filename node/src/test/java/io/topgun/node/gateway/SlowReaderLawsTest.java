package io.topgun.node.gateway;

import static io.topgun.node.gateway.Changes.change;
import static io.topgun.node.gateway.Changes.entry;
import static io.topgun.node.gateway.Changes.pruned;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.Sampled;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.junit.jupiter.api.Test;

/** A reader of any speed that follows the positions of docs/PROTOCOL.md, section 4, misses no change. */
@AddLifecycleHook(Sampled.class)
class SlowReaderLawsTest {
    /** Partitions that change; the other ones are empty and answer at once. */
    private static final int PARTITIONS = 3;

    /** What may happen next. */
    sealed interface Step {
        /** A replica changes; the hub will tell. */
        record Changed(int partition) implements Step {}

        /** A replica prunes, as a change of its own; the hub will tell. */
        record Pruned(int partition) implements Step {}

        /** The hub tells the session of some of the oldest changes that it was not told of, together. */
        record Tell(int changes) implements Step {}

        /** The event loop comes to what waits for the session. */
        record Take() implements Step {}

        /** The socket takes no more for now. */
        record Stall() implements Step {}

        /** It has to wait for a turn to read, or gets one. */
        record Turn(boolean isOver) implements Step {}

        /** The socket takes a frame. */
        record Poll() implements Step {}

        /** Live changes wait for the link from now on, or no longer. */
        record Link(boolean isOutrun) implements Step {}

        /** A replica answers one of the questions that wait, with this many changes at most. */
        record Answer(int which, int changes) implements Step {}

        /** The client opens its second map, or closes it. */
        record Toggle() implements Step {}
    }

    /** What the client has of one map. */
    private static final class Copy {
        private final String map;
        private final Map<Integer, Long> toldFrontiers = new HashMap<>();
        private final Set<Integer> caughtUp = new HashSet<>();
        private final Map<Integer, Long> positions = new HashMap<>();
        private final Set<String> received = new HashSet<>();

        private Copy(String map) {
            this.map = map;
        }

        private void merge(List<Entry> entries) {
            for (Entry entry : entries) {
                if (entry.map().equals(map)) {
                    received.add(entry.key());
                }
            }
        }
    }

    /** Every change of a partition writes a key of its own, {@code p-seq}, into both maps. */
    private static final class World {
        private final SessionPeer peer = new SessionPeer(150, 250, 8);
        private final long[] seqs = new long[PARTITIONS];
        /** Of each partition; it is the number of the change that pruned it, for short. */
        private final long[] frontiers = new long[PARTITIONS];

        private final Map<Integer, Set<Long>> keys = new HashMap<>();
        private final Map<Integer, NavigableSet<Long>> prunes = new HashMap<>();
        private final Queue<SharedDelta> untold = new ArrayDeque<>();
        private final Map<Long, Copy> copies = new HashMap<>();
        private final Set<Long> synced = new HashSet<>();
        private final News news = new News(2, 1_000, () -> {});
        /** It hears of a map that is closed only behind its next frame. */
        private final Set<String> mapsAtTheHub = new HashSet<>();

        private int lagsTold;
        private long lastSubId;
        /** Whether the event loop comes to the session only by a step of its own. */
        boolean isLoopBehind;

        World() {
            open("m");
            answerTheEmpty();
            peer.told = tag -> news.add(session -> peer.tellInterest(tag));
            // What is opened later is caught up without a question, as others were told the same.
            peer.recent = (source, partition, from) -> Optional.of(chunk(-1, partition, from, Set.of("m", "n"), 1_000));
        }

        private void open(String map) {
            copies.put(++lastSubId, new Copy(map));
            mapsAtTheHub.add(map);
            peer.subscribe(lastSubId, List.of(map), Map.of());
        }

        private void toggle() {
            if (copies.size() == 1) {
                open("n");
            } else {
                copies.remove(lastSubId);
                peer.receive(new Message.Unsubscribe(lastSubId));
            }
        }

        void run(Step step) {
            switch (step) {
                case Step.Changed changed -> {
                    int partition = changed.partition();
                    long seq = ++seqs[partition];
                    keys.computeIfAbsent(partition, none -> new HashSet<>()).add(seq);
                    String key = partition + "-" + seq;
                    untold.add(change(partition, seq, entry("m", key, seq), entry("n", key, seq)));
                }
                case Step.Pruned prune -> {
                    int partition = prune.partition();
                    frontiers[partition] = ++seqs[partition];
                    prunes.computeIfAbsent(partition, none -> new TreeSet<>()).add(seqs[partition]);
                    untold.add(pruned(partition, seqs[partition], frontiers[partition]));
                }
                case Step.Tell tell -> {
                    List<SharedDelta> told = new ArrayList<>();
                    while (!untold.isEmpty() && told.size() < tell.changes()) {
                        told.add(untold.remove());
                    }
                    if (!told.isEmpty()) {
                        news.add(new SharedFrame(told, mapsAtTheHub, tell.changes() % 2 == 0 ? 1 : 1_000));
                    }
                    mapsAtTheHub.retainAll(
                            copies.values().stream().map(copy -> copy.map).toList());
                }
                case Step.Stall stall -> peer.session.onSocketFull();
                case Step.Turn turn
                when turn.isOver() -> {
                    peer.loop.isCrowded = true;
                    peer.share.spend(Turns.TURN_BYTES);
                }
                case Step.Turn turn -> peer.loop.relieve();
                case Step.Take take -> news.tell(peer.session);
                case Step.Link link when link.isOutrun() -> peer.fillLink();
                case Step.Link link -> peer.drainLink();
                case Step.Poll poll -> peer.poll().forEach(this::onMessage);
                case Step.Answer answer -> {
                    if (!peer.asked.isEmpty()) {
                        ReadReply reply =
                                answer(peer.asked.remove(answer.which() % peer.asked.size()), answer.changes());
                        news.add(session -> session.onRead(reply));
                    }
                }
                case Step.Toggle toggle -> toggle();
            }
            if (!isLoopBehind) {
                news.tell(peer.session);
            }
            answerTheEmpty();
        }

        private void answerTheEmpty() {
            List<SessionPeer.Asked> empty = new ArrayList<>();
            peer.asked.removeIf(asked -> asked.partition() >= PARTITIONS && empty.add(asked));
            empty.forEach(asked -> peer.session.onRead(answer(asked, 1)));
        }

        private ReadReply answer(SessionPeer.Asked asked, int changes) {
            PartitionReplica.Read read = (PartitionReplica.Read) asked.question();
            return chunk(read.tag(), asked.partition(), read.from(), read.maps(), changes);
        }

        private ReadReply.Chunk chunk(long tag, int partition, Cursor from, Set<String> maps, int changes) {
            long last = partition < PARTITIONS ? seqs[partition] : 0;
            long frontier = partition < PARTITIONS ? frontiers[partition] : 0;
            long upTo = Math.min(last, from.seq() + changes);
            List<Entry> entries = LongStream.rangeClosed(from.seq() + 1, upTo)
                    .filter(seq -> isKey(partition, seq))
                    .boxed()
                    .flatMap(seq -> maps.stream().map(map -> entry(map, partition + "-" + seq, seq)))
                    .toList();
            return new ReadReply.Chunk(tag, partition, Cursor.at(upTo), upTo < last, entries, frontier);
        }

        private boolean isKey(int partition, long seq) {
            return keys.getOrDefault(partition, Set.of()).contains(seq);
        }

        private void onMessage(Message message) {
            switch (message) {
                case Message.Snapshot chunk ->
                    Optional.ofNullable(copies.get(chunk.subId())).ifPresent(copy -> onChunk(copy, chunk));
                case Message.Delta delta ->
                    copies.values().forEach(copy -> {
                        copy.merge(delta.entries());
                        position(copy, delta.partition(), delta.seq());
                    });
                case Message.Frontier frontier -> copies.values().forEach(copy -> onFrontier(copy, frontier));
                case Message.Synced done -> assertTrue(synced.add(done.subId()), "told twice");
                case Message.Lag lag -> assertEquals(++lagsTold % 2 == 1, lag.lags());
                default -> throw new AssertionError("not part of this: " + message);
            }
        }

        private void onChunk(Copy copy, Message.Snapshot chunk) {
            copy.merge(chunk.entries());
            if (!chunk.more()) {
                copy.caughtUp.add(chunk.partition());
                chunk.frontierMs().ifPresent(ms -> copy.toldFrontiers.merge(chunk.partition(), ms, Math::max));
            }
            position(copy, chunk.partition(), chunk.more() ? 0 : chunk.seq());
        }

        private void onFrontier(Copy copy, Message.Frontier frontier) {
            if (copy.caughtUp.contains(frontier.partition())) { // else passed over
                copy.toldFrontiers.merge(frontier.partition(), frontier.frontierMs(), Math::max);
            }
            position(copy, frontier.partition(), frontier.seq());
        }

        /** Nothing behind the position may be missing, nor untold what was pruned there: nobody would tell it again. */
        private void position(Copy copy, int partition, long seq) {
            long position = copy.positions.merge(partition, seq, Math::max);
            if (copy.caughtUp.contains(partition)) {
                for (long before = 1; before <= position; before++) {
                    String key = partition + "-" + before;
                    assertTrue(
                            copy.received.contains(key) || !isKey(partition, before),
                            "position " + position + " without " + key);
                }
                Long pruned = prunes.getOrDefault(partition, new TreeSet<>()).floor(position);
                assertTrue(
                        pruned == null || copy.toldFrontiers.getOrDefault(partition, 0L) >= pruned,
                        "position " + position + " without the frontier " + pruned);
            }
        }

        /** Everything comes to rest: all are told, answered and polled. */
        void settle() {
            peer.drainLink();
            isLoopBehind = false;
            run(new Step.Turn(false));
            while (!untold.isEmpty()) {
                run(new Step.Tell(2));
            }
            boolean busy = true;
            while (busy) {
                List<Message> some = peer.poll();
                some.forEach(this::onMessage);
                busy = !some.isEmpty() || !peer.asked.isEmpty();
                run(new Step.Answer(0, 2));
            }
        }
    }

    @Provide
    Arbitrary<Step> steps() {
        Arbitrary<Step> changes =
                Arbitraries.integers().between(0, PARTITIONS - 1).map(Step.Changed::new);
        Arbitrary<Step> prunes =
                Arbitraries.integers().between(0, PARTITIONS - 1).map(Step.Pruned::new);
        Arbitrary<Step> answers = Combinators.combine(
                        Arbitraries.integers().between(0, 7),
                        Arbitraries.integers().between(1, 6))
                .as(Step.Answer::new);
        return Arbitraries.frequencyOf(
                Tuple.of(4, changes),
                Tuple.of(1, prunes),
                Tuple.of(4, Arbitraries.integers().between(1, 12).map(Step.Tell::new)),
                Tuple.of(1, Arbitraries.just(new Step.Take())),
                Tuple.of(1, Arbitraries.just(new Step.Stall())),
                Tuple.of(1, Arbitraries.integers().between(0, 3).map(one -> new Step.Turn(one == 1))),
                Tuple.of(4, Arbitraries.just(new Step.Poll())),
                Tuple.of(1, Arbitraries.integers().between(0, 3).map(one -> new Step.Link(one == 1))),
                Tuple.of(1, Arbitraries.just(new Step.Toggle())),
                Tuple.of(4, answers));
    }

    @Property(tries = 500)
    void noPositionIsAheadOfAChange(@ForAll("manySteps") List<Step> steps, @ForAll boolean isLoopBehind) {
        World world = new World();
        world.isLoopBehind = isLoopBehind;
        steps.forEach(world::run);
        world.settle();
        assertEquals(0, world.lagsTold % 2, "a lag has no end");
        assertTrue(world.synced.containsAll(world.copies.keySet()));
        world.copies.values().forEach(copy -> assertHasAll(copy, world));
    }

    private static void assertHasAll(Copy copy, World world) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (long seq = 1; seq <= world.seqs[partition]; seq++) {
                assertTrue(copy.received.contains(partition + "-" + seq) || !world.isKey(partition, seq));
            }
            assertEquals(world.frontiers[partition], copy.toldFrontiers.getOrDefault(partition, 0L));
            assertEquals(world.seqs[partition], copy.positions.get(partition));
        }
    }

    @Provide
    Arbitrary<List<Step>> manySteps() {
        return steps().list().ofMinSize(150).ofMaxSize(300);
    }

    @Test
    void shouldSendNoLaterChangeAheadOfAGapThatIsReadInSeveralChunks() {
        World world = new World();
        world.settle();
        for (int i = 0; i < 20; i++) {
            world.run(new Step.Changed(0));
            world.run(new Step.Tell(1));
        }
        for (int i = 0; i < 15; i++) {
            world.run(new Step.Poll());
            world.run(new Step.Changed(0));
            world.run(new Step.Tell(1));
            world.run(new Step.Answer(0, 3));
        }
        world.settle();
        assertEquals(35, Objects.requireNonNull(world.copies.get(1L)).positions.get(0));
    }

    @Test
    void shouldReadAgainForAMapThatWasOpenedMeanwhile() {
        World world = new World();
        world.settle();
        for (int i = 0; i < 10; i++) {
            world.run(new Step.Changed(0));
            world.run(new Step.Tell(1));
        }
        world.run(new Step.Poll());
        assertEquals(1, world.peer.asked.size(), "what was let go, of the one map");
        world.run(new Step.Toggle());
        world.run(new Step.Changed(0));
        world.run(new Step.Answer(0, 11));
        world.settle();
    }
}

package io.topgun.node.hub;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.partition.Change;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** Who is told which changes, and what their frames hold. */
class GatheringTest {
    private static final String SELECTION = "m?{\"f\":1}";

    private final Source source = new Source(new NodeId("a", 1), 1, 1, 0, 1);
    private final SourceTable sources = SourceTable.NONE.with(
            Stream.of(0, 1, 2, 3).collect(toMap(partition -> partition, partition -> Optional.of(source))));
    private final Gathering gathering = new Gathering();

    private static Entry entry(String map, long ms) {
        return new Entry(map, "k", ValueCell.set(Stamp.of(ms, 0, "w"), new byte[] {1}, Life.FOREVER));
    }

    private static Change merged(int partition, long seq, String... maps) {
        List<Entry> entries = Stream.of(maps).map(map -> entry(map, seq)).toList();
        return new Change.Merged(partition, seq, Set.of(maps), entries, BlockCodec.toBytes(entries));
    }

    /** A listener for each wish, who was told; by the same gathering each time, in which nothing may be left. */
    private List<Hubs.Listener> tell(List<Change> changes, List<Set<String>> wishes) {
        Interests interests = new Interests();
        List<Hubs.Listener> listeners = new ArrayList<>();
        for (Set<String> maps : wishes) {
            listeners.add(new Hubs.Listener());
            listeners.getLast().onSources(sources);
            interests.add(listeners.getLast(), maps);
        }
        changes.forEach(change -> gathering.add(SharedDelta.of(change, source)));
        gathering.tell(interests);
        return listeners;
    }

    private static List<Message> messages(SharedFrame frame) {
        return MessageCodec.decode(frame.bytes(), Limits.defaults());
    }

    @Provide
    Arbitrary<List<Set<String>>> wishes() {
        return Arbitraries.subsetOf("m", "n", "quiet", SELECTION)
                .ofMinSize(1)
                .list()
                .ofMaxSize(12);
    }

    @Provide
    Arbitrary<List<Change>> changes() {
        return Combinators.combine(
                        Arbitraries.integers().between(0, 3),
                        Arbitraries.longs().between(1, 1_000),
                        Arbitraries.integers().between(0, 5))
                .as((partition, seq, kind) -> switch (kind) {
                    case 0 -> merged(partition, seq, "m");
                    case 1 -> merged(partition, seq, "n");
                    case 2 -> merged(partition, seq, "m", "n");
                    case 3 -> merged(partition, seq, SELECTION);
                    case 4 -> new Change.Omitted(partition, seq, Set.of(SELECTION));
                    default -> new Change.Pruned(partition, seq, 1);
                })
                .list()
                .ofMaxSize(30);
    }

    @Property
    void eachIsToldWhatConcernsItInOrderAndInOneFrame(
            @ForAll("changes") List<Change> changes, @ForAll("wishes") List<Set<String>> wishes) {
        List<Hubs.Listener> listeners = tell(changes, wishes);
        for (int i = 0; i < wishes.size(); i++) {
            Set<String> maps = wishes.get(i);
            List<Change> own = changes.stream().filter(it -> it.concerns(maps)).toList();
            assertEquals(
                    own, listeners.get(i).told.stream().map(SharedDelta::change).toList());
            assertEquals(own.isEmpty() ? 0 : 1, listeners.get(i).frames.size());
        }
    }

    @Property
    void aFrameHasTheCellsOfItsReadersMapsAndNoOthers(
            @ForAll("changes") List<Change> some, @ForAll("wishes") List<Set<String>> wishes) {
        List<Change> changes =
                some.stream().filter(Change.Merged.class::isInstance).toList();
        List<Hubs.Listener> listeners = tell(changes, wishes);
        for (int i = 0; i < wishes.size(); i++) {
            Set<String> maps = wishes.get(i);
            assertEquals(
                    changes.stream()
                            .flatMap(change -> change.entries().stream())
                            .filter(entry -> maps.contains(entry.map()))
                            .toList(),
                    listeners.get(i).shared.stream()
                            .flatMap(frame -> messages(frame).stream())
                            .flatMap(delta -> ((Message.Delta) delta).entries().stream())
                            .toList());
        }
    }

    @Test
    void shouldShareAFrameWhenWhatElseIsWantedHasNotChanged() {
        List<Hubs.Listener> listeners = tell(
                List.of(merged(0, 1, "m"), merged(0, 2, "n"), merged(0, 3, "m", "n")),
                List.of(Set.of("m", "n", "own"), Set.of("m"), Set.of("m", "n")));
        assertSame(
                listeners.get(0).shared.getFirst().bytes(),
                listeners.get(2).shared.getFirst().bytes());
    }

    @Test
    void shouldMergeTheChangesOfAPartitionWhenManyAreTold() {
        List<Hubs.Listener> listeners = tell(
                List.of(
                        merged(0, 1, "m"),
                        merged(1, 1, "m"),
                        merged(0, 2, "m", "n"),
                        new Change.Pruned(0, 3, 1),
                        merged(0, 4, "m")),
                Collections.nCopies(SharedFrame.MERGED_FOR_READERS_MIN, Set.of("m")));
        assertEquals(
                List.of(
                        new Message.Delta(0, 0, 2, List.of(entry("m", 2))),
                        new Message.Frontier(0, 0, 3, 1),
                        new Message.Delta(0, 0, 4, List.of(entry("m", 4))),
                        new Message.Delta(1, 0, 1, List.of(entry("m", 1)))),
                messages(listeners.getFirst().shared.getFirst()));
    }

    @Test
    void shouldKnowAFrameNotToBeOfOtherSourcesWhenItWasOfSome() {
        SharedFrame frame = tell(List.of(merged(0, 1, "m"), merged(1, 1, "m")), List.of(Set.of("m")))
                .getFirst()
                .shared
                .getFirst();
        assertTrue(frame.isOf(sources));
        SourceTable others = sources.with(Map.of(1, Optional.empty()));
        assertFalse(frame.isOf(others));
        assertFalse(frame.isOf(others), "nor for the next session");
    }
}

package io.topgun.node.hub;

import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.partition.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Which changes share a frame, and in what order they are told. */
class GatheringTest {
    private static final String SELECTION = "m?{\"f\":1}";

    private final Source source = new Source(new NodeId("a", 1), 1, 1, 0, 1);
    private final Gathering gathering = new Gathering();

    private static Change merged(int partition, long seq, String... maps) {
        return new Change.Merged(partition, seq, Set.of(maps), List.of(), Hubs.NO_CELLS);
    }

    private List<List<Change>> frames(List<Change> changes) {
        changes.forEach(change -> gathering.add(SharedDelta.of(change, source)));
        return gathering.take().stream()
                .map(frame -> frame.deltas().stream().map(SharedDelta::change).toList())
                .toList();
    }

    private static Map<Integer, List<Change>> byPartition(List<Change> changes) {
        return changes.stream().collect(groupingBy(Change::partition));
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
    void eachPartitionKeepsItsOrder(@ForAll("changes") List<Change> changes) {
        List<Change> told = frames(changes).stream().flatMap(List::stream).toList();
        assertEquals(byPartition(changes), byPartition(told));
    }

    @Property
    void aFrameIsOfTheSameMapsOrOfOneThatIsOmitted(@ForAll("changes") List<Change> changes) {
        for (List<Change> frame : frames(changes)) {
            assertEquals(1, frame.stream().map(Change::maps).distinct().count());
            assertTrue(frame.size() == 1 || frame.stream().noneMatch(Change.Omitted.class::isInstance));
        }
    }

    @Property
    void whatWasTakenLeavesNoTrace(@ForAll("changes") List<Change> changes) {
        assertEquals(frames(changes), frames(changes));
    }

    @Example
    void shouldGiveEachMapAndSelectionOneFrameWhenTheirChangesTakeTurns() {
        List<Change> changes = new ArrayList<>();
        for (int partition = 0; partition < 20; partition += 2) {
            changes.add(merged(partition, 6, SELECTION));
            changes.add(merged(partition, 7, "m"));
            changes.add(merged(partition + 1, 7, "n"));
        }
        assertEquals(
                List.of(10, 10, 10), frames(changes).stream().map(List::size).toList());
    }
}

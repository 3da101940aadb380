package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.topgun.crdt.Partitions;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class PositionsTest {
    @Provide
    Arbitrary<Map<Integer, Position>> maps() {
        Arbitrary<Long> few = Arbitraries.longs().between(0, 3);
        return Arbitraries.maps(
                        Arbitraries.integers().between(0, Partitions.COUNT - 1),
                        Combinators.combine(few, few, Arbitraries.longs()).as(Position::new))
                .ofMaxSize(100);
    }

    @Property
    void theyAreTheMapThatTheyWereMadeOf(@ForAll("maps") Map<Integer, Position> map) {
        Positions positions = Positions.copyOf(map);
        assertEquals(map.entrySet(), positions.entrySet());
        for (int partition = -1; partition <= Partitions.COUNT; partition++) {
            assertEquals(map.get(partition), positions.get(partition));
            assertNull(positions.get(partition + (1 << 16)));
        }
    }
}

package io.topgun.loadtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Partitions;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StatusTest {
    private static BitSet from(int first) {
        BitSet partitions = new BitSet();
        partitions.set(first, Partitions.COUNT);
        return partitions;
    }

    @Test
    void shouldBelieveANodeOfItselfAndOthersOfOneThatIsSilent() {
        Status stale = new Status(3, "a", 1, false, Map.of("a", from(0), "b", from(0), "c", from(0)), 0, 0);
        Status own = new Status(3, "b", 2, false, Map.of("a", from(0), "b", from(1)), 0, 0);
        assertEquals(3, Status.leastLive(List.of(stale), Set.of()));
        assertEquals(2, Status.leastLive(List.of(own, stale), Set.of()));
    }

    @Test
    void shouldBelieveNobodyOfANodeThatHasEnded() {
        String a = "pekko://topgun@127.0.0.1:7270";
        Map<String, BitSet> live = Map.of(a, from(0), "pekko://topgun@127.0.0.2:7270", from(0));
        assertEquals(1, Status.leastLive(List.of(new Status(2, a, 1, false, live, 0, 0)), Set.of("127.0.0.2:7270")));
    }
}

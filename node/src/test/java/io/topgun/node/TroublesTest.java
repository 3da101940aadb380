package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.NodeInfo;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TroublesTest {
    private static String told(Optional<String> brokenDisk, boolean hangs) {
        return Troubles.worst(brokenDisk, hangs, Optional.of("clock"), Congestion.Finding.CONGESTED_ALONE)
                .why();
    }

    @Test
    void shouldTellOfItsDiskThoughItsClockIsWrong() {
        assertEquals("full", told(Optional.of("full"), true));
        assertEquals(NodeInfo.HANGS, told(Optional.empty(), true));
        assertEquals("clock", told(Optional.empty(), false));
    }
}

package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.Islands.Sighting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveTest {
    private final Move move = new Move(node(0).address());

    private static NodeId node(int number) {
        return new NodeId("pekko://topgun@topgun-" + number + ":7270", number);
    }

    private boolean isKnownBehindCallOf(int caller, int... members) {
        List<NodeId> all = IntStream.of(members).mapToObj(MoveTest::node).toList();
        return move.isKnownToAll(new Sighting(node(caller), all, false, node(0).address(), true));
    }

    @Test
    void shouldWaitForAllMembersButItsOwnLastRun() {
        assertFalse(isKnownBehindCallOf(1, 0, 1, 2));
        assertFalse(isKnownBehindCallOf(1, 0, 1, 2));
        assertTrue(isKnownBehindCallOf(2, 0, 1, 2));
    }

    @Test
    void shouldNotWaitForOneThatIsGivenUpMeanwhile() {
        assertFalse(isKnownBehindCallOf(1, 1, 2));
        assertTrue(isKnownBehindCallOf(1, 1));
    }

    @Test
    void shouldBeKnownByAnotherAddressOfTheSameName(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("cluster-address");
        KeptAddress first = new KeptAddress(file, List.of("topgun-0", "10.0.0.1"));
        assertFalse(first.hasMoved());
        first.keep();
        assertFalse(first.hasMoved());
        assertFalse(new KeptAddress(file, List.of("topgun-1", "10.0.0.2")).hasMoved());
        assertFalse(KeptAddress.of(file, "10.0.0.2").hasMoved());
        KeptAddress moved = new KeptAddress(file, List.of("topgun-0", "10.0.0.2"));
        assertTrue(moved.hasMoved());
        Files.write(file, new byte[] {-1});
        assertFalse(moved.hasMoved());
        moved.keep();
        assertTrue(first.hasMoved());
    }
}

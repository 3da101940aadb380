package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.partition.PartitionReplica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A token may give a right to all maps with a prefix, so their names are the client's choice. */
class SessionNamesTest {
    /** Partitions. Each takes some hundredths of a second on a busy machine, and a second or so by the square of the names. */
    private static final int MOVED = 50;

    private final SessionPeer peer = new SessionPeer(128 << 10, 100_000, 8);

    @Test
    void shouldTakeLittleTimeForMapsWhoseNamesWereChosenToShareAHash() {
        for (int subId = 0; subId < 10; subId++) {
            List<String> maps = IntStream.range(subId * 1_000, (subId + 1) * 1_000)
                    .mapToObj(i -> Integer.toBinaryString((1 << 14) + i)
                            .replace("0", "Aa")
                            .replace("1", "BB"))
                    .toList();
            peer.subscribe(subId, maps, Map.of());
            answerAll();
        }
        // Each partition is read again for all of them.
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            peer.switchTo(IntStream.range(0, MOVED), SessionPeer.other(1));
            assertTrue(answerAll() >= MOVED);
        });
    }

    private int answerAll() {
        int answered = 0;
        for (peer.pollAll(); !peer.asked.isEmpty(); peer.pollAll(), answered++) {
            SessionPeer.Asked asked = peer.asked.removeFirst();
            peer.session.onRead(
                    SessionPeer.chunk((PartitionReplica.Read) asked.question(), asked.partition(), 0, List.of()));
        }
        return answered;
    }
}

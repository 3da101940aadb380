package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void shouldGiveUpAMapOnceNoSubscriptionHasIt() {
        Subscriptions subscriptions = new Subscriptions();
        subscriptions.begin(1, Set.of("a", "b"));
        subscriptions.begin(2, Set.of("b", "c"));
        assertEquals(List.of(1L, 2L), subscriptions.with("b"));
        assertEquals(9_996, room(subscriptions));
        assertEquals(Optional.of(Set.of("a")), subscriptions.end(1));
        assertEquals(Optional.empty(), subscriptions.end(1));
        assertEquals(Set.of("b", "c"), subscriptions.maps());
        assertEquals(List.of(), subscriptions.with("a"));
        assertEquals(List.of(2L), subscriptions.with("b"));
        assertEquals(9_998, room(subscriptions));
        assertEquals(Optional.of(Set.of("b", "c")), subscriptions.end(2));
    }

    /** How many maps more there may be. */
    private static int room(Subscriptions subscriptions) {
        int room = 10_000;
        while (subscriptions.areTooMany(Collections.nCopies(room, "x"))) {
            room--;
        }
        return room;
    }

    @Test
    void shouldTakeAHundredSelections() {
        Subscriptions subscriptions = new Subscriptions();
        subscriptions.begin(1, Set.of("m?{\"a\":1}", "m"));
        assertFalse(subscriptions.areTooMany(Collections.nCopies(99, "m?{\"a\":2}")));
        assertTrue(subscriptions.areTooMany(Collections.nCopies(100, "m?{\"a\":2}")));
        subscriptions.end(1);
        assertFalse(subscriptions.areTooMany(Collections.nCopies(100, "m?{\"a\":2}")));
    }

    /** One small frame may begin and end thousands, on a thread that serves others too. */
    @Test
    void shouldCostNoMoreWhereTheClientHasManyOtherMaps() {
        bytesToBeginAndEnd(0); // loads the classes
        long alone = bytesToBeginAndEnd(0);
        long besideMany = bytesToBeginAndEnd(9_000);
        assertTrue(besideMany < 2 * alone, besideMany + " bytes, alone " + alone);
    }

    /** What a session allocates for a frame of 1,000 SUBSCRIBEs, each ended at once, beside a number of other maps. */
    private long bytesToBeginAndEnd(int others) {
        SessionPeer peer = new SessionPeer(1_000, 1_000, 4);
        peer.told = tag -> {}; // nothing is read
        for (int first = 0; first < others; first += 1_000) {
            List<String> maps =
                    IntStream.range(first, first + 1_000).mapToObj(i -> "m" + i).toList();
            peer.subscribe(first, maps, Map.of());
        }
        CborWriter frame = new CborWriter();
        for (int i = 0; i < 1_000; i++) {
            MessageCodec.encode(new Message.Subscribe(1, List.of("x"), Map.of()), frame);
            MessageCodec.encode(new Message.Unsubscribe(1), frame);
        }
        byte[] bytes = frame.toByteArray();
        long before = threads.getCurrentThreadAllocatedBytes();
        peer.session.onFrame(bytes);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}

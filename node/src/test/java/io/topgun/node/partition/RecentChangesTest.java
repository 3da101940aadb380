package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.protocol.Entry;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RecentChangesTest {
    private static final int KEYS = 100;
    private static final int ENOUGH = 1 << 20;
    private static final List<Set<String>> MAPS =
            List.of(Set.of("m"), Set.of("n"), Set.of("m", "n"), Set.of("m?{\"f\":1}"));
    private static final List<Integer> SIZES = List.of(600, 900, ENOUGH, 2 * ENOUGH);

    private final PartitionState state = Histories.filled("m", KEYS);

    private List<Entry> read(int bytesMax) {
        return state.changesSince(Set.of("m"), 0, bytesMax).entries();
    }

    /** In some tries, as a collection may come between two reads. */
    private boolean isShared(int firstBytesMax, int secondBytesMax) {
        return IntStream.range(0, 10).anyMatch(i -> read(firstBytesMax) == read(secondBytesMax));
    }

    @Test
    void shouldReadOnceForAllWhoAreToldTheSame() {
        assertTrue(isShared(600, 600));
        assertTrue(isShared(ENOUGH, 2 * ENOUGH));
    }

    @Test
    @Timeout(30)
    void shouldKeepNothingFromTheCollector() {
        WeakReference<List<Entry>> told = new WeakReference<>(read(ENOUGH));
        while (told.get() != null && !Thread.currentThread().isInterrupted()) {
            System.gc();
        }
        assertEquals(KEYS, read(ENOUGH).size());
    }

    @Property(tries = 100)
    void anAnswerIsThatOfAStateWhichWasNeverRead(@ForAll @Size(max = 40) List<@IntRange(max = 39) Integer> steps) {
        PartitionState read = Histories.filled("m", KEYS);
        List<Event> events = new ArrayList<>();
        for (int step : steps) {
            if (step >= 32) {
                events.add(Histories.merged(
                        step % 2 == 0 ? "m" : "n", "k" + step % 8, Histories.value(1_000 + events.size(), 1)));
                read.apply(events.getLast());
                continue;
            }
            PartitionState unread = Histories.filled("m", KEYS);
            events.forEach(unread::apply);
            Set<String> maps = MAPS.get(step % 4);
            int bytesMax = SIZES.get(step / 4 % 4);
            int fromSeq = step / 16;
            assertEquals(unread.changesSince(maps, fromSeq, bytesMax), read.changesSince(maps, fromSeq, bytesMax));
        }
    }
}

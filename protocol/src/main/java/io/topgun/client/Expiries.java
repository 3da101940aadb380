package io.topgun.client;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** When entries come to their end, and when those did that have: if the clock turns out to have been ahead, they are there again. */
final class Expiries {
    private final Map<String, End> ends = new HashMap<>();
    private final NavigableSet<End> inOrder =
            new TreeSet<>(Comparator.comparingLong(End::ms).thenComparing(End::key));
    /** The time of the last look. */
    private long seenMs;

    private record End(long ms, String key) {}

    /** From a time on: what has ended before is nothing to tell. */
    Expiries(long nowMs) {
        this.seenMs = nowMs;
    }

    /** The end of a key's entry; {@link Long#MAX_VALUE}: it has none. */
    void set(String key, long endMs) {
        End before = endMs == Long.MAX_VALUE ? ends.remove(key) : ends.put(key, new End(endMs, key));
        if (before != null) {
            inOrder.remove(before);
        }
        if (endMs != Long.MAX_VALUE) {
            inOrder.add(new End(endMs, key));
        }
    }

    /** Whether the end of a key's entry was still to come at the last look. */
    boolean has(String key) {
        End end = ends.get(key);
        return end != null && end.ms > seenMs;
    }

    /** Keys whose end has come since the last look, or is still to come after all. */
    List<String> take(long nowMs) {
        End before = new End(seenMs + 1, "");
        End now = new End(nowMs + 1, "");
        seenMs = nowMs;
        return (before.ms <= now.ms ? inOrder.subSet(before, now) : inOrder.subSet(now, before))
                .stream().map(End::key).toList();
    }
}

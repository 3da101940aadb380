package io.topgun.node.cluster;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * How far behind the lanes to other nodes are, by probes that go there and back behind all that waits for them. Safe on any thread.
 *
 * <p>A lane keeps its order. So an answer may be taken for lost only when a probe is back that left behind it: who asks again before that
 * puts a second answer behind the first, and a link that is too narrow for these carries ever more of them and ever less else. A probe
 * that is lost is made up for by the next.
 */
final class Delays {
    /** Far less, too, than the minutes after which a firewall or a translator of addresses forgets an idle connection. */
    static final Duration PROBE_EVERY = Duration.ofSeconds(2);

    /** When the last probe left that is back. */
    private final ConcurrentMap<Lane, Long> answeredMs = new ConcurrentHashMap<>();

    /** Probes leave on these lanes, and on no others any more. */
    void probing(Set<Lane> lanes, long nowMs) {
        answeredMs.keySet().retainAll(lanes);
        lanes.forEach(lane -> answeredMs.putIfAbsent(lane, nowMs - PROBE_EVERY.toMillis()));
    }

    void answered(Lane lane, long sentMs) {
        answeredMs.computeIfPresent(lane, (same, before) -> Math.max(before, sentMs));
    }

    /** For how long the oldest probe has been on its way that is not back. */
    long ms(Lane lane, long nowMs) {
        return Math.clamp(nowMs - answeredMs.getOrDefault(lane, nowMs) - PROBE_EVERY.toMillis(), 0, Delay.MS_MAX);
    }
}

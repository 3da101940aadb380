package io.topgun.node.gateway;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Run;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Counters over all sessions of this node. */
final class SessionMetrics {
    private final MeterRegistry registry;
    private final Counter received;
    private final Map<Level, Counter> accepted = new EnumMap<>(Level.class);
    private final Counter rejected;
    private final Counter overflows;
    private final Counter saved;
    private final AtomicInteger open = new AtomicInteger();

    SessionMetrics(MeterRegistry registry) {
        this.registry = registry;
        received = Counter.builder("topgun.operations.received")
                .description("Operations that came in whole frames")
                .register(registry);
        for (Level level : Level.values()) {
            String name = level.name().toLowerCase(Locale.ROOT);
            accepted.put(level, acknowledged("accepted", name));
        }
        rejected = acknowledged("rejected", "none");
        overflows = Counter.builder("topgun.outbox.overflows")
                .description(
                        "Times that what waited for a slow reader or a busy event loop was let go, to be read again")
                .register(registry);
        saved = Counter.builder("topgun.compression.saved")
                .description("Bytes that clients were sent less")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("topgun.sessions", open, AtomicInteger::get)
                .description("Open WebSocket connections")
                .register(registry);
    }

    private Counter acknowledged(String result, String level) {
        return Counter.builder("topgun.operations.acknowledged")
                .description("Operations that were answered")
                .tags("result", result, "level", level)
                .register(registry);
    }

    /** Shows who waits on the event loops that there are, then. */
    void watch(Collection<LoopTurns> loops) {
        waiting("intake", loops, LoopTurns::intake);
        waiting("reads", loops, LoopTurns::reads);
    }

    private void waiting(String name, Collection<LoopTurns> loops, Function<LoopTurns, Turns> kind) {
        Gauge.builder(
                        "topgun.waiting.sessions",
                        () -> loops.stream().map(kind).mapToInt(Turns::waiting).sum())
                .description("Connections that wait for a turn to send or to load much")
                .tag("turn", name)
                .register(registry);
    }

    void opened() {
        open.incrementAndGet();
    }

    void closed() {
        open.decrementAndGet();
    }

    void received(int operations) {
        received.increment(operations);
    }

    void acknowledged(Message.Ack ack, Level wanted) {
        double reached = count(ack.reached());
        Objects.requireNonNull(accepted.get(ack.level())).increment(count(ack.runs()) - reached);
        if (reached > 0) {
            Objects.requireNonNull(accepted.get(wanted)).increment(reached);
        }
        rejected.increment(ack.rejections().size());
    }

    private static double count(List<Run> runs) {
        long count = 0;
        for (Run run : runs) {
            count += run.count();
        }
        return (double) count;
    }

    /** What waited for a slow reader, or for its event loop, was let go. */
    void overflowed() {
        overflows.increment();
    }

    void saved(int bytes) {
        saved.increment(bytes);
    }

    void error(ErrorCode code) {
        Counter.builder("topgun.errors")
                .description("ERROR messages sent")
                .tag("code", code.name())
                .register(registry)
                .increment();
    }
}

package io.topgun.loadtests.backlogs;

import io.topgun.loadtests.Peer;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Run;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Operations that a client keeps until they have reached a level. */
final class Backlog {
    static final int OPS = 10_000;

    private static final int OPS_PER_FRAME = 500;
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int TRIES_MAX = 60;

    private final Map<Long, Op> kept = new LinkedHashMap<>();
    private final Level level;
    private String why = "none was refused";

    Backlog(List<Op> ops, Level level) {
        ops.forEach(op -> kept.put(op.id(), op));
        this.level = level;
    }

    /** Returns how many had to be sent again. */
    long deliver(Peer peer) throws IOException, InterruptedException {
        long again = 0;
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            send(peer);
            awaitAnswers(peer);
            if (kept.isEmpty()) {
                return again;
            }
            again += kept.size();
            Thread.sleep(PAUSE);
        }
        throw new IOException(kept.size() + " operations do not reach " + level + ": " + why);
    }

    private void send(Peer peer) {
        List<Op> ops = List.copyOf(kept.values());
        for (int first = 0; first < ops.size(); first += OPS_PER_FRAME) {
            List<Op> frame = ops.subList(first, Math.min(ops.size(), first + OPS_PER_FRAME));
            peer.send(new Message.Ops(level, frame, List.of()));
        }
    }

    private void awaitAnswers(Peer peer) throws IOException, InterruptedException {
        for (long open = kept.size(); open > 0; ) {
            if (peer.receive() instanceof Message.Ack ack) {
                ack.rejections().stream().findFirst().ifPresent(one -> why = one.toString());
                open -= ack.rejections().size()
                        + ack.runs().stream().mapToLong(Run::count).sum();
                if (ack.level().compareTo(level) >= 0) {
                    ack.runs().forEach(this::letGo);
                }
            }
        }
    }

    private void letGo(Run run) {
        LongStream.range(run.first(), run.first() + run.count()).forEach(kept::remove);
    }
}

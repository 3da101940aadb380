package io.topgun.node.partition;

import io.topgun.node.cluster.ClusterMessage;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Selection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Operations that came to another node, for which the level is waited for a while; answered by {@link Submit.Result}.
 *
 * @param rows names of the selections outside of which the client may change nothing in their maps
 * @param nowMs at the client's node, whose limits may be others than here
 */
public record Submit(
        long tag,
        List<Op> ops,
        long stampMsMax,
        List<String> rows,
        long nowMs,
        Level level,
        ActorRef<Submit.Result> replyTo)
        implements PartitionReplica.Command {
    public Submit {
        rows = List.copyOf(rows);
    }

    /** Those that this node's replicas do not take, for another node. */
    public static Submit of(long tag, Apply apply, ActorRef<Result> replyTo) {
        Allowed allowed = apply.allowed();
        List<String> rows = allowed.rows().stream().map(Selection::name).toList();
        return new Submit(
                tag,
                apply.ops(),
                apply.stampMsMax(),
                rows,
                allowed.nowMs(),
                apply.submission().wanted(),
                replyTo);
    }

    /**
     * What was refused of them, and the level of the rest.
     *
     * @param overruled as in a {@link Verdict}; null from a node of an earlier version
     */
    public record Result(
            long tag,
            List<Rejection> rejections,
            Level level,
            @Nullable List<Long> overruled) implements ClusterMessage {
        public Verdict verdict() {
            return new Verdict(rejections, overruled == null ? List.of() : overruled);
        }
    }

    /**
     * The same for an inbox, where they take their place among those of this node's sessions.
     *
     * @param waitingBytes counts what they take of the heap until they are answered
     */
    Apply toApply(Peers peers, AtomicLong waitingBytes) {
        long bytes = Apply.bytes(ops);
        long heapBytes = Apply.heapBytes(bytes, ops.size());
        waitingBytes.addAndGet(heapBytes);
        Submission submission = new Submission(1, level, done -> {
            waitingBytes.addAndGet(-heapBytes);
            peers.reply(replyTo, new Result(tag, done.rejections(), done.level(), done.overruled()));
        });
        List<Selection> selections =
                rows.stream().map(row -> Selection.of(row).orElseThrow()).toList();
        return new Apply(ops, bytes, stampMsMax, new Allowed(selections, nowMs), submission);
    }
}

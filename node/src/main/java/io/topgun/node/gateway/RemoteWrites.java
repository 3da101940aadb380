package io.topgun.node.gateway;

import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.hub.Sources;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.LocalReplicas;
import io.topgun.node.partition.Peers;
import io.topgun.node.partition.Submit;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Operations for partitions that this node does not hold, or not all of yet, on their way to a replica that takes them.
 *
 * <p>Who does not answer in time is not waited for: the next replica gets them too, and the first answer counts. That is safe as an
 * operation that is there already has no effect. A node that owes answers and gives none at all has most likely died, so its siblings
 * are asked sooner, but once only: if it is merely slow, they shall not be made slow too.
 */
public final class RemoteWrites extends AbstractBehavior<RemoteWrites.Command> {
    /** Timeouts after which nobody is asked any more. */
    private static final int ATTEMPTS_MAX = 6;

    /** An answer does not say whose it is: the lowest bits of its tag do, as many of the node's hash. */
    private static final int NODE_BITS = 16;

    private static final long NODE_MASK = (1 << NODE_BITS) - 1;

    /** The part of the timeout after which a node that answers nothing at all is taken for dead. */
    private static final int SILENT_PART = 4;

    /** What is told. */
    public sealed interface Command {}

    /** Operations that came in here, and were admitted as {@link ForwardedOps}. */
    record Send(int partition, Apply apply) implements Command {}

    /** A replica has answered. */
    record Answered(Submit.Result answer) implements Command {}

    /** The cluster looks different. */
    record Seen(ClusterView view) implements Command {}

    /** Time to look who does not answer. */
    record Tick() implements Command {}

    /**
     * What is needed of the node.
     *
     * @param takesWrites whether the replicas of this node do
     * @param nowMs a clock that only runs forward
     */
    public record Ports(
            Directory directory,
            LocalReplicas replicas,
            Peers peers,
            ForwardedOps forwarded,
            BooleanSupplier takesWrites,
            LongSupplier nowMs) {}

    private static final class InFlight {
        private final int partition;
        private final Apply apply;
        private final Set<NodeId> tried = new HashSet<>(2);
        private Optional<NodeId> to = Optional.empty();
        private final long sinceMs;
        private long sentMs;
        private int sends;
        private boolean wasOnTrial;

        private InFlight(int partition, Apply apply, long nowMs) {
            this.partition = partition;
            this.apply = apply;
            this.sinceMs = nowMs;
            this.sentMs = nowMs;
        }
    }

    /** What was put on a lane that is far behind, and by when it has left that. */
    private record Trial(long tag, long untilMs) {}

    private final GridSettings settings;
    private final Ports ports;
    private final TimerScheduler<Command> timers;
    private final ActorRef<Submit.Result> replyTo;
    private final Map<Long, InFlight> inFlight = new HashMap<>();
    private final Map<Integer, List<NodeId>> writers = new HashMap<>();
    private final Map<Long, Long> heardMs = new HashMap<>();
    /** By the same marks: when the latest was sent of what a node has answered. */
    private final Map<Long, Long> reachedMs = new HashMap<>();
    /** By the same marks, until they are answered. */
    private final Map<Long, Trial> trials = new HashMap<>();

    private final Laggards laggards;
    private ClusterView view;
    private long nextTag;

    /** Nothing on its way. */
    public static Behavior<Command> create(GridSettings settings, Ports ports) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new RemoteWrites(context, timers, settings, ports)));
    }

    private RemoteWrites(
            ActorContext<Command> context, TimerScheduler<Command> timers, GridSettings settings, Ports ports) {
        super(context);
        this.settings = settings;
        this.ports = ports;
        this.timers = timers;
        laggards = new Laggards(settings.submitTimeout().toMillis());
        ActorRef<Command> me = context.getSelf();
        replyTo = context.messageAdapter(Submit.Result.class, Answered::new);
        view = ports.directory().view();
        ports.directory().listen(seen -> me.tell(new Seen(seen)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Command.class, command -> {
                    onCommand(command);
                    return this;
                })
                .build();
    }

    private void onCommand(Command command) {
        switch (command) {
            case Send send -> onSend(send);
            case Answered answered -> onAnswered(answered.answer());
            case Seen seen -> onSeen(seen.view());
            case Tick tick -> onTick();
        }
    }

    private void onSend(Send send) {
        long tag = nextTag++;
        InFlight one =
                new InFlight(send.partition(), send.apply(), ports.nowMs().getAsLong());
        inFlight.put(tag, one);
        goOn(tag, one);
        if (!timers.isTimerActive(Tick.class)) {
            timers.startTimerWithFixedDelay(Tick.class, new Tick(), tickEvery());
        }
    }

    private long givenUpAfterMs() {
        return ATTEMPTS_MAX * settings.submitTimeout().toMillis();
    }

    private Duration tickEvery() {
        return settings.submitTimeout().dividedBy(10).plusMillis(1);
    }

    /** Hands operations to the next replica; where none is left, to the first again. */
    private void goOn(long tag, InFlight one) {
        one.sentMs = ports.nowMs().getAsLong();
        Optional<LocalReplicas.Live> here = ports.replicas().taking(one.partition, one.apply);
        if (here.isPresent()
                && ports.takesWrites().getAsBoolean()
                && !isBetterAtNext(one)
                && one.tried.add(view.self())) {
            done(tag, one);
            here.get().inbox().submit(one.apply);
            return;
        }
        one.to = next(one).or(() -> {
            one.tried.clear();
            return next(one);
        });
        one.to.ifPresent(node -> {
            one.tried.add(node);
            one.sends++;
            laggards.sent(mark(node), tag, one.sentMs);
            if (isFarBehind(one, node)) {
                one.wasOnTrial = true;
                trials.put(mark(node), new Trial(tag, one.sentMs + delayMs(one, node)));
            }
            ports.peers().tell(node, one.partition, Submit.of(tag << NODE_BITS | mark(node), one.apply, replyTo));
        });
    }

    /** Not at the price of writing on: where no live replica answers, or too few are there. */
    private boolean isBetterAtNext(InFlight one) {
        return ports.replicas().isBetterElsewhere(one.partition, one.apply)
                && areEnoughLive(one)
                && next(one)
                        .filter(node -> !laggards.isSpared(mark(node), one.sentMs))
                        .isPresent();
    }

    /** A single one would wait until another has copied it: worth it only for what that one would refuse meanwhile. */
    private boolean areEnoughLive(InFlight one) {
        return Sources.liveWriters(view, one.partition) >= (one.apply.hasTouch() ? 1 : 2);
    }

    /** The best that has not had them; one that lags only if all do, and one whose lane is far behind for a trial only. */
    private Optional<NodeId> next(InFlight one) {
        Optional<NodeId> spared = Optional.empty();
        for (NodeId node : writers.computeIfAbsent(one.partition, partition -> Sources.writers(view, partition))) {
            boolean isFarBehind = isFarBehind(one, node);
            if (one.tried.contains(node) || (isFarBehind && !mayTry(one, node)) || isBetterElsewhere(one, node)) {
                continue;
            }
            if (!isFarBehind && !laggards.isSpared(mark(node), one.sentMs)) {
                return Optional.of(node);
            }
            spared = spared.isPresent() ? spared : Optional.of(node);
        }
        return spared;
    }

    private long delayMs(InFlight one, NodeId node) {
        return ports.peers().delay(node).msFor(one.apply.bytes());
    }

    /** Whether their lane would keep them until they are given up. */
    private boolean isFarBehind(InFlight one, NodeId node) {
        return delayMs(one, node) >= givenUpAfterMs();
    }

    /**
     * The lane of large messages may be behind only on the way back, which an answer does not take. One at a time finds that out: if it is
     * the way there, what clients send again would keep it full for good.
     */
    private boolean mayTry(InFlight one, NodeId node) {
        Trial last = trials.get(mark(node));
        return !one.wasOnTrial
                && ports.peers().delay(node).ordinaryMs() < givenUpAfterMs()
                && (last == null || one.sentMs >= last.untilMs());
    }

    /** Whether another node still copies, and live ones could judge an update or a touch in its place. */
    private boolean isBetterElsewhere(InFlight one, NodeId node) {
        return !Sources.isLive(view, node, one.partition) && one.apply.isForLiveReplica() && areEnoughLive(one);
    }

    private void onAnswered(Submit.Result answer) {
        long tag = answer.tag() >>> NODE_BITS;
        heardMs.put(answer.tag() & NODE_MASK, ports.nowMs().getAsLong());
        laggards.answered(answer.tag() & NODE_MASK, tag);
        trials.computeIfPresent(answer.tag() & NODE_MASK, (node, trial) -> trial.tag() == tag ? null : trial);
        InFlight one = inFlight.get(tag);
        if (one == null) {
            return; // somebody else was faster
        }
        reachedMs.merge(answer.tag() & NODE_MASK, one.sentMs, Math::max);
        if (isToBeRetried(one, answer.rejections()) && next(one).isPresent()) {
            goOn(tag, one);
        } else {
            done(tag, one);
            one.apply.complete(answer.verdict(), answer.level());
        }
    }

    private static boolean isToBeRetried(InFlight one, List<Rejection> rejections) {
        if (rejections.size() < one.apply.ops().size()) {
            return false;
        }
        for (Rejection rejection : rejections) {
            if (rejection.code() != ErrorCode.NOT_PERSISTED && rejection.code() != ErrorCode.OVERLOADED) {
                return false;
            }
        }
        return true;
    }

    private void onSeen(ClusterView seen) {
        view = seen;
        writers.clear();
        Map.copyOf(inFlight).forEach((tag, one) -> {
            boolean isThere = one.to.isPresent()
                    && writers.computeIfAbsent(one.partition, partition -> Sources.writers(view, partition))
                            .contains(one.to.get());
            if (!isThere) {
                goOn(tag, one);
            }
        });
    }

    private void onTick() {
        long nowMs = ports.nowMs().getAsLong();
        long timeoutMs = settings.submitTimeout().toMillis();
        for (Map.Entry<Long, InFlight> entry : new ArrayList<>(inFlight.entrySet())) {
            InFlight one = entry.getValue();
            if (nowMs - one.sinceMs >= givenUpAfterMs()) {
                done(entry.getKey(), one);
                one.apply.refuse(ErrorCode.NOT_PERSISTED, "no replica has answered in time");
            } else if (nowMs - dueSinceMs(one) >= timeoutMs || one.to.isEmpty() || isSilent(one, nowMs)) {
                one.to.ifPresent(node -> laggards.late(mark(node)));
                goOn(entry.getKey(), one);
            }
        }
        if (inFlight.isEmpty()) {
            timers.cancel(Tick.class);
        }
    }

    /**
     * From when the timeout counts. While a node answers what was sent before, this waits for its turn, as on a link that is full a copy would
     * only delay the rest; but not for so long that no other node could be asked.
     */
    private long dueSinceMs(InFlight one) {
        return one.to
                .map(RemoteWrites::mark)
                .filter(node -> reachedMs.getOrDefault(node, Long.MAX_VALUE) <= one.sentMs)
                .map(node -> Math.clamp(
                        heardMs.getOrDefault(node, 0L),
                        one.sentMs,
                        one.sentMs + settings.submitTimeout().toMillis()))
                .orElse(one.sentMs);
    }

    private static long mark(NodeId node) {
        return node.hashCode() & NODE_MASK;
    }

    /** Whether the first who was asked has told nothing since, neither this nor anything else, and another could be. */
    private boolean isSilent(InFlight one, long nowMs) {
        long heard =
                Math.max(one.sentMs, one.to.map(node -> heardMs.get(mark(node))).orElse(0L));
        return one.sends == 1
                && nowMs - heard >= settings.submitTimeout().toMillis() / SILENT_PART
                && next(one).isPresent();
    }

    private void done(long tag, InFlight one) {
        inFlight.remove(tag);
        ports.forwarded().release(one.apply.ops().size());
    }
}

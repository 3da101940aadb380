package io.topgun.node.partition;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterMessage;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Prefixes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.SnapshotCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/** One replica of a partition: a thin persistent shell around {@link PartitionState}. */
public final class PartitionReplica extends EventSourcedBehavior<PartitionReplica.Command, Event, PartitionState> {
    private static final String WAIT = "wait";

    /** What a replica is asked; a {@code tag} comes back in the answer. */
    public sealed interface Command extends ClusterMessage
            permits Start,
                    Stop,
                    Drain,
                    FrontierTick,
                    Read,
                    ReadRoots,
                    ReadDigests,
                    ReadBuckets,
                    ReadKeys,
                    PickCells,
                    Submit,
                    Replication {}

    /** Exists so that sharding starts the replica; needs no answer. */
    public record Start() implements Command {}

    /** The replica hands over or the node stops. */
    public record Stop() implements Command {}

    /** Somebody has left something in the inbox. */
    record Drain() implements Command {}

    /** Time to look whether tombstones are past the retention. */
    record FrontierTick() implements Command {}

    /**
     * What changed in some maps behind a cursor, which the replica judges; answered by {@link ReadReply.Chunk}, or by {@link
     * ReadReply.Digests} of each map where the cursor is not good. A peek is {@link ReadReply#declined} unless
     * all of it is within {@code bytesMax} and soon found.
     */
    public record Read(
            long tag, Set<String> maps, Cursor from, int bytesMax, boolean isPeek, ActorRef<ReadReply> replyTo)
            implements Command {
        public Read(long tag, Set<String> maps, Cursor from, int bytesMax, ActorRef<ReadReply> replyTo) {
            this(tag, maps, from, bytesMax, false, replyTo);
        }
    }

    /**
     * The digests of the maps; answered by {@link Roots}.
     *
     * @param digest of all maps of the one who asks, who needs to be told none if it is the same here
     * @param buckets the same by {@link Slices#bucket}, for the same; null if all maps are to be told
     * @param after the name behind which to begin; empty for all
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed and never compared
    public record ReadRoots(
            long tag, long digest, long @Nullable [] buckets, String after, int bytesMax, ActorRef<Roots> replyTo)
            implements Command {}

    /** A map's digests, the first {@code width} bytes of each; answered by {@link ReadReply.Digests}. */
    public record ReadDigests(long tag, String map, int depth, int width, ActorRef<ReadReply> replyTo)
            implements Command {}

    /** The cells of some buckets; answered by {@link ReadReply.Buckets}. */
    public record ReadBuckets(
            long tag, String map, int depth, List<Integer> buckets, int bytesMax, ActorRef<ReadReply> replyTo)
            implements Command {}

    /** What the digests of the cells of some buckets begin with; answered by {@link ReadReply.Keys}. */
    public record ReadKeys(
            long tag,
            String map,
            int depth,
            int width,
            List<Integer> buckets,
            int bytesMax,
            ActorRef<ReadReply> replyTo)
            implements Command {}

    /** The cells of some buckets whose digests begin so; answered by {@link ReadReply.Cells}. */
    public record PickCells(
            long tag,
            String map,
            int depth,
            int width,
            List<Prefixes> buckets,
            int bytesMax,
            ActorRef<ReadReply> replyTo)
            implements Command {}

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final int partition;
    private final ReplicaSettings settings;
    private final ReplicaPorts ports;
    private final CellCodec codec = new CellCodec();
    private final PartitionState nothing;
    private final SnapshotCodec snapshots;
    private final SnapshotPace pace;
    private final Presence presence;
    private final Replicator replicator;
    private final SelectedChanges selected;
    private List<Apply> persisting = List.of();
    // What was given to the journal and not published: the journal may have kept it although it reports a failure.
    private List<Event> unpublished = List.of();
    private long publishedSeq = -1;
    private boolean isRecovered;

    /** A replica of a partition, which restarts with back-off when its journal fails. */
    public static Behavior<Command> create(int partition, ReplicaSettings settings, ReplicaPorts ports) {
        return FirstFailure.around(Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new PartitionReplica(context, timers, partition, settings, ports))));
    }

    private PartitionReplica(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            int partition,
            ReplicaSettings settings,
            ReplicaPorts ports) {
        super(
                PersistenceId.ofUniqueId(StoredPartitions.id(partition)),
                SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
        this.context = context;
        this.timers = timers;
        this.partition = partition;
        this.settings = settings;
        this.ports = ports;
        this.nothing = new PartitionState(codec, ports.sip());
        this.snapshots = new SnapshotCodec(codec, ports.sip());
        this.pace = new SnapshotPace(settings.snapshotEveryEvents(partition), settings.snapshotEveryBytes(partition));
        this.presence = new Presence(partition, ports, settings.inboxOpsMax(), context.getSelf());
        this.selected = new SelectedChanges(ports.selections());
        Repair.Asker asker = Repair.Asker.of(context, settings.replication().shipmentBytes());
        this.replicator = new Replicator(partition, settings.replication(), ports, NodeClock::awakeMs, asker);
    }

    @Override
    public PartitionState emptyState() {
        return nothing;
    }

    @Override
    public CommandHandler<Command, Event, PartitionState> commandHandler() {
        return this::onCommand;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public EventHandler<PartitionState, Event> eventHandler() {
        return (state, event) -> {
            if (!isRecovered) {
                pace.replayed(event);
            }
            // The empty state outlives a restart after a journal failure, so it must never be the one that changes.
            PartitionState next = state == nothing ? nothing.ofSameOrigin() : state;
            return isRecovered ? selected.apply(next, event) : next.apply(event);
        };
    }

    private Effect<Event, PartitionState> onCommand(PartitionState state, Command command) {
        Reader reader = new Reader(partition, state);
        return switch (command) {
            case Start start -> Effect().none();
            case Stop stop -> onStop(state);
            case Drain drain -> onDrain(state);
            case FrontierTick tick -> onFrontierTick(state);
            case Read read -> {
                reader.read(read, reply -> {
                    presence.told(read, reply);
                    ports.peers().reply(read.replyTo(), reply);
                });
                yield Effect().none();
            }
            case ReadRoots read -> answer(read.replyTo(), replicator.roots(read, state));
            case ReadDigests read -> answer(read.replyTo(), reader.digests(read));
            case ReadBuckets read -> answer(read.replyTo(), reader.buckets(read));
            case ReadKeys read -> answer(read.replyTo(), reader.keys(read));
            case PickCells pick -> answer(pick.replyTo(), reader.cells(pick));
            case Submit submit -> {
                ports.replicas().deliver(partition, submit, ports.peers());
                yield Effect().none();
            }
            case Replication.Exchange exchange -> {
                presence.inbox().exchange(exchange);
                yield Effect().none();
            }
            // It may have waited for the journal for minutes, and a replica that finds no live sibling goes first.
            case Replication.SiblingsChanged old -> onReplication(state, Replication.SiblingsChanged.now(ports));
            case Replication replication -> onReplication(state, replication);
        };
    }

    private Effect<Event, PartitionState> onDrain(PartitionState state) {
        presence.inbox().exchanges().forEach(exchange -> replicator.on(exchange, state));
        if (replicator.isHandedOver(state)) {
            return end(state);
        }
        long oldMs = settings.frontierMs(ports.clock().nowMs());
        persisting = replicator.judge(presence.inbox().drain(settings.batchOpsMax()), oldMs, state);
        // Trying would restart the replica, and those who only read would lose it too.
        (persisting.isEmpty() ? Optional.<String>empty() : ports.fault()).ifPresent(this::refuse);
        if (persisting.isEmpty() && !replicator.hasArrived()) {
            return Effect().none();
        }
        boolean isFull = ports.directory().view().isFull();
        Turn turn = Turn.of(persisting, state.admission(settings.limits(), isFull), replicator, state);
        Consumer<PartitionState> then = applied -> {
            turn.then().accept(applied);
            complete(turn.verdicts());
        };
        if (turn.events().isEmpty()) {
            then.accept(state);
            return Effect().none();
        }
        return persist(turn.events(), then);
    }

    private void refuse(String why) {
        persisting.forEach(apply -> apply.refuse(ErrorCode.NOT_PERSISTED, why));
        persisting = List.of();
    }

    /** Persists events, all or nothing; what follows finds them published. */
    private EffectBuilder<Event, PartitionState> persist(List<Event> events, Consumer<PartitionState> then) {
        unpublished = events;
        ports.inHand().add(partition, events.size());
        return Effect().persist(events).thenRun(applied -> {
            publish(applied);
            then.accept(applied);
        });
    }

    private void complete(List<Verdict> verdicts) {
        List<Apply> done = persisting;
        persisting = List.of();
        for (int i = 0; i < done.size(); i++) {
            replicator.complete(done.get(i), verdicts.get(i));
        }
        OptionalLong waitMs = replicator.waitMs();
        if (waitMs.isPresent() && !timers.isTimerActive(WAIT)) {
            timers.startSingleTimer(WAIT, new Replication.WaitTick(), Duration.ofMillis(waitMs.getAsLong()));
        }
    }

    private void publish(PartitionState state) {
        publishedSeq = state.seq();
        presence.reached(state);
        ports.clock().observe(state.newestMs());
        long oldMs = settings.oldMs(ports.clock().nowMs());
        selected.changes(partition, state, unpublished, oldMs).forEach(ports.publish());
        replicator.changed(unpublished, state);
        unpublished = List.of();
    }

    private void lookLater() {
        timers.startSingleTimer(
                new Replication.FollowTick(), settings.replication().untilLook(partition, NodeClock.awakeMs()));
    }

    private Effect<Event, PartitionState> onReplication(PartitionState state, Replication command) {
        if (command instanceof Replication.FollowTick) {
            lookLater();
        }
        Replicator.Outcome outcome = replicator.on(command, state);
        if (!outcome.events().isEmpty()) {
            return persist(outcome.events(), outcome.then());
        }
        outcome.then().accept(state);
        if (command instanceof Replication.WaitTick) {
            complete(List.of());
        }
        return replicator.isHandedOver(state) ? end(state) : Effect().none();
    }

    /** First the others have to have everything, if there are any. */
    private Effect<Event, PartitionState> onStop(PartitionState state) {
        if (replicator.handOver().isBegun()) {
            return end(state); // its time is over
        }
        replicator.handOver().begin(state, replicator.isLive());
        if (replicator.isHandedOver(state)) {
            return end(state);
        }
        presence.handOver();
        timers.startSingleTimer(new Stop(), settings.replication().handOverTimeout());
        return Effect().none();
    }

    private Effect<Event, PartitionState> end(PartitionState state) {
        List<Event> note = replicator.handOver().end(state);
        return note.isEmpty() ? Effect().stop() : persist(note, applied -> {}).thenStop();
    }

    private Effect<Event, PartitionState> onFrontierTick(PartitionState state) {
        // One that catches up has to be found behind its siblings' frontier.
        if (!replicator.isLive() || ports.fault().isPresent() || state.isEmpty()) {
            return Effect().none();
        }
        long frontierMs = settings.frontierMs(ports.reachedMs());
        return state.isForgetting(frontierMs)
                ? persist(List.of(new Event.FrontierAdvanced(frontierMs)), applied -> {})
                : Effect().none();
    }

    private <T extends ClusterMessage> Effect<Event, PartitionState> answer(ActorRef<T> to, T reply) {
        ports.peers().reply(to, reply);
        return Effect().none();
    }

    @Override
    public SignalHandler<PartitionState> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(RecoveryCompleted.instance(), this::onRecovered)
                .onSignal(SnapshotCompleted.class, (state, done) -> {
                    pace.reset();
                    state.saved(done.getSnapshotMetadata().sequenceNr());
                })
                .onSignal(PreRestart.instance(), this::leave)
                .onSignal(PostStop.instance(), this::onEnded)
                .build();
    }

    private void onRecovered(PartitionState state) {
        isRecovered = true;
        unpublished = state.seq() == publishedSeq ? List.of() : unpublished;
        // What is left was kept. Nobody was told, and the next change's position would skip it.
        publish(state);
        timers.startTimerWithFixedDelay(
                new FrontierTick(), settings.firstFrontierLook(partition), settings.frontierEvery());
        lookLater();
        if (replicator.handOver().isBegun()) {
            presence.handOver(); // before it is known: its heirs have been told what they owe
            context.getSelf().tell(new Stop());
        }
        presence.enter();
        replicator.recovered(state, presence::tell);
    }

    /** The next run will not know what is unpublished, and may be live so soon that other nodes take it for this one. */
    private void onEnded(PartitionState state) {
        leave(state);
        selected.inDoubt(partition, publishedSeq + 1, unpublished).forEach(ports.publish());
    }

    private void leave(PartitionState state) {
        ports.inHand().clear(partition);
        replicator.left();
        long storeId = ports.directory().view().own().storeId();
        StoredPartitions.left(state, storeId, isRecovered).ifPresent(presence::tell);
        presence.leave();
        refuse("the journal did not confirm the write");
        isRecovered = false;
        pace.reset();
    }

    /** No retention beside it: the store keeps the newest snapshot only, and deletes the events in front of it. */
    @Override
    public boolean shouldSnapshot(PartitionState state, Event event, long sequenceNr) {
        return pace.isDueBehind(event, sequenceNr, unpublished);
    }

    @Override
    public SnapshotAdapter<PartitionState> snapshotAdapter() {
        return snapshots;
    }
}

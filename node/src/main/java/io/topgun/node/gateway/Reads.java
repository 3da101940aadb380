package io.topgun.node.gateway;

import io.topgun.node.gateway.Questions.Purpose;
import io.topgun.node.gateway.Questions.Question;
import io.topgun.node.hub.Source;
import io.topgun.node.hub.SourceTable;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.SharedChunk;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import io.topgun.protocol.Prefixes;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What one connection has to ask the replicas: subscriptions that catch up, FETCHes, what its slow socket made us let go, and what other
 * sources bring.
 *
 * <p>So many questions at a time as the settings say, and none while enough answers wait for the socket.
 */
final class Reads {
    private final SessionSettings settings;
    private final Grid grid;
    private final Outbox outbox;
    private final Subscriptions subscriptions;
    private final ActorRef<ReadReply> replies;
    /** What the hub knows a subscription by: never used twice, unlike the ids, which are the client's. */
    private final Map<Long, Long> tags = new HashMap<>();

    private final Map<Long, CatchUp> waitingForHub = new HashMap<>();
    private final Map<Long, CatchUp> catchingUp = new LinkedHashMap<>();
    private final WaitingFetches fetches = new WaitingFetches();
    private final Questions questions;
    /** Partitions of whose new source the client is still to get the digests. */
    private final BitSet unannounced = new BitSet(0);

    private SourceTable sources = SourceTable.NONE;
    private long nextTag;
    private boolean stopped;

    /** No questions. */
    Reads(SessionSettings settings, Grid grid, Outbox outbox, Subscriptions subscriptions, Answers.Address answers) {
        this.settings = settings;
        this.grid = grid;
        this.outbox = outbox;
        this.subscriptions = subscriptions;
        this.replies = answers.ref();
        this.questions = new Questions(answers.firstTag());
    }

    /** A subscription begins; reading waits until the hub tells its changes. Returns the tag to ask the hub with. */
    long begin(long subId, Set<String> wanted, Map<Integer, Position> positions) {
        long tag = nextTag++;
        tags.put(subId, tag);
        waitingForHub.put(tag, new CatchUp(subId, wanted, positions, subscriptions.haveEnded(wanted)));
        return tag;
    }

    /** The hub tells every later change, so what is read from now on leaves no gap. */
    void onInterest(long tag) {
        CatchUp catchUp = waitingForHub.remove(tag);
        if (catchUp != null) {
            catchingUp.put(tag, catchUp);
            if (subscriptions.tell(catchUp.maps())) {
                outbox.letGo(); // what waits is from before
            }
            catchUp.leaveOut(sources, grid); // not before: what changed until now is in the ends of the logs
            endIfDone(catchUp);
        }
        readOn();
    }

    /**
     * Some partitions are read from elsewhere. What was asked of them is void. Where the client got anything of the source before, a
     * position says nothing of the one there is now, so the maps of all subscriptions are compared.
     */
    void onSources(SourceTable now, BitSet changed) {
        sources = now;
        List<Question> again = questions.giveUp(changed).reversed();
        again.stream().filter(one -> one.purpose() instanceof Purpose.Fetch).forEach(fetches::putBack);
        boolean compare = waitingForHub.size() < tags.size();
        changed.stream().forEach(partition -> {
            catchingUp.values().forEach(catchUp -> catchUp.compare(partition));
            if (compare) {
                waitingForHub.values().forEach(catchUp -> catchUp.forgetPosition(partition));
            }
            unannounced.set(partition, compare && now.of(partition).isPresent());
            outbox.onSource(partition, unannounced.get(partition));
        });
        readOn();
    }

    /** Asks again what has had no answer for a whole period: messages between nodes may be lost. Called once a period. */
    void askAgain() {
        for (Question question : questions.giveUpOld()) {
            if (!stopped && !(question.purpose() instanceof Purpose.None)) {
                ask(question);
            }
        }
        readOn();
    }

    /** Whether an answer is awaited. */
    boolean areUnderWay() {
        return questions.count() > 0;
    }

    /** Whether an answer comes in a moment, as all questions under way are to replicas of this node. */
    boolean awaitAnswersOfThisNode() {
        return questions.count() > 0
                && questions.isEach(question -> sources.of(question.partition())
                        .filter(source -> source.ref() == 0)
                        .isPresent());
    }

    /** A subscription ends: nothing more is asked for it, and what was asked is not passed on. */
    void end(long subId) {
        long tag = Objects.requireNonNull(tags.remove(subId));
        waitingForHub.remove(tag);
        catchingUp.remove(tag);
        questions.end(subId);
        fetches.end(subId);
    }

    /** A FETCH for a map of a subscription; false if it is too much. */
    boolean fetch(Message.Fetch fetch) {
        int bytesMax = settings.chunkBytes();
        OptionalInt width = fetch.width();
        LongFunction<PartitionReplica.Command> question = tag -> {
            if (fetch.buckets().isEmpty()) {
                return new PartitionReplica.ReadDigests(
                        tag, fetch.map(), fetch.depth(), width.orElse(Prefixes.WIDTH_MAX), replies);
            }
            return width.isPresent()
                    ? new PartitionReplica.ReadKeys(
                            tag, fetch.map(), fetch.depth(), width.getAsInt(), fetch.buckets(), bytesMax, replies)
                    : new PartitionReplica.ReadBuckets(
                            tag, fetch.map(), fetch.depth(), fetch.buckets(), bytesMax, replies);
        };
        return add(
                fetch.depth(),
                fetch.buckets().size(),
                new Question(fetch.partition(), new Purpose.Fetch(fetch.subId(), 0, question)));
    }

    /** A PICK for a map of a subscription; false if it is too much. */
    boolean pick(Message.Pick pick) {
        int prefixes = 0;
        for (Prefixes bucket : pick.buckets()) {
            prefixes += bucket.prefixes().size();
        }
        LongFunction<PartitionReplica.Command> question = tag -> new PartitionReplica.PickCells(
                tag, pick.map(), pick.depth(), pick.width(), pick.buckets(), settings.chunkBytes(), replies);
        return add(
                pick.depth(),
                pick.buckets().size(),
                new Question(pick.partition(), new Purpose.Fetch(pick.subId(), prefixes, question)));
    }

    private boolean add(int depth, int buckets, Question fetch) {
        boolean added = fetches.add(depth, buckets, fetch);
        if (added) {
            readOn();
        }
        return added;
    }

    /** Whether so much waits to be asked that no more should come. */
    boolean isFull() {
        return fetches.isFull();
    }

    /** The connection is closing: nothing more is asked. */
    void stop() {
        stopped = true;
    }

    /** A replica has answered. */
    void onReply(ReadReply reply) {
        Optional<Question> asked = questions.of(reply);
        Optional<Source> source = sources.of(reply.partition());
        if (asked.isPresent() && source.isPresent()) {
            int ref = source.get().ref();
            switch (asked.get().purpose()) {
                case Purpose.Behind behind -> onReadBehind(behind, reply, ref);
                case Purpose.Begin begin -> onReadToBegin(begin.catchUp(), reply, ref);
                // The digests were lost, and this names no store: it is asked again behind them.
                case Purpose.Fetch early when unannounced.get(reply.partition()) -> {}
                case Purpose.Fetch fetch -> {
                    questions.isDone(reply, 1);
                    outbox.add(CatchUp.toMessage(fetch.subId(), reply, ref));
                }
                case Purpose.None none -> questions.isDone(reply, 1);
            }
        }
        readOn();
    }

    private void onReadBehind(Purpose.Behind behind, ReadReply reply, int ref) {
        boolean done = questions.isDone(reply, behind.maps().size());
        if (reply instanceof ReadReply.Chunk chunk) {
            onChunkBehind(behind, chunk, ref);
        } else if (reply instanceof ReadReply.Digests digests) {
            subscriptions.with(digests.map()).stream()
                    .filter(subId -> !isWaitingForHub(subId))
                    .forEach(subId -> outbox.add(CatchUp.toMessage(subId, digests, ref)));
            if (done) {
                readAgainDone(reply.partition());
            }
        } else {
            throw new IllegalStateException("not asked for: " + reply.getClass());
        }
    }

    private void onChunkBehind(Purpose.Behind behind, ReadReply.Chunk chunk, int ref) {
        int partition = chunk.partition();
        if (!behind.maps().containsAll(subscriptions.told())) {
            // A DELTA is whole for all maps, and this lacks what changed in one that was opened since.
            askBehind(partition, behind.from(), behind.clientSeq());
            return;
        }
        // Among what was let go there may have been a FRONTIER.
        // Who is cut off in front of it states no position behind it.
        boolean pruned = chunk.frontierMs() > 0;
        long seq = pruned ? behind.clientSeq() : chunk.next().seq();
        if (pruned) {
            // Also before, or what was removed and forgotten would outrank what is there now as another kind.
            outbox.add(new Message.Frontier(partition, ref, seq, chunk.frontierMs()));
        }
        outbox.add(new Message.Delta(partition, ref, seq, chunk.entries()));
        if (chunk.more()) {
            questions.hold(new Question(partition, new Purpose.Behind(behind.maps(), chunk.next(), seq)));
            return;
        }
        if (pruned) {
            outbox.add(new Message.Frontier(partition, ref, chunk.next().seq(), chunk.frontierMs()));
        }
        readAgainDone(partition);
    }

    private boolean isWaitingForHub(long subId) {
        return waitingForHub.containsKey(Objects.requireNonNull(tags.get(subId)));
    }

    private void readAgainDone(int partition) {
        outbox.readAgainDone(partition);
        unannounced.clear(partition);
        for (CatchUp catchUp : List.copyOf(catchingUp.values())) {
            catchUp.onCompared(partition);
            endIfDone(catchUp);
        }
    }

    private void onReadToBegin(CatchUp catchUp, ReadReply reply, int ref) {
        tell(catchUp, reply, ref);
        boolean done = questions.isDone(reply, catchUp.maps().size());
        if (reply instanceof ReadReply.Chunk chunk && chunk.more()) {
            questions.hold(new Question(chunk.partition(), new Purpose.Begin(catchUp, chunk.next())));
        } else if (done) {
            catchUp.done(reply.partition());
            endIfDone(catchUp);
        }
    }

    private void endIfDone(CatchUp catchUp) {
        if (catchUp.isDone()) {
            outbox.add(new Message.Synced(catchUp.subId()));
            catchingUp.remove(Objects.requireNonNull(tags.get(catchUp.subId())));
        }
    }

    /** Asks where there is room: first for the rest of what is begun, then for what was let go, then for subscriptions that are catching up. */
    void readOn() {
        while (mayRead()) {
            Optional<Question> rest = questions.takeHeld();
            if (rest.isEmpty()) {
                break;
            }
            if (rest.get().purpose() instanceof Purpose.Behind behind) { // of the maps that there are by now
                askBehind(rest.get().partition(), behind.from(), behind.clientSeq());
            } else {
                ask(rest.get());
            }
        }
        while (mayRead()) {
            Optional<Map.Entry<Integer, Cursor>> behind = outbox.takeBehind();
            if (behind.isEmpty()) {
                break;
            }
            Cursor from = behind.get().getValue();
            askBehind(behind.get().getKey(), from, from.seq());
        }
        while (mayRead()) {
            Optional<Question> fetch = fetches.take();
            if (fetch.isEmpty()) {
                break;
            }
            ask(fetch.get());
        }
        if (mayRead()) {
            List.copyOf(catchingUp.values()).forEach(this::readOn);
        }
    }

    private void readOn(CatchUp catchUp) {
        while (mayRead()) {
            OptionalInt partition = catchUp.next();
            if (partition.isEmpty()) {
                return;
            }
            begin(catchUp, partition.getAsInt());
        }
    }

    private boolean mayRead() {
        return questions.count() < settings.readsMax() && !outbox.isFull() && !stopped;
    }

    private void begin(CatchUp catchUp, int partition) {
        Optional<Source> source = sources.of(partition);
        if (source.isEmpty()) {
            catchUp.compare(partition); // when there is one
            return;
        }
        Cursor from = catchUp.start(partition, source.get(), grid);
        if (catchUp.mayTrustLogs() && tellUnasked(catchUp, partition, source.get(), from)) {
            catchUp.done(partition);
            endIfDone(catchUp);
        } else {
            ask(new Question(partition, new Purpose.Begin(catchUp, from)));
        }
    }

    /** Answers without a question where the replica has nothing of the maps, or has just told others; returns whether it has. */
    private boolean tellUnasked(CatchUp catchUp, int partition, Source source, Cursor from) {
        List<ReadReply> replies = grid.ofAbsent(source, partition, catchUp.maps(), from);
        if (!replies.isEmpty()) {
            replies.forEach(reply -> tell(catchUp, reply, 0));
            return true;
        }
        Optional<SharedChunk> shared = grid.recent(source, partition, catchUp.maps(), from);
        shared.filter(one -> !catchUp.isUnchanged(one.chunk()))
                .ifPresent(one -> outbox.add(CatchUp.toMessage(catchUp.subId(), one.chunk(), 0), one.block()));
        return shared.isPresent();
    }

    private void tell(CatchUp catchUp, ReadReply reply, int ref) {
        if (!catchUp.isUnchanged(reply)) {
            outbox.add(CatchUp.toMessage(catchUp.subId(), reply, ref));
        }
    }

    private void askBehind(int partition, Cursor from, long clientSeq) {
        Set<String> maps = Set.copyOf(subscriptions.told());
        if (maps.isEmpty()) {
            readAgainDone(partition);
        } else {
            ask(new Question(partition, new Purpose.Behind(maps, from, clientSeq)));
        }
    }

    private void ask(Question question) {
        long tag = questions.ask(question);
        int partition = question.partition();
        sources.of(partition).ifPresent(source -> grid.ask(source, partition, command(question.purpose(), tag)));
    }

    private PartitionReplica.Command command(Purpose purpose, long tag) {
        return switch (purpose) {
            case Purpose.Behind behind -> read(tag, behind.maps(), behind.from());
            case Purpose.Begin begin -> read(tag, begin.catchUp().maps(), begin.from());
            case Purpose.Fetch fetch -> fetch.question().apply(tag);
            case Purpose.None none -> throw new IllegalStateException("nobody asks");
        };
    }

    private PartitionReplica.Command read(long tag, Set<String> maps, Cursor from) {
        return new PartitionReplica.Read(tag, maps, from, settings.chunkBytes(), replies);
    }
}

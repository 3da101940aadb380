package io.topgun.node.gateway;

import io.topgun.node.gateway.Questions.Purpose;
import io.topgun.node.gateway.Questions.Question;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.Source;
import io.topgun.node.hub.SourceTable;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.MapSet;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.SharedChunk;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What one connection has to ask the replicas: subscriptions that catch up, FETCHes, what its slow socket made us let go, and what other
 * sources bring.
 *
 * <p>So many questions at a time as the {@link ReadWindow} has, and none while enough answers wait for the socket or are on their way. Each of
 * these kinds may be more than a link carries, so they take turns, and so do subscriptions.
 */
final class Reads {
    private static final int KINDS = 4;
    /** Of subscriptions whose first turns go before what was let go. */
    private static final int PREFERRED_MAX = 8;

    private final Pace pace;
    private final ReadWindow window;
    private final Grid grid;
    private final Outbox outbox;
    private final Subscriptions subscriptions;
    private final ActorRef<ReadReply> replies;
    /** What the hub knows a subscription by: never used twice, unlike the ids, which are the client's. */
    private final Map<Long, Long> tags = new HashMap<>();

    private final Map<Long, CatchUp> waitingForHub = new HashMap<>();
    private final SequencedMap<Long, CatchUp> catchingUp = new LinkedHashMap<>();
    private final WaitingFetches fetches = new WaitingFetches();
    private final Questions questions;
    /** Partitions of whose new source the client is still to get the digests. */
    private final BitSet unannounced = new BitSet(0);

    private SourceTable sources = SourceTable.NONE;
    private long nextTag;
    private int turn;

    /** No questions. */
    Reads(int readsMax, Pace pace, Grid grid, Outbox outbox, Subscriptions subscriptions, Session.Ports ports) {
        this.pace = pace;
        this.grid = grid;
        this.outbox = outbox;
        this.subscriptions = subscriptions;
        this.replies = ports.answers().ref();
        this.questions = new Questions(ports.answers().firstTag());
        this.window = new ReadWindow(readsMax, pace, ports.reads(), questions);
    }

    /** A subscription begins; reading waits until the hub tells its changes. Returns the tag to ask the hub with. */
    long begin(long subId, Set<String> wanted, Map<Integer, Position> positions) {
        long tag = nextTag++;
        tags.put(subId, tag);
        waitingForHub.put(tag, new CatchUp(subId, wanted, positions, subscriptions.lingering(wanted)));
        return tag;
    }

    /** The hub tells every later change, so what is read from now on leaves no gap. */
    void onInterest(long tag) {
        CatchUp catchUp = waitingForHub.remove(tag);
        if (catchUp != null) {
            catchingUp.put(tag, catchUp);
            if (subscriptions.tell(catchUp.maps())) {
                outbox.letGo(); // what waits is from before
                questions.holdBehind(catchUp.maps());
            }
            catchUp.leaveOut(sources, grid); // not before: what changed until now is in the ends of the logs
            window.begin(catchUp);
            endIfDone(catchUp);
        }
        readOn();
    }

    /** Some partitions are read from elsewhere: what was asked of them is void, and all maps are compared of which the client has got anything. */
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
        var lost = questions.giveUpOld(p -> sources.of(p).map(grid::delayMs).orElse(0L));
        if (!window.isClosed()) {
            lost.forEach(this::ask);
        }
        readOn();
    }

    /** These were added to the outbox. They are not to overtake an answer, as pruning does not commute with merging. */
    void onChanges(List<SharedDelta> changes) {
        if (areUnderWay()) {
            outbox.holdBack(changes, questions.awaited());
        }
    }

    /** Whether an answer is awaited. */
    boolean areUnderWay() {
        return questions.count() > 0;
    }

    /** Whether an answer comes in a moment, as all questions under way are to replicas of this node. */
    boolean awaitAnswersOfThisNode() {
        return areUnderWay() && questions.isEach(question -> sources.isHere(question.partition()));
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
        Question question = new Question(fetch.partition(), Purpose.Fetch.of(fetch, pace, replies));
        return fetches.add(fetch.depth(), fetch.buckets().size(), question);
    }

    /** A PICK for a map of a subscription; false if it is too much. */
    boolean pick(Message.Pick pick) {
        Question question = new Question(pick.partition(), Purpose.Fetch.of(pick, pace, replies));
        return fetches.add(pick.depth(), pick.buckets().size(), question);
    }

    /** Whether so much waits to be asked that no more should come. */
    boolean isFull() {
        return fetches.isFull();
    }

    /** The connection is closing: nothing more is asked. */
    void stop() {
        window.close();
    }

    /** A replica has answered. */
    void onReply(ReadReply reply) {
        Optional<Question> asked = questions.of(reply);
        Optional<Source> source = sources.of(reply.partition());
        if (asked.isPresent() && source.isPresent()) {
            int ref = source.get().ref();
            window.answered(reply);
            switch (asked.get().purpose()) {
                case Purpose.Behind behind -> onReadBehind(behind, reply, ref);
                case Purpose.Begin begin -> onReadToBegin(begin, reply, ref);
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
                    .filter(subId -> tag(subId) < behind.laterTag() && !waitingForHub.containsKey(tag(subId)))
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
            questions.hold(new Question(partition, behind));
            return;
        }
        behind.toMessages(chunk, ref).forEach(outbox::add);
        if (chunk.more()) {
            questions.hold(new Question(partition, behind.after(chunk)));
        } else {
            readAgainDone(partition);
        }
    }

    long tag(long subId) {
        return Objects.requireNonNull(tags.get(subId));
    }

    private void readAgainDone(int partition) {
        outbox.readAgainDone(partition);
        unannounced.clear(partition);
        for (CatchUp catchUp : List.copyOf(catchingUp.values())) {
            catchUp.onCompared(partition);
            endIfDone(catchUp);
        }
    }

    private void onReadToBegin(Purpose.Begin begin, ReadReply reply, int ref) {
        CatchUp catchUp = begin.catchUp();
        tell(catchUp, reply, ref);
        boolean done = questions.isDone(reply, catchUp.maps().size());
        if (reply instanceof ReadReply.Chunk chunk && chunk.more()) {
            questions.hold(new Question(chunk.partition(), new Purpose.Begin(catchUp, chunk.next(), 0)));
        } else if (done) {
            catchUp.onAnswered(reply.partition(), begin.isPeek());
            endIfDone(catchUp);
        }
    }

    private void endIfDone(CatchUp catchUp) {
        if (catchUp.isDone()) {
            outbox.add(new Message.Synced(catchUp.subId()));
            catchingUp.remove(tag(catchUp.subId()));
        }
    }

    /** Asks where there is room. */
    void readOn() {
        outbox.release(questions::awaited);
        for (int idle = 0; idle < KINDS && mayRead(); turn = (turn + 1) % KINDS) {
            boolean hasAsked = switch (turn) {
                case 0 -> readFirstTurn() || readBehind();
                case 1 -> readFirstTurn() || readOnBehind();
                // What a new source answers before its digests is dropped, and would keep the place of their question.
                case 2 -> (!unannounced.isEmpty() && readBehind()) || readFetched();
                default -> readToBegin();
            };
            idle = hasAsked ? 0 : idle + 1;
        }
        if (!catchingUp.isEmpty() && window.mayPeek() && !outbox.isBehind()) { // peeks would hold up readBehind
            List.copyOf(catchingUp.values()).forEach(this::peek);
        }
        window.asked();
    }

    private boolean mayRead() {
        return window.mayAsk() && hasRoom();
    }

    /** While too many FETCHes wait the socket is not read, so no answer to a probe would be. */
    private boolean hasRoom() {
        return !outbox.isFull() && (pace.isOpen() || isFull());
    }

    private boolean readOnBehind() {
        Optional<Question> rest = questions.takeHeld(
                one -> one.purpose() instanceof Purpose.Behind && !questions.awaits(one.partition()));
        if (rest.isPresent() && rest.get().purpose() instanceof Purpose.Behind behind) {
            Question held = rest.get();
            askBehind(held.partition(), behind.from(), behind.clientSeq(), held.periods());
        }
        return rest.isPresent();
    }

    private boolean readBehind() {
        // It would overtake a large answer, which then brings an entry that has left a selection, or was forgotten.
        var gap = outbox.takeBehind(one -> !unannounced.get(one) && questions.awaits(one));
        gap.ifPresent(it -> askBehind(it.getKey(), it.getValue(), it.getValue().seq(), 1));
        return gap.isPresent();
    }

    private boolean readFetched() {
        Optional<Question> fetch = fetches.take();
        fetch.ifPresent(this::ask);
        return fetch.isPresent();
    }

    /** What was let go has large answers, and over a full link a small map would wait for one with each of its own. */
    private boolean readFirstTurn() {
        return pace.wasFull()
                && outbox.isBehind()
                && catchingUp.size() <= PREFERRED_MAX
                && List.copyOf(catchingUp.values()).stream().anyMatch(one -> one.isFirstTurn() && readOn(one));
    }

    private boolean readToBegin() {
        return !catchingUp.isEmpty()
                && List.copyOf(catchingUp.values()).stream().anyMatch(this::readOn);
    }

    /** Goes on up to one question; false if nothing is left to ask. */
    private boolean readOn(CatchUp catchUp) {
        Optional<Question> next = questions.takeHeld(held -> held.isOf(catchUp.subId()));
        while (next.isEmpty() && mayRead()) {
            if (!catchUp.hasNext()) {
                return false;
            }
            next = beginNext(catchUp, 0);
        }
        next.ifPresent(this::ask);
        return true;
    }

    private void peek(CatchUp catchUp) {
        while (window.mayPeek(catchUp) && hasRoom() && catchUp.hasNext()) {
            beginNext(catchUp, (int) window.peekBytes(catchUp)).ifPresent(peek -> {
                catchUp.onPeekAsked();
                ask(peek);
            });
        }
    }

    /** Returns the question that the next partition takes, if any. */
    private Optional<Question> beginNext(CatchUp catchUp, int peekBytes) {
        int partition = catchUp.next();
        Optional<Source> source = sources.of(partition);
        if (source.isEmpty()) {
            catchUp.compare(partition); // when there is one
            return Optional.empty();
        }
        Cursor from = catchUp.start(partition, source.get(), grid);
        if (catchUp.mayTrustLogs() && tellUnasked(catchUp, partition, source.get(), from)) {
            catchUp.done(partition);
            endIfDone(catchUp);
            return Optional.empty();
        }
        return Optional.of(new Question(partition, new Purpose.Begin(catchUp, from, peekBytes)));
    }

    /** Answers without a question where the replica has nothing of the maps, or has just told others; returns whether it has. */
    private boolean tellUnasked(CatchUp catchUp, int partition, Source source, Cursor from) {
        List<ReadReply> replies = grid.known(source, partition, catchUp.maps(), from);
        if (!replies.isEmpty()) {
            replies.forEach(reply -> tell(catchUp, reply, 0));
            return true;
        }
        Optional<SharedChunk> shared = grid.recent(source, partition, catchUp.maps(), from);
        shared.filter(one -> !catchUp.isUnchanged(one.chunk())).ifPresent(one -> {
            outbox.addShared(CatchUp.toMessage(catchUp.subId(), one.chunk(), 0), one.bytes());
            window.found(one.bytes());
            endTurnIfOver(catchUp, one.chunk());
        });
        return shared.isPresent();
    }

    private void tell(CatchUp catchUp, ReadReply reply, int ref) {
        if (!reply.isDeclined() && !catchUp.isUnchanged(reply)) {
            outbox.add(CatchUp.toMessage(catchUp.subId(), reply, ref));
            endTurnIfOver(catchUp, reply);
        }
    }

    private void endTurnIfOver(CatchUp catchUp, ReadReply told) {
        if ((catchingUp.size() > 1 || catchUp.isFirstTurn()) && catchUp.spendTurn(told)) {
            catchingUp.putLast(tag(catchUp.subId()), catchUp);
        }
    }

    private void askBehind(int partition, Cursor from, long clientSeq, int periods) {
        Set<String> maps = MapSet.copyOf(subscriptions.told()); // those that there are by now
        if (!from.equals(Cursor.NOWHERE)) {
            subscriptions.pass(partition); // now: the answer is passed on whatever ends meanwhile
        }
        if (maps.isEmpty()) {
            readAgainDone(partition);
        } else {
            ask(new Question(partition, new Purpose.Behind(maps, from, clientSeq, nextTag), periods));
        }
    }

    private void ask(Question question) {
        PartitionReplica.Command command = question.command(questions.ask(question), pace.chunkBytes(), replies);
        sources.of(question.partition()).ifPresent(source -> grid.ask(source, question.partition(), command));
    }
}

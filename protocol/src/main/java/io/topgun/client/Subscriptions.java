package io.topgun.client;

import io.topgun.client.repair.Repair;
import io.topgun.client.repair.Slice;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.Entry;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import io.topgun.protocol.ProtocolException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Keeps the replicas live: says where they stand, merges what comes, asks for what they miss. */
final class Subscriptions {
    private static final System.Logger LOG = System.getLogger(Subscriptions.class.getName());
    /** Of no store: whoever is asked from there answers by digests. */
    private static final Position NOWHERE = new Position(0, 0, 0);

    private final Receding receding;
    private final Map<Long, Subscription> subscriptions = new LinkedHashMap<>();
    private final Map<String, Subscription> byMap = new HashMap<>();
    /** The stores that this connection has named. */
    private final Map<Integer, Message.Store> stores = new HashMap<>();
    /**
     * By partition, the position of the last DELTA, to which the maps that it had nothing of are still to be moved: a client may have a
     * thousand. That is done before a slice catches up, which that DELTA says nothing of, or falls behind.
     */
    private final Map<Integer, Position> deferred = new HashMap<>();
    /** What is to be asked when the frame is read. */
    private final List<Message> questions = new ArrayList<>();

    private long nextId;

    private static final class Subscription {
        final long subId;
        final Replica replica;
        final Map<Integer, Repair> repairs = new HashMap<>();
        /** The server has sent every partition in which something changed. */
        boolean sent;
        /** The server has refused it for want of room. */
        boolean tooMany;
        /** Another was let go since it was asked for: a refusal that is on its way is out of date. */
        boolean mayFit;

        Subscription(long subId, Replica replica) {
            this.subId = subId;
            this.replica = replica;
        }

        void settle() {
            if (sent && repairs.isEmpty()) {
                replica.complete();
            }
        }
    }

    Subscriptions(Receding receding) {
        this.receding = receding;
    }

    /** Takes in a replica; gives what to send if there is a connection. */
    Message add(Replica replica) {
        Subscription subscription = new Subscription(nextId++, replica);
        subscriptions.put(subscription.subId, subscription);
        byMap.put(replica.name(), subscription);
        return subscribe(subscription);
    }

    /** Lets go of a replica; gives what to send if there is a connection. That makes room for one that was refused. */
    List<Message> remove(Replica replica) {
        Subscription removed = Objects.requireNonNull(byMap.remove(replica.name()));
        subscriptions.remove(removed.subId);
        deferred.forEach((partition, position) -> move(removed.replica.slice(partition), position));
        removed.repairs.values().forEach(Repair::cancel);
        subscriptions.values().forEach(other -> other.mayFit = true);
        Stream<Message> next = subscriptions.values().stream()
                .filter(other -> other.tooMany)
                .limit(1)
                .map(Subscriptions::subscribe);
        return Stream.concat(Stream.of(new Message.Unsubscribe(removed.subId)), next)
                .toList();
    }

    /** What to send first on a new connection. */
    List<Message> goLive() {
        receding.onLag(false);
        stores.clear();
        return subscriptions.values().stream().map(Subscriptions::subscribe).toList();
    }

    void goOffline() {
        deferred.forEach(this::moveTo);
        deferred.clear();
        questions.clear();
        for (Subscription subscription : subscriptions.values()) {
            subscription.repairs.values().forEach(Repair::cancel);
            subscription.repairs.clear();
            subscription.sent = false;
            subscription.replica.slices().forEach(Slice::fallBehind);
            subscription.replica.interrupt();
        }
    }

    /** Where a replica stands. Who held cells and asked from none would keep those that were removed and forgotten meanwhile. */
    private static Message subscribe(Subscription subscription) {
        subscription.tooMany = false;
        subscription.mayFit = false;
        Map<Integer, Position> positions = new HashMap<>();
        List<Slice> slices = subscription.replica.slices();
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            Slice slice = slices.get(partition);
            if (slice.position().isPresent() || slice.size() > 0) {
                positions.put(partition, slice.position().orElse(NOWHERE));
            } else {
                slice.forgetLive(); // no digest follows, and what has left may never have been so in this store
            }
        }
        return new Message.Subscribe(subscription.subId, List.of(subscription.replica.name()), positions);
    }

    /** What the messages so far ask for; each is given once. */
    List<Message> takeQuestions() {
        List<Message> taken = List.copyOf(questions);
        questions.clear();
        return taken;
    }

    /**
     * Takes a message of the server.
     *
     * @throws ProtocolException if it names what was never named
     */
    void on(Message message) {
        switch (message) {
            case Message.Store store -> stores.put(store.ref(), store);
            case Message.Snapshot snapshot -> onSnapshot(snapshot);
            case Message.Delta delta -> onDelta(delta);
            case Message.Synced synced -> find(synced.subId()).ifPresent(this::onSynced);
            case Message.Lag lag -> receding.onLag(lag.lags());
            case Message.Frontier frontier -> onFrontier(frontier);
            case Message.Digest digest ->
                find(digest.subId()).ifPresent(subscription -> onDigest(subscription, digest));
            case Message.Buckets answer -> onAnswer(answer.subId(), answer.partition(), answer);
            case Message.Keys answer -> onAnswer(answer.subId(), answer.partition(), answer);
            case Message.Cells answer -> onAnswer(answer.subId(), answer.partition(), answer);
            case Message.Error error when error.about().isPresent() -> onError(error);
            default -> {}
        }
    }

    private Optional<Subscription> find(long subId) {
        return Optional.ofNullable(subscriptions.get(subId));
    }

    private void onSnapshot(Message.Snapshot chunk) {
        Position position = position(chunk.ref(), chunk.seq());
        moveDeferred(chunk.partition());
        find(chunk.subId()).ifPresent(subscription -> {
            Slice slice = subscription.replica.slice(chunk.partition());
            long frontierMs = chunk.frontierMs().orElse(0);
            // Also before, or what was removed and forgotten would outrank what is there now as another kind.
            slice.prune(frontierMs);
            // What came of a selection before this may have left it, and the news of that be still to come.
            boolean isInDoubt = subscription.replica.isSelection()
                    && (slice.position().isEmpty() || slice.hasGoneBack())
                    && slice.size() > 0;
            merge(chunk.partition(), chunk.entries(), position);
            if (!chunk.more()) {
                slice.prune(frontierMs);
                // Behind a repair it may hold more than these chunks have brought, and they would pass what has left
                // since.
                if (!subscription.repairs.containsKey(chunk.partition()) && !slice.isCaughtUp()) {
                    slice.reach(position);
                }
            }
            if (isInDoubt) {
                slice.goBackTo(Optional.empty());
            }
        });
    }

    private void onDelta(Message.Delta delta) {
        Position position = position(delta.ref(), delta.seq());
        int partition = delta.partition();
        Position last = deferred.get(partition);
        if (last != null && !isBefore(last, position) && !last.equals(position)) {
            moveTo(partition, last); // this one came late, or is of another store
        }
        for (Entry entry : delta.entries()) {
            Subscription subscription = byMap.get(entry.map());
            if (subscription != null) {
                subscription.replica.slice(partition).onLive(entry.key(), entry.cell());
            }
        }
        merge(partition, farewellsLast(delta.entries()), position);
        deferred.put(partition, position); // not before: if that fails, the next connection has to ask for it again
        Set<Subscription> moved = new HashSet<>();
        for (Entry entry : delta.entries()) {
            Subscription subscription = byMap.get(entry.map());
            if (subscription != null && moved.add(subscription)) {
                move(subscription.replica.slice(partition), position);
            }
        }
    }

    /** What is written to an entry that moves lies over it all along: it comes to one selection before it leaves another. */
    private List<Entry> farewellsLast(List<Entry> entries) {
        List<Entry> all = new ArrayList<>(entries.size());
        List<Entry> last = new ArrayList<>();
        for (Entry entry : entries) {
            Subscription to = byMap.get(entry.map());
            (to == null || to.replica.isSelected(entry.cell()) ? all : last).add(entry);
        }
        all.addAll(last);
        return all;
    }

    /** Also where a slice is not caught up, or a forgotten removal would outrank what comes next as another kind. */
    private void onFrontier(Message.Frontier frontier) {
        Position position = position(frontier.ref(), frontier.seq());
        moveDeferred(frontier.partition());
        for (Subscription subscription : subscriptions.values()) {
            Repair repair = subscription.repairs.get(frontier.partition());
            if (repair != null) {
                repair.overtake(frontier.frontierMs());
            }
            Slice slice = subscription.replica.slice(frontier.partition());
            if (slice.position().orElse(position).storeId() == position.storeId()) {
                slice.prune(frontier.frontierMs());
            }
        }
        moveTo(frontier.partition(), position);
    }

    private void moveDeferred(int partition) {
        Optional.ofNullable(deferred.remove(partition)).ifPresent(position -> moveTo(partition, position));
    }

    private void moveTo(int partition, Position position) {
        for (Subscription subscription : subscriptions.values()) {
            move(subscription.replica.slice(partition), position);
        }
    }

    private static void move(Slice slice, Position position) {
        if (!slice.isCaughtUp()) {
            return;
        }
        if (slice.position().map(own -> isBefore(own, position)).orElse(true)) {
            slice.reach(position);
        } else if (slice.position().filter(own -> isBefore(position, own)).isPresent()) {
            slice.pruneAgain(); // a change that came late may bring back what its store had forgotten by then
        }
    }

    private static boolean isBefore(Position own, Position other) {
        return own.storeId() == other.storeId()
                && (own.incarnation() < other.incarnation()
                        || (own.incarnation() == other.incarnation() && own.seq() < other.seq()));
    }

    private void onSynced(Subscription subscription) {
        subscription.sent = true;
        // What nothing was sent of is as it was left, and its store as it is now.
        for (Message.Store store : stores.values()) {
            for (int partition = 0; partition < Partitions.COUNT; partition++) {
                Slice slice = subscription.replica.slice(partition);
                Optional<Position> left = slice.position().filter(own -> own.storeId() == store.storeId());
                if (left.isPresent() && !slice.isCaughtUp() && !subscription.repairs.containsKey(partition)) {
                    Position now = new Position(
                            store.storeId(), store.incarnation(), left.get().seq());
                    moveDeferred(partition);
                    slice.reach(now);
                }
            }
        }
        subscription.settle();
    }

    private void onDigest(Subscription subscription, Message.Digest digest) {
        int partition = digest.partition();
        Replica replica = subscription.replica;
        Position position = position(digest.ref(), digest.seq());
        moveDeferred(partition);
        Repair repair = subscription.repairs.computeIfAbsent(
                partition,
                none -> new Repair(
                        subscription.subId, replica.name(), partition, replica.slice(partition), receding.of(replica)));
        repair.onDigest(digest, position, subscription.repairs.size()).ifPresent(questions::add);
        endIfDone(subscription, partition, repair);
    }

    private void onAnswer(long subId, int partition, Message answer) {
        find(subId).ifPresent(subscription -> {
            Repair repair = subscription.repairs.get(partition);
            if (repair != null) {
                moveDeferred(partition);
                repair.on(answer).ifPresent(questions::add);
                endIfDone(subscription, partition, repair);
            }
        });
    }

    /** A map is complete again when the last repair is done. */
    private void endIfDone(Subscription subscription, int partition, Repair repair) {
        if (repair.isDone()) {
            subscription.repairs.remove(partition);
            Slice slice = subscription.replica.slice(partition);
            slice.pruneAgain(); // what came live was merged again
            // What came meanwhile may have left the selection before the position, by news that is still to come.
            if (subscription.replica.isSelection() && repair.hadLive()) {
                slice.goBackTo(Optional.empty());
            }
            subscription.settle();
        } else {
            subscription.replica.interrupt();
        }
    }

    private void onError(Message.Error error) {
        find(error.about().orElseThrow()).ifPresent(subscription -> {
            if (error.code() == ErrorCode.TOO_MANY && subscription.mayFit) {
                questions.add(subscribe(subscription));
                return;
            }
            String map = subscription.replica.name();
            LOG.log(Level.WARNING, "Map {0} is not kept in sync: {1} {2}", map, error.code(), error.text());
            subscription.tooMany = error.code() == ErrorCode.TOO_MANY;
            subscription.replica.fail(new ProtocolException(error.code(), error.text()));
        });
    }

    private void merge(int partition, List<Entry> entries, Position position) {
        for (Entry entry : entries) {
            Subscription subscription = byMap.get(entry.map());
            if (subscription != null) {
                Slice slice = subscription.replica.slice(partition);
                // What comes from another store, before that is compared, may be more than the one of the position has.
                if (slice.position()
                        .map(own -> own.storeId() != position.storeId())
                        .orElse(false)) {
                    slice.forgetPosition();
                }
                // What comes of a selection behind a later chunk may have left it by then.
                if (subscription.replica.isSelection()
                        && slice.position()
                                .filter(own -> isBefore(position, own))
                                .isPresent()) {
                    slice.goBackTo(Optional.of(position));
                }
                subscription.replica.observe(entry.cell());
                slice.merge(entry.key(), entry.cell());
            }
        }
    }

    private Position position(int ref, long seq) {
        Message.Store store = stores.get(ref);
        if (store == null) {
            throw new ProtocolException(ErrorCode.MALFORMED, "A store that was never named: " + ref);
        }
        return new Position(store.storeId(), store.incarnation(), seq);
    }
}

package io.topgun.client;

import io.topgun.client.PendingOp.State;
import io.topgun.client.PendingOp.Taken;
import io.topgun.client.Touches.Entry;
import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Decides what becomes of each write, from the call of the application to the server's last word on it. */
final class Sender {
    /** What a frame's other parts may take. */
    static final int FRAME_MARGIN_BYTES = 4_096;

    private final ClientClock clock;
    private final Optional<Level> wanted;
    private final Turns turns;
    private final Random random;
    private final Outbox outbox = new Outbox();
    private final Touches touches = new Touches();
    private final Counts counts = new Counts();
    /** Also read outside of turns. */
    private volatile Limits limits = Limits.defaults();
    /** What counts as done. */
    private Level level = Level.APPLIED;
    /** What the server gets to, as far as it has shown. */
    private Level highest = Level.APPLIED;

    private boolean live;
    /**
     * The server has refused stamps as from the future. Nothing is sent until all that is in flight is answered, and then stamped anew
     * together: what is refused later would get a later stamp than what was written behind it.
     */
    private boolean isAhead;

    /** Begins without a connection. {@code wanted} is what counts as done; empty: the server's default. */
    Sender(ClientClock clock, Optional<Level> wanted, Turns turns, Random random) {
        this.clock = clock;
        this.wanted = wanted;
        this.turns = turns;
        this.random = random;
    }

    /** Limits in force at the server that was reached last. */
    Limits limits() {
        return limits;
    }

    /**
     * Shows a write, and keeps it until the server has it.
     *
     * @throws ProtocolException if it is too large, or too much waits
     */
    CompletableFuture<Level> submit(Replica replica, String key, Function<Stamp, Cell> delta) {
        return submit(replica, key, delta, List.of()).result();
    }

    private PendingOp submit(Replica replica, String key, Function<Stamp, Cell> delta, List<PendingOp> front) {
        PendingOp op = new PendingOp(outbox.newId(), replica, key, delta, clock.next(), front);
        if (op.bytes > opBytesMax()) {
            throw tooLarge();
        }
        outbox.add(op);
        replica.map().lay(key, op);
        return op;
    }

    /**
     * Adds to a counter. Of each, one operation at a time is on its way; what is added meanwhile gathers in the next, which is taken or
     * refused as a whole. So nothing is sent that holds what may still be refused.
     */
    CompletableFuture<Level> count(Replica replica, String key, Count by) {
        Entry entry = new Entry(replica, key);
        Optional<PendingOp> last = counts.last(entry);
        PendingOp op = last.filter(before -> gather(before, by))
                .orElseGet(() -> submit(replica, key, by::share, last.stream().toList()));
        counts.put(entry, op);
        return op.result();
    }

    /** Adds to an operation that no server can have; gives false if this is none, or too old or too great to be added to. */
    private boolean gather(PendingOp op, Count by) {
        Optional<CounterCell> sum = op.isOpen() && op.taken == Taken.NO
                ? by.addedTo((CounterCell) op.cell(), clock.nowMs())
                : Optional.empty();
        sum.ifPresent(share -> {
            outbox.addCall(op);
            op.remake(Count.of(share)::share, op.stamp());
            op.replica.map().refresh(op.key);
        });
        return sum.isPresent();
    }

    /** Removes the part of a set that was seen there; gives nothing if its tags have got other names since. */
    Optional<CompletableFuture<Level>> remove(Replica replica, String key, OrCell seen) {
        if (replica.cell(key).filter(set -> Cells.contains(set, seen)).isEmpty()) {
            return Optional.empty();
        }
        Set<Stamp> known = new HashSet<>();
        seen.tags().forEach(tag -> known.add(tag.stamp()));
        // Their tags may get other names.
        List<PendingOp> adds = replica.writes(key)
                .filter(op -> op.isOpen() && known.contains(op.stamp()))
                .toList();
        adds.forEach(add -> known.remove(add.stamp()));
        Function<Stamp, Cell> delta = stamp -> {
            List<Stamp> tags = new ArrayList<>(known);
            adds.stream().filter(add -> !add.isRefused()).map(PendingOp::stamp).forEach(tags::add);
            // Of nothing that is left it removes what nobody has added: a refused name may be given to another tag.
            return OrCell.remove(tags.isEmpty() ? List.of(stamp) : tags, stamp.ms());
        };
        return Optional.of(submit(replica, key, delta, adds).result());
    }

    /** For a call that finds nothing to change: done at every level, unless removals may be why. Then it goes as the last of them does. */
    CompletableFuture<Level> afterRemovals(Replica replica, String key) {
        Optional<PendingOp> last =
                replica.writes(key).filter(op -> !op.cell().isVisible(0)).reduce((earlier, later) -> later);
        last.ifPresent(outbox::addCall);
        return last.map(PendingOp::result).orElseGet(() -> CompletableFuture.completedFuture(Level.REPLICATED));
    }

    /** As a write, because an entry was read. Of several that wait the last one is kept. */
    void touch(Replica replica, String key) {
        touches.read(new Entry(replica, key), clock.nowMs(), this::touch);
    }

    /** Gives false if there is no room for it now. */
    private boolean touch(Entry entry, Function<Stamp, Cell> delta) {
        PendingOp op = new PendingOp(outbox.newId(), entry.replica(), entry.key(), delta, clock.next(), List.of());
        // The touch of a value has all of it, and frames are filled by the sizes that operations had at first.
        Optional<PendingOp> waiting = touches.waiting(entry).filter(before -> before.bytes >= op.bytes);
        if (waiting.isPresent()) {
            waiting.get().remake(delta, op.stamp());
            op.replica.map().refresh(op.key);
        } else if (op.bytes <= opBytesMax()) {
            if (!outbox.hasRoom(op) || !touches.add(op)) {
                return false;
            }
            outbox.add(op);
            op.replica.map().lay(op.key, op);
        }
        return true;
    }

    private void remove(PendingOp op) {
        outbox.remove(op);
        touches.done(op);
    }

    private int opBytesMax() {
        return limits.frameBytesMax() - FRAME_MARGIN_BYTES;
    }

    private ProtocolException tooLarge() {
        return new ProtocolException(ErrorCode.VALUE_TOO_LARGE, "an entry of more than " + opBytesMax() + " bytes");
    }

    /** Takes the limits and levels of a server. */
    void goLive(Message.Welcome welcome) {
        live = true;
        limits = welcome.limits();
        level = wanted.orElse(welcome.defaultLevel());
        highest = welcome.highestLevel();
        refuse(all(op -> op.bytes > opBytesMax()), tooLarge());
        restampFuture(welcome.serverMs());
    }

    /** What was in flight may or may not have arrived. */
    void goOffline() {
        live = false;
        touches.goOffline();
        outbox.unsendAll();
    }

    /** Takes up what has waited long enough. */
    void wake(long nowMs) {
        outbox.wake(nowMs);
        touches.catchUp(this::touch);
        counts.forget(nowMs, clock.nowMs());
    }

    /** The next frame of operations; empty while there is no connection, nothing to send or too much in flight. */
    Optional<Message> nextFrame() {
        List<PendingOp> batch = live && !isAhead ? outbox.nextBatch(limits) : List.of();
        refresh(batch.stream().filter(op -> op.depart(clock.nowMs())).toList());
        List<Op> ops = batch.stream().map(PendingOp::op).toList();
        return ops.isEmpty() ? Optional.empty() : Optional.of(new Message.Ops(level, ops, List.of()));
    }

    void onAck(Message.Ack ack, long nowMs) {
        outbox.inFlight(ack.overruled()).forEach(op -> op.isOverruled = true);
        accept(outbox.inFlight(ack.reached()), level, nowMs);
        accept(outbox.inFlight(ack.runs()), ack.level(), nowMs);
        List<PendingOp> untaken = new ArrayList<>();
        List<PendingOp> asValues = new ArrayList<>();
        Map<PendingOp, ProtocolException> refused = new LinkedHashMap<>();
        List<PendingOp> future = new ArrayList<>();
        for (Rejection rejection : ack.rejections()) {
            for (PendingOp op : outbox.inFlight(List.of(new Run(rejection.opId(), 1)))) {
                switch (rejection.code()) {
                    case NOT_PERSISTED, OVERLOADED -> untaken.add(op);
                    case FUTURE_STAMP -> {
                        untaken.add(op);
                        future.add(op);
                    }
                    default -> {
                        if (rejection.code() == ErrorCode.KIND_MISMATCH && op.canBeValue()) {
                            asValues.add(op);
                        } else if (Bases.mayLackObject(rejection.code()) && op.mayBeEarly) {
                            untaken.add(op);
                        } else {
                            refused.put(op, refusal(op, rejection));
                        }
                    }
                }
            }
        }
        refuse(refused);
        sendAsValues(asValues);
        if (!untaken.isEmpty()) { // together, so that they keep their order
            outbox.hold(untaken, State.POSTPONED, nowMs + BackOff.retryMs(attempt(untaken), random.nextDouble()));
        }
        if (!future.isEmpty()) {
            future.forEach(PendingOp::withdraw);
            refresh(future);
            isAhead = true;
        }
        if (isAhead && !outbox.hasInFlight()) {
            clock.correct(ack.serverMs(), 0);
            restampFuture(ack.serverMs());
        }
        outbox.goOn();
    }

    /** Counts one more for each; gives the most that one had. */
    private static int attempt(List<PendingOp> ops) {
        return ops.stream().mapToInt(op -> op.attempts++).max().orElse(0);
    }

    private void accept(List<PendingOp> taken, Level reached, long nowMs) {
        taken.forEach(this::take);
        List<PendingOp> ops =
                taken.stream().filter(op -> op.state != State.DONE).toList();
        if (!taken.isEmpty() && reached.compareTo(highest) > 0) {
            highest = reached; // as in a cluster that a second node has joined
            repeatAccepted();
        }
        if (reached.compareTo(level) >= 0) {
            confirm(ops, reached);
        } else if (canReachLevel() && !ops.isEmpty()) {
            outbox.hold(ops, State.ACCEPTED, nowMs + BackOff.repeatMs(attempt(ops), random.nextDouble()));
        } else {
            outbox.hold(ops, State.ACCEPTED);
        }
    }

    /** A server has it, and with it the one before that it goes on from, which may be in the same frame. */
    private void take(PendingOp op) {
        op.taken = Taken.YES;
        clock.observe(op.cell());
        op.takeOver().ifPresent(contained -> {
            outbox.replace(contained);
            contained.replica.map().lift(contained.key, contained);
        });
    }

    /** Whether the server may still do more than it has for a write, or for a touch that has had no room yet. */
    boolean hasMoreToConfirm() {
        return touches.areOwed()
                || waiting().stream()
                        .anyMatch(op -> op.isToBeTaken() || (op.state == State.ACCEPTED && canReachLevel()));
    }

    private boolean canReachLevel() {
        return level.compareTo(highest) <= 0;
    }

    /** Sends again at once all that waits for its back-off. */
    void hurry() {
        all(op -> op.state == State.POSTPONED).forEach(outbox::release);
        repeatAccepted();
    }

    /** Sends again what was taken below the level wanted, if this server can do better. */
    private void repeatAccepted() {
        if (canReachLevel()) {
            all(op -> op.state == State.ACCEPTED).forEach(outbox::release);
        }
    }

    private List<PendingOp> all(Predicate<PendingOp> condition) {
        return outbox.all().stream().filter(condition).toList();
    }

    private void confirm(List<PendingOp> ops, Level reached) {
        ops.forEach(op -> op.replica.map().confirm(op.key, op, op.isOverruled));
        refresh(ops.stream().filter(op -> op.isOverruled).toList());
        ops.forEach(op -> op.settle(turns, result -> result.complete(reached)));
        ops.forEach(this::remove); // last: if any of that fails they are sent, and confirmed, again
    }

    private static ProtocolException refusal(PendingOp op, Rejection rejection) {
        return op.replica.map().refused(op.key, new ProtocolException(rejection.code(), rejection.text()));
    }

    private void refuse(List<PendingOp> ops, ProtocolException why) {
        Map<PendingOp, ProtocolException> refused = new LinkedHashMap<>();
        ops.forEach(op -> refused.put(op, why));
        refuse(refused);
    }

    /** Rolls back, and then says so. */
    private void refuse(Map<PendingOp, ProtocolException> refused) {
        for (PendingOp op : refused.keySet()) {
            if (refused.get(op).code() == ErrorCode.FORBIDDEN) {
                touches.forbid(op);
            }
            remove(op);
            op.taken = Taken.NO;
            op.replica.map().lift(op.key, op);
        }
        refresh(refused.keySet());
        refused.forEach((op, why) -> op.settle(turns, result -> result.completeExceptionally(why)));
    }

    /** Each key once: it costs as much as lies over it, which may be all of these. */
    private static void refresh(Collection<PendingOp> changed) {
        Map<OpenMap, Set<String>> keys = new LinkedHashMap<>();
        changed.forEach(op -> keys.computeIfAbsent(op.replica.map(), none -> new LinkedHashSet<>())
                .add(op.key));
        keys.forEach((map, some) -> some.forEach(map::refresh));
    }

    private void sendAsValues(List<PendingOp> ops) {
        ops.forEach(PendingOp::becomeValue);
        refresh(ops);
        ops.forEach(outbox::release);
    }

    private void restampFuture(long serverMs) {
        isAhead = false;
        if (Restamping.ofFuture(outbox.all(), clock, serverMs + limits.clockAheadMsMax())) {
            refresh(outbox.all());
        }
    }

    /** Moves all that was written so far, of which no server has anything, as the clock was behind. */
    void postdate(long byMs) {
        Restamping.postdate(outbox.all(), clock, byMs);
        refresh(outbox.all());
    }

    /** The writes that the server has not acknowledged. */
    Collection<PendingOp> waiting() {
        return outbox.all();
    }

    /** A map of which nothing waits is let go of. */
    void forget(Replica replica) {
        counts.forget(replica);
        touches.forget(replica);
    }

    /** Nobody will send what waits. */
    void fail(ProtocolException why) {
        live = false;
        touches.giveUp();
        refuse(all(op -> true), why);
    }

    /** Whether a write is not done that needs a replica: any to its map, but of a selection beside other replicas only its own. */
    boolean isWaiting(Replica replica) {
        boolean isOneOfSeveral = replica.isSelection() && replica.map().hasSeveral();
        return outbox.concerns(replica.map())
                && (!isOneOfSeveral || outbox.all().stream().anyMatch(op -> op.replica == replica));
    }
}

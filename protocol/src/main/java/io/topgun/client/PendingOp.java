package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Level;
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A write that the server has not confirmed. */
final class PendingOp implements Replica.Delta {
    /** Covers an operation's share of a frame's heads, runs and indices. */
    private static final int PER_OP_BYTES = 32;
    /** A field's name stands in a table, and its index in the place of the name. */
    private static final int INDEX_BYTES = 5;
    /** The sums of a share may grow until it is sent. */
    private static final int SUMS_BYTES = 16;

    /** What becomes of it next. */
    enum State {
        UNSENT,
        IN_FLIGHT,
        /** To be sent again later, as the server did not take it. */
        POSTPONED,
        /** Taken, below the level wanted: to be sent again later, or to a server that can do better. */
        ACCEPTED,
        DONE
    }

    /** Whether a server has it. What is stamped anew then counts twice, if it is a tag or a share. */
    enum Taken {
        NO,
        /** It was sent, and no server has said what became of it. */
        PERHAPS,
        YES
    }

    final long id;
    final Replica replica;
    final String key;
    /** What it takes of a frame at most. */
    final int bytes;

    /** One for each call that it carries out. */
    private final List<CompletableFuture<Level>> results = new ArrayList<>(List.of(new CompletableFuture<>()));
    /** How many these are, or were until they were told: the outbox gives back what it has reckoned for them. */
    private int calls = 1;

    private Function<Stamp, Cell> delta;
    private Stamp stamp;
    private Cell cell;

    State state = State.UNSENT;
    Taken taken = Taken.NO;
    int attempts;
    /** When its last wait ends. */
    long waitsUntilMs;
    /** It was sent while the object that it updates was still on its way. */
    boolean mayBeEarly;
    /** A server has it, and a write of somebody else that outdoes all or some of it. */
    boolean isOverruled;
    /** Those that it goes on from: it waits until it is known what became of them. */
    private List<PendingOp> front;
    /** The one in front if this has all that it has. */
    private Optional<PendingOp> contained = Optional.empty();

    /** The delta is made anew whenever it is stamped. */
    PendingOp(long id, Replica replica, String key, Function<Stamp, Cell> delta, Stamp stamp, List<PendingOp> front) {
        this.id = id;
        this.replica = replica;
        this.key = key;
        this.delta = delta;
        this.stamp = stamp;
        this.front = front;
        this.cell = delta.apply(stamp);
        int more = cell instanceof FieldsCell fields
                ? fields.size() * INDEX_BYTES
                : cell instanceof CounterCell ? SUMS_BYTES : 0;
        this.bytes = replica.canonicalBytes(key, cell) + replica.map().name().length() + PER_OP_BYTES + more;
    }

    @Override
    public Cell cell() {
        return cell;
    }

    /** The server is going to refuse an object for a key that holds a value, and to be sent it as one. */
    @Override
    public Cell asValue() {
        return canBeValue() ? ObjectValues.toValue((FieldsCell) cell) : cell;
    }

    Stamp stamp() {
        return stamp;
    }

    Op op() {
        return new Op(id, replica.map().name(), key, cell);
    }

    /** A server has it, or will soon. */
    boolean isSent() {
        return state == State.IN_FLIGHT || state == State.ACCEPTED;
    }

    /** For the call that came last. */
    CompletableFuture<Level> result() {
        return results.getLast();
    }

    /** One more call is carried out by this. */
    void addCall() {
        results.add(new CompletableFuture<>());
        calls++;
    }

    /** Tells each call by itself, as an application may have one wait for another. */
    void settle(Turns turns, Consumer<CompletableFuture<Level>> how) {
        results.forEach(result -> turns.outside(() -> how.accept(result)));
        results.clear(); // the last one of a counter is kept for long
    }

    /** Gives the one that is not needed any more now that a server has this, whose calls this has taken over. */
    Optional<PendingOp> takeOver() {
        Optional<PendingOp> other = contained.filter(op -> op.state != State.DONE);
        other.ifPresent(op -> {
            results.addAll(op.results);
            calls += op.calls;
        });
        contained = Optional.empty();
        return other;
    }

    /** How many calls it carries out. */
    int calls() {
        return calls;
    }

    /** Whether the server that there is now is not known to have it, be it below the level wanted. */
    boolean isToBeTaken() {
        return state != State.DONE && state != State.ACCEPTED;
    }

    /** Whether nobody knows what becomes of it. */
    boolean isOpen() {
        return state != State.DONE && taken != Taken.YES;
    }

    boolean isRefused() {
        return state == State.DONE && taken == Taken.NO;
    }

    /** Whether it has to wait for others. */
    boolean isBehind() {
        return front.stream().anyMatch(PendingOp::isOpen);
    }

    /** Takes over the names that those in front have now. */
    void follow() {
        if (!front.isEmpty()) {
            make();
        }
    }

    /**
     * A server may have it from now on, so it is what became of those in front that counts: what was counted goes on with the share of the
     * one before, if a server has that. Gives whether the cell may have changed.
     */
    boolean depart(long nowMs) {
        if (taken != Taken.NO) {
            return false;
        }
        taken = Taken.PERHAPS;
        if (front.isEmpty()) {
            return false;
        }
        make();
        if (cell instanceof CounterCell own && front.getFirst().taken == Taken.YES) {
            Optional<CounterCell> sum = Count.of(own).addedTo((CounterCell) front.getFirst().cell, nowMs);
            contained = sum.map(share -> front.getFirst());
            cell = sum.orElse(own);
        }
        front = List.of();
        return true;
    }

    /** No server has it, as one has said that might have. */
    void withdraw() {
        if (taken == Taken.PERHAPS) {
            taken = Taken.NO;
            contained = Optional.empty();
            make();
        }
    }

    /** Its cell is to be made anew behind this. */
    void restamp(Stamp later) {
        stamp = later;
    }

    void postdate(long byMs) {
        stamp = Stamp.of(stamp.ms() + byMs, stamp.counter(), stamp.writer());
    }

    void make() {
        cell = made();
    }

    /** Its cell under the stamp that it has now, which may be newer than the cell. */
    Cell made() {
        return delta.apply(stamp);
    }

    void remake(Function<Stamp, Cell> made, Stamp later) {
        delta = made;
        stamp = later;
        make();
    }

    /** An object whose key has held something else goes as a value. */
    boolean canBeValue() {
        return cell instanceof FieldsCell fields && fields.hasBase() && !fields.isTouch();
    }

    /** Sets or removes the whole object as a value, under the same stamp. */
    void becomeValue() {
        delta = delta.andThen(whole -> whole instanceof FieldsCell fields ? ObjectValues.toValue(fields) : whole);
        make();
    }
}

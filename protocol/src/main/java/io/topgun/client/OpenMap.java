package io.topgun.client;

import io.topgun.client.Replica.Delta;
import io.topgun.client.repair.Slice;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Limits;
import io.topgun.protocol.MapNames;
import io.topgun.protocol.ProtocolException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A map as a client has it: its replica, those of selections of it, or both. What is written to the map is shown by each of them that it
 * concerns.
 */
final class OpenMap {
    private static final System.Logger LOG = System.getLogger(OpenMap.class.getName());
    /** What has nothing to do with the write. */
    private static final Set<ErrorCode> BARS =
            Set.of(ErrorCode.OVERLOADED, ErrorCode.NOT_PERSISTED, ErrorCode.UNAUTHENTICATED, ErrorCode.VERSION);

    private static final long LEFT_OUT_EVERY_MS = 60_000;

    private final String name;
    private final MapKind kind;
    private final Receding receding;
    private final List<Replica> replicas = new ArrayList<>();
    /** What keeps the client from taking any write, once the log was told so. */
    private volatile Optional<ErrorCode> barred = Optional.empty();
    /** When the log was told last of an entry that was left out. */
    private volatile long leftOutMs = Long.MIN_VALUE / 2;

    OpenMap(String name, MapKind kind, Receding receding) {
        this.name = name;
        this.kind = kind;
        this.receding = receding;
    }

    /** Throws a {@link ProtocolException} if no map may have this name. */
    static void checkName(String name, Limits limits) {
        if (!MapNames.isValid(name, limits)) {
            throw new ProtocolException(
                    ErrorCode.INVALID_MAP_NAME,
                    "Not the name of a map: " + name + ". It has 1 to " + limits.mapNameBytesMax()
                            + " of A-Z a-z 0-9 . _ : - and begins with a letter or digit");
        }
    }

    String name() {
        return name;
    }

    MapKind kind() {
        return kind;
    }

    /** One more replica, under the name of the map or of a selection of it. It shows what is written already. */
    Replica open(String replicaName, ClientClock clock, Turns turns) {
        Replica replica = new Replica(replicaName, this, clock, turns);
        replicas.stream()
                .findFirst()
                .ifPresent(other -> other.forEachWrite((key, write) -> lay(replica, key, write, known(key))));
        replicas.add(replica);
        return replica;
    }

    /** Whether it has more than one replica, each of which has all that is written but for touches. */
    boolean hasSeveral() {
        return replicas.size() > 1;
    }

    /** Gives whether that was the last one. It shows no write of the others any more, as it would not hear of a refusal. */
    boolean close(Replica replica) {
        List<Map.Entry<String, Delta>> writes = new ArrayList<>();
        replica.forEachWrite((key, write) -> writes.add(Map.entry(key, write)));
        writes.forEach(write -> replica.lift(write.getKey(), write.getValue()));
        writes.stream().map(Map.Entry::getKey).distinct().forEach(replica::refresh);
        replicas.remove(replica);
        if (replica.isSelection()) { // whose acknowledged writes no server will tell it any more
            replica.settle().forEach(key -> receding.forget(replica, key));
        }
        return replicas.isEmpty();
    }

    /** Shows a write that is not confirmed. */
    void lay(String key, Delta write) {
        barred = Optional.empty();
        Optional<Cell> known = hasSelection() ? known(key) : Optional.empty();
        replicas.forEach(replica -> lay(replica, key, write, known));
    }

    private static void lay(Replica replica, String key, Delta write, Optional<Cell> known) {
        if (!touchesNothing(replica, key, write, known)) {
            replica.lay(key, write, known);
        }
    }

    /** An object may be read by one replica before another has it, which would show its touch as an empty one. */
    private static boolean touchesNothing(Replica replica, String key, Delta write, Optional<Cell> known) {
        return write.cell() instanceof FieldsCell touch
                && touch.isTouch()
                && FieldsCell.touchesNothing(
                        touch,
                        replica.cell(key)
                                .or(() -> known.filter(cell -> replica.isSelection()))
                                .orElse(null));
    }

    /** Takes a write back, which is shown until the key is refreshed. */
    void lift(String key, Delta write) {
        replicas.forEach(replica -> replica.lift(key, write));
    }

    void refresh(String key) {
        replicas.forEach(replica -> replica.refresh(key));
    }

    /**
     * The server has a write. What comes of that in a selection only the server can tell, as others may have written too; until it does,
     * the write is shown. But one that is overruled brings no entry into a selection, which would never be told that it has not:
     * it is gone from there once the key is refreshed.
     */
    void confirm(String key, Delta write, boolean isOverruled) {
        if (hasSelection()) {
            keepInView(key, write.cell(), isOverruled);
        }
        for (Replica replica : replicas) {
            if (touchesNothing(replica, key, write, Optional.empty())) {
                replica.lift(key, write);
                replica.refresh(key);
            } else {
                replica.confirm(key, write);
            }
        }
    }

    /** Also in a selection that a later write takes the entry out of: the DELTA of this one would bring it in for a moment. */
    private void keepInView(String key, Cell delta, boolean isOverruled) {
        Cell now = Cells.merge(known(key), delta);
        // Earlier writes go in their time: or who writes on would be shown for good what has lost.
        Cell later = Cells.merge(sent(key).flatMap(cell -> behindFarewells(key, cell)), delta);
        receding.recent().add(this, key, delta, isOverruled);
        boolean followsOverruled = receding.recent().isOverruledBeyond(this, key, later);
        for (Replica replica : replicas) {
            if (!replica.isSelection()) {
                continue;
            }
            Optional<Cell> shown = receding.shown(replica, key);
            // Writes that stand make up for one before them only if they bring the entry there by themselves.
            boolean needsEntry = isOverruled
                    || (followsOverruled
                            && (receding.needsEntry(replica, key) || !replica.expects(Cells.merge(shown, later))));
            if (needsEntry && replica.confirmedCell(key).isEmpty()) {
                receding.lift(replica, key);
            } else if (shown.isPresent()) {
                receding.keep(replica, key, later, needsEntry);
            } else if (replica.expects(now) || replica.concerns(key)) {
                receding.keep(replica, key, now, needsEntry);
            }
        }
    }

    private boolean hasSelection() {
        return replicas.stream().anyMatch(Replica::isSelection);
    }

    /**
     * A write was refused, here or by the server. The log tells it too, as many an application looks at no future; but once of what every
     * write meets: an application that writes on while its server is away would fill the disk.
     */
    ProtocolException refused(String key, ProtocolException why) {
        Optional<ErrorCode> bar = Optional.of(why.code()).filter(BARS::contains);
        Level level = bar.isPresent() && bar.equals(barred) ? Level.DEBUG : Level.WARNING;
        barred = bar;
        LOG.log(level, "{0}/{1} was refused: {2} {3}", name, key, why.code(), why.getMessage());
        return why;
    }

    /**
     * An entry is not of the type that an application reads. Each read finds it again, and with it all that an application of another
     * version has written: the log has one of them a minute.
     */
    void leftOut(String key, ProtocolException why, long nowMs) {
        boolean isDue = Math.abs(nowMs - leftOutMs) >= LEFT_OUT_EVERY_MS;
        leftOutMs = isDue ? nowMs : leftOutMs;
        LOG.log(
                isDue ? Level.WARNING : Level.DEBUG,
                "{0}/{1} is left out, and so may be others: {2}",
                name,
                key,
                why.getMessage());
    }

    /** What the server has of an entry as far as any replica knows, with the writes that it has acknowledged and not sent yet. */
    Optional<Cell> known(String key) {
        Stream<Cell> untold = replicas.stream()
                .flatMap(replica -> receding.shown(replica, key).filter(kept -> replica.lends(key, kept)).stream());
        return Stream.concat(sent(key).stream(), untold)
                .reduce(Kinds::merge)
                .map(cell -> cell instanceof ValueCell ? withRecent(key, cell) : cell)
                .flatMap(cell -> behindFarewells(key, cell));
    }

    /** An entry with the own writes of late. Not for an object that only they would bring into a selection: they may have lost. */
    Cell withRecent(String key, Cell cell) {
        return Cells.merge(receding.recent().get(this, key).filter(own -> !isSetOver(own, cell)), cell);
    }

    /** A merge has any value before any object; but one that is set in its place is sent again as a value, and as late. */
    private static boolean isSetOver(Cell own, Cell cell) {
        return own instanceof ValueCell value
                && cell instanceof FieldsCell object
                && Cells.setAt(object).compareTo(value.stamp()) > 0;
    }

    /** An update of a value writes all of it back, and a write that is sent again as one may be acknowledged behind a later one. */
    Cell atLeastOwn(String key, Cell cell) {
        return cell instanceof ValueCell whole && whole.value().isPresent() ? withRecent(key, cell) : cell;
    }

    /** What any replica has of an entry, or has had before it left a selection. */
    private Optional<Cell> sent(String key) {
        return inAll(key, slice -> slice.get(key))
                .findFirst()
                .or(() -> inAll(key, slice -> slice.unselected(key)).findFirst());
    }

    /**
     * An object may have left some selection as it was removed, or set anew: then nothing of it is known. The fields of that news are of no
     * use to another one, as it tells those for removed that have changed.
     */
    private Optional<Cell> behindFarewells(String key, Cell cell) {
        if (!(cell instanceof FieldsCell object && object.hasBase())) {
            return Optional.of(cell);
        }
        return inAll(key, slice -> slice.farewell(key))
                .flatMap(left -> left instanceof FieldsCell some ? some.base().stream() : Stream.empty())
                .filter(base -> base.stamp().compareTo(Cells.setAt(object)) > 0)
                .max(Comparator.comparing(FieldsCell.Base::stamp))
                .map(last ->
                        last.present() ? Optional.<Cell>empty() : Optional.<Cell>of(FieldsCell.delete(last.stamp())))
                .orElse(Optional.of(cell));
    }

    private Stream<Cell> inAll(String key, Function<Slice, Optional<Cell>> look) {
        int partition = Partitions.of(key);
        return replicas.stream().flatMap(replica -> look.apply(replica.slice(partition)).stream());
    }

    /** What they have gone on from is in view no more. */
    void refreshBorrowers(String key) {
        replicas.stream().filter(replica -> replica.isBorrowing(key)).forEach(replica -> replica.refresh(key));
    }

    /** A replica is about to have an entry, or to have it no more. */
    void comesOrGoes(Replica where, String key, Optional<Cell> after) {
        if (where.isSelection()) { // a comparison does not tell the stamp of what has taken it away
            after.ifPresentOrElse(cell -> receding.onEntered(where, key, cell), () -> receding.onLeft(where, key));
        }
    }

    /** The confirmed cell of a key is another one in some replica: those that lack it may show what is written to it. */
    void onReplaced(Replica where, String key, Optional<Cell> before, Optional<Cell> after) {
        for (Replica other : replicas) {
            if (other != where && other.isBorrowing(key)) {
                Optional<Cell> kept = receding.shown(where, key);
                other.replaced(key, before, after.map(cell -> Cells.merge(kept, cell)));
            }
        }
    }
}

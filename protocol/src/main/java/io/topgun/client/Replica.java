package io.topgun.client;

import io.topgun.client.repair.Slice;
import io.topgun.crdt.Cell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.Selection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The local replica of one map, or of a selection of it: confirmed cells, and an overlay of deltas that are not. What an application sees
 * is always their merge, if that is selected, so a refused write rolls back by leaving. One thread at a time changes it; any may read
 * meanwhile.
 */
final class Replica implements Slice.Observer {
    private final String name;
    private final OpenMap map;
    private final Optional<Selection> selection;
    private final CellCodec codec = new CellCodec();
    private final List<Slice> slices;
    private final Map<String, Set<Delta>> overlay = new HashMap<>();
    /** The merged cells of the keys with an overlay, selected or not. */
    private final Map<String, Cell> merged = new ConcurrentHashMap<>();
    /** What the overlay makes of an entry that has left a selection as another one. Only the news of that is among the merged. */
    private final Map<String, Cell> outdone = new HashMap<>();

    private final AtomicInteger setbacks = new AtomicInteger();
    private final News news;
    private final Listeners listeners;
    private volatile CompletableFuture<Void> synced = new CompletableFuture<>();
    private final ClientClock clock;
    private final Turns turns;
    private volatile boolean complete;
    private boolean refused;
    private volatile boolean released;

    /** What lies over the confirmed cell of a key; itself and no equal one. */
    interface Delta {
        Cell cell();

        /** What it will come to where its key holds a value. */
        default Cell asValue() {
            return cell();
        }
    }

    /** {@link OpenMap} makes those of a map. */
    Replica(String name, OpenMap map, ClientClock clock, Turns turns) {
        this.name = name;
        this.listeners = new Listeners(name);
        this.map = map;
        this.selection = Selection.of(name);
        this.clock = clock;
        this.turns = turns;
        this.news = new News(clock, this::isVisible, () -> turns.touch(this));
        slices = IntStream.range(0, Partitions.COUNT)
                .mapToObj(partition -> new Slice(codec, this, selection))
                .toList();
    }

    String name() {
        return name;
    }

    /** What is written here is written to this. */
    OpenMap map() {
        return map;
    }

    long nowMs() {
        return clock.nowMs();
    }

    List<Slice> slices() {
        return slices;
    }

    Slice slice(int partition) {
        return slices.get(partition);
    }

    /** Done when the server has sent everything for the first time; failed if it refused that, until it serves the map again. */
    CompletableFuture<Void> synced() {
        return synced;
    }

    /** Whether it is live, and complete as of the last frame. */
    boolean isComplete() {
        return complete;
    }

    private void cover(String key, Cell cell) {
        Slice slice = slice(Partitions.of(key));
        boolean enters = isSelection() && confirmedCell(key).isEmpty() && expects(cell);
        Optional<Cell> whole = slice.behind(key, enters ? map.withRecent(key, cell) : cell);
        merged.put(key, whole.or(() -> slice.farewell(key)).orElseThrow());
        outdone.compute(key, (same, was) -> whole.isPresent() ? null : cell);
    }

    private void uncover(String key) {
        merged.remove(key);
        outdone.remove(key);
    }

    /** What is written from now on is later than this, though it may not be selected. */
    void observe(Cell cell) {
        clock.observe(cell);
    }

    /** Whether the server has yet to send what it has. */
    boolean isBehind() {
        return !complete && !refused;
    }

    /** The server has sent everything. */
    void complete() {
        complete = true;
        synced = refused ? new CompletableFuture<>() : synced;
        refused = false;
        var unused = synced.isDone() ? synced : synced.completeAsync(() -> null, turns::outside);
    }

    /** From now on changes are missed. */
    void interrupt() {
        complete = false;
    }

    /**
     * Takes what is shown for confirmed, to be compared if the map is live again, and gives these keys. Not an entry that was never sent:
     * its write may have lost.
     */
    List<String> settle() {
        List<String> keys = merged.keySet().stream()
                .filter(key -> confirmedCell(key).isPresent() || cell(key).isEmpty())
                .toList();
        for (String key : keys) {
            if (!cell(key).equals(confirmedCell(key))) {
                Slice slice = slice(Partitions.of(key));
                slice.forgetPosition();
                cell(key).ifPresentOrElse(cell -> slice.put(key, cell), () -> slice.remove(key));
            }
        }
        return keys;
    }

    /** Nothing changes here any more. */
    void release() {
        released = true;
        news.end();
        fail(new ProtocolException(ErrorCode.NOT_PERSISTED, "The map was released"));
    }

    /** Has the cells and positions of one that was released, as if its connection had been lost. */
    void resume(Replica before) {
        IntStream.range(0, Partitions.COUNT).forEach(each -> slice(each).resume(before.slice(each)));
        news.take(); // they have been shown all along
    }

    boolean isReleased() {
        return released;
    }

    /** Nobody keeps this map in sync. */
    void fail(ProtocolException why) {
        complete = false;
        refused = true;
        CompletableFuture<Void> failed = synced;
        turns.outside(() -> failed.completeExceptionally(why));
    }

    /** The cell as this client sees it, unconfirmed writes included. */
    Optional<Cell> cell(String key) {
        Cell own = merged.get(key);
        Optional<Cell> confirmed = own == null ? confirmedCell(key) : Optional.empty();
        own = own == null ? merged.get(key) : own; // a repair may just have moved it up
        return own == null ? confirmed : Optional.of(own).filter(this::isSelected);
    }

    Optional<Cell> confirmedCell(String key) {
        return slice(Partitions.of(key)).get(key);
    }

    boolean isSelected(Cell cell) {
        return selection.isEmpty() || selection.get().has(cell);
    }

    /** The same, though it may not be selected here: what is written to a key depends on what it holds. */
    Optional<Cell> known(String key) {
        return selection.isEmpty() ? cell(key) : turns.call(() -> underNext(key).map(it -> map.atLeastOwn(key, it)));
    }

    /** What the next delta of a key goes over. */
    private Optional<Cell> underNext(String key) {
        return Optional.ofNullable(merged.get(key)).or(() -> underAll(key));
    }

    /** What all deltas of a key lie over: if a selection has not got the entry, what else is known of it. */
    private Optional<Cell> underAll(String key) {
        Optional<Cell> own = confirmedCell(key);
        return own.isPresent() || selection.isEmpty() ? own : map.known(key);
    }

    /** Whether it has an entry, or shows it though the server has not sent it under its name. */
    boolean concerns(String key) {
        return confirmedCell(key).isPresent() || cell(key).isPresent();
    }

    /** Whether others may go on from what it keeps in view: not if it would not hear, or has heard, that the entry is gone. */
    boolean lends(String key, Cell kept) {
        return !outdone.containsKey(key) && (confirmedCell(key).isPresent() || expects(kept));
    }

    /** Whether it is sent such an object, unless that has lost. Nobody counts on a value so: an update would write all of it back. */
    boolean expects(Cell cell) {
        return isSelected(cell) && !(cell instanceof ValueCell);
    }

    boolean isSelection() {
        return selection.isPresent();
    }

    /** Whether deltas lie over what others know. */
    boolean isBorrowing(String key) {
        return isSelection() && merged.containsKey(key) && confirmedCell(key).isEmpty();
    }

    /** The cell of a key that can be seen now. */
    Optional<Cell> visible(String key) {
        long nowMs = clock.nowMs();
        return cell(key).filter(cell -> isVisible(cell, nowMs));
    }

    /** The cells of the keys with an overlay, selected or not, as they come and go. */
    Map<String, Cell> overlaid() {
        return Collections.unmodifiableMap(merged);
    }

    /** Counts the keys that have left a slice from under the overlay, where a walk must find them: each before it goes. */
    int setbacks() {
        return setbacks.get();
    }

    /** A map does not show the cells of another kind of map that others have put under its name. */
    boolean isVisible(Cell cell, long nowMs) {
        return MapKind.of(cell) == map.kind() && cell.isVisible(nowMs);
    }

    int canonicalBytes(String key, Cell cell) {
        return codec.canonical(key, cell).length;
    }

    /** The writes of a key that are not confirmed. */
    Stream<PendingOp> writes(String key) {
        return overlay.getOrDefault(key, Set.of()).stream()
                .filter(PendingOp.class::isInstance)
                .map(PendingOp.class::cast);
    }

    /** Walks the writes that are not confirmed. */
    void forEachWrite(BiConsumer<String, Delta> action) {
        overlay.keySet().forEach(key -> writes(key).forEach(write -> action.accept(key, write)));
    }

    /** Shows a delta that is not confirmed. */
    void lay(String key, Delta delta) {
        lay(key, delta, isSelection() && !merged.containsKey(key) ? map.known(key) : Optional.empty());
    }

    /** The same with what {@link OpenMap#known} gives, which takes a look at all replicas. */
    void lay(String key, Delta delta, Optional<Cell> known) {
        Optional<Cell> before = cell(key);
        overlay.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(delta);
        Optional<Cell> under = Optional.ofNullable(outdone.getOrDefault(key, merged.get(key)))
                .or(() -> before)
                .or(() -> known.filter(cell -> isSelection()));
        cover(
                key,
                under.map(cell -> Kinds.merge(cell, cell instanceof ValueCell ? delta.asValue() : delta.cell()))
                        .orElseGet(delta::cell));
        show(key, before);
    }

    /** The server has a delta: from now on its cell is one of the confirmed, but for a selection, which has only what was sent to it. */
    void confirm(String key, Delta delta) {
        if (!isSelection()) {
            slice(Partitions.of(key)).confirm(key, delta.cell());
        }
        Optional<Cell> before = cell(key);
        if (lift(key, delta)) {
            uncover(key);
            show(key, before);
        }
    }

    /**
     * Takes a delta back, which is shown until the key is refreshed: that costs as much as lies over it. Gives whether nothing lies over
     * the key's cell any more.
     */
    boolean lift(String key, Delta delta) {
        Set<Delta> deltas = overlay.getOrDefault(key, Set.of());
        boolean last = deltas.size() == 1 && deltas.contains(delta);
        if (last) {
            overlay.remove(key);
        } else if (!deltas.isEmpty()) {
            deltas.remove(delta);
        }
        return last;
    }

    /** Shows deltas that have changed or were lifted, or whose confirmed cell was replaced. */
    void refresh(String key) {
        Optional<Cell> before = cell(key);
        Optional<Cell> under = underAll(key);
        Set<Delta> deltas = overlay.getOrDefault(key, Set.of());
        boolean isValue =
                Stream.concat(under.stream(), deltas.stream().map(Delta::cell)).anyMatch(ValueCell.class::isInstance);
        Touches.shown(deltas, under)
                .map(isValue ? Delta::asValue : Delta::cell)
                .reduce(Kinds::merge)
                .map(own -> under.map(cell -> Kinds.merge(cell, own)).orElse(own))
                .ifPresentOrElse(cell -> cover(key, cell), () -> uncover(key));
        show(key, before);
    }

    @Override
    public void comesOrGoes(String key, Optional<Cell> after) {
        map.comesOrGoes(this, key, after);
        if (after.isEmpty() && merged.containsKey(key)) {
            setbacks.incrementAndGet();
        }
    }

    @Override
    public void replaced(String key, Optional<Cell> before, Optional<Cell> after, Optional<Cell> delta) {
        // What is written from now on is later than what is here.
        after.ifPresent(clock::observe);
        if (delta.isPresent() && !isSelection() && merged.containsKey(key)) {
            replaced(key, Optional.empty(), delta); // what is shown has the rest, which may be a large set
        } else {
            replaced(key, before, after);
        }
        map.onReplaced(this, key, before, after);
    }

    /** What the deltas of a key lie over is another cell, or none. */
    void replaced(String key, Optional<Cell> before, Optional<Cell> after) {
        Cell own = merged.get(key);
        if (own == null) {
            news.replaced(key, before, after);
        } else if (!outdone.containsKey(key)
                && after.filter(cell -> cell.kind() == own.kind()).isPresent()
                && before.map(cell -> Cells.contains(after.get(), cell)).orElse(true)) {
            Optional<Cell> shown = cell(key);
            merged.put(key, Kinds.merge(own, after.get()));
            show(key, shown);
        } else {
            refresh(key);
        }
    }

    private void show(String key, Optional<Cell> before) {
        news.replaced(key, before, cell(key));
    }

    /** Tells of the entries whose time is over. */
    void expire() {
        news.expire();
    }

    Listeners listeners() {
        return listeners;
    }

    void close() {
        complete = false;
        listeners.clear();
    }

    /** The keys that changed since the last time. */
    Set<String> takeChanged() {
        return news.take();
    }
}

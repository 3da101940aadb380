package io.topgun.client.repair;

import io.topgun.crdt.Cell;
import io.topgun.crdt.DigestTree;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Murmur3;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Position;
import io.topgun.protocol.Prefixes;
import io.topgun.protocol.Selection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * One partition of one map, or of a selection, as a server has confirmed it. One thread at a time changes it and asks for digests; any
 * may read cells meanwhile.
 */
public final class Slice {
    private final Map<String, Held> cells = new ConcurrentHashMap<>();
    private final CellCodec codec;
    private final Observer observer;
    /** Of a selection, which has no cells but selected ones. */
    private final Optional<Departed> departed;
    /** What came live since a repair began: its answers may lack own writes, and those of an earlier version any of it. */
    private final Map<String, Cell> since = new HashMap<>();

    private boolean repairing;
    private boolean caughtUp;
    private boolean hasGoneBack;
    private boolean hasOwnWrites;
    /** The frontier at which it was pruned last. */
    private long prunedMs;

    private Optional<Position> position = Optional.empty();

    /** A cell and, once a repair has asked for it, its digest: most clients are never asked. */
    private static final class Held {
        private final Cell cell;
        private long digest;

        Held(Cell cell) {
            this.cell = cell;
        }
    }

    /** Told when the cell of a key is another one, or none. */
    @FunctionalInterface
    public interface Observer {
        /** With the delta, if that is all that has come to the cell before. */
        void replaced(String key, Optional<Cell> before, Optional<Cell> after, Optional<Cell> delta);

        /** Before others can read that a key has its first cell, or none any more. */
        default void comesOrGoes(String key, Optional<Cell> after) {}
    }

    /** The codec may be that of other slices, too, which the same thread changes. */
    public Slice(CellCodec codec, Observer observer, Optional<Selection> selection) {
        this.codec = codec;
        this.observer = observer;
        this.departed = selection.map(Departed::new);
    }

    /** Whose changes nobody need be told. */
    public Slice() {
        this(new CellCodec(), (key, before, after, delta) -> {}, Optional.empty());
    }

    public int size() {
        return cells.size();
    }

    public Optional<Cell> get(String key) {
        return Optional.ofNullable(cells.get(key)).map(held -> held.cell);
    }

    public void forEach(BiConsumer<String, Cell> action) {
        cells.forEach((key, held) -> action.accept(key, held.cell));
    }

    /** Up to where all changes of a store are merged here; empty if that is not known. */
    public Optional<Position> position() {
        return position;
    }

    /** Whether everything behind the position has come on this connection, so that live changes move it. */
    public boolean isCaughtUp() {
        return caughtUp;
    }

    /** All changes up to a position are here, and what comes live moves it on. */
    public void reach(Position reached) {
        position = Optional.of(reached);
        caughtUp = true;
        departed.ifPresent(left -> left.trim(true));
    }

    /** Live changes leave the position where it is, as after the end of a connection. */
    public void fallBehind() {
        caughtUp = false;
        hasGoneBack = false;
    }

    /** Begins with what another one had, which changes no more. */
    public void resume(Slice before) {
        before.forEach(this::put);
        position = before.position;
        hasOwnWrites = before.hasOwnWrites;
    }

    /** Its position is an earlier one, or none, until live changes move it on. */
    public void goBackTo(Optional<Position> earlier) {
        position = earlier;
        hasGoneBack |= earlier.isPresent();
    }

    /** Whether it has on this connection, which chunks that go on from the stated position do not know. */
    public boolean hasGoneBack() {
        return hasGoneBack;
    }

    /** What the position said no longer holds. */
    public void forgetPosition() {
        position = Optional.empty();
        caughtUp = false;
    }

    /** Merges what the server has sent. */
    @SuppressWarnings("ReferenceEquality") // a cell to which nothing is added is the same instance
    public void merge(String key, Cell cell) {
        if (repairing) {
            since.merge(key, cell, Kinds::merge);
        }
        Held held = cells.get(key);
        if (held == null) {
            put(key, departed.map(left -> left.join(key, cell, prunedMs)).orElse(cell));
            return;
        }
        Cell merged = Kinds.merge(held.cell, cell);
        if (merged != held.cell) {
            put(key, merged, Optional.of(cell));
        }
    }

    /** To be called before a cell of a DELTA is merged. */
    public void onLive(String key, Cell cell) {
        departed.ifPresent(left -> left.onLive(key, cell));
    }

    /** Merges an own write that the server has taken. Of one that came late it may have forgotten some at once, and told so already. */
    public void confirm(String key, Cell cell) {
        hasOwnWrites = true;
        merge(key, cell);
        if (cell.newestMs() <= prunedMs) {
            pruneAgain();
        }
    }

    /** What a key holds with own writes, where others may have had the last word; empty if only its {@link #farewell} is known. */
    public Optional<Cell> behind(String key, Cell cell) {
        return departed.isPresent() ? departed.get().behind(key, cell) : Optional.of(cell);
    }

    /** What has come of an entry that is not selected, which may be a part of it. */
    public Optional<Cell> farewell(String key) {
        return departed.flatMap(left -> left.get(key));
    }

    /** An entry that is not selected, as far as this client knows; empty if it does not know all of it. */
    public Optional<Cell> unselected(String key) {
        return departed.flatMap(left -> left.whole(key));
    }

    /** Replaces the cell of a key, whatever it was. */
    public void put(String key, Cell cell) {
        put(key, cell, Optional.empty());
    }

    private void put(String key, Cell cell, Optional<Cell> delta) {
        if (departed.isPresent()) {
            if (!departed.get().isSelected(cell)) {
                departed.get().put(key, get(key), cell);
                departed.get().trim(caughtUp);
                remove(key);
                return;
            }
            departed.get().remove(key);
            if (!cells.containsKey(key)) {
                observer.comesOrGoes(key, Optional.of(cell));
            }
        }
        Held before = cells.put(key, new Held(cell));
        observer.replaced(key, Optional.ofNullable(before).map(held -> held.cell), Optional.of(cell), delta);
    }

    public void putAll(List<Entry> entries) {
        entries.forEach(entry -> put(entry.key(), entry.cell()));
    }

    public void remove(String key) {
        if (cells.containsKey(key)) {
            observer.comesOrGoes(key, Optional.empty());
        }
        Held before = cells.remove(key);
        if (before != null) {
            observer.replaced(key, Optional.of(before.cell), Optional.empty(), Optional.empty());
        }
    }

    /** Takes from the cells what the frontier has passed; 0 is that of a store that has none. */
    @SuppressWarnings("ReferenceEquality") // a cell that loses nothing is the same instance
    public void prune(long frontierMs) {
        prunedMs = frontierMs;
        if (frontierMs == 0) {
            return;
        }
        departed.ifPresent(left -> left.prune(frontierMs));
        cells.forEach((key, held) -> {
            Optional<Cell> pruned = held.cell.pruned(frontierMs);
            if (pruned.isEmpty()) {
                remove(key);
            } else if (pruned.get() != held.cell) {
                put(key, pruned.get());
            }
        });
    }

    /** The same at the frontier of the last time; a later one of its store may have passed changes that are still to come. */
    public void pruneAgain() {
        prune(prunedMs);
    }

    /** Digest of all cells. */
    public long root() {
        return digests(0)[0];
    }

    /** Digests of the 16^depth buckets. */
    long[] digests(int depth) {
        return DigestTree.compute(
                depth, sink -> cells.forEach((key, held) -> sink.accept(bucketBits(key), digest(key, held))));
    }

    private long digest(String key, Held held) {
        if (held.digest == 0) {
            held.digest = codec.hash(key, held.cell);
        }
        return held.digest;
    }

    /** Keys of some buckets by bucket, with what their digests begin with. */
    Map<Integer, Map<String, Long>> prefixes(Set<Integer> buckets, int depth, int width) {
        Map<Integer, Map<String, Long>> found = new HashMap<>();
        buckets.forEach(bucket -> found.put(bucket, new HashMap<>()));
        cells.forEach((key, held) -> {
            Map<String, Long> bucket = found.get(bucket(key, depth));
            if (bucket != null) {
                bucket.put(key, Prefixes.cut(digest(key, held), width));
            }
        });
        return found;
    }

    void beginRepair() {
        forgetLive();
        repairing = true;
        // Else live changes would move its position past what is still to be repaired.
        caughtUp = false;
    }

    void endRepair() {
        since.clear();
        repairing = false;
    }

    /** Forgets what came live of a store that is no longer read. */
    public void forgetLive() {
        since.clear();
        departed.ifPresent(Departed::clear);
    }

    /** What came live until now is no longer merged into answers. */
    void leaveLiveToAnswers() {
        since.clear();
    }

    /** Whether this client has written to it: another store than the one that is read may have taken that. */
    boolean hasOwnWrites() {
        return hasOwnWrites;
    }

    boolean isOfSelection() {
        return departed.isPresent();
    }

    boolean hasLive() {
        return !since.isEmpty();
    }

    boolean isLive(String key) {
        return since.containsKey(key);
    }

    /** What an answer says of a key, and what came live. */
    Optional<Cell> withLive(String key, Optional<Cell> answered) {
        Optional<Cell> live = Optional.ofNullable(since.get(key));
        return answered.isPresent() && live.isPresent()
                ? Optional.of(Kinds.merge(answered.get(), live.get()))
                : answered.or(() -> live);
    }

    static int bucket(String key, int depth) {
        return Partitions.bucket(bucketBits(key), depth);
    }

    private static int bucketBits(String key) {
        return Partitions.bucketBits(Murmur3.hash(key));
    }
}

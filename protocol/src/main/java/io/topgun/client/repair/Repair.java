package io.topgun.client.repair;

import io.topgun.crdt.Cell;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Position;
import io.topgun.protocol.Prefixes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The repair of one partition of one map whose position the server did not take, as docs/PROTOCOL.md tells it. Compares digests, cut to
 * a few bytes; what differs is fetched by whole buckets if it is little, else told apart by what the cells' digests begin with. At the
 * end the digest of the whole is compared. Should it differ, all is done once more by whole digests and whole buckets.
 */
public final class Repair {
    /** Bytes of the digests of buckets that are compared first; the others would hardly ever tell more. */
    private static final int DIGEST_WIDTH = 3;
    /** Bytes of the cells' digests, which are told apart only within a bucket of some 16. */
    private static final int KEY_WIDTH = 2;
    /** Few enough cells, of all partitions that are repaired, that all may come: to tell them apart takes a round trip more. */
    private static final int FEW_CELLS = 32;
    /** So many cost no more bytes than to tell them apart. */
    private static final int CHEAP_CELLS = 3;
    /** Cells picked by one question: of usual sizes, about as many as one answer brings. */
    private static final int PICKED_MAX = 1_000;

    /** What the repair waits for. */
    private enum Phase {
        ROOT,
        DIGESTS,
        BUCKETS,
        KEYS,
        CELLS,
        CHECK,
        DONE
    }

    /** Told of each confirmed cell before what the server has, if anything, takes its place. */
    @FunctionalInterface
    public interface Receding {
        void replacing(String key, Cell before, Optional<Cell> after, long frontierMs);
    }

    private final long subId;
    private final String map;
    private final int partition;
    private final Slice slice;
    private final Receding receding;
    /** Buckets that were asked for and have not come. */
    private final Set<Integer> awaited = new TreeSet<>();
    /** What was picked and has not come, by buckets. */
    private final Map<Integer, Set<Long>> wanted = new TreeMap<>();
    /** Keys whose cells the server does not have so. They stay until what it has instead is here. */
    private final Set<String> surplus = new HashSet<>();

    private Phase phase = Phase.ROOT;
    private Optional<Position> position = Optional.empty();
    private int depth;
    private int repairs;
    private long root;
    private long frontierMs;
    /** From another store, so that what the answers lack is shown on for a while. */
    private boolean moving;
    /** Something changed at the server since its first digest. */
    private boolean overtaken;

    private boolean hadLive;
    /** The server let changes go, or forgot some, since its last digest of the whole: answers and what came live may lack them. */
    private boolean missed;
    /** The second time, by whole digests and buckets. */
    private boolean thorough;

    /** One lives from the first DIGEST until it is done. */
    public Repair(long subId, String map, int partition, Slice slice, Receding receding) {
        this.subId = subId;
        this.map = map;
        this.partition = partition;
        this.slice = slice;
        this.receding = receding;
        slice.beginRepair();
    }

    public boolean isDone() {
        return phase == Phase.DONE;
    }

    /** Gives up, because the connection is gone or nobody needs it any more. */
    public void cancel() {
        slice.endRepair();
    }

    /** Whether changes came between its first digest and its end. */
    public boolean hadLive() {
        return hadLive;
    }

    /** The server has pruned meanwhile. */
    public void overtake(long laterFrontierMs) {
        overtaken = true;
        missed |= laterFrontierMs > frontierMs && slice.hasLive();
    }

    /**
     * Takes a digest of the store that this position is of; gives what to ask next, if anything.
     *
     * @param repairs how many of the map are under way, with this one
     */
    public Optional<Message> onDigest(Message.Digest digest, Position at, int repairs) {
        this.repairs = repairs;
        if (!slice.position().map(Position::storeId).equals(Optional.of(at.storeId()))) {
            slice.forgetPosition(); // it may lack from now on what it had of that store
            moving = true;
        }
        long toldMs = digest.frontierMs().orElse(0);
        if (phase != Phase.ROOT && toldMs > frontierMs) {
            overtake(toldMs);
        }
        frontierMs = toldMs;
        slice.prune(frontierMs);
        if (position.isPresent() && position.get().storeId() != at.storeId()) {
            restart();
        }
        // What came live behind the first digest may be missing before a later one: that position is not reached.
        position = position.or(() -> Optional.of(at));
        if (phase == Phase.DIGESTS && digest.depth() == depth) {
            return compare(digest);
        }
        return digest.depth() == 0 ? onRoot(digest) : Optional.empty();
    }

    private Optional<Message> onRoot(Message.Digest digest) {
        if (phase != Phase.ROOT && phase != Phase.CHECK) {
            // Not asked for: it stands for changes that were too many for a slow connection.
            overtaken = true;
            missed = true;
            return Optional.empty();
        }
        root = digest.digests().getFirst();
        if (slice.root() == root) {
            return finish();
        }
        thorough = phase == Phase.CHECK;
        if (thorough && (missed || slice.isOfSelection())) {
            // What is asked now has what came live, if it still holds: that it was removed, or left, may have been
            // lost.
            slice.leaveLiveToAnswers();
        }
        missed = false;
        return askDigests();
    }

    /** Another store serves the partition now. What the one before had says nothing of what this one has. */
    private void restart() {
        position = Optional.empty();
        slice.forgetLive();
        surplus.clear();
    }

    /** Takes an answer; gives what to ask next, if anything. */
    public Optional<Message> on(Message answer) {
        return switch (answer) {
            case Message.Buckets buckets when phase == Phase.BUCKETS && buckets.depth() == depth -> take(buckets);
            case Message.Keys keys when phase == Phase.KEYS && keys.depth() == depth -> tellApart(keys);
            case Message.Cells cells when phase == Phase.CELLS && cells.depth() == depth -> take(cells);
            default -> Optional.empty(); // to a question that is void
        };
    }

    private Optional<Message> compare(Message.Digest digest) {
        long[] own = slice.digests(depth);
        awaited.clear();
        for (int bucket = 0; bucket < own.length; bucket++) {
            if (Prefixes.cut(own[bucket], digest.width()) != digest.digests().get(bucket)) {
                awaited.add(bucket);
            }
        }
        return awaited.isEmpty() ? end(thorough) : askAboutAwaited();
    }

    private Optional<Message> askAboutAwaited() {
        long cells = ((long) slice.size() * awaited.size()) >> (4 * depth);
        return thorough || cells <= CHEAP_CELLS || cells * repairs <= FEW_CELLS ? askBuckets() : askKeys();
    }

    /** Takes some of the buckets that were asked for, and asks for the rest. */
    private Optional<Message> take(Message.Buckets answer) {
        Set<Integer> buckets = answered(answer.buckets());
        Set<String> gone = new HashSet<>();
        slice.prefixes(buckets, depth, KEY_WIDTH).values().forEach(own -> gone.addAll(own.keySet()));
        answer.entries().forEach(entry -> gone.remove(entry.key()));
        gone.forEach(key -> settle(key, Optional.empty()));
        answer.entries().stream()
                .filter(entry -> buckets.contains(Slice.bucket(entry.key(), depth)))
                .forEach(this::settle);
        if (!awaited.isEmpty()) {
            return buckets.isEmpty() ? Optional.empty() : askBuckets();
        }
        return end(thorough || depth == 0);
    }

    private Optional<Message> tellApart(Message.Keys answer) {
        Set<Integer> buckets =
                answered(answer.buckets().stream().map(Prefixes::bucket).toList());
        Map<Integer, Map<String, Long>> own = slice.prefixes(buckets, depth, answer.width());
        for (Prefixes theirs : answer.buckets()) {
            if (buckets.contains(theirs.bucket())) {
                tellApart(theirs, own.getOrDefault(theirs.bucket(), Map.of()));
            }
        }
        if (!awaited.isEmpty()) {
            return buckets.isEmpty() ? Optional.empty() : askKeys();
        }
        return pick();
    }

    private void tellApart(Prefixes theirs, Map<String, Long> own) {
        Set<Long> known = Set.copyOf(theirs.prefixes());
        Set<Long> missing = new HashSet<>(known);
        own.forEach((key, prefix) -> {
            missing.remove(prefix);
            if (!known.contains(prefix)) {
                surplus.add(key);
            }
        });
        if (!missing.isEmpty()) {
            wanted.put(theirs.bucket(), missing);
        }
    }

    private Optional<Message> take(Message.Cells answer) {
        int picked = 0;
        for (Prefixes brought : answer.buckets()) {
            Set<Long> left = wanted.getOrDefault(brought.bucket(), new HashSet<>());
            for (long prefix : brought.prefixes()) {
                picked += left.remove(prefix) ? 1 : 0;
            }
        }
        wanted.values().removeIf(Set::isEmpty);
        if (answer.entries().size() < picked) {
            // One has changed again, which is told behind this. It may be any that seems gone: the comparison at the
            // end tells which are.
            surplus.clear();
        }
        answer.entries().forEach(entry -> surplus.remove(entry.key()));
        answer.entries().forEach(this::settle);
        return picked > 0 ? pick() : Optional.empty();
    }

    /** The rest of what is wanted; when all is here, what the server does not have goes. */
    private Optional<Message> pick() {
        if (wanted.isEmpty()) {
            // What changed live may only have another digest there.
            surplus.removeIf(slice::isLive);
            surplus.forEach(key -> settle(key, Optional.empty()));
            surplus.clear();
            return check();
        }
        phase = Phase.CELLS;
        List<Prefixes> picked = new ArrayList<>();
        int left = PICKED_MAX;
        for (Map.Entry<Integer, Set<Long>> bucket : wanted.entrySet()) {
            List<Long> some = bucket.getValue().stream().limit(left).toList();
            picked.add(Prefixes.of(bucket.getKey(), some, KEY_WIDTH));
            left -= some.size();
            if (left == 0) {
                break;
            }
        }
        return Optional.of(new Message.Pick(subId, map, partition, depth, KEY_WIDTH, picked));
    }

    /** Whether all is equal is sure where nothing was cut and nothing missed. */
    private Optional<Message> end(boolean whole) {
        return whole && !missed ? finish() : check();
    }

    private Optional<Message> check() {
        if (overtaken || slice.hasLive()) {
            phase = Phase.CHECK;
            depth = 0;
            return fetch(Set.of(), OptionalInt.empty());
        }
        if (slice.root() == root) {
            return finish();
        }
        thorough = true; // cut digests have hidden a difference
        return askDigests();
    }

    /** At a depth where a bucket has some 16 keys. So few that they are one are asked about at once. */
    private Optional<Message> askDigests() {
        int keys = slice.size();
        depth = keys < 64 ? 0 : keys < 1_024 ? 1 : keys < 16_384 ? 2 : 3;
        awaited.clear();
        if (depth == 0) {
            awaited.add(0);
            return askAboutAwaited();
        }
        phase = Phase.DIGESTS;
        return fetch(Set.of(), thorough ? OptionalInt.empty() : OptionalInt.of(DIGEST_WIDTH));
    }

    private Optional<Message> askBuckets() {
        phase = Phase.BUCKETS;
        return fetch(awaited, OptionalInt.empty());
    }

    private Optional<Message> askKeys() {
        phase = Phase.KEYS;
        return fetch(awaited, OptionalInt.of(KEY_WIDTH));
    }

    private Optional<Message> fetch(Set<Integer> buckets, OptionalInt width) {
        return Optional.of(new Message.Fetch(subId, map, partition, depth, List.copyOf(buckets), width));
    }

    /** Those of the buckets that were asked for, which no longer are. */
    private Set<Integer> answered(List<Integer> buckets) {
        Set<Integer> answered = new HashSet<>(buckets);
        answered.retainAll(awaited);
        awaited.removeAll(answered);
        return answered;
    }

    private void settle(Entry entry) {
        settle(entry.key(), Optional.of(entry.cell()));
    }

    /** Replaces a cell by what an answer says and what came live. */
    private void settle(String key, Optional<Cell> answered) {
        Optional<Cell> after = slice.withLive(key, answered);
        if (moving || slice.hasOwnWrites()) {
            slice.get(key).ifPresent(before -> receding.replacing(key, before, after, frontierMs));
        }
        after.ifPresentOrElse(cell -> slice.put(key, cell), () -> slice.remove(key));
    }

    private Optional<Message> finish() {
        phase = Phase.DONE;
        hadLive = slice.hasLive();
        slice.endRepair();
        position.ifPresent(slice::reach);
        return Optional.empty();
    }
}

package io.topgun.node.partition;

import io.topgun.protocol.Entry;
import io.topgun.protocol.Prefixes;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Answers what a replica is asked to read, in pieces of bounded size. */
final class Reader {
    /** Prefixes of a PICK that are looked for at a time. */
    private static final int PREFIXES_MAX = 16_384;

    /** Beyond the size of a chunk, of what comes again under the names of selections: a change is not split, and is in each that has its entry. */
    private static final long REPEATED_BYTES_MAX = 256 << 10;

    /** Of the entries that a peek may look through: one client has hundreds under way, and writes wait behind them. */
    private static final long PEEKED_HEAP_BYTES_MAX = 1 << 20;

    private final int partition;
    private final PartitionState state;

    Reader(int partition, PartitionState state) {
        this.partition = partition;
        this.state = state;
    }

    /** The changes behind a cursor if it is good, else the digests of the maps, which are then fetched one by one. */
    void read(PartitionReplica.Read read, Consumer<ReadReply> reply) {
        if (searchesTooMuch(read, Selection::isName)) {
            reply.accept(ReadReply.declined(read, partition));
            return;
        }
        Optional<ReadReply> chunk = chunk(read);
        if (chunk.isPresent()) {
            boolean isTooLarge = read.isPeek() && chunk.get().approximateBytes() > read.bytesMax();
            reply.accept(isTooLarge ? ReadReply.declined(read, partition) : chunk.get());
        } else if (searchesTooMuch(read, name -> true)) {
            reply.accept(ReadReply.declined(read, partition));
        } else {
            read.maps().forEach(map -> reply.accept(digests(read.tag(), map, 0, Prefixes.WIDTH_MAX)));
        }
    }

    /** The changes of a map are found at once; a selection or a digest may take all its entries. */
    private boolean searchesTooMuch(PartitionReplica.Read read, Predicate<String> isSearched) {
        return read.isPeek() && heapBytes(read.maps().stream().filter(isSearched)) > PEEKED_HEAP_BYTES_MAX;
    }

    private long heapBytes(Stream<String> names) {
        return names.map(Selection::mapOf).mapToLong(state::heapBytes).sum();
    }

    private Optional<ReadReply> chunk(PartitionReplica.Read read) {
        if (!state.isGood(read.from(), read.maps())) {
            return Optional.empty();
        }
        Changes changes = state.changesSince(read.maps(), read.from().seq(), read.bytesMax());
        if (read.maps().size() > 1 && repeatedBytes(changes.entries()) > read.bytesMax() + REPEATED_BYTES_MAX) {
            return Optional.empty();
        }
        return Optional.of(new ReadReply.Chunk(
                read.tag(), partition, next(read, changes), changes.more(), changes.entries(), state.frontierMs()));
    }

    /** Who resumes a selection may have a position behind each chunk, so none may pass an entry that leaves meanwhile. */
    private static Cursor next(PartitionReplica.Read read, Changes changes) {
        boolean isResuming = read.from().isKept() && read.maps().stream().anyMatch(Selection::isName);
        return isResuming ? Cursor.at(changes.next().seq()) : changes.next();
    }

    private static long repeatedBytes(List<Entry> entries) {
        Set<String> keys = new HashSet<>();
        long bytes = 0;
        for (Entry entry : entries) {
            if (Selection.isName(entry.map()) && !keys.add(entry.key())) {
                bytes += entry.map().length() + Bounds.approximateBytes(entry.key(), entry.cell());
            }
        }
        return bytes;
    }

    ReadReply digests(PartitionReplica.ReadDigests read) {
        return digests(read.tag(), read.map(), read.depth(), read.width());
    }

    private ReadReply digests(long tag, String map, int depth, int width) {
        return new ReadReply.Digests(
                tag, partition, map, state.seq(), depth, width, state.digests(map, depth), state.frontierMs());
    }

    /** As many of the buckets as there is room for, at least one. */
    ReadReply buckets(PartitionReplica.ReadBuckets read) {
        Map<Integer, List<Entry>> found = new HashMap<>();
        state.inBuckets(
                read.map(),
                read.depth(),
                new HashSet<>(read.buckets()),
                (bucket, entry, digest) ->
                        found.computeIfAbsent(bucket, none -> new ArrayList<>()).add(entry));
        List<Entry> cells = new ArrayList<>();
        List<Integer> answered = new ArrayList<>();
        long bytes = 0;
        for (int bucket : read.buckets()) {
            if (bytes > read.bytesMax()) {
                break;
            }
            for (Entry entry : found.getOrDefault(bucket, List.of())) {
                cells.add(entry);
                bytes += Bounds.approximateBytes(entry.key(), entry.cell());
            }
            answered.add(bucket);
        }
        return new ReadReply.Buckets(read.tag(), partition, read.map(), read.depth(), answered, cells);
    }

    /** As many of the buckets as there is room for, at least one. */
    ReadReply keys(PartitionReplica.ReadKeys read) {
        Map<Integer, List<Long>> found = new HashMap<>();
        state.inBuckets(
                read.map(),
                read.depth(),
                new HashSet<>(read.buckets()),
                (bucket, entry, digest) ->
                        found.computeIfAbsent(bucket, none -> new ArrayList<>()).add(digest));
        List<Prefixes> answered = new ArrayList<>();
        long bytes = 0;
        for (int bucket : read.buckets()) {
            if (bytes > read.bytesMax()) {
                break;
            }
            Collection<Long> digests = found.getOrDefault(bucket, List.of());
            answered.add(Prefixes.of(bucket, digests, read.width()));
            bytes += 4 + (long) digests.size() * read.width();
        }
        return new ReadReply.Keys(read.tag(), partition, read.map(), read.depth(), read.width(), answered);
    }

    /** The cells of as many of the prefixes as there is room for, at least one. */
    ReadReply cells(PartitionReplica.PickCells pick) {
        Map<Integer, Map<Long, List<Entry>>> wanted = new HashMap<>();
        int left = PREFIXES_MAX;
        for (Prefixes bucket : pick.buckets()) {
            Map<Long, List<Entry>> byPrefix = wanted.computeIfAbsent(bucket.bucket(), none -> new HashMap<>());
            List<Long> some = bucket.prefixes()
                    .subList(0, Math.min(left, bucket.prefixes().size()));
            some.forEach(prefix -> byPrefix.put(prefix, new ArrayList<>(1)));
            left -= some.size();
        }
        state.inBuckets(pick.map(), pick.depth(), Set.copyOf(wanted.keySet()), (bucket, entry, digest) -> {
            Map<Long, List<Entry>> byPrefix = wanted.getOrDefault(bucket, Map.of());
            byPrefix.computeIfPresent(Prefixes.cut(digest, pick.width()), (prefix, found) -> {
                found.add(entry);
                return found;
            });
        });
        List<Prefixes> answered = new ArrayList<>();
        List<Entry> cells = new ArrayList<>();
        long bytes = 0;
        for (Prefixes bucket : pick.buckets()) {
            Map<Long, List<Entry>> found = wanted.getOrDefault(bucket.bucket(), Map.of());
            List<Long> prefixes = new ArrayList<>();
            for (long prefix : bucket.prefixes()) {
                List<Entry> some = found.get(prefix);
                if (bytes > pick.bytesMax() || some == null) {
                    break;
                }
                prefixes.add(prefix);
                bytes += pick.width();
                for (Entry entry : some) {
                    cells.add(entry);
                    bytes += Bounds.approximateBytes(entry.key(), entry.cell());
                }
            }
            if (!prefixes.isEmpty()) {
                answered.add(new Prefixes(bucket.bucket(), prefixes));
            }
        }
        return new ReadReply.Cells(pick.tag(), partition, pick.map(), pick.depth(), pick.width(), answered, cells);
    }
}

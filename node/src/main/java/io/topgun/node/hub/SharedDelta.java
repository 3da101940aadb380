package io.topgun.node.hub;

import io.topgun.node.partition.Change;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A change of a source together with its message, DELTA or FRONTIER, encoded once for all who get it whole. One that is omitted has none.
 *
 * @param parts the messages of those who get a part of it, by the maps that they want of it
 * @param indices those of its entries by map, if it has many maps: one key that is written to the map of each user is one change, and each
 *     user wants another part of it
 */
@SuppressWarnings("ArrayRecordComponent") // shared bytes, never changed and never compared
public record SharedDelta(
        Change change,
        Source source,
        byte[] message,
        Map<Set<String>, byte[]> parts,
        Map<String, List<Integer>> indices) {
    private static final int UNINDEXED_MAPS_MAX = 32;

    /** The change with its message. */
    public static SharedDelta of(Change change, Source source) {
        return switch (change) {
            case Change.Merged merged ->
                new SharedDelta(
                        change,
                        source,
                        MessageCodec.delta(merged.partition(), source.ref(), merged.seq(), merged.block()),
                        merged.maps().size() > 1 ? new ConcurrentHashMap<>() : Map.of(),
                        merged.maps().size() > UNINDEXED_MAPS_MAX ? index(merged.entries()) : Map.of());
            case Change.Omitted omitted -> new SharedDelta(change, source, new byte[0], Map.of(), Map.of());
            case Change.Pruned pruned ->
                new SharedDelta(
                        change,
                        source,
                        MessageCodec.encode(new Message.Frontier(
                                pruned.partition(), source.ref(), pruned.seq(), pruned.frontierMs())),
                        Map.of(),
                        Map.of());
        };
    }

    private static Map<String, List<Integer>> index(List<Entry> entries) {
        Map<String, List<Integer>> indices = new HashMap<>();
        for (int i = 0; i < entries.size(); i++) {
            indices.computeIfAbsent(entries.get(i).map(), none -> new ArrayList<>(1))
                    .add(i);
        }
        return indices;
    }

    /** Whether it is of the source that its partition has there. */
    public boolean isOf(SourceTable sources) {
        Optional<Source> now = sources.of(change.partition());
        return now.isPresent() && now.get().is(source);
    }

    /** The message for who wants these maps: once for all who want the same, as where many read one selection. */
    byte[] message(Set<String> maps) {
        if (!(change instanceof Change.Merged merged) || maps.containsAll(merged.maps())) {
            return message;
        }
        boolean wantsFewer = maps.size() < merged.maps().size();
        Set<String> wanted = new HashSet<>(wantsFewer ? maps : merged.maps());
        wanted.retainAll(wantsFewer ? merged.maps() : maps);
        return wanted.isEmpty() ? part(merged, wanted) : parts.computeIfAbsent(wanted, some -> part(merged, some));
    }

    private byte[] part(Change.Merged merged, Set<String> maps) {
        return MessageCodec.encode(new Message.Delta(
                merged.partition(),
                source.ref(),
                merged.seq(),
                candidates(maps).stream()
                        .filter(entry -> maps.contains(entry.map()))
                        .toList()));
    }

    /** The entries among which those of some maps are, in their order: all, unless it has many maps, and more than these. */
    List<Entry> candidates(Set<String> maps) {
        if (maps.size() >= indices.size()) {
            return change.entries();
        }
        List<Integer> some = new ArrayList<>();
        maps.forEach(map -> some.addAll(indices.getOrDefault(map, List.of())));
        Collections.sort(some);
        List<Entry> entries = new ArrayList<>(some.size());
        some.forEach(i -> entries.add(change.entries().get(i)));
        return entries;
    }
}

package io.topgun.node.hub;

import io.topgun.node.partition.Change;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A change of a source together with its message, DELTA or FRONTIER, encoded once for all who get it whole. One that is omitted has none.
 *
 * @param parts the messages of those who get a part of it, by the maps that they want of it
 */
@SuppressWarnings("ArrayRecordComponent") // shared bytes, never changed and never compared
public record SharedDelta(Change change, Source source, byte[] message, Map<Set<String>, byte[]> parts) {
    /** The change with its message. */
    public static SharedDelta of(Change change, Source source) {
        return switch (change) {
            case Change.Merged merged ->
                new SharedDelta(
                        change,
                        source,
                        MessageCodec.delta(merged.partition(), source.ref(), merged.seq(), merged.block()),
                        merged.maps().size() > 1 ? new ConcurrentHashMap<>() : Map.of());
            case Change.Omitted omitted -> new SharedDelta(change, source, new byte[0], Map.of());
            case Change.Pruned pruned ->
                new SharedDelta(
                        change,
                        source,
                        MessageCodec.encode(new Message.Frontier(
                                pruned.partition(), source.ref(), pruned.seq(), pruned.frontierMs())),
                        Map.of());
        };
    }

    /** The message for who wants these maps: once for all who want the same, as where many read one selection. */
    public byte[] message(Set<String> maps) {
        if (!(change instanceof Change.Merged merged) || maps.containsAll(merged.maps())) {
            return message;
        }
        Set<String> wanted = new HashSet<>(merged.maps());
        wanted.retainAll(maps);
        return wanted.isEmpty() ? part(merged, wanted) : parts.computeIfAbsent(wanted, some -> part(merged, some));
    }

    private byte[] part(Change.Merged merged, Set<String> maps) {
        return MessageCodec.encode(new Message.Delta(
                merged.partition(),
                source.ref(),
                merged.seq(),
                merged.entries().stream()
                        .filter(entry -> maps.contains(entry.map()))
                        .toList()));
    }
}

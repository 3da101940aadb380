package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.hub.Source;
import io.topgun.node.partition.Change;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Changes as the hub hands them on, and frames as a client reads them. */
final class Changes {
    private Changes() {}

    static Entry entry(String map, String key, long ms) {
        return new Entry(map, key, ValueCell.set(Stamp.of(ms, 0, "w"), new byte[] {1}, Life.FOREVER));
    }

    static SharedDelta change(int partition, long seq, Entry... entries) {
        return change(SessionPeer.OWN, partition, seq, entries);
    }

    static SharedDelta change(Source source, int partition, long seq, Entry... entries) {
        return SharedDelta.of(
                new Change.Merged(
                        partition,
                        seq,
                        List.of(entries).stream().map(Entry::map).collect(Collectors.toSet()),
                        List.of(entries),
                        BlockCodec.toBytes(List.of(entries))),
                source);
    }

    static SharedFrame frame(SharedDelta... deltas) {
        return frame(List.of(deltas));
    }

    /** For one reader of all their maps. */
    static SharedFrame frame(List<SharedDelta> deltas) {
        Set<String> maps = new HashSet<>();
        deltas.forEach(delta -> maps.addAll(delta.change().maps()));
        return new SharedFrame(deltas, maps, 1);
    }

    static SharedDelta pruned(int partition, long seq, long frontierMs) {
        return SharedDelta.of(new Change.Pruned(partition, seq, frontierMs), SessionPeer.OWN);
    }

    static byte[] bytes(Payload frame) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        frame.pieces().forEach(all::writeBytes);
        assertEquals(frame.bytes(), all.size());
        return all.toByteArray();
    }

    static List<Message> messages(Optional<Payload> frame) {
        return frame.map(some -> MessageCodec.decode(bytes(some), Limits.defaults()))
                .orElse(List.of());
    }
}

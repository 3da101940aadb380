package io.topgun.node.partition;

import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.SharedEntries;
import java.util.Set;

/** The last chunk behind a cursor, for everybody who reads the same maps from there: read once, and encoded once. */
public final class SharedChunk {
    private final Set<String> maps;
    private final Cursor from;
    private final ReadReply.Chunk chunk;

    /** A chunk that nobody but the first has been told. */
    public SharedChunk(Set<String> maps, Cursor from, ReadReply.Chunk chunk) {
        this.maps = MapSet.copyOf(maps);
        this.from = from;
        this.chunk = new ReadReply.Chunk(
                chunk.tag(),
                chunk.partition(),
                chunk.next(),
                chunk.more(),
                SharedEntries.of(chunk.entries()),
                chunk.frontierMs());
    }

    boolean answers(Set<String> wanted, Cursor cursor) {
        return from.equals(cursor) && maps.equals(wanted);
    }

    /** The answer; its tag is that of the first who asked. */
    public ReadReply.Chunk chunk() {
        return chunk;
    }

    /** Of its cells, encoded. */
    public int bytes() {
        return BlockCodec.toBytes(chunk.entries()).length;
    }
}

package io.topgun.protocol;

import io.topgun.crdt.Cell;
import java.util.ArrayList;
import java.util.List;

/** Turns cells into a block and back: tables of writers and names, then the cells map by map. */
public final class BlockCodec {
    private BlockCodec() {}

    /** Writes a block in the order of the entries; the fewer changes of map in a row, the smaller. */
    public static void write(CborWriter out, List<Entry> entries) {
        if (entries instanceof SharedEntries shared) {
            byte[] block = shared.block();
            out.raw(block, 0, block.length);
        } else {
            BlockWriter.write(out, entries);
        }
    }

    /** The entries as a block alone; that of {@link SharedEntries} is not to be changed. */
    public static byte[] toBytes(List<Entry> entries) {
        return entries instanceof SharedEntries shared ? shared.block() : BlockWriter.toBytes(entries);
    }

    /** Reads a block alone, as {@link #read(CborReader)} does. */
    public static List<Entry> read(byte[] block) {
        return read(new CborReader(block));
    }

    /**
     * Reads a block of states.
     *
     * @throws ProtocolException {@code MALFORMED} if anything in it breaks a rule
     */
    public static List<Entry> read(CborReader in) {
        List<Entry> entries = new ArrayList<>();
        BlockReader.read(in, Limits.STATE, new BlockReader.Sink() {
            @Override
            public boolean takes(String map) {
                return MapNames.isReadable(map, Limits.STATE);
            }

            @Override
            public void cell(String map, String key, Cell cell) {
                entries.add(new Entry(map, key, cell));
            }

            @Override
            public void rejected(ErrorCode code, String text) {
                throw ProtocolException.malformed(code + ": " + text);
            }
        });
        return entries;
    }
}

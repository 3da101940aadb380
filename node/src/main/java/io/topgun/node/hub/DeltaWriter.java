package io.topgun.node.hub;

import io.topgun.crdt.Cell;
import io.topgun.crdt.Kinds;
import io.topgun.node.partition.Change;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes changes into a frame for who wants some maps: each as it is, which takes least time, or merged, which takes fewest bytes. */
public final class DeltaWriter {
    private static final int MERGED_IN_A_ROW_MAX = 256;

    private DeltaWriter() {}

    /** A message for each. */
    public static void writeEach(List<SharedDelta> changes, Set<String> maps, CborWriter frame) {
        for (SharedDelta delta : changes) {
            byte[] message = delta.message(maps);
            frame.raw(message, 0, message.length);
        }
    }

    /** Of one partition: changes in a row become one DELTA; a FRONTIER keeps its place between them. */
    public static void writeMerged(List<SharedDelta> changes, Set<String> maps, CborWriter frame) {
        List<SharedDelta> run = new ArrayList<>(changes.size());
        for (SharedDelta delta : changes) {
            if (delta.change() instanceof Change.Pruned) {
                writeRun(run, maps, frame);
                run.clear();
                frame.raw(delta.message(), 0, delta.message().length);
            } else {
                run.add(delta);
            }
        }
        writeRun(run, maps, frame);
    }

    private static void writeRun(List<SharedDelta> run, Set<String> maps, CborWriter frame) {
        if (run.size() <= 1) {
            writeEach(run, maps, frame);
            return;
        }
        SharedDelta last = run.getLast();
        Map<Address, Cell> merged = merged(run, maps);
        List<Entry> entries = new ArrayList<>(merged.size());
        merged.forEach((address, cell) -> entries.add(new Entry(address.map(), address.key(), cell)));
        MessageCodec.encode(
                new Message.Delta(
                        last.change().partition(),
                        last.source().ref(),
                        last.change().seq(),
                        entries),
                frame);
    }

    /** Many by halves: a merge copies a set or a counter, which one by one would keep the event loop for the square of their number. */
    private static Map<Address, Cell> merged(List<SharedDelta> run, Set<String> maps) {
        if (run.size() > MERGED_IN_A_ROW_MAX) {
            int half = run.size() / 2;
            Map<Address, Cell> first = merged(run.subList(0, half), maps);
            merged(run.subList(half, run.size()), maps)
                    .forEach((address, cell) -> first.merge(address, cell, Kinds::merge));
            return first;
        }
        Map<Address, Cell> merged = new LinkedHashMap<>();
        for (SharedDelta delta : run) {
            for (Entry entry : delta.candidates(maps)) {
                if (maps.contains(entry.map())) {
                    merged.merge(new Address(entry.map(), entry.key()), entry.cell(), Kinds::merge);
                }
            }
        }
        return merged;
    }

    /** Comparable, so that keys chosen to share a hash cost no more than a tree's search. */
    private record Address(String map, String key) implements Comparable<Address> {
        @Override
        public int compareTo(Address that) {
            int order = key.compareTo(that.key);
            return order != 0 ? order : map.compareTo(that.map);
        }
    }
}

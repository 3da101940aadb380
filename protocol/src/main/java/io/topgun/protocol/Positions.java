package io.topgun.protocol;

import io.topgun.crdt.Partitions;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Positions by partition, which cannot be changed, in a sixth of the memory of a hash map: behind the death of a node thousands of
 * subscriptions wait at the next one, each with hundreds.
 */
final class Positions extends AbstractMap<Integer, Position> {
    /** Ascending. */
    private final short[] partitions;

    private final long[] seqs;
    /** Indexes into {@link #stores}. */
    private final short[] refs;
    /** One position of each store and incarnation. */
    private final List<Position> stores = new ArrayList<>(1);

    Positions(@Nullable Position[] byPartition) {
        int size = (int) Arrays.stream(byPartition).filter(Objects::nonNull).count();
        partitions = new short[size];
        seqs = new long[size];
        refs = new short[size];
        for (int partition = 0, i = 0; i < size; partition++) {
            Position position = byPartition[partition];
            if (position != null) {
                partitions[i] = (short) partition;
                seqs[i] = position.seq();
                refs[i++] = (short) refOf(position);
            }
        }
    }

    /** @throws IllegalArgumentException if a key is no partition */
    static Positions copyOf(Map<Integer, Position> positions) {
        if (positions instanceof Positions same) {
            return same;
        }
        Position[] byPartition = new Position[Partitions.COUNT];
        positions.forEach((partition, position) -> {
            if (partition < 0 || partition >= Partitions.COUNT) {
                throw new IllegalArgumentException("No such partition");
            }
            byPartition[partition] = position;
        });
        return new Positions(byPartition);
    }

    private int refOf(Position position) {
        for (int ref = 0; ref < stores.size(); ref++) {
            Position store = stores.get(ref);
            if (store.storeId() == position.storeId() && store.incarnation() == position.incarnation()) {
                return ref;
            }
        }
        stores.add(position);
        return stores.size() - 1;
    }

    private Position at(int i) {
        Position store = stores.get(refs[i]);
        return new Position(store.storeId(), store.incarnation(), seqs[i]);
    }

    @Override
    public @Nullable Position get(Object key) {
        int i = key instanceof Integer partition && partition == partition.shortValue()
                ? Arrays.binarySearch(partitions, partition.shortValue())
                : -1;
        return i < 0 ? null : at(i);
    }

    @Override
    public int size() {
        return partitions.length;
    }

    @Override
    public void forEach(BiConsumer<? super Integer, ? super Position> action) {
        for (int i = 0; i < partitions.length; i++) {
            action.accept((int) partitions[i], at(i));
        }
    }

    @Override
    public Set<Map.Entry<Integer, Position>> entrySet() {
        Map<Integer, Position> all = new LinkedHashMap<>();
        forEach(all::put);
        return Collections.unmodifiableMap(all).entrySet();
    }
}

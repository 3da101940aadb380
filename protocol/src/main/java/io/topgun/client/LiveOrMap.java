package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.OrTag;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.ProtocolException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A map from text to sets of values: each is there once, what is added concurrently stays, a remove takes what it has seen. Values are
 * the same if they are so as JSON, in whatever order an object's fields are, or as {@code T}. To add or remove one takes time with all that
 * are under its key, milliseconds where they are many thousand: those are better entries of a {@link LiveMap}.
 *
 * @param <T> of the values, a record or another type that Jackson maps
 */
public final class LiveOrMap<T> extends Live<List<T>> {
    /** At most, with its part of all else that a frame has. */
    private static final int REMOVED_TAG_BYTES = 64;

    private final EntryCodec<T> codec;

    LiveOrMap(Replica replica, Type type, ClientCore client) {
        super(replica, client);
        this.codec = new EntryCodec<>(client.mapper(), type);
    }

    /**
     * The values under a key, the oldest first; empty if there are none.
     *
     * @throws ProtocolException if one is not of this map's type; {@link #entries} and listeners get the others
     */
    public List<T> get(String key) {
        return replica.visible(key).flatMap(this::read).orElse(List.of());
    }

    /**
     * Adds the value. If it is there already it takes room once more, until it is removed: what is said again and again, as who is online,
     * is better an entry of a {@link LiveMap}.
     */
    public CompletableFuture<Level> add(String key, T value) {
        return write(key, () -> {
            byte[] bytes = codec.write(value, client.limits());
            return sender -> sender.submit(replica, key, stamp -> OrCell.add(stamp, bytes));
        });
    }

    /**
     * Removes the value; what others have added and this client has not seen keeps it. Before the map is {@link #synced} that is all.
     */
    public CompletableFuture<Level> remove(String key, T value) {
        return attempt(key, () -> {
            byte[] bytes = codec.write(value, client.limits());
            // Beans and records with arrays equal nothing that is read.
            Predicate<T> isSame = isRead(bytes, value::equals)
                    ? value::equals
                    : read -> value.equals(read) || Arrays.equals(codec.write(read, client.limits()), bytes);
            return remove(key, own -> Arrays.equals(own, bytes) || isRead(own, isSame));
        });
    }

    /** Compares before its turn, as that takes long where there are many, and an application's {@code equals} may wait. */
    private CompletableFuture<Level> remove(String key, Predicate<byte[]> isIt) {
        return seen(replica, key, isIt).map(this::parts).orElse(List.of()).stream()
                .map(seen -> client.write(this, key, sender -> sender.remove(replica, key, seen))
                        .orElseGet(() -> remove(key, isIt)))
                .reduce((some, more) -> some.thenCombine(more, BinaryOperator.minBy(Comparator.<Level>naturalOrder())))
                .orElseGet(() -> client.write(this, key, sender -> sender.afterRemovals(replica, key)));
    }

    /** Each for one operation: a value has a tag for each time that it was added. */
    private List<OrCell> parts(OrCell seen) {
        Limits limits = client.limits();
        int tagsMax = Math.clamp(limits.frameBytesMax() / REMOVED_TAG_BYTES, 1, limits.tagsMax());
        List<OrTag> tags = seen.tags();
        List<OrCell> parts = new ArrayList<>(1);
        for (int from = 0; from < tags.size(); from += tagsMax) {
            parts.add(OrCell.of(
                    tags.subList(from, Math.min(tags.size(), from + tagsMax)).toArray(OrTag[]::new)));
        }
        return parts;
    }

    /** What a client has to remove of a set; also what only a removal hides that the server has not taken, and may never take. */
    static Optional<OrCell> seen(Replica replica, String key, Predicate<byte[]> isIt) {
        return Stream.concat(replica.cell(key).stream(), replica.confirmedCell(key).stream())
                .distinct()
                .flatMap(cell -> cell instanceof OrCell set ? set.part(isIt).stream() : Stream.empty())
                .reduce(OrCell::merge);
    }

    /** Others may have written it with fields that this type lacks, or without some that it has. */
    private boolean isRead(byte[] bytes, Predicate<T> isSame) {
        try {
            return codec.read(bytes).filter(isSame).isPresent();
        } catch (ProtocolException e) {
            return false;
        }
    }

    @Override
    Optional<List<T>> read(Cell cell) {
        return readPart(cell, unfit -> {
            throw unfit;
        });
    }

    @Override
    Optional<List<T>> readPart(Cell cell, Consumer<ProtocolException> leftOut) {
        if (!(cell instanceof OrCell set)) {
            return Optional.empty();
        }
        Set<T> values = new LinkedHashSet<>();
        for (byte[] value : set.values()) {
            try {
                codec.read(value).ifPresent(values::add);
            } catch (ProtocolException e) {
                leftOut.accept(e);
            }
        }
        return values.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(values));
    }
}

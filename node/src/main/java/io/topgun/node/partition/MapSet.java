package io.topgun.node.partition;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;

/** Names of maps that never change. Clients may choose thousands that share a hash, for which {@link Set#copyOf} takes their square. */
public final class MapSet extends AbstractSet<String> {
    private static final int FEW = 8;

    private final Set<String> names;

    private MapSet(Collection<String> names) {
        this.names = Collections.unmodifiableSet(new HashSet<>(names));
    }

    /** No copy of what is one already. */
    public static Set<String> copyOf(Collection<String> names) {
        if (names instanceof MapSet same) {
            return same;
        }
        return names.size() <= FEW ? Set.copyOf(names) : new MapSet(names);
    }

    @Override
    public boolean contains(Object name) {
        return names.contains(name);
    }

    @Override
    public Iterator<String> iterator() {
        return names.iterator();
    }

    @Override
    public int size() {
        return names.size();
    }
}

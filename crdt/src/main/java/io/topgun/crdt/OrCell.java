package io.topgun.crdt;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Observed-remove set of values under one key: each add makes a tag, a remove lists the tags it has
 * seen, and a tag that is removed once stays removed (Shapiro et al. 2011, state-based with tombstones).
 */
public final class OrCell implements Cell {
    private final OrTag[] tags;
    // Kept, since each write asks for them, and to walk tens of thousands of tags takes far longer than to copy them.
    private final int present;
    private final long valueBytes;
    /** No earlier frontier takes a tag. */
    private final long prunedFromMs;

    private OrCell(OrTag[] tags, int present, long valueBytes, long prunedFromMs) {
        this.tags = tags;
        this.present = present;
        this.valueBytes = valueBytes;
        this.prunedFromMs = prunedFromMs;
    }

    private static OrCell counted(OrTag... tags) {
        int present = 0;
        long valueBytes = 0;
        long prunedFromMs = Long.MAX_VALUE;
        for (OrTag tag : tags) {
            present += tag.present();
            valueBytes += tag.valueBytes();
            prunedFromMs = tag.isRemoved() ? Math.min(prunedFromMs, tag.newestMs()) : prunedFromMs;
        }
        return new OrCell(tags, present, valueBytes, prunedFromMs);
    }

    /** The state with these tags, of which there is at least one, in ascending order of stamps. */
    public static OrCell of(OrTag... tags) {
        if (tags.length == 0) {
            throw new IllegalArgumentException("No tag");
        }
        for (int i = 1; i < tags.length; i++) {
            if (tags[i - 1].compareStamp(tags[i]) >= 0) {
                throw new IllegalArgumentException("Tags out of order");
            }
        }
        return counted(tags);
    }

    public static OrCell add(Stamp stamp, byte[] value) {
        return counted(OrTag.live(stamp, value));
    }

    /** Removes the tags a writer has seen. */
    public static OrCell remove(List<Stamp> seen, long removedMs) {
        OrTag[] tags = new OrTag[seen.size()];
        for (int i = 0; i < tags.length; i++) {
            tags[i] = OrTag.removed(seen.get(i), removedMs);
        }
        Arrays.sort(tags, OrTag::compareStamp);
        return of(tags);
    }

    @Override
    public CellKind kind() {
        return CellKind.OR;
    }

    /** All tags, removed ones too, by stamp. */
    public List<OrTag> tags() {
        return Collections.unmodifiableList(Arrays.asList(tags));
    }

    /** How many tags are not removed. */
    public int present() {
        return present;
    }

    /** Size of the values of these. */
    public long valueBytes() {
        return valueBytes;
    }

    /** The values that are there, each once, the oldest first. */
    public List<byte[]> values() {
        Set<byte[]> seen = new TreeSet<>(Arrays::compare); // values may be chosen to share a hash
        return tags().stream()
                .flatMap(tag -> tag.value().stream())
                .filter(seen::add)
                .toList();
    }

    /** The part in which some values are; empty if there is none of them. */
    public Optional<OrCell> part(Predicate<byte[]> values) {
        OrTag[] some = Arrays.stream(tags)
                .filter(tag -> tag.value().filter(values).isPresent())
                .toArray(OrTag[]::new);
        return some.length == 0 ? Optional.empty() : Optional.of(counted(some));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a tag that is kept is the same instance
    public OrCell merge(Cell other) {
        if (!(other instanceof OrCell that)) {
            throw new IllegalArgumentException(kind() + " does not merge with " + other.kind());
        }
        int added = 0;
        boolean isChanged = false;
        int from = 0;
        for (OrTag tag : that.tags) {
            int found = find(tag, from);
            added += found < 0 ? 1 : 0;
            isChanged |= found < 0 || tags[found].merge(tag) != tags[found];
            from = found < 0 ? ~found : found + 1;
        }
        return isChanged ? merge(that, new OrTag[tags.length + added]) : this;
    }

    private OrCell merge(OrCell that, OrTag[] merged) {
        int presentThen = present;
        long bytesThen = valueBytes;
        int from = 0;
        int size = 0;
        for (OrTag tag : that.tags) {
            int found = find(tag, from);
            int next = found < 0 ? ~found : found;
            System.arraycopy(tags, from, merged, size, next - from);
            size += next - from;
            OrTag joined = found < 0 ? tag : tags[found].merge(tag);
            presentThen += joined.present() - (found < 0 ? 0 : tags[found].present());
            bytesThen += joined.valueBytes() - (found < 0 ? 0 : tags[found].valueBytes());
            merged[size++] = joined;
            from = found < 0 ? next : next + 1;
        }
        System.arraycopy(tags, from, merged, size, tags.length - from);
        return new OrCell(merged, presentThen, bytesThen, Math.min(prunedFromMs, that.prunedFromMs));
    }

    /** As a binary search: what comes is mostly one tag for tens of thousands, or all of them again. */
    private int find(OrTag tag, int from) {
        return from < tags.length && tags[from].compareStamp(tag) == 0
                ? from
                : Arrays.binarySearch(tags, from, tags.length, tag, OrTag::compareStamp);
    }

    @Override
    public boolean isVisible(long nowMs) {
        return present > 0;
    }

    @Override
    public long newestMs() {
        long newest = 0;
        for (OrTag tag : tags) {
            newest = Math.max(newest, tag.newestMs());
        }
        return newest;
    }

    /** If not, {@link #pruned} knows without a look at the tags that it takes none. */
    public boolean mayBePruned(long frontierMs) {
        return frontierMs >= prunedFromMs;
    }

    @Override
    public Optional<Cell> pruned(long frontierMs) {
        if (!mayBePruned(frontierMs)) {
            return Optional.of(this);
        }
        int count = 0;
        for (OrTag tag : tags) {
            count += tag.isBehind(frontierMs) ? 0 : 1;
        }
        if (count == tags.length) {
            return Optional.of(this);
        }
        OrTag[] rest = new OrTag[count];
        int at = 0;
        for (OrTag tag : tags) {
            if (!tag.isBehind(frontierMs)) {
                rest[at++] = tag;
            }
        }
        return count == 0 ? Optional.empty() : Optional.of(counted(rest));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OrCell that && present == that.present && Arrays.equals(tags, that.tags);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(tags);
    }

    @Override
    public String toString() {
        return "OrCell" + Arrays.toString(tags);
    }
}

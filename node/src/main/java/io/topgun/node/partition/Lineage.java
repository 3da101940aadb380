package io.topgun.node.partition;

/** What the log of a partition in this store has come from; see {@link Incarnations}. */
@FunctionalInterface
public interface Lineage {
    /** Whether it goes on from what it was in an incarnation of the store, up to the change with this number. */
    boolean includes(long incarnation, long seq);
}

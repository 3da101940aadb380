package io.topgun.node.gateway;

import io.topgun.node.hub.Source;
import io.topgun.node.hub.Subscriber;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.SharedChunk;
import io.topgun.protocol.Position;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** What a session needs of the cluster: the way to the partitions and the hub. */
interface Grid {
    /** Why this node takes no operations, in words; empty if it takes them. */
    Optional<String> fault();

    /** What the operations take of the heap that all sessions of this node wait for, about; past a bound there is a {@link #fault}. */
    AtomicLong bytesInFlight();

    /** Hands operations to a replica of the partition, here or elsewhere; refused through their submission if none takes them. */
    void submit(int partition, Apply apply);

    /** Asks the replica that a partition is read from. Question or answer may be lost. */
    void ask(Source source, int partition, PartitionReplica.Command question);

    /** How long question and answer wait for the link to a source at present. */
    long delayMs(Source source);

    /**
     * Whether the log of the replica that a partition is read from goes on from a position that was taken in another incarnation of its
     * store; false where that is not known here.
     */
    boolean goesOnFrom(Source source, int partition, Position earlier);

    /**
     * Whether the log of the replica that a partition is read from ends with this change; false where that is not known here. True to who
     * is told of all changes since {@link #interest} was answered means that he misses none.
     */
    boolean endsWith(Source source, int partition, long seq);

    /**
     * What that replica would answer to who reads these maps from there, if it has just told somebody; empty where that is not known
     * here. For the same readers as {@link #endsWith}.
     */
    Optional<SharedChunk> recent(Source source, int partition, Set<String> maps, Cursor from);

    /**
     * What that replica would answer if it is known here to have no entry of these maps, or has just told their digests; else no answer. For
     * the same readers.
     */
    List<ReadReply> known(Source source, int partition, Set<String> maps, Cursor from);

    void interest(Subscriber subscriber, long tag, Set<String> maps);

    void noInterest(Subscriber subscriber, OptionalLong tag, Set<String> maps);
}

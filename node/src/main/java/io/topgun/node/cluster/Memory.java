package io.topgun.node.cluster;

/**
 * What a node tells of its heap.
 *
 * @param usableBytes how much of it may be in use; 0 if that is not known
 * @param replicaBytes what the entries of one of its live replicas take, in the mean
 * @param held how many replicas it had in its last run, with no more heap; 0 once it has got its share again
 */
public record Memory(long usableBytes, long replicaBytes, int held) {
    /** Of a node that has not looked yet, or is of a version that does not. */
    public static final Memory UNKNOWN = new Memory(0, 0, 0);

    private static final int STEPS = 32;
    private static final long STEP_BYTES_MIN = 4 << 10;

    /** Whether this is worth a message to all nodes behind that: it changes with every write. */
    public boolean isNewsAfter(Memory told) {
        return usableBytes != told.usableBytes
                || held != told.held
                || Math.abs(replicaBytes - told.replicaBytes) > STEP_BYTES_MIN + told.replicaBytes / STEPS;
    }
}

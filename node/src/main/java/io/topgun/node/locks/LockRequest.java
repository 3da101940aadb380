package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterMessage;

/** What an owner wants of a lock. An owner is one acquisition, so each may be asked for again when it is not known what became of it. */
public sealed interface LockRequest extends ClusterMessage {
    String lock();

    String owner();

    /**
     * To have it for a time; for who has it, for that time from now at least.
     *
     * @param isPatient whether it waits in the queue if another has it
     */
    record Acquire(String lock, String owner, long leaseMs, boolean isPatient) implements LockRequest {}

    /** To go on having it for a time from now at least, not to have it again. */
    record Renew(String lock, String owner, long leaseMs, long fence) implements LockRequest {}

    /** Not to have it, nor to wait for it. */
    record Release(String lock, String owner) implements LockRequest {}
}

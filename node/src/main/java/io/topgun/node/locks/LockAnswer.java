package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterMessage;

/** What became of a {@link LockRequest}. */
public sealed interface LockAnswer extends ClusterMessage {
    /**
     * The owner has the lock.
     *
     * @param fence greater than that of all who had a lock before
     */
    record Held(long fence) implements LockAnswer {}

    /** Another has it, or is to have it next; for so long, if nothing happens. */
    record Taken(long forMs) implements LockAnswer {}

    /** The owner does not have it any more. */
    record Lost() implements LockAnswer {}

    record Released() implements LockAnswer {}

    /** Nothing is known to have become of it, so it may be asked again. */
    sealed interface Undecided extends LockAnswer {
        String why();
    }

    /**
     * The node that was asked does not decide.
     *
     * @param leader the store of the node that does; 0 if it is not known
     */
    record Elsewhere(long leader) implements Undecided {
        @Override
        public String why() {
            return "no majority of the nodes that decide about locks";
        }
    }

    /** Nobody decides, or it is not known what was decided. */
    record Unknown(String why) implements Undecided {}
}

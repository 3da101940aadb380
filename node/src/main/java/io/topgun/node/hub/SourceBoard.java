package io.topgun.node.hub;

import io.topgun.crdt.Partitions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Where the hub tells those on the node who do not subscribe whether all partitions can be read. */
public final class SourceBoard {
    private final CompletableFuture<Void> whole = new CompletableFuture<>();
    private volatile int served;

    /** @param closing how many partitions are between two sources: a session can wait for these */
    void put(SourceTable now, int closing) {
        served = now.readable() + closing;
        if (now.isWhole()) {
            whole.complete(null);
        }
    }

    /** Why a new session would not be taken, in words; empty if it is. */
    public Optional<String> whyNotWhole() {
        int now = served;
        return now == Partitions.COUNT
                ? Optional.empty()
                : Optional.of(now + " of " + Partitions.COUNT + " partitions can be read by way of this node");
    }

    /** Whether every partition could be read once. */
    boolean wasWhole() {
        return whole.isDone();
    }

    /** Completes when every partition could be read for the first time. */
    public CompletionStage<Void> whenWhole() {
        return whole.minimalCompletionStage();
    }
}

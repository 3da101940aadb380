package io.topgun.persistence.rocksdb;

import java.time.Duration;
import java.util.Optional;

/**
 * Whether the store takes writes.
 *
 * @param failure why it no longer does, empty while it does
 * @param failedFor for how long it has taken nothing then, with the time for which its disk hung before
 * @param waitingWrites writes that are not on the disk yet
 */
public record StoreHealth(Optional<String> failure, Duration failedFor, int waitingWrites) {
    public boolean isWritable() {
        return failure.isEmpty();
    }
}

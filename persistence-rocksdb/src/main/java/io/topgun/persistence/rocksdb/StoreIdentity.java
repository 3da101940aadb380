package io.topgun.persistence.rocksdb;

import io.topgun.persistence.rocksdb.RocksStoreException.Reason;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Who a store is, and which of its lives this is.
 *
 * @param storeId random, made with the database
 * @param incarnation 1 at the first open; raised and synced at each later one, to the seconds since 1970, or by a random step where
 *     these are no more. By a count a disk that is put back to an earlier state would give out the same ones again
 */
record StoreIdentity(long storeId, long incarnation) {
    /** Raise it when an older version could not read what this one writes. */
    static final byte FORMAT = 1;

    private static final int STEP_MAX = 1 << 16;
    private static final int BYTES = 1 + 2 * Long.BYTES;

    static StoreIdentity first(LongSupplier random) {
        return new StoreIdentity(random.getAsLong(), 1);
    }

    /** The identity of the life that begins now, after the one that was read. */
    static StoreIdentity next(byte @Nullable [] stored, LongSupplier random, Instant now) {
        if (stored == null) return first(random);
        if (stored.length < 1 || stored[0] != FORMAT)
            throw new RocksStoreException(
                    Reason.FORMAT,
                    "the store has format " + (stored.length < 1 ? 0 : stored[0]) + ", this version reads " + FORMAT);
        if (stored.length != BYTES)
            throw new RocksStoreException(Reason.CORRUPT, "the store's identity has " + stored.length + " bytes");
        ByteBuffer in = ByteBuffer.wrap(stored);
        long last = in.getLong(1 + Long.BYTES);
        long seconds = now.getEpochSecond();
        return new StoreIdentity(
                in.getLong(1), seconds > last ? seconds : last + 1 + Math.floorMod(random.getAsLong(), STEP_MAX));
    }

    byte[] encoded() {
        return ByteBuffer.allocate(BYTES)
                .put(FORMAT)
                .putLong(storeId)
                .putLong(incarnation)
                .array();
    }
}

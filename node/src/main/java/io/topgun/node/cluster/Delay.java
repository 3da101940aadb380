package io.topgun.node.cluster;

/**
 * How long a question to another node and its answer wait for the link at present. What has a probe behind it that
 * is not late yet counts as none, so it may be two seconds more.
 *
 * @param ordinaryMs on the lane of operations, changes for clients and the news of the cluster
 * @param largeMs on that of large messages
 */
public record Delay(long ordinaryMs, long largeMs) {
    /** One lane may carry nothing however often it connects, while the other is sound: what was lost on that is asked for after all. */
    public static final long MS_MAX = 600_000;

    /** Of a link that is free. */
    public static final Delay NONE = new Delay(0, 0);

    /** For a message of about this size: one that is more than a parcel goes on the other lane. */
    public long msFor(long bytes) {
        return bytes > Link.PARCEL_BYTES_MAX ? ms() : ordinaryMs;
    }

    /** For an answer of any size. */
    public long ms() {
        return Math.max(ordinaryMs, largeMs);
    }
}

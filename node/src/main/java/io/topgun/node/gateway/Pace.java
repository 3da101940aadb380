package io.topgun.node.gateway;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * How much of what is read for a client may be on its way to it: what its link carries in some seconds. Kernels and proxies take megabytes
 * whatever the link is, and on a slow one all else would wait behind these for minutes.
 *
 * <p>What has arrived is told by the answers to probes, pings of RFC 6455 that go behind what was sent. A browser sees whole frames only,
 * and takes a node for gone of which it sees none, so frames and chunks are parts of that window.
 */
final class Pace {
    /** Several round trips of the longest, or a link would be idle between them. */
    private static final long WINDOW_MS = 2_000;

    private static final long WINDOW_BYTES_FIRST = 64 << 10;
    private static final long WINDOW_BYTES_MIN = 24 << 10;
    private static final long WINDOW_BYTES_MAX = 16 << 20;
    /** A link that is shaped lets a burst pass at any speed. */
    private static final long SAMPLE_MS_MIN = 100;

    /** 100 Mbit/s. */
    private static final long FAST_BYTES_PER_MS = 12_500;
    /** A client next door may take as long, while its code is not compiled yet. */
    private static final long FAST_ANSWER_MS = 30;

    private static final int FRAMES = 4;

    /** So many times as much as a client sends its link is taken to bring meanwhile. */
    private static final int ASYMMETRY = 16;

    private static final int BACKLOG_FRAME_BYTES = 16 << 10;
    private static final int PROBES_MAX = 16;

    private final int frameBytesMax;
    private final int chunkBytesMax;
    private final LongSupplier clockMs;
    private final Queue<Probe> probes = new ArrayDeque<>(0);
    private long windowBytes = WINDOW_BYTES_FIRST;
    private long sentBytes;
    private long probedBytes;
    private long heardBytes;
    /** What the next answer of a replica is taken to have: as the greatest of the last few. */
    private long answerBytes;

    private long arrivedBytes;
    /** When the last of those was sent. */
    private long arrivedSentMs;

    private boolean isSlow;

    /**
     * A sample of the delivery rate, as in draft-cheng-iccrg-delivery-rate-estimation.
     *
     * @param underWayBytes of those that were sent before it, not known to have arrived
     * @param sentWithinMs the time over which these were sent
     * @param heardBytes from the client until it went
     */
    private record Probe(long sentBytes, long atMs, long underWayBytes, long sentWithinMs, long heardBytes) {}

    Pace(int frameBytesMax, int chunkBytesMax, LongSupplier clockMs) {
        this.frameBytesMax = frameBytesMax;
        this.chunkBytesMax = chunkBytesMax;
        this.clockMs = clockMs;
        this.arrivedSentMs = clockMs.getAsLong();
    }

    /** Whether more may be read. The answer to a probe waits behind all that the client sends, as after it was offline. */
    boolean isOpen() {
        long creditBytes = probes.isEmpty() ? 0 : ASYMMETRY * uploadBytes(probes.element());
        return sentBytes - arrivedBytes < windowBytes + creditBytes;
    }

    private long uploadBytes(Probe probe) {
        return heardBytes - probe.heardBytes();
    }

    /** Whether one more question may be asked beside so many: their answers come whether the window is open then or not. */
    boolean mayAsk(int underWay) {
        return underWay * answerBytes < windowBytes / 2;
    }

    /** Whether answers are so small that some may wait for each other: those that do are not counted yet. */
    boolean mayGather() {
        return mayAsk(Outbox.GATHERED_SNAPSHOTS_MAX);
    }

    long answerBytes() {
        return answerBytes;
    }

    int frameBytes() {
        return (int) Math.min(windowBytes / FRAMES, frameBytesMax);
    }

    /** No less, as a partition is read to its end only while less than a chunk of it changes between two questions. */
    int chunkBytes() {
        return (int) Math.min(windowBytes / 2, chunkBytesMax);
    }

    /** Whether a frame may take long, as one does with a large entry. */
    boolean isLarge(int frameBytes) {
        return frameBytes > windowBytes;
    }

    /** Whether the last probe took longer than on a fast link. The first window goes before that is known. */
    boolean isSlow() {
        return isSlow;
    }

    void sent(int bytes) {
        sentBytes += bytes;
    }

    /** A frame that was counted since the last probe has gone in fewer bytes. */
    void compressed(int bytes, int toBytes) {
        sentBytes -= bytes - toBytes;
    }

    long sentBytes() {
        return sentBytes;
    }

    /** A frame has come; only large ones count, as who sends small ones has no backlog. */
    void heard(int bytes) {
        heardBytes += bytes >= BACKLOG_FRAME_BYTES ? bytes : 0;
    }

    void answered(long bytes) {
        answerBytes = Math.max(bytes, answerBytes - answerBytes / 4);
    }

    /** Whether a probe is to go behind what was sent; one is under way or due whenever the window is closed. */
    boolean isProbeDue() {
        return sentBytes - probedBytes >= windowBytes / 2 && probes.size() < PROBES_MAX;
    }

    /** A probe goes; returns the number that its answer has. */
    long probe() {
        long nowMs = clockMs.getAsLong();
        probedBytes = sentBytes;
        probes.add(new Probe(sentBytes, nowMs, sentBytes - arrivedBytes, nowMs - arrivedSentMs, heardBytes));
        return sentBytes;
    }

    /** A probe is answered, and with it those before it. */
    void arrived(long number) {
        while (!probes.isEmpty() && probes.element().sentBytes() <= number) {
            Probe probe = probes.remove();
            arrivedBytes = probe.sentBytes();
            arrivedSentMs = probe.atMs();
            long tookMs = clockMs.getAsLong() - probe.atMs();
            isSlow = tookMs > FAST_ANSWER_MS + probe.underWayBytes() / FAST_BYTES_PER_MS;
            windowBytes = Math.clamp(windowBehind(probe, tookMs), WINDOW_BYTES_MIN, WINDOW_BYTES_MAX);
        }
    }

    /** Only a wait shows that a link carries less, unless it was on the way back; where there is none, little may have been sent. */
    private long windowBehind(Probe probe, long tookMs) {
        if (tookMs > WINDOW_MS && uploadBytes(probe) == 0) {
            return Math.min(windowBytes, probe.underWayBytes() * WINDOW_MS / tookMs);
        }
        long withinMs = Math.max(Math.max(tookMs, probe.sentWithinMs()), SAMPLE_MS_MIN);
        return Math.max(windowBytes, probe.underWayBytes() * WINDOW_MS / withinMs);
    }
}

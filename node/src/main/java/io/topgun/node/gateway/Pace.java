package io.topgun.node.gateway;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * How much may be on its way to a client: what its link carries in some seconds. Kernels and proxies take megabytes
 * whatever the link is, and on a slow one all else would wait behind these for minutes.
 *
 * <p>What has arrived is told by the answers to probes, pings of RFC 6455 that go behind what was sent. A browser sees whole frames only,
 * and takes a node for gone of which it sees none, so frames and chunks are parts of that window.
 */
final class Pace {
    /** Several round trips of the longest, or a link would be idle between them. */
    private static final long WINDOW_MS = 2_000;

    /** By way of a geostationary satellite. */
    private static final long ROUND_TRIP_MS_MAX = 750;
    /** A pause of the node, or of its client, looks like a full link. */
    private static final long FULL_FOR_MS = 30_000;

    private static final long WINDOW_BYTES_FIRST = 64 << 10;
    private static final long WINDOW_BYTES_MIN = 24 << 10;
    private static final long WINDOW_BYTES_MAX = 16 << 20;
    /** A link that is shaped lets a burst pass at any speed: so a window is four times what has passed at most. TCP only doubles. */
    private static final long SAMPLE_MS_MIN = 500;

    /** 100 Mbit/s. */
    private static final long FAST_BYTES_PER_MS = 12_500;
    /** A client next door may take as long, while its code is not compiled yet. */
    private static final long FAST_ANSWER_MS = 30;

    private static final int FRAMES = 4;
    /** Of live changes, for which the window has had no cause to grow: more than TCP sends in its first round trips. */
    private static final long BURST_BYTES = 256 << 10;
    /** A link may carry much less than it did when the window grew, as that of who leaves the house. */
    private static final long UNPROBED_LIVE_BYTES_MAX = 256 << 10;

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
    private long unprobedLiveBytes;
    private long liveUnderWayBytes;
    private long heardBytes;
    /** What the next answer of a replica is taken to have: as the greatest of the last few. */
    private long answerBytes;

    private long arrivedBytes;
    /** When the last of those was sent. */
    private long arrivedSentMs;

    /** That a probe has taken: a round trip or more. */
    private long shortestMs = WINDOW_MS;

    private boolean isSlow;
    private boolean wasFull;
    /** When the last probe went that took longer than any round trip. */
    private long waitedAtMs;

    /**
     * A sample of the delivery rate, as in draft-cheng-iccrg-delivery-rate-estimation.
     *
     * @param underWayBytes of those that were sent before it, not known to have arrived
     * @param sentWithinMs the time over which these were sent
     * @param heardBytes from the client until it went
     * @param liveBytes of live changes between the probe before and this one
     */
    private record Probe(
            long sentBytes, long atMs, long underWayBytes, long sentWithinMs, long heardBytes, long liveBytes) {}

    Pace(int frameBytesMax, int chunkBytesMax, LongSupplier clockMs) {
        this.frameBytesMax = frameBytesMax;
        this.chunkBytesMax = chunkBytesMax;
        this.clockMs = clockMs;
        this.arrivedSentMs = clockMs.getAsLong();
    }

    /** Whether more may be read. Live changes count for half the window at most, or they would keep that out. */
    boolean isOpen() {
        long readBytes = sentBytes - arrivedBytes - liveUnderWayBytes;
        return readBytes + Math.min(liveUnderWayBytes, windowBytes / 2) < windowBytes + creditBytes();
    }

    /** Whether more live changes may go. What is read does not count, or a load would keep them out. */
    boolean takesChanges() {
        return liveUnderWayBytes < liveWindowBytes() + creditBytes();
    }

    /** Of a full link half the window, so that they are fresh when they come; but two round trips, or it could not grow again. */
    private long liveWindowBytes() {
        long liveMs = Math.clamp(2 * shortestMs, WINDOW_MS / 2, WINDOW_MS);
        return wasFull ? windowBytes * liveMs / WINDOW_MS : windowBytes + BURST_BYTES;
    }

    /** The answer to a probe waits behind all that the client sends, as after it was offline. */
    private long creditBytes() {
        return probes.isEmpty() ? 0 : ASYMMETRY * uploadBytes(probes.element());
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
        return mayAsk(WaitingMessages.GATHERED_SNAPSHOTS_MAX);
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

    /** Whether the window is all that the link carries. Else it only tells how much was sent. */
    boolean wasFull() {
        return wasFull;
    }

    /** @param liveBytes those of them that are live changes */
    void sent(int bytes, int liveBytes) {
        sentBytes += bytes;
        unprobedLiveBytes += liveBytes;
        liveUnderWayBytes += liveBytes;
    }

    /** A frame that was counted since the last probe has gone in fewer bytes. */
    void compressed(Payload frame, int toBytes) {
        int savedBytes = frame.bytes() - toBytes;
        sent(-savedBytes, -(int) ((long) savedBytes * frame.liveBytes() / frame.bytes()));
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
        boolean isMuchLive = unprobedLiveBytes >= Math.min(liveWindowBytes() / FRAMES, UNPROBED_LIVE_BYTES_MAX);
        return (isMuchLive || sentBytes - probedBytes >= windowBytes / 2) && probes.size() < PROBES_MAX;
    }

    /** A probe goes; returns the number that its answer has. */
    long probe() {
        long nowMs = clockMs.getAsLong();
        probedBytes = sentBytes;
        probes.add(new Probe(
                sentBytes, nowMs, sentBytes - arrivedBytes, nowMs - arrivedSentMs, heardBytes, unprobedLiveBytes));
        unprobedLiveBytes = 0;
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
            waitedAtMs = tookMs < ROUND_TRIP_MS_MAX ? waitedAtMs : probe.atMs();
            wasFull = wasFullBehind(probe, tookMs);
            shortestMs = Math.min(shortestMs, tookMs);
            liveUnderWayBytes -= probe.liveBytes();
            windowBytes = Math.clamp(windowBehind(probe, tookMs), WINDOW_BYTES_MIN, WINDOW_BYTES_MAX);
        }
    }

    /** That little arrives soon does not show that a link has room again. */
    private boolean wasFullBehind(Probe probe, long tookMs) {
        boolean hasRoom = tookMs < ROUND_TRIP_MS_MAX && probe.underWayBytes() >= windowBytes / 2;
        boolean isLongAgo = probe.atMs() - waitedAtMs > FULL_FOR_MS;
        return wasFull ? !hasRoom && !isLongAgo : tookMs > WINDOW_MS / 2 && uploadBytes(probe) == 0;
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

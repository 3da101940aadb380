package io.topgun.node.cluster;

import io.topgun.protocol.CborWriter;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way to one other node: what gathers while it sends goes out together, since a remote message costs as much for one of ours as for
 * a hundred.
 *
 * <p>It is not bounded: who sends here waits for answers before he sends much more, and for as much longer as it is
 * {@linkplain Delay behind}. What is too large for one remote message goes in parts and on the lane of large ones, so that it
 * holds up no acknowledgement.
 */
final class Link implements Runnable {
    /** Well within what a remote message may have by default, {@code maximum-frame-size} of 256 KiB. */
    static final int PARCEL_BYTES_MAX = 192 << 10;

    /** Of a dozen small letters. */
    private static final int PARCEL_BYTES_FIRST = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);

    private final Consumer<Parcel> gate;
    private final Consumer<Parcel> largeGate;
    private final Executor executor;
    private final Queue<Waiting> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isDue = new AtomicBoolean();

    private record Waiting(Supplier<Letter> letter, boolean isInTurn) {}

    /**
     * A link.
     *
     * @param gate sends a parcel to the other node
     * @param largeGate sends a large one
     */
    Link(Consumer<Parcel> gate, Consumer<Parcel> largeGate, Executor executor) {
        this.gate = gate;
        this.largeGate = largeGate;
        this.executor = executor;
    }

    /** Sends a letter, which is written on the executor; one that is in turn keeps to the lane of small ones. */
    void send(Supplier<Letter> letter, boolean isInTurn) {
        queue.add(new Waiting(letter, isInTurn));
        if (isDue.compareAndSet(false, true)) {
            executor.execute(this);
        }
    }

    /** Sends what waits; one call at a time. */
    @Override
    public void run() {
        // Not kept: a link stays when its node is gone, and so would the room for its largest message.
        CborWriter parcel = new CborWriter(PARCEL_BYTES_FIRST);
        do {
            for (Waiting next = queue.poll(); next != null; next = queue.poll()) {
                write(next, parcel);
            }
            flush(parcel);
            isDue.set(false);
        } while (!queue.isEmpty() && isDue.compareAndSet(false, true));
    }

    private void write(Waiting next, CborWriter parcel) {
        Letter letter;
        try {
            letter = next.letter().get();
        } catch (Exception e) { // Scala throws checked ones, too
            LOG.error("A message to another node cannot be written, and counts as lost", e);
            return;
        }
        if (parcel.size() + letter.size() > PARCEL_BYTES_MAX) {
            flush(parcel);
        }
        letter.write(parcel);
        if (letter.size() > PARCEL_BYTES_MAX) {
            sendInParts(parcel.toByteArray(), next.isInTurn() ? gate : largeGate);
            parcel.reset();
        }
    }

    private void flush(CborWriter parcel) {
        if (parcel.size() > 0) {
            gate.accept(new Parcel(0, 0, true, parcel.toByteArray()));
            parcel.reset();
        }
    }

    private static void sendInParts(byte[] bytes, Consumer<Parcel> lane) {
        long message = ThreadLocalRandom.current().nextLong();
        int index = 0;
        for (int from = 0; from < bytes.length; from += PARCEL_BYTES_MAX) {
            int to = Math.min(from + PARCEL_BYTES_MAX, bytes.length);
            lane.accept(new Parcel(message, index++, to == bytes.length, Arrays.copyOfRange(bytes, from, to)));
        }
    }
}

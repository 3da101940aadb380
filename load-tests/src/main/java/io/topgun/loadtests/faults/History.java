package io.topgun.loadtests.faults;

import io.topgun.crdt.Cell;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Everything that was sent to the grid, and which of it was acknowledged. For use by many threads. */
final class History {
    /** Of what was not acknowledged. */
    private final Disk none = new Disk();
    /** Of what is on two disks or more. */
    private final Disk several = new Disk();

    private final Map<URI, Disk> disks = new HashMap<>();
    private final Map<Place, Map<Cell, Disk>> diskByDelta = new HashMap<>();
    private final Map<String, Wait> waiting = new HashMap<>();
    private final Map<Level, Waited> longestWaits = new EnumMap<>(Level.class);
    private boolean broken;
    private long sent;
    private long acknowledged;
    private long refused;
    private long lastNanos = System.nanoTime();
    private long listenNanos = lastNanos;
    private long heldNanos;
    private long longestNanos;

    /** The one disk that a write is on for sure, for as long as it is there. */
    static final class Disk {
        private boolean isLost;
        private long acknowledged;
    }

    /** One write and whether it was acknowledged, and is to be found. */
    record Sent(Cell delta, boolean acknowledged) {}

    private record Wait(Level level, long sinceNanos) {}

    /** For how long a client has waited, and how long behind {@link #listen} that began, without the time for which all were held. */
    record Waited(String client, Duration from, Duration time) {
        private static final Waited NOBODY = new Waited("nobody", Duration.ZERO, Duration.ZERO);

        Waited orLonger(Waited other) {
            return time.compareTo(other.time) >= 0 ? this : other;
        }
    }

    History() {
        none.isLost = true;
    }

    /** The disk of a node now. Who sends a write asks before: what comes of it may be told when that disk is gone. */
    synchronized Disk disk(URI node) {
        return disks.computeIfAbsent(node, first -> new Disk());
    }

    /** The disks of these nodes are gone, or others that they wrote to, and with them may be what was on one disk only. */
    synchronized void disksLost(List<URI> nodes) {
        for (URI node : nodes) {
            disk(node).isLost = true;
            disks.remove(node);
        }
    }

    /** To be called before the write is sent. */
    synchronized void sent(Op op) {
        Map<Cell, Disk> deltas = diskByDelta.computeIfAbsent(new Place(op.map(), op.key()), none -> new HashMap<>());
        if (deltas.putIfAbsent(op.delta(), none) == null) {
            sent++;
        }
    }

    /** A node that had this disk when it was sent the write has acknowledged it. */
    synchronized void acknowledged(Op op, Level level, Disk disk) {
        Map<Cell, Disk> deltas = diskByDelta.getOrDefault(new Place(op.map(), op.key()), new HashMap<>());
        Disk before = deltas.get(op.delta());
        if (before == null) {
            throw new IllegalStateException("Acknowledged, but never sent: " + op);
        }
        if (level == Level.REPLICATED) {
            deltas.put(op.delta(), several);
        } else if (before.isLost) {
            deltas.put(op.delta(), disk);
        }
        acknowledged++;
        disk.acknowledged++;
        time();
        notifyAll();
    }

    private void time() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
    }

    /** A client waits for some writes to be acknowledged; over a new connection it still does. */
    synchronized void began(String client, Level level) {
        waiting.putIfAbsent(client, new Wait(level, System.nanoTime()));
    }

    /** Whether it has got nothing since it {@link #began}, as where it gave up what it had sent. */
    synchronized boolean waits(String client) {
        return waiting.containsKey(client);
    }

    /** The client has it. */
    synchronized void ended(String client) {
        Wait wait = waiting.remove(client);
        if (wait != null) {
            longestWaits.merge(wait.level(), untilNow(client, wait), Waited::orLonger);
        }
    }

    private Waited untilNow(String client, Wait wait) {
        return new Waited(
                client,
                Duration.ofNanos(wait.sinceNanos() - listenNanos),
                Duration.ofNanos(System.nanoTime() - wait.sinceNanos()));
    }

    /** A write was refused for now; it stays unacknowledged. */
    synchronized void refused() {
        refused++;
        notifyAll();
    }

    /** A client cannot go on; nobody need wait for it any longer. */
    synchronized void broken() {
        broken = true;
        notifyAll();
    }

    /** Different writes that were sent. */
    synchronized long writes() {
        return sent;
    }

    synchronized long acknowledgements() {
        return acknowledged;
    }

    synchronized long refusals() {
        return refused;
    }

    /** Begins to time the silence between two acknowledgements, once clients write. A wait that goes on counts whole. */
    synchronized void listen() {
        lastNanos = System.nanoTime();
        longestNanos = 0;
        listenNanos = lastNanos;
        longestWaits.clear();
    }

    /** Leaves out how long clients have waited until now, as for nodes that were cold. */
    synchronized void forgetWaits() {
        long nowNanos = System.nanoTime();
        waiting.replaceAll((client, wait) -> new Wait(wait.level(), nowNanos));
    }

    /** Leaves out what follows, as nobody may write. */
    synchronized void hold() {
        heldNanos = System.nanoTime();
    }

    /** Ends what {@link #hold} began. */
    synchronized void goOn() {
        long restNanos = System.nanoTime() - heldNanos;
        lastNanos += restNanos;
        listenNanos += restNanos;
        waiting.replaceAll((client, wait) -> new Wait(wait.level(), wait.sinceNanos() + restNanos));
    }

    /** The longest time between two acknowledgements since {@link #listen}. */
    synchronized Duration longestSilence() {
        return Duration.ofNanos(longestNanos);
    }

    /** The longest time that a client waited for a level since {@link #listen}; of those who want that very level. */
    synchronized Waited longestWait(Level level) {
        return waiting.entrySet().stream()
                .filter(wait -> wait.getValue().level() == level)
                .map(wait -> untilNow(wait.getKey(), wait.getValue()))
                .reduce(longestWaits.getOrDefault(level, Waited.NOBODY), Waited::orLonger);
    }

    /** Waits for so many more acknowledgements than now; false if time runs out, or a client is broken. */
    boolean awaitAcknowledgements(long more, Duration atMost) throws InterruptedException {
        return awaitMore(() -> acknowledged, more, atMost);
    }

    /** The same of one node. */
    boolean awaitAcknowledgements(URI node, long more, Duration atMost) throws InterruptedException {
        return awaitMore(() -> disk(node).acknowledged, more, atMost);
    }

    /** Waits for so many more refusals than now; false if time runs out, or a client is broken. */
    boolean awaitRefusals(long more, Duration atMost) throws InterruptedException {
        return awaitMore(() -> refused, more, atMost);
    }

    private synchronized boolean awaitMore(LongSupplier count, long more, Duration atMost) throws InterruptedException {
        long wanted = count.getAsLong() + more;
        long end = System.nanoTime() + atMost.toNanos();
        while (count.getAsLong() < wanted) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (leftMs <= 0 || broken) {
                return false;
            }
            wait(leftMs);
        }
        return true;
    }

    synchronized Map<Place, List<Sent>> copy() {
        Map<Place, List<Sent>> copy = new HashMap<>();
        diskByDelta.forEach((place, deltas) -> {
            List<Sent> all = new ArrayList<>();
            deltas.forEach((delta, disk) -> all.add(new Sent(delta, !disk.isLost)));
            copy.put(place, all);
        });
        return copy;
    }
}

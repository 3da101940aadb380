package io.topgun.loadtests.faults;

import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Tells clients where to connect and when to rest: all of them look here between two frames. */
final class Gate {
    private enum Phase {
        OPEN,
        /** Only what is not yet acknowledged is sent. */
        SETTLING,
        SHUT,
        OVER
    }

    private Phase phase = Phase.SHUT;
    private List<URI> nodes = List.of();
    /** Who has looked since the gate was last moved, and found nothing to do. */
    private final Set<Thread> resting = new HashSet<>();

    synchronized void open(List<URI> addresses) {
        nodes = List.copyOf(addresses);
        pass(Phase.OPEN);
    }

    /** Lets clients finish what they have begun. */
    synchronized void settle() {
        pass(Phase.SETTLING);
    }

    /** Lets nobody connect. */
    synchronized void shut() {
        pass(Phase.SHUT);
    }

    /** Ends the clients. */
    synchronized void end() {
        pass(Phase.OVER);
    }

    private void pass(Phase next) {
        phase = next;
        resting.clear();
        notifyAll();
    }

    synchronized boolean isOpen() {
        return phase == Phase.OPEN;
    }

    /** Waits for a while, or until the gate is no longer open, or a condition holds; whether it is open then. */
    synchronized boolean rest(long ms, BooleanSupplier isOver) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        long leftMs = ms;
        while (isOpen() && leftMs > 0 && !isOver.getAsBoolean()) {
            wait(leftMs);
            leftMs = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        }
        return isOpen();
    }

    /** Has those who {@link #rest} look at their condition. */
    synchronized void wake() {
        notifyAll();
    }

    /** Waits until a client has something to do; the addresses of the nodes, or empty once it is over. */
    synchronized Optional<List<URI>> awaitWork(boolean hasUnacknowledged) throws InterruptedException {
        while (phase == Phase.SHUT || (phase == Phase.SETTLING && !hasUnacknowledged)) {
            if (resting.add(Thread.currentThread())) {
                notifyAll();
            }
            wait();
        }
        return phase == Phase.OVER ? Optional.empty() : Optional.of(nodes);
    }

    /** Waits until so many clients wait here; false if time runs out. */
    synchronized boolean awaitRest(int clients, long atMostMs) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(atMostMs);
        while (resting.size() < clients) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (leftMs <= 0) {
                return false;
            }
            wait(leftMs);
        }
        return true;
    }
}

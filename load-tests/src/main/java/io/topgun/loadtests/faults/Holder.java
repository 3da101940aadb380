package io.topgun.loadtests.faults;

import io.topgun.client.FencedLock;
import io.topgun.client.TopGunClient;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;

/** A client that takes locks which others want too, by the nodes in an order of its own, whatever becomes of these. */
final class Holder implements Callable<Integer> {
    static final List<String> LOCKS = List.of("lock0", "lock1", "lock2");

    private static final Duration WAIT = Duration.ofSeconds(1);
    private static final int HOLD_MS_MAX = 100;
    /** Longer than a lease: it has to be renewed, whoever decides by then. */
    private static final int LONG_HOLD_MS = 20_000;

    private static final int LONG_HOLD_EVERY = 100;
    /** Of its own: else all others might wait for it, and no lock be given though nothing is wrong. */
    private static final String LONG = "long";

    private static final int LOOK_MS = 2;

    /** It tells of each connection that is lost, which is what happens here. Held, as a setting goes with its logger. */
    private static final Logger CLIENT = Logger.getLogger(TopGunClient.class.getPackageName());

    private final Gate gate;
    private final Holds holds;
    private final int number;
    private final Random random;

    Holder(Gate gate, Holds holds, int number, long seed) {
        this.gate = gate;
        this.holds = holds;
        this.number = number;
        this.random = new Random(seed);
        CLIENT.setLevel(Level.WARNING);
    }

    /** Runs until it is interrupted, or the gate says that it is over. */
    @Override
    public Integer call() throws InterruptedException {
        Optional<List<URI>> nodes = gate.awaitWork(true);
        if (nodes.isEmpty()) {
            return 0;
        }
        String[] addresses = nodes.get().stream()
                .map(node -> "http://" + node.getAuthority())
                .toArray(String[]::new);
        Collections.rotate(Arrays.asList(addresses), number);
        try (TopGunClient client = TopGunClient.connect(addresses)) {
            for (int turn = 0; gate.awaitWork(true).isPresent(); turn++) {
                String lock = random.nextInt(LONG_HOLD_EVERY) == 0 ? LONG : LOCKS.get(random.nextInt(LOCKS.size()));
                take(client, lock, "holder" + number + "-" + turn);
            }
        }
        return 0;
    }

    private void take(TopGunClient client, String lock, String holder) throws InterruptedException {
        try {
            Optional<FencedLock.Hold> taken = client.getLock(lock).acquire(WAIT);
            if (taken.isPresent()) {
                try (FencedLock.Hold hold = taken.get()) {
                    keep(lock, holder, hold);
                }
            }
        } catch (ProtocolException e) {
            if (e.code() != ErrorCode.NOT_PERSISTED) {
                throw e;
            } // the fault, as was to be expected
        }
    }

    private void keep(String lock, String holder, FencedLock.Hold hold) throws InterruptedException {
        int ms = lock.equals(LONG) ? LONG_HOLD_MS : random.nextInt(HOLD_MS_MAX);
        long endNanos = System.nanoTime() + Duration.ofMillis(ms).toNanos();
        boolean isHeld = hold.isHeld();
        long fromNanos = System.nanoTime();
        for (long nowNanos = fromNanos; isHeld && nowNanos - endNanos < 0; nowNanos = System.nanoTime()) {
            isHeld = hold.isHeld();
            if (isHeld) {
                holds.held(lock, hold.fence(), new Holds.Span(holder, fromNanos, nowNanos));
                Thread.sleep(LOOK_MS);
            }
        }
    }
}

package io.topgun.node;

import io.topgun.node.cluster.Membership;
import io.topgun.node.vitals.Vitals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Ends the process of a node that the cluster goes on without, or does not take, or of which a part has failed, with a code that tells a supervisor what to do. */
final class Ending {
    private static final int REFUSED = 2;

    /** The exit code of a node that a supervisor is to start again. */
    private static final int DOWNED = 3;

    /** The same, but somebody should look why. */
    private static final int FAILED = 4;

    /** How long a node may take to end once it is downed or refused; it begins to count within as long again. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private Ending() {}

    static void watch(Membership membership, Vitals vitals) {
        vitals.whenOneEnds().thenAccept(part -> {
            if (!membership.isEnding()) {
                haltWithout(part);
            }
        });
        // Not a daemon, or the JVM might come to its end, with 0, before this could end it with another code.
        new Thread(() -> exitOnceEnded(membership), "exit-once-ended").start();
    }

    /**
     * From now on the process ends with the calling thread if that fails, and with any that dies of an error, as where no thread is to be had
     * for a moment. The others would keep it running, and nobody would start it again: without a port, or without elections for locks.
     */
    static void watchThreads() {
        Thread starting = Thread.currentThread();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            if (thread.equals(starting) && isExiting()) {
                return;
            }
            try {
                System.err.print("Exception in thread \"" + thread.getName() + "\" ");
                failure.printStackTrace(); // not by the log, which may be what has failed
            } finally {
                if (thread.equals(starting) || failure instanceof Error) {
                    haltWithout(thread.getName());
                }
            }
        });
    }

    /**
     * Whether the JVM is on its way out, as behind SIGTERM. What a start has opened is closed under it then: that is no failure, and must
     * not change the exit code.
     */
    static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // it has no other way to tell
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    /** As if it were killed: to leave in order it would need that part. */
    private static void haltWithout(String part) {
        try {
            System.err.println("A part of this node has failed (" + part
                    + "). Unless the machine denied it something, that is a defect of TopGun: please report the log."
                    + " Start it again: it keeps what it has and catches up.");
        } finally {
            Runtime.getRuntime().halt(FAILED);
        }
    }

    private static void exitOnceEnded(Membership membership) {
        boolean isEnded = isEnded(
                membership.whenEnded().toCompletableFuture(),
                () -> membership.isDowned() || membership.isRefused() || membership.isTerminated(),
                PATIENCE);
        if (membership.isTerminated()) {
            haltWithout("its actor system");
        }
        if (membership.isDowned()) {
            System.err.println(
                    "The cluster goes on without this node: it was not heard of for too long, had no majority, or has met a"
                            + " greater cluster."
                            + " Start it again: it keeps what it has and catches up.");
            exit(DOWNED, isEnded);
        }
        if (membership.isRefused()) {
            System.err.println(
                    "The cluster does not take this node: its settings differ from theirs, as the log says.");
            exit(REFUSED, isEnded);
        }
    }

    private static void exit(int code, boolean isEnded) {
        if (!isEnded) {
            Runtime.getRuntime().halt(code); // an exit would wait for what does not end
        }
        System.exit(code);
    }

    /**
     * Waits until a node has ended; false if it does not once it is downed, refused or terminated, as remoting waits for its streams without a limit, and with TLS
     * some may stay.
     */
    static boolean isEnded(CompletableFuture<?> ended, BooleanSupplier isForced, Duration patience) {
        boolean wasForced = false;
        while (true) {
            try {
                ended.get(patience.toMillis(), TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                if (wasForced) {
                    return false;
                }
                wasForced = isForced.getAsBoolean();
            } catch (InterruptedException | ExecutionException e) {
                return true;
            }
        }
    }
}

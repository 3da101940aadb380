package io.topgun.node.hub;

import io.topgun.node.partition.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What another node's hub was promised: its maps in its partitions, forwarded in numbered bundles. Where too much is on its way a bundle is
 * left out and its number with it, so that the other hub has its clients compare.
 */
final class Downlink {
    static final long UNDER_WAY_BYTES_MAX = 16 << 20;

    /** So much is told as received at a time. */
    static final long RECEIPT_BYTES = 1 << 20;

    private static final int BUNDLE_BYTES = 128 << 10;

    private final ActorRef<Hub.Command> to;
    private final long born;
    private final List<Forward> bundle = new ArrayList<>();
    private long version;
    private BitSet partitions = new BitSet();
    private final Set<String> maps = new HashSet<>();
    private boolean takesOmitted;
    private long number;
    private long bundleBytes;
    private long heardMs;
    private final Queue<Sent> underWay = new ArrayDeque<>();
    private long underWayBytes;

    private record Sent(long number, long bytes) {}

    /**
     * Promises nothing yet.
     *
     * @param born never used twice on this node, so that the other one sees when the count begins anew
     */
    Downlink(ActorRef<Hub.Command> to, long born) {
        this.to = to;
        this.born = born;
    }

    ActorRef<Hub.Command> to() {
        return to;
    }

    void promise(Hub.Want want, long nowMs) {
        maps.clear();
        promiseToo(want, nowMs);
    }

    /** Of the version that is promised. */
    void amend(Hub.Amend amend, long nowMs) {
        amend.without().forEach(maps::remove);
        promiseToo(amend.want(), nowMs);
    }

    private void promiseToo(Hub.Want want, long nowMs) {
        version = want.version();
        partitions = new BitSet();
        want.partitions().forEach(partitions::set);
        maps.addAll(want.maps());
        takesOmitted = want.takesOmitted();
        heardMs = nowMs;
    }

    void heard(long nowMs) {
        heardMs = nowMs;
    }

    /** Whether nothing is wanted any more. */
    boolean isUnwanted() {
        return partitions.isEmpty();
    }

    Set<String> maps() {
        return maps;
    }

    long heardMs() {
        return heardMs;
    }

    long version() {
        return version;
    }

    long born() {
        return born;
    }

    long number() {
        return number;
    }

    /** Takes a change that was promised; returns whether there is something to send. */
    boolean add(Change change) {
        if (!partitions.get(change.partition()) || !change.concerns(maps)) {
            return false;
        }
        if (change instanceof Change.Omitted && !takesOmitted) {
            number++; // as a bundle that is left out
            return false;
        }
        Forward forward = Forward.of(change);
        bundle.add(forward);
        bundleBytes += forward.bytes();
        return true;
    }

    /** Whether enough waits that it should not wait for more. */
    boolean isFull() {
        return bundleBytes >= BUNDLE_BYTES;
    }

    /** The bundles up to this one have come, or were given up. */
    void received(long upTo) {
        while (!underWay.isEmpty() && underWay.element().number() <= upTo) {
            underWayBytes -= underWay.remove().bytes();
        }
    }

    /**
     * Takes what waits, under the next number; nothing if it is left out.
     *
     * @param shareBytes of what all links may have on their way: each has a copy of its own, and a narrow network fills them all
     */
    Optional<List<Forward>> take(long shareBytes) {
        if (bundle.isEmpty()) {
            return Optional.empty();
        }
        List<Forward> taken = List.copyOf(bundle);
        Sent sent = new Sent(++number, bundleBytes);
        bundle.clear();
        bundleBytes = 0;
        if (underWayBytes >= Math.clamp(shareBytes, 2 * RECEIPT_BYTES, UNDER_WAY_BYTES_MAX)) {
            return Optional.empty();
        }
        underWay.add(sent);
        underWayBytes += sent.bytes();
        return Optional.of(taken);
    }
}

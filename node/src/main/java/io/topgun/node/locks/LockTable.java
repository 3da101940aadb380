package io.topgun.node.locks;

import io.topgun.protocol.CborReader;
import io.topgun.protocol.CborWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Who has which lock, and who waits for it: what follows from requests in one order, each with the time at which it took its place. That
 * time never goes back, and is no clock of anybody's: it goes on as long as there is somebody to count it, so no lease ends early.
 */
final class LockTable {
    /** Of what is stored. */
    private static final int VERSION = 1;

    /** For so long one that waits keeps its place without asking again. */
    static final long PATIENCE_MS = 4_000;

    /** For so long an owner is remembered that gave up: longer than a request of its is on its way, which must not bring it back. */
    private static final long MEMORY_MS = 30_000;

    /** Locks that nobody has are looked for when there are twice as many as behind the last look. */
    private static final int SWEEP_MIN = 1_000;

    private final Map<String, Lock> locks = new HashMap<>();
    /** The owners that gave up, in that order, with the time until which they are remembered. */
    private final SequencedMap<String, Long> ended = new LinkedHashMap<>();

    private long nowMs;
    private long fence;
    private int sweepAt = SWEEP_MIN;

    /** A right until a time: to have the lock, or to be the next, in which case it has no fence. */
    private record Claim(String owner, long fence, long untilMs) {}

    /** The claim of who has it, if anybody does, then those of who waits. */
    private static final class Lock {
        private final List<Claim> holder = new ArrayList<>(1);
        private final List<Claim> queue = new ArrayList<>();

        void settle(long nowMs) {
            holder.removeIf(claim -> claim.untilMs() <= nowMs);
            queue.removeIf(claim -> claim.untilMs() <= nowMs);
        }

        boolean isFree() {
            return holder.isEmpty() && queue.isEmpty();
        }
    }

    long nowMs() {
        return nowMs;
    }

    int size() {
        return locks.size();
    }

    LockAnswer apply(LockEntry entry) {
        nowMs = Math.max(nowMs, entry.atMs());
        while (!ended.isEmpty() && ended.firstEntry().getValue() <= nowMs) {
            ended.pollFirstEntry();
        }
        LockRequest request = entry.request();
        Lock lock = locks.computeIfAbsent(request.lock(), name -> new Lock());
        lock.settle(nowMs);
        LockAnswer answer = switch (request) {
            case LockRequest.Acquire acquire when ended.containsKey(acquire.owner()) -> new LockAnswer.Lost();
            case LockRequest.Acquire acquire -> acquire(lock, acquire, entry.wallMs());
            case LockRequest.Renew renew -> renew(lock, renew);
            case LockRequest.Release release -> release(lock, release);
        };
        if (lock.isFree()) {
            locks.remove(request.lock());
        }
        sweep();
        return answer;
    }

    /** Who may have a lock now, and only has to ask for it. */
    Optional<String> next(String name) {
        Lock lock = locks.get(name);
        return lock == null || !lock.holder.isEmpty()
                ? Optional.empty()
                : lock.queue.stream().findFirst().map(Claim::owner);
    }

    private LockAnswer acquire(Lock lock, LockRequest.Acquire request, long wallMs) {
        List<Claim> before = lock.holder.isEmpty() ? lock.queue : lock.holder;
        boolean isNext = before.isEmpty() || before.getFirst().owner().equals(request.owner());
        if (!isNext) {
            enqueue(lock, request);
            return new LockAnswer.Taken(before.getFirst().untilMs() - nowMs);
        }
        if (lock.holder.isEmpty()) {
            lock.queue.removeIf(claim -> claim.owner().equals(request.owner()));
            fence = Math.max(fence + 1, wallMs); // it grows even where all that was known of locks is lost
            return hold(lock, request.owner(), fence, request.leaseMs());
        }
        return hold(lock, request.owner(), lock.holder.getFirst().fence(), request.leaseMs());
    }

    private void enqueue(Lock lock, LockRequest.Acquire request) {
        Claim claim = new Claim(request.owner(), 0, nowMs + PATIENCE_MS);
        for (int i = 0; i < lock.queue.size(); i++) {
            if (lock.queue.get(i).owner().equals(request.owner())) {
                lock.queue.set(i, claim);
                return;
            }
        }
        if (request.isPatient()) {
            lock.queue.add(claim);
        }
    }

    /** Never for less than was promised: a request for a shorter lease may be an earlier one that comes late, or again. */
    private LockAnswer hold(Lock lock, String owner, long itsFence, long leaseMs) {
        long promisedMs =
                lock.holder.isEmpty() ? nowMs : lock.holder.removeFirst().untilMs();
        lock.holder.add(new Claim(owner, itsFence, Math.max(promisedMs, nowMs + leaseMs)));
        return new LockAnswer.Held(itsFence);
    }

    private LockAnswer renew(Lock lock, LockRequest.Renew request) {
        boolean isHolder = lock.holder.stream()
                .anyMatch(claim -> claim.owner().equals(request.owner()) && claim.fence() == request.fence());
        return isHolder ? hold(lock, request.owner(), request.fence(), request.leaseMs()) : new LockAnswer.Lost();
    }

    private LockAnswer release(Lock lock, LockRequest.Release request) {
        lock.holder.removeIf(claim -> claim.owner().equals(request.owner()));
        lock.queue.removeIf(claim -> claim.owner().equals(request.owner()));
        ended.putLast(request.owner(), nowMs + MEMORY_MS);
        return new LockAnswer.Released();
    }

    /** Of owners that died nobody asks again. */
    private void sweep() {
        if (locks.size() >= sweepAt) {
            locks.values().removeIf(lock -> {
                lock.settle(nowMs);
                return lock.isFree();
            });
            sweepAt = Math.max(SWEEP_MIN, 2 * locks.size());
        }
    }

    void write(CborWriter out) {
        out.integer(VERSION).integer(nowMs).integer(fence).array(locks.size());
        locks.forEach((name, lock) -> {
            out.text(name);
            write(out, lock.holder);
            write(out, lock.queue);
        });
        out.array(ended.size());
        ended.forEach((owner, untilMs) -> out.text(owner).integer(untilMs));
    }

    private static void write(CborWriter out, List<Claim> claims) {
        out.array(claims.size());
        claims.forEach(claim -> out.text(claim.owner()).integer(claim.fence()).integer(claim.untilMs()));
    }

    static LockTable read(CborReader in) {
        long version = in.integer();
        if (version != VERSION) {
            throw new IllegalStateException("Locks stored in version " + version + ", which is a later node's");
        }
        LockTable table = new LockTable();
        table.nowMs = in.integer();
        table.fence = in.integer();
        for (int left = in.array(); left > 0; left--) {
            Lock lock = new Lock();
            table.locks.put(in.text(), lock);
            read(in, lock.holder);
            read(in, lock.queue);
        }
        for (int left = in.array(); left > 0; left--) {
            table.ended.put(in.text(), in.integer());
        }
        return table;
    }

    private static void read(CborReader in, List<Claim> claims) {
        for (int left = in.array(); left > 0; left--) {
            claims.add(new Claim(in.text(), in.integer(), in.integer()));
        }
    }
}

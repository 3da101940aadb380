package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.protocol.CborReader;
import io.topgun.protocol.CborWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LockTableTest {
    private static final long LEASE_MS = 15_000;
    private static final long START_MS = 1_000_000;
    private static final long WALL_MS = 1_700_000_000_000L;

    private final LockTable table = new LockTable();
    /** That of a voter who began with a snapshot. */
    private LockTable copy = new LockTable();

    private LockAnswer apply(LockRequest request, long atMs) {
        LockEntry entry = new LockEntry(request, atMs, WALL_MS);
        LockAnswer answer = table.apply(entry);
        assertEquals(answer, copy.apply(entry));
        return answer;
    }

    private LockAnswer acquire(String owner, long atMs) {
        return apply(new LockRequest.Acquire("a", owner, LEASE_MS, false), atMs);
    }

    private LockAnswer waitFor(String owner, long atMs) {
        return apply(new LockRequest.Acquire("a", owner, LEASE_MS, true), atMs);
    }

    private LockAnswer release(String owner, long atMs) {
        return apply(new LockRequest.Release("a", owner), atMs);
    }

    private static long fence(LockAnswer answer) {
        return assertInstanceOf(LockAnswer.Held.class, answer).fence();
    }

    @Test
    void shouldGiveALockToOneOwnerUntilItsLeaseEnds() {
        long first = fence(acquire("ada", START_MS));

        assertEquals(new LockAnswer.Taken(LEASE_MS), acquire("bob", START_MS));
        assertEquals(new LockAnswer.Taken(1), acquire("bob", START_MS + LEASE_MS - 1));
        assertTrue(fence(acquire("bob", START_MS + LEASE_MS)) > first);
    }

    @Test
    void shouldProlongTheLeaseWhenTheHolderAsksAgain() {
        long fence = fence(acquire("ada", START_MS));

        assertEquals(fence, fence(acquire("ada", START_MS + 10_000)));
        assertEquals(fence, fence(apply(new LockRequest.Renew("a", "ada", LEASE_MS, fence), START_MS + 20_000)));
        assertEquals(new LockAnswer.Taken(1), acquire("bob", START_MS + 20_000 + LEASE_MS - 1));
    }

    @Test
    void shouldNotShortenALeaseForARequestThatComesLate() {
        long fence = fence(acquire("ada", START_MS));

        assertEquals(fence, fence(apply(new LockRequest.Acquire("a", "ada", 1_000, false), START_MS)));
        assertEquals(fence, fence(apply(new LockRequest.Renew("a", "ada", 1_000, fence), START_MS)));
        assertEquals(new LockAnswer.Taken(1), acquire("bob", START_MS + LEASE_MS - 1));
    }

    @Test
    void shouldNotRenewWhatIsOver() {
        long fence = fence(acquire("ada", START_MS));
        LockRequest renew = new LockRequest.Renew("a", "ada", LEASE_MS, fence);

        assertEquals(new LockAnswer.Lost(), apply(renew, START_MS + LEASE_MS));
        assertTrue(fence(acquire("ada", START_MS + LEASE_MS)) > fence);
        assertEquals(new LockAnswer.Lost(), apply(renew, START_MS + LEASE_MS));
    }

    @Test
    void shouldGiveTheLockToThoseWhoWaitInTheirOrder() {
        acquire("ada", START_MS);
        waitFor("bob", START_MS);
        waitFor("eve", START_MS);
        assertEquals(Optional.empty(), table.next("a"));

        release("ada", START_MS + 1);

        assertEquals(Optional.of("bob"), table.next("a"));
        assertInstanceOf(LockAnswer.Taken.class, acquire("new", START_MS + 1));
        assertInstanceOf(LockAnswer.Taken.class, waitFor("eve", START_MS + 1));
        fence(waitFor("bob", START_MS + 1));
        release("bob", START_MS + 2);
        fence(waitFor("eve", START_MS + 2));
    }

    @Test
    void shouldPassOverWhoDoesNotAskAgain() {
        acquire("ada", START_MS);
        waitFor("bob", START_MS);
        waitFor("eve", START_MS + 1);
        release("ada", START_MS + 1);

        assertEquals(new LockAnswer.Taken(1), waitFor("eve", START_MS + LockTable.PATIENCE_MS - 1));
        fence(waitFor("eve", START_MS + LockTable.PATIENCE_MS));
    }

    @Test
    void shouldNotComeBackOnceItGaveUp() {
        acquire("ada", START_MS);
        waitFor("bob", START_MS);
        release("bob", START_MS + 1);
        release("ada", START_MS + 2);

        assertEquals(new LockAnswer.Lost(), waitFor("bob", START_MS + 3));
        assertEquals(new LockAnswer.Lost(), acquire("ada", START_MS + 30_001));
        fence(acquire("eve", START_MS + 30_001));
    }

    @Test
    void shouldGiveFencesOfTheClockSoThatTheyGrowThoughAllWasForgotten() {
        assertEquals(WALL_MS, fence(acquire("ada", START_MS)));
        release("ada", START_MS);
        assertEquals(WALL_MS + 1, fence(acquire("bob", START_MS)));
    }

    @Test
    void shouldNeverGoBackInTime() {
        acquire("ada", START_MS);

        assertEquals(new LockAnswer.Taken(LEASE_MS), acquire("bob", START_MS - 1_000_000));
    }

    @Test
    void shouldForgetLocksOfOwnersThatDied() {
        for (int i = 0; i < 100_000; i++) {
            apply(new LockRequest.Acquire("lock " + i, "ada", LEASE_MS, false), START_MS + 100L * i);
        }

        assertTrue(table.size() < 2_000, () -> table.size() + " locks");
    }

    @Test
    void shouldForgetNoLockThatIsHeldHoweverManyThereAre() {
        fence(acquire("ada", START_MS));
        for (int i = 0; i < 10_000; i++) {
            apply(new LockRequest.Acquire("lock " + i, "eve", LEASE_MS, false), START_MS);
        }

        assertEquals(new LockAnswer.Taken(LEASE_MS), acquire("bob", START_MS));
    }

    @Test
    void shouldLetNobodyWaitForWhoHasGivenUpAndNobodyPassWhoStillWaits() {
        acquire("ada", START_MS);
        List.of("bob", "eve", "ida", "joe").forEach(owner -> waitFor(owner, START_MS));
        release("bob", START_MS);
        release("ada", START_MS);
        fence(waitFor("eve", START_MS));
        release("eve", START_MS);

        assertEquals(Optional.of("ida"), table.next("a"));
    }

    /** Against the plainest thing that could be right: one holder with an end for each lock. Copies must go on as the original. */
    @Test
    void shouldHaveOneHolderAtATimeWhateverIsAskedInWhateverOrder() {
        Random random = new Random(7);
        Map<String, LockAnswer.Held> holds = new HashMap<>();
        Map<String, Long> ends = new HashMap<>();
        Map<String, String> holders = new HashMap<>();
        long fence = 0;
        long nowMs = START_MS;
        for (int i = 0; i < 200_000; i++) {
            nowMs += random.nextInt(40) == 0 ? random.nextInt(20_000) : random.nextInt(50);
            String lock = "lock " + random.nextInt(3);
            String owner = "owner " + (i / 100 + random.nextInt(6)); // others come and go
            boolean isHeld = ends.getOrDefault(lock, 0L) > nowMs;
            switch (random.nextInt(3)) {
                case 0 -> {
                    apply(new LockRequest.Release(lock, owner), nowMs);
                    if (owner.equals(holders.get(lock))) {
                        ends.remove(lock);
                    }
                }
                default -> {
                    long leaseMs = random.nextLong(1_000, LEASE_MS);
                    LockRequest request = random.nextInt(4) == 0
                            ? new LockRequest.Renew(lock, owner, leaseMs, fence - random.nextInt(3))
                            : new LockRequest.Acquire(lock, owner, leaseMs, random.nextBoolean());
                    LockAnswer answer = apply(request, nowMs);
                    if (answer instanceof LockAnswer.Held held) {
                        boolean isSame = isHeld && owner.equals(holders.get(lock));
                        assertTrue(!isHeld || isSame, "two holders of " + lock);
                        assertTrue(isSame ? held.equals(holds.get(lock)) : held.fence() > fence);
                        fence = Math.max(fence, held.fence());
                        holds.put(lock, held);
                        holders.put(lock, owner);
                        ends.merge(lock, nowMs + leaseMs, Math::max);
                    }
                }
            }
            if (i % 100 == 0) {
                copy = copyOf(table);
            }
        }
    }

    private static LockTable copyOf(LockTable table) {
        CborWriter out = new CborWriter();
        table.write(out);
        return LockTable.read(new CborReader(out.toByteArray()));
    }
}

package io.topgun.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.FencedLock.Hold;
import io.topgun.protocol.Addresses;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks over HTTP, with a short lease where one has to be renewed or to end. */
@Timeout(60)
class FencedLockTest {
    private static final long LEASE_MS = 3_000;
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String NAME = "nightly-report";

    private final LockNodes nodes = new LockNodes();
    private final LockNodes.Node first = nodes.start();
    private final LockNodes.Node second = nodes.start();
    private final Locks locks = locks(LockNodes.TOKEN, LEASE_MS);
    private final FencedLock lock = locks.get(NAME);

    private Locks locks(String token, long leaseMs) {
        return locks(() -> token, leaseMs);
    }

    private Locks locks(Supplier<String> token, long leaseMs) {
        return locks(token, leaseMs, Stream.of(first, second));
    }

    private static Locks locks(Supplier<String> token, long leaseMs, Stream<LockNodes.Node> known) {
        List<URI> uris = known.map(node -> Addresses.sync(node.address())).toList();
        return new Locks(() -> uris, Optional.of(token), Runnable::run, leaseMs);
    }

    @AfterEach
    void close() {
        locks.close();
        nodes.close();
    }

    private static Hold acquire(FencedLock lock) throws InterruptedException {
        return lock.acquire(Duration.ZERO).orElseThrow();
    }

    private static ErrorCode refusal(FencedLock lock) {
        return assertThrows(ProtocolException.class, () -> lock.acquire(Duration.ZERO))
                .code();
    }

    private static void awaitLoss(Hold hold) throws Exception {
        hold.whenLost().toCompletableFuture().get(30, TimeUnit.SECONDS);
        assertFalse(hold.isHeld());
    }

    @Test
    void shouldBeHadByOneClientAtATime() throws Exception {
        ClientSettings settings = ClientSettings.of(first.address()).withToken(LockNodes.TOKEN);
        FencedLock closed;
        Hold after;
        try (TopGunClient ada = TopGunClient.connect(settings);
                TopGunClient bob = TopGunClient.connect(settings)) {
            Hold before = acquire(ada.getLock(NAME));
            assertTrue(before.isHeld());
            assertTrue(nodes.isHeld(NAME));
            closed = bob.getLock(NAME);
            assertEquals(Optional.empty(), closed.acquire(Duration.ZERO));
            before.close();
            assertFalse(before.isHeld());
            after = acquire(closed);
            assertTrue(after.fence() > before.fence());
        }
        awaitLoss(after);
        assertFalse(nodes.isHeld(NAME));
        assertEquals(ErrorCode.NOT_PERSISTED, refusal(closed));
    }

    @Test
    void shouldBeHadByWhoWaitsAsSoonAsItIsReleased() throws Exception {
        Hold before = acquire(locks(LockNodes.TOKEN, 60_000).get(NAME));
        FutureTask<Optional<Hold>> waiting = new FutureTask<>(() -> lock.acquire(LONG));
        Thread.ofVirtual().start(waiting);
        first.awaitRequest("waitMs=1000");
        first.awaitRequest("waitMs=1000"); // asks on
        before.close();
        assertTrue(waiting.get(LONG.toSeconds(), TimeUnit.SECONDS).orElseThrow().isHeld());
    }

    @Test
    void shouldNotBeHadByWhoWaitsWhileItsClientIsClosed() throws Exception {
        Hold before = acquire(locks(LockNodes.TOKEN, 60_000).get(NAME));
        Locks closing = locks(LockNodes.TOKEN, 12_000);
        FutureTask<Optional<Hold>> waiting =
                new FutureTask<>(() -> closing.get(NAME).acquire(LONG));
        Thread.ofVirtual().start(waiting);
        String owner = first.awaitRequest("waitMs=4000").replaceFirst(".*(owner=[^&]*).*", "$1");
        closing.close();
        assertTrue(first.requests.contains("DELETE /locks/" + NAME + "?" + owner), "the process may end now");
        before.close();
        ExecutionException failure = assertThrows(ExecutionException.class, waiting::get);
        assertInstanceOf(ProtocolException.class, failure.getCause());
    }

    @Test
    void shouldBeHadWhateverItsName() throws Exception {
        for (String name : List.of("...", "nightly report", "a+b%2Fc/d?e&f#ü")) {
            assertTrue(acquire(locks.get(name)).isHeld());
            assertTrue(nodes.isHeld(name));
        }
        assertThrows(ProtocolException.class, () -> locks.get(".."));
        assertThrows(ProtocolException.class, () -> locks.get("x\ud83d"));
    }

    @Test
    void shouldWithdrawWhenWhoWaitsIsInterrupted() throws Exception {
        acquire(lock);
        FutureTask<Optional<Hold>> waiting = new FutureTask<>(() -> lock.acquire(LONG));
        Thread thread = Thread.ofVirtual().start(waiting);
        String request = first.awaitRequest("waitMs=1000");
        thread.interrupt();
        ExecutionException failure = assertThrows(ExecutionException.class, waiting::get);
        assertInstanceOf(InterruptedException.class, failure.getCause());
        first.awaitRequest("DELETE", request.replaceFirst(".*owner=([^&]*).*", "$1"));
    }

    @Test
    void shouldBeKeptThroughAnotherNodeWhenOneDies() throws Exception {
        Hold hold = acquire(lock);
        first.awaitRequest("fence=" + hold.fence());
        first.die();
        second.awaitRequest("fence=" + hold.fence());
        second.awaitRequest("fence=" + hold.fence());
        assertTrue(hold.isHeld());
        hold.close();
        assertFalse(nodes.isHeld(NAME));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeOverNoLaterThanAtTheNodeWhenItsAnswerWasLate(boolean isRenewed) throws Exception {
        second.refuse(503);
        first.answerLast(isRenewed ? 0 : 300);
        Hold hold = acquire(lock);
        first.answerLast(300);
        await().pollInterval(Duration.ofMillis(10)).atMost(LONG).until(() -> !nodes.isHeld(NAME));
        assertFalse(hold.isHeld());
    }

    /** The machines of the others are gone, and their addresses silent. */
    @Test
    void shouldBeKeptThroughANodeThatHasComeSinceItWasAcquired() throws Exception {
        AtomicReference<List<LockNodes.Node>> known = new AtomicReference<>(List.of(first, second));
        Supplier<List<URI>> uris = () ->
                known.get().stream().map(node -> Addresses.sync(node.address())).toList();
        Hold hold = acquire(new Locks(uris, Optional.of(() -> LockNodes.TOKEN), Runnable::run, LEASE_MS).get(NAME));
        LockNodes.Node later = nodes.start();
        known.set(List.of(later));
        second.hang();
        first.die();

        later.awaitRequest("fence=" + hold.fence());

        assertTrue(hold.isHeld());
        hold.close();
    }

    @Test
    void shouldBeHadThroughAnotherNodeWhenOneHangs() throws Exception {
        first.hang();
        assertTrue(acquire(lock).isHeld());
    }

    @Test
    void shouldBeKeptByTheTokenFromBeforeWhenThereIsNoOther() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        Hold hold = acquire(locks(
                        () -> {
                            if (asked.incrementAndGet() > 1) {
                                throw new IllegalStateException("as an application's may");
                            }
                            return LockNodes.TOKEN;
                        },
                        LEASE_MS)
                .get(NAME));
        first.awaitRequest("fence=" + hold.fence());
        assertTrue(hold.isHeld());
        hold.close();
    }

    @Test
    void shouldBeKeptByTheTokenFromBeforeWhileTheNextDoesNotCome() throws Exception {
        Semaphore tokens = new Semaphore(1);
        Supplier<String> slow = () -> {
            tokens.acquireUninterruptibly();
            return LockNodes.TOKEN;
        };
        Hold hold = acquire(locks(slow, LEASE_MS).get(NAME));
        first.awaitRequest("fence=" + hold.fence());
        assertTrue(hold.isHeld());
        hold.close();
        assertFalse(nodes.isHeld(NAME));
        tokens.release();
    }

    /** As where the function takes a monitor that who acquires has. */
    @Test
    @Tag("slow")
    void shouldNotBeWaitedForWithoutEndWhenNoTokenComes() {
        Semaphore tokens = new Semaphore(0);
        Supplier<String> never = () -> {
            tokens.acquireUninterruptibly();
            return LockNodes.TOKEN;
        };
        assertEquals(ErrorCode.NOT_PERSISTED, refusal(locks(never, LEASE_MS).get(NAME)));
        tokens.release(Integer.MAX_VALUE);
    }

    /** As by a parallel stream that runs under the lock. */
    @Test
    void shouldBeHadWhileTheCommonPoolIsBusy() throws Exception {
        acquire(lock).close(); // the pool may get its threads only when it is needed
        Semaphore work = new Semaphore(0);
        int tasks = ForkJoinPool.commonPool().getParallelism();
        CountDownLatch begun = new CountDownLatch(tasks);
        for (int i = 0; i < tasks; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                begun.countDown();
                work.acquireUninterruptibly();
            });
        }
        try {
            begun.await();
            assertTrue(acquire(lock).isHeld());
        } finally {
            work.release(tasks);
        }
    }

    @Test
    void shouldBeKeptWhenTheHeapIsUsedUpForAMoment() throws Exception {
        List<URI> uris = List.of(Addresses.sync(first.address()), Addresses.sync(second.address()));
        Queue<Error> errors = new ConcurrentLinkedQueue<>();
        Supplier<List<URI>> known = () -> {
            Optional.ofNullable(errors.poll()).ifPresent(error -> {
                throw error;
            });
            return uris;
        };
        try (Locks own = new Locks(known, Optional.of(() -> LockNodes.TOKEN), Runnable::run, LEASE_MS)) {
            Hold hold = acquire(own.get(NAME));
            errors.add(new OutOfMemoryError("that a test asked for"));
            first.refuse(503);
            second.awaitRequest("fence=" + hold.fence());
            assertTrue(errors.isEmpty());
        }
    }

    @Test
    void shouldBeHadWhenAllConnectionsToTheOnlyNodeHaveDied() throws Exception {
        try (Locks own = locks(() -> LockNodes.TOKEN, 30_000, Stream.of(first));
                ExecutorService threads = Executors.newCachedThreadPool()) {
            acquire(own.get("taken"));
            threads.invokeAll(Collections.nCopies(8, () -> own.get("taken").acquire(Duration.ofSeconds(1))));
            assertTrue(first.forget() > 3);

            assertTrue(acquire(own.get(NAME)).isHeld());
        }
    }

    /** Else each try would leave one that goes on for a lease. */
    @Test
    void shouldLeaveNoThreadWhenAllPortsWereClosed() {
        first.die();
        second.die();
        Set<Thread> before = threads();
        assertEquals(
                ErrorCode.NOT_PERSISTED, refusal(locks(LockNodes.TOKEN, 60_000).get(NAME)));
        await().until(() -> before.containsAll(threads()));
    }

    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("topgun-lock"))
                .collect(Collectors.toSet());
    }

    @Test
    void shouldBeLostWhenANodeSaysSo() throws Exception {
        Hold hold = acquire(lock);
        nodes.drop(NAME);
        awaitLoss(hold);
    }

    @Test
    void shouldBeLostWhenNoNodeAnswersForTheLease() throws Exception {
        Hold hold = acquire(lock);
        first.hang();
        second.refuse(503);
        awaitLoss(hold);
    }

    /** Its keeper may not have noticed by then. */
    @Test
    void shouldBeLostWhenItsClientIsClosedJustBehindTheLease() throws Exception {
        Hold hold = acquire(lock);
        first.refuse(503);
        second.refuse(503);
        while (hold.isHeld()) {
            Thread.onSpinWait();
        }
        locks.close();
        awaitLoss(hold);
    }

    @Test
    void shouldBeClosedThoughNoNodeAnswersAndReleasedOnceOneDoes() throws Exception {
        FencedLock leased = locks(LockNodes.TOKEN, 60_000).get(NAME);
        Hold hold = acquire(leased);
        first.hang();
        second.hang();
        assertTimeout(Duration.ofSeconds(20), hold::close);
        assertFalse(hold.isHeld());
        assertFalse(hold.whenLost().toCompletableFuture().isDone());
        second.recover();
        assertTrue(lock.acquire(LONG).isPresent());
    }

    @Test
    void shouldBeHadWithoutWaitingHoweverManyNodesHaveClosedTheirPorts() throws Exception {
        List<LockNodes.Node> stopping = Stream.generate(nodes::start).limit(4).toList();
        Locks ofFive = locks(() -> LockNodes.TOKEN, LEASE_MS, Stream.concat(stopping.stream(), Stream.of(first)));
        stopping.forEach(LockNodes.Node::die);
        acquire(ofFive.get(NAME)).close();
        first.die();
        assertEquals(ErrorCode.NOT_PERSISTED, refusal(ofFive.get(NAME)));
    }

    @Test
    void shouldTellWhyItCannotBeHad() {
        assertEquals(
                ErrorCode.UNAUTHENTICATED, refusal(locks("another", LEASE_MS).get(NAME)));
        first.refuse(403);
        assertEquals(ErrorCode.FORBIDDEN, refusal(lock));
        first.refuse(400);
        assertEquals(ErrorCode.REFUSED, refusal(lock));
        first.refuse(503);
        second.refuse(503);
        assertEquals(ErrorCode.NOT_PERSISTED, refusal(lock));
        assertThrows(ProtocolException.class, () -> locks.get(""));
        assertThrows(ProtocolException.class, () -> locks.get("ü".repeat(101)));
    }
}

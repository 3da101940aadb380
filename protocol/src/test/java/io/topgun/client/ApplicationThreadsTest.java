package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApplicationThreadsTest {
    /** As where 1,100 futures are done, and what hangs on each waits for one that is done behind all of them. */
    @Test
    void shouldRunWhatIsWaitedForHoweverManyWait() throws InterruptedException {
        ApplicationThreads threads = new ApplicationThreads(null);
        int count = 1_100;
        CountDownLatch last = new CountDownLatch(1);
        CountDownLatch all = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            threads.execute(() -> {
                try {
                    last.await();
                    all.countDown();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }
        threads.execute(last::countDown);
        assertTrue(all.await(60, TimeUnit.SECONDS));
    }

    /** The first one wakes the others. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRunATaskThoughThereWasNoThreadForIt(int missing) throws InterruptedException {
        AtomicInteger begun = new AtomicInteger();
        ApplicationThreads threads = new ApplicationThreads(null, task -> {
            if (begun.incrementAndGet() == missing) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return new Thread(task);
        });
        CountDownLatch done = new CountDownLatch(2);
        threads.execute(done::countDown);
        threads.execute(done::countDown);
        assertTrue(done.await(60, TimeUnit.SECONDS));
    }
}

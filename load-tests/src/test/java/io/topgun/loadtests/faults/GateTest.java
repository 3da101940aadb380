package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GateTest {
    private static final int LONG_MS = 10_000;

    private final Gate gate = new Gate();

    @Test
    void shouldEndARestWhenItsConditionHasComeToHold() throws Exception {
        gate.open(List.of());
        CountDownLatch looked = new CountDownLatch(1);
        FutureTask<Boolean> rest = new FutureTask<>(() -> gate.rest(10L * LONG_MS, () -> {
            boolean isOver = looked.getCount() == 0;
            looked.countDown();
            return isOver;
        }));
        Thread.ofVirtual().start(rest);
        assertTrue(looked.await(LONG_MS, TimeUnit.MILLISECONDS));
        gate.wake();
        assertTrue(rest.get(LONG_MS, TimeUnit.MILLISECONDS));
    }

    @Test
    void shouldNotTakeForSettledWhoHasYetToLook() throws Exception {
        Thread.ofVirtual().start(new FutureTask<>(() -> gate.awaitWork(false)));
        assertTrue(gate.awaitRest(1, LONG_MS));
        synchronized (gate) { // so that the client cannot look
            gate.settle();
            assertFalse(gate.awaitRest(1, 0));
        }
        assertTrue(gate.awaitRest(1, LONG_MS));
    }
}

package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LockMachineTest {
    @Test
    void shouldKeepNothingOfAnOwnerWhoNeedNotWaitAfterAll() {
        LockMachine machine = new LockMachine(() -> 0);
        var next = machine.whenNext("owner", 60_000);
        assertEquals(1, machine.waiting());
        next.complete(null);
        assertEquals(0, machine.waiting());
    }
}

package io.topgun.node.locks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockMachineTest {
    @Test
    void shouldSaySoOnceWhenItsLogFailsAgainAndAgain(@TempDir Path dir) throws IOException {
        Logger logger = (Logger) LockMachine.LOG;
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        LockMachine machine = new LockMachine(() -> 0, new RaftMemory(dir, RaftServers.GROUP));

        machine.notifyLogFailed(new IOException("full"), null);
        machine.notifyLogFailed(new IOException("still full"), null);

        logger.detachAppender(log);
        assertEquals(1, log.list.size());
    }

    @Test
    void shouldKeepNothingOfAnOwnerWhoNeedNotWaitAfterAll(@TempDir Path dir) throws IOException {
        LockMachine machine = new LockMachine(() -> 0, new RaftMemory(dir, RaftServers.GROUP));
        var next = machine.whenNext("owner", 60_000);
        assertEquals(1, machine.waiting());
        next.complete(null);
        assertEquals(0, machine.waiting());
    }

    /** Else a leader would take no request, and not look whether to give way. */
    @Test
    void shouldTellItsTimeWhileASnapshotWaitsForTheDisk(@TempDir Path dir) throws Exception {
        RaftMemory memory = new RaftMemory(dir, RaftServers.GROUP);
        LockMachine machine = new LockMachine(() -> 0, memory);
        Thread applying = Thread.ofPlatform().unstarted(new FutureTask<>(machine::takeSnapshot));

        synchronized (memory) { // as who syncs the term
            applying.start();
            await().until(() -> applying.getState() == Thread.State.BLOCKED);

            assertEquals(1, CompletableFuture.supplyAsync(machine::nowMs).get(30, TimeUnit.SECONDS));
        }
        applying.join();
    }
}

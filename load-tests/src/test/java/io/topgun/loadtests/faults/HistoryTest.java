package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.CounterCell;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private static final URI NODE = URI.create("ws://node");
    private static final URI OTHER = URI.create("ws://other");

    private final History history = new History();

    @Test
    void shouldExpectOfALostDiskWhatWasReplicatedOnly() {
        History.Disk disk = history.disk(NODE);
        write("on one", Level.PERSISTED, disk);
        write("on two", Level.PERSISTED, disk);
        write("on two", Level.REPLICATED, disk);
        write("on two", Level.PERSISTED, disk);
        assertEquals(Set.of("on one", "on two"), expected());
        history.disksLost(List.of(NODE));
        assertEquals(Set.of("on two"), expected());
    }

    @Test
    void shouldExpectWhatAnotherDiskHas() {
        History.Disk lost = history.disk(NODE);
        write("on another", Level.PERSISTED, history.disk(OTHER));
        history.disksLost(List.of(NODE));
        write("told late", Level.PERSISTED, lost);
        write("on the next", Level.PERSISTED, history.disk(NODE));
        assertEquals(Set.of("on another", "on the next"), expected());
    }

    @Test
    void shouldTellWhoHasWaitedLongestForALevelAndFromWhen() {
        history.listen();
        history.began("first", Level.REPLICATED);
        history.began("second", Level.REPLICATED);
        history.began("other", Level.PERSISTED);
        history.ended("second");
        assertEquals("first", history.longestWait(Level.REPLICATED).client(), "though it still waits");
        history.ended("first");

        History.Waited longest = history.longestWait(Level.REPLICATED);
        assertEquals("first", longest.client());
        assertTrue(longest.from().compareTo(history.longestWait(Level.PERSISTED).from()) < 0);
    }

    @Test
    void shouldCountAWaitWholeThatGoesOnFromOneStepToTheNext() {
        history.began("writer", Level.PERSISTED);
        Duration before = history.longestWait(Level.PERSISTED).time();
        history.listen();
        assertTrue(history.longestWait(Level.PERSISTED).from().plus(before).isNegative());
    }

    private void write(String key, Level level, History.Disk disk) {
        Op op = new Op(0, "map", key, CounterCell.share(Stamp.of(1, 0, "w"), 1, 0));
        history.sent(op);
        history.acknowledged(op, level, disk);
    }

    private Set<String> expected() {
        return history.copy().entrySet().stream()
                .filter(written -> written.getValue().get(0).acknowledged())
                .map(written -> written.getKey().key())
                .collect(Collectors.toSet());
    }
}

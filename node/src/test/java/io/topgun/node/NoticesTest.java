package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.cluster.Awaited;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a node's log says of a minute, second by second. */
class NoticesTest {
    private static final Optional<String> READY = Optional.empty();
    private static final Optional<String> NOT_READY = Optional.of("the disk is full");

    private final Notices notices = new Notices();
    private final List<String> log = new ArrayList<>();
    private long diskFreeBytes = 1L << 40;
    private int withoutRoom;

    private void look(int seconds, Optional<String> whyNot, Awaited awaited) {
        for (int second = 0; second < seconds; second++) {
            notices.look(whyNot, awaited, diskFreeBytes, withoutRoom)
                    .forEach(notice -> log.add(notice.level() + " " + notice.text()));
        }
    }

    private static Awaited awaited(int leftSeconds, String... nodes) {
        return new Awaited(List.of(nodes), 88, OptionalLong.of(leftSeconds * 1_000L));
    }

    @Test
    void shouldSayOnceThatTheNodeIsReadyAndNoMoreAndWhy() {
        look(5, NOT_READY, Awaited.NOBODY);
        assertEquals(List.of(), log);
        look(5, READY, Awaited.NOBODY);
        look(5, NOT_READY, Awaited.NOBODY);
        look(5, READY, Awaited.NOBODY);
        assertEquals(
                List.of(
                        "INFO This node is ready",
                        "INFO This node is not ready any more: the disk is full",
                        "INFO This node is ready"),
                log);
    }

    @Test
    void shouldSayEverMoreSeldomWhyAStartIsNotOverAndNothingOfThatOnceItIs() {
        for (int minute = 1; minute <= 7; minute++) {
            look(60, Optional.of("minute " + minute), Awaited.NOBODY);
        }
        look(1, READY, Awaited.NOBODY);
        look(600, NOT_READY, Awaited.NOBODY);
        assertEquals(
                List.of(
                        "INFO This node is not ready yet: minute 1",
                        "INFO This node is not ready yet: minute 2",
                        "INFO This node is not ready yet: minute 4",
                        "INFO This node is ready",
                        "INFO This node is not ready any more: the disk is full"),
                log);
    }

    @Test
    void shouldWarnOnceWhenReplicasLackMemoryForMoreThanAMoment() {
        IntStream.of(5, 0, 9, 8, 7, 7, 6, 0).forEach(partitions -> {
            withoutRoom = partitions;
            look(1, NOT_READY, Awaited.NOBODY);
        });
        assertEquals(
                List.of(
                        "WARN There is no memory for all replicas of 7 of 271 partitions: add nodes, or give them a greater heap"),
                log);
    }

    @Test
    void shouldWarnOfADiskThatIsNearlyFullWhenHalfOfTheRestIsGone() {
        look(1, READY, Awaited.NOBODY);
        log.clear();
        IntStream.concat(
                        IntStream.iterate(5_000, left -> left > 300, left -> left - 1),
                        IntStream.of(600, 400, 5_000, 2_000))
                .forEach(mebibytes -> {
                    diskFreeBytes = (long) mebibytes << 20;
                    look(1, READY, Awaited.NOBODY);
                });
        assertEquals(
                IntStream.of(2047, 1023, 511, 2000)
                        .mapToObj("WARN The disk has %d MiB left: once it is full this node takes no writes"::formatted)
                        .toList(),
                log);
    }

    @Test
    void shouldNotSpeakOfMoments() {
        look(1, READY, Awaited.NOBODY);
        log.clear();
        for (int times = 0; times < 5; times++) {
            look(2, NOT_READY, awaited(900, "10.0.0.3:7270"));
            look(1, READY, Awaited.NOBODY);
        }
        assertEquals(List.of(), log);
    }

    @Test
    void shouldSayOnceForWhomPartitionsWaitAndThatTheyGoOnWithoutThem() {
        for (int left = 900; left > 0; left--) {
            look(1, NOT_READY, awaited(left, "10.0.0.3:7270", "10.0.0.4:7270"));
        }
        look(5, NOT_READY, Awaited.NOBODY);
        String both = "10.0.0.3:7270, 10.0.0.4:7270";
        assertEquals(
                List.of(
                        "INFO Not all partitions are live: 88 wait up to 14 min for " + both,
                        "WARN 88 of 271 partitions go on without " + both
                                + ", which had them last: with what others have on disk, which may be older, or empty"),
                log);
    }

    @Test
    void shouldSayThatOthersWaitOnForTheSameNodesWhenSomeAreGivenUp() {
        look(5, NOT_READY, awaited(1, "10.0.0.3:7270"));
        look(5, NOT_READY, awaited(100, "10.0.0.3:7270"));
        assertEquals("INFO Not all partitions are live: 88 wait up to 100 s for 10.0.0.3:7270", log.getLast());
    }

    @Test
    void shouldSayWhoIsStillAwaitedWhenAnotherIsBack() {
        look(10, NOT_READY, awaited(100, "10.0.0.3:7270", "10.0.0.4:7270"));
        look(10, NOT_READY, awaited(90, "10.0.0.4:7270"));
        look(10, NOT_READY, Awaited.NOBODY);
        assertEquals(
                List.of(
                        "INFO Not all partitions are live: 88 wait up to 100 s for 10.0.0.3:7270, 10.0.0.4:7270",
                        "INFO Not all partitions are live: 88 wait up to 90 s for 10.0.0.4:7270"),
                log);
    }
}

package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.removed;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Op;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What failures of a replica's journal leave, and when it is saved. */
class JournalFailureTest extends ReplicaOnStore {
    private static final Cell LARGE = ValueCell.set(
            Stamp.of(5, 0, "w"), new CborWriter().text("x".repeat(60_000)).toByteArray(), Life.FOREVER);

    @Test
    void shouldBeSavedOnceItsEventsHaveManyBytes() {
        writeLarge(0, 9);
        assertEquals(0, savedSeq(), "540,000 bytes, of 551,000 for this partition");
        writeLarge(9, 35);
        await().atMost(WAIT).untilAsserted(() -> assertEquals(30, savedSeq()));
    }

    @Test
    void shouldBeSavedOnceItsEventsHaveManyBytesWhenItStartedAgainMeanwhile() {
        writeLarge(0, 5);
        stop();
        start();
        writeLarge(5, 10);
        await().atMost(WAIT).untilAsserted(() -> assertEquals(10, savedSeq()));
    }

    private void writeLarge(int from, int to) {
        for (int i = from; i < to; i++) {
            assertEquals(List.of(), write("k" + i, LARGE));
        }
    }

    @Test
    void shouldJournalTheResentOperationWhenItsFirstWriteFailed() {
        failNextWrite(FaultyJournal.Fault.REFUSED);
        assertEquals(List.of(ErrorCode.NOT_PERSISTED), write("k"));
        assertTrue(inHand.isEmpty(), "nobody need wait for what was refused");
        assertEquals(List.of(), write("k"));
        assertTrue(wasInHand);
        assertEquals(List.of(), write("l"));
        assertEquals(2, read().next().seq());
        assertEquals(2, journalSeq());
        assertEquals(List.of(1L, 2L), publishedSeqs());

        stop();
        start();
        assertEquals(Set.of("k", "l"), keys(read().entries()));
        assertEquals(2, read().next().seq());
    }

    /** The journal tells of each event, and a change has a MiB at most. */
    @Test
    void shouldAnswerWhatWaitedForARestartWhenAWriteOfManyEventsHasFailed() {
        failNextWrite(FaultyJournal.Fault.REFUSED);
        write(IntStream.range(0, 600)
                .mapToObj(i -> new Op(i, "m", "k" + i, LARGE))
                .toList());
        assertEquals(List.of(), readAtOnce().entries());
    }

    @Test
    void shouldPublishWhatTheJournalKeptAlthoughItReportedAFailure() {
        failNextWrite(FaultyJournal.Fault.REPORTED);
        assertEquals(List.of(ErrorCode.NOT_PERSISTED), write("k"));
        live();
        assertEquals(List.of(1L), publishedSeqs());
        assertEquals(Set.of("k"), keys(published.getFirst()));
        assertEquals(Set.of("m"), ((Change.Merged) published.getFirst()).maps());

        assertEquals(List.of(), write("k"), "sent again it adds nothing");
        assertEquals(List.of(), write("l"));
        assertEquals(2, read().next().seq());
        assertEquals(List.of(1L, 2L), publishedSeqs());
        assertEquals(2, journalSeq());
    }

    /** As when sharding stops its region. Those who read from the next run at another node would go past it. */
    @Test
    void shouldHaveReadAgainWhatTheJournalWasWritingWhenItEnded() {
        String selection = "m?{\"f\":1}";
        selections.add(List.of(selection));
        write("a");
        failNextWrite(FaultyJournal.Fault.UNANSWERED);
        Cell selected = FieldsCell.set(Stamp.of(5, 0, "w"), Life.FOREVER, new String[] {"f"}, new byte[] {1});
        var unused = submit(List.of(new Op(1, "m", "b", selected)));
        await().atMost(WAIT).until(() -> journalSeq() == 2);

        kit.stop(replica, WAIT);

        assertEquals(
                List.of(
                        new Change.Omitted(PARTITION, 2, Set.of(selection)),
                        new Change.Omitted(PARTITION, 2, Set.of("m"))),
                published.subList(1, published.size()));
    }

    /** Who is not told of a change and finds the log's end in front of it would miss it. */
    @Test
    void shouldEndWithAChangeBeforeItIsPublished() {
        write("a");
        awaitEnd(1);
        read();
        assertEquals(Optional.of(Set.of("a")), recentKeys());
        assertEquals(List.of(), write("b"));
        awaitEnd(2);
        assertEquals(Optional.empty(), recentKeys());
        read();
        failNextWrite(FaultyJournal.Fault.REPORTED);
        write("c");
        awaitEnd(3);
        write("d");
        assertEquals(List.of(1L, 2L, 3L, 4L), publishedSeqs());
        assertEquals(List.of(), publishedTooEarly);
        stop();
        start();
        awaitEnd(4);
    }

    /** What is told who reads it all, without a question; nothing if that may have changed. */
    private Optional<Set<String>> recentKeys() {
        return live().recent()
                .find(Set.of("m"), Cursor.START)
                .map(shared -> keys(shared.chunk().entries()));
    }

    private void awaitEnd(long seq) {
        await().atMost(WAIT)
                .until(() -> replicas.readable(PARTITION)
                        .filter(live -> live.head().is(seq))
                        .isPresent());
    }

    @Test
    void shouldPublishOnlyWhatWasMissedWhenOthersWerePublishedBefore() {
        write("a");
        failNextWrite(FaultyJournal.Fault.REPORTED);
        write("b");
        live();
        assertEquals(List.of(1L, 2L), publishedSeqs());
        assertEquals(Set.of("b"), keys(published.getLast()));
    }

    /** A removal from before the frontier takes effect and is forgotten at once: only its event tells of it. */
    @Test
    void shouldPublishTheRemovalThatTheJournalKeptAlthoughNothingIsLeftOfIt() {
        long now = Duration.ofDays(40).toMillis();
        stop();
        wallMs.set(now);
        start();
        write("k");
        replica.tell(new Replication.FollowTick());
        await().atMost(WAIT).until(() -> publishedSeqs().equals(List.of(1L, 2L)));
        write("l", now);
        write("g", removed(2));
        replica.tell(new PartitionReplica.FrontierTick());
        await().atMost(WAIT).until(() -> published.getLast() instanceof Change.Pruned);
        await().atMost(WAIT).untilAsserted(() -> assertEquals(5, savedSeq(), "what was forgotten is let go"));
        failNextWrite(FaultyJournal.Fault.REPORTED);
        assertEquals(List.of(ErrorCode.NOT_PERSISTED), write("k", removed(6)));
        assertEquals(Set.of("l"), keys(read().entries()));
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L), publishedSeqs());
        assertInstanceOf(Change.Omitted.class, published.getLast());
    }

    @Test
    void shouldForgetWhatWasRemovedThoughNothingIsWrittenWhenThatIsForLackOfMemory() {
        write("g", removed(2));
        wallMs.set(steadyMs.addAndGet(Duration.ofDays(40).toMillis()));
        replica.tell(new PartitionReplica.FrontierTick());
        assertEquals(Set.of("g"), keys(read().entries()));
        directory.fillMemory();
        replica.tell(new PartitionReplica.FrontierTick());
        assertEquals(Set.of(), keys(read().entries()));
    }

    @Test
    void shouldRefuseWritesAndStillBeReadWhenTheStoreTakesNone() {
        write("a");
        LocalReplicas.Live before = live();
        storeFault.set(Optional.of("the disk is full"));
        failNextWrite(FaultyJournal.Fault.REFUSED);
        assertEquals(List.of(ErrorCode.NOT_PERSISTED), write("b"));
        assertEquals(before, live());
        assertEquals(Set.of("a"), keys(read().entries()));
    }

    @Test
    void shouldRefuseWritesAndStillBeReadWhileTheClockIsOutOfBounds() {
        write("a");
        wallMs.addAndGet(-60_001);
        assertEquals(List.of(ErrorCode.NOT_PERSISTED), write("b"));
        assertEquals(Set.of("a"), keys(read().entries()));
        wallMs.addAndGet(60_001);
        assertEquals(List.of(), write("b"));
        assertEquals(Set.of("a", "b"), keys(read().entries()));
    }

    /** The newest write was made by a clock that ran ahead; only what is in the store tells so after a restart. */
    @Test
    void shouldRefuseWritesWhenTheClockIsBehindWhatARestartFoundInTheStore() {
        write("a", 1_000_000 + 90_000);
        stop();
        start();
        live();
        assertEquals(List.of(ErrorCode.NOT_PERSISTED), write("b"));
        assertTrue(
                clock.fault().orElseThrow().contains("behind the newest write"),
                clock.fault().toString());
        assertEquals(Set.of("a"), keys(read().entries()));
    }
}

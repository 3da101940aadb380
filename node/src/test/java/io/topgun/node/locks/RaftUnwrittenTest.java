package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/** Entries that do not get to the disk are not acknowledged, and nobody waits for them for good. */
class RaftUnwrittenTest extends RaftServers {
    /** The second server, as the leader of the last of these terms, sends the first its log, which has an entry for each. */
    private AppendResult append(long... terms) throws IOException {
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().setServerRequest(from(2)).setLeaderTerm(terms[terms.length - 1]);
        for (int index = 0; index < terms.length; index++) {
            request.addEntriesBuilder()
                    .setTerm(terms[index])
                    .setIndex(index)
                    .setMetadataEntry(MetadataProto.getDefaultInstance());
        }
        return AppendEntriesReplyProto.parseFrom(
                        server(1).answer(RaftPost.Kind.APPEND, request.build().toByteArray()))
                .getResult();
    }

    @Test
    void shouldNotAcknowledgeWhatReplacesItsEntriesWhenItsLogHasFailedWhileItLed() throws Exception {
        start(1);
        assertEquals(AppendResult.SUCCESS, append(1, 1, 1, 1, 1));
        Files.createSymbolicLink(file(1, "current/log_inprogress_5"), Path.of("nowhere/log"));
        mute.add(3L);
        start(3);
        patiently().until(() -> server(1).machine().hasLogFailed());
        stop(3);

        assertThrows(IOException.class, () -> append(1, 1_000));
    }

    /** As a leader it would take for written what has the index of one of those. */
    @Test
    void shouldKnowThatItsLogHasFailedWhenEntriesCannotBeDropped() throws Exception {
        start(1);
        append(1, 2, 2, 2, 2);
        Files.delete(file(1, "current/log_inprogress_1"));
        Files.createDirectories(file(1, "current/log_inprogress_1/undeletable"));

        assertThrows(IOException.class, () -> append(1, 3));

        assertTrue(server(1).machine().hasLogFailed());
    }

    /** It would note as applied what its files lack, and refuse them at each start. */
    @Test
    void shouldTakeNothingMoreForDecidedWhenItsLogHasFailed() throws Exception {
        electionMs = 60_000;
        start(1);
        append(1, 2, 2, 2, 2);
        Files.delete(file(1, "current/log_inprogress_1"));
        Files.createDirectories(file(1, "current/log_inprogress_1/undeletable"));
        assertThrows(IOException.class, () -> append(1, 3));
        byte[] heartbeat = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(2))
                .setLeaderTerm(3)
                .setPreviousLog(TermIndex.valueOf(3, 1).toProto())
                .setLeaderCommit(1)
                .build()
                .toByteArray();

        assertThrows(IOException.class, () -> server(1).answer(RaftPost.Kind.APPEND, heartbeat));

        patiently()
                .during(Duration.ofMillis(300))
                .until(() -> division(1).getRaftLog().getLastCommittedIndex() < 1);
    }

    @Test
    void shouldKnowWhoLeadsWhenItsLogHasFailed() throws Exception {
        electionMs = 60_000; // it does not miss a leader meanwhile
        start(1);
        server(1).machine().notifyLogFailed(new IOException("No space left on device"), null);

        assertThrows(IOException.class, () -> append(1));

        assertEquals(2, server(1).leader());
    }

    /** Each term begins a file, so most entries still wait for the disk. */
    @Test
    void shouldKeepNobodyWaitingForEntriesThatItDropsAsItEnds() throws Exception {
        long[] terms = LongStream.rangeClosed(1, 1_000).toArray();
        start(1);
        FutureTask<AppendResult> answer = new FutureTask<>(() -> append(terms));
        Thread.ofPlatform().daemon().start(answer);
        patiently()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> division(1).getRaftLog().getNextIndex() == terms.length);

        stop(1);

        patiently().until(answer::isDone);
    }
}

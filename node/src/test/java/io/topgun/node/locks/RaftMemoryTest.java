package io.topgun.node.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files of a voter as a full disk, a power cut or a person may leave them: it keeps its word, or has no part. */
@Tag("slow")
class RaftMemoryTest extends RaftServers {
    private void startAgainWithMeta(String left) throws IOException {
        stop(1);
        Files.writeString(file(1, "current/raft-meta"), left);
        start(1);
    }

    private boolean votesFor(long candidate, long term) throws IOException {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(GROUP).toByteString()))
                        .setRequestorId(ByteString.copyFromUtf8(Long.toHexString(candidate)))
                        .setReplyId(server(1).server().getId().toByteString()))
                .setCandidateTerm(term)
                .build();
        byte[] reply = server(1).answer(RaftPost.Kind.VOTE, request.toByteArray());
        return RequestVoteReplyProto.parseFrom(reply).getServerReply().getSuccess();
    }

    private long acquireAlone() throws IOException {
        voters = Set.of(1L);
        start(1);
        return acquire("a", "ada");
    }

    private void assertRefused() {
        for (int tries = 0; tries < 2; tries++) {
            Exception refusal = assertThrows(Exception.class, () -> start(1));
            assertTrue(refusal.toString().contains("lacks what was decided"), refusal::toString);
        }
    }

    @Test
    void shouldVoteOnceInATermWhenAFullDiskHasEmptiedItsNote() throws IOException {
        start(1);
        startAgainWithMeta("");
        assertTrue(votesFor(2, 7));
        startAgainWithMeta("");
        assertFalse(votesFor(3, 7));
        assertTrue(votesFor(3, 8));
    }

    @Test
    void shouldVoteOnceInATermWhenAPowerCutHasLeftAnEarlierNoteOrNone() throws IOException {
        start(1);
        assertTrue(votesFor(2, 7));
        startAgainWithMeta("term=7\nvotedFor=\n");
        assertFalse(votesFor(3, 7));
        startAgainWithMeta("term=6\nvotedFor=3\n");
        assertFalse(votesFor(3, 7));
        stop(1);
        remove(1, "current", "*");
        start(1);
        assertFalse(votesFor(3, 7));
    }

    @Test
    void shouldNotVoteForAnotherInATermInWhichItHasStood() throws IOException {
        AtomicLong stoodIn = new AtomicLong();
        mute.add(2L);
        way = (there, kind, request) -> {
            RequestVoteRequestProto candidacy = RequestVoteRequestProto.parseFrom(request);
            if (!candidacy.getPreVote()) {
                stoodIn.set(candidacy.getCandidateTerm());
                throw new IOException("lost");
            }
            return there.answer(kind, request);
        };
        start(1);
        start(2);
        patiently().until(() -> stoodIn.get() > 0);
        stop(2);
        startAgainWithMeta("term=0\nvotedFor=\n");
        assertFalse(votesFor(3, stoodIn.get()));
    }

    @Test
    void shouldGoOnAloneWhenAFullDiskHasEmptiedItsNote() throws IOException {
        long fence = acquireAlone();
        startAgainWithMeta("");
        assertEquals(fence, acquire("a", "ada"));
    }

    @Test
    void shouldHaveNoPartWhenItsLogIsGone() throws IOException {
        acquireAlone();
        stop(1);
        remove(1, "sm", "*"); // one that is killed takes no snapshot
        remove(1, "current", "log_*");
        assertRefused();
    }

    @Test
    void shouldHaveNoPartWhenTheSnapshotBeforeItsLogIsGone() throws IOException {
        voters = Set.of(1L);
        for (int starts = 0; starts < 2; starts++) { // each begins another file of the log
            start(1);
            acquire("a", "ada");
            stop(1);
        }
        remove(1, "current", "log_0-*");
        remove(1, "sm", "*");
        assertRefused();
    }

    @Test
    void shouldNotTakeTheFoundersForTheVotersWhenAFullDiskHasEmptiedItsNoteOfThose() throws IOException {
        voters = Set.of(1L);
        start(1);
        start(2);
        patiently().until(() -> leader().change(Set.of(1L, 2L)));
        lead(1);
        acquire("a", "ada");
        LockMachine machine = server(1).machine();
        patiently().until(() -> !machine.isNew());
        stopWithSnapshot(1);
        stop(2);
        remove(1, "current", "log_*"); // as behind a snapshot that it was sent
        Files.write(file(1, "current/raft-meta.conf"), new byte[0]);
        start(1);
        assertEquals(Set.of(), server(1).voters());
    }

    @Test
    void shouldNoteItsVotersAgainBeforeTheEntryThatTellsOfThemGoes() throws IOException {
        long fence = acquireAlone();
        Files.write(file(1, "current/raft-meta.conf"), new byte[0]);
        stopWithSnapshot(1);
        remove(1, "current", "log_*");
        start(1);
        assertEquals(fence, acquire("a", "ada"));
    }

    /** Or a kill might leave it with the latest snapshot and voters from long ago, who would elect it. */
    @Test
    void shouldNoteTheVotersThatComeWithASnapshotFirst() throws Exception {
        startAll();
        stop(3);
        start(4);
        patiently().until(() -> leader().change(Set.of(1L, 2L, 3L, 4L)));
        lead(storeOf(leader()) == 1 ? 2 : 1); // another leader begins another file of the log, and old files go
        askOften(leader());
        Files.createFile(file(3, "tmp")); // where the snapshot would be put together
        way = (there, kind, request) -> {
            try {
                return there.answer(kind, request);
            } finally {
                if (kind == RaftPost.Kind.SNAPSHOT && storeOf(there) == 3) {
                    deaf.add(3L);
                }
            }
        };
        start(3);
        patiently().until(() -> deaf.contains(3L));
        stop(3);
        start(3);
        assertEquals(Set.of(1L, 2L, 3L, 4L), server(3).voters());
    }

    @Test
    void shouldGoOnWhenItWasKilledWithItsSnapshotPutAsideForAnother() throws IOException {
        long fence = acquireAlone();
        stopWithSnapshot(1);
        remove(1, "current", "log_*");
        Files.move(file(1, "sm"), file(1, "sm.tmp20261229-110000_000"));
        start(1);
        assertEquals(fence, acquire("a", "ada"));
    }

    @Test
    void shouldRemoveWhatIsLeftOfSnapshotsThatWereNeverWhole() throws IOException {
        long fence = acquireAlone();
        stop(1);
        Path received = Files.createDirectories(file(1, "tmp/snapshot-1")).resolve("snapshot.1_900");
        List<Path> halves = List.of(Files.createFile(received), Files.createFile(file(1, "sm/snapshot.1_800.new")));
        start(1);
        assertEquals(List.of(), halves.stream().filter(Files::exists).toList());
        assertEquals(fence, acquire("a", "ada"));
    }

    @Test
    void shouldHaveNoPartWhenItsNoteIsEmptyAndItsMarkIsGone() throws IOException {
        start(1);
        assertTrue(votesFor(2, 7));
        Files.delete(disk(1).resolve(GROUP + "/term"));
        assertThrows(Exception.class, () -> startAgainWithMeta(""));
    }
}

package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.cluster.Delay;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.CopyingReplica;
import io.topgun.node.partition.Submission;
import io.topgun.node.partition.Submit;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RemoteWritesTest extends PassedWrites {
    @Test
    void shouldTellWhatTheReplicaAnswers() {
        send(2);
        assertEquals(Level.REPLICATED, sent.getFirst().submit().level());
        assertEquals(99, sent.getFirst().submit().stampMsMax());
        answer(sent.getFirst(), Level.PERSISTED, new Rejection(1, ErrorCode.STALE, ""));
        assertEquals(Level.PERSISTED, done.getFirst().level());
        assertEquals(List.of(ErrorCode.STALE), codes());
        assertEquals(1, sent.size());
    }

    @Test
    void shouldTellWhatItNamesAsOverruled() {
        send(2);
        long tag = sent.getFirst().submit().tag();
        writes.run(new RemoteWrites.Answered(new Submit.Result(tag, List.of(), Level.REPLICATED, List.of(1L))));
        assertEquals(List.of(1L), done.getFirst().overruled());
    }

    @Test
    void shouldPutNothingOnALinkThatWouldKeepItUntilItIsGivenUp() {
        List.of("live1", "live2", "new").forEach(node -> delays.put(node, new Delay(6 * TIMEOUT_MS, 0)));
        send(1);
        tick(TIMEOUT_MS);
        assertEquals(List.of(), to());
        delays.put("live2", new Delay(0, 60 * TIMEOUT_MS));
        tick(1);
        assertEquals(List.of("live2"), to());
    }

    @Test
    void shouldPutWhatIsLargeOnceOnlyOnLanesThatAreFarBehind() {
        List.of("live1", "live2", "new").forEach(node -> delays.put(node, new Delay(0, 6 * TIMEOUT_MS)));
        sendLarge();
        for (int i = 0; i < 5; i++) {
            tick(TIMEOUT_MS);
        }
        assertEquals(1, sent.size());
        answer(sent.getFirst(), Level.REPLICATED);
        assertEquals(List.of(), codes());
    }

    @Test
    void shouldPutWhatIsLargeOnAFreeLaneFirstAndThenOnOneThatIsFarBehind() {
        List.of("live1", "live2").forEach(node -> delays.put(node, new Delay(0, 6 * TIMEOUT_MS)));
        sendLarge();
        assertEquals(List.of("new"), to());
        tick(TIMEOUT_MS);
        assertTrue(to().getLast().startsWith("live"), "the free one may hang");
    }

    @Test
    void shouldHaveOneLargeWriteAtATimeOnALaneThatIsFarBehindThoughClientsSendAgain() {
        List.of("live1", "live2", "new").forEach(node -> delays.put(node, new Delay(0, 20 * TIMEOUT_MS)));
        for (int i = 0; i < 19; i++) {
            sendLarge();
            tick(TIMEOUT_MS);
        }
        assertEquals(3, sent.size());
        answer(sent.getFirst(), Level.REPLICATED);
        tick(0);
        assertEquals(List.of(to().getFirst()), to().subList(3, sent.size()));
        tick(2 * TIMEOUT_MS);
        assertEquals(5, sent.size(), "the second has left its lane, or is lost");
    }

    private void sendLarge() {
        byte[] large = new CborWriter().text("x".repeat(220_000)).toByteArray();
        send(FieldsCell.set(Stamp.of(1, 0, "w"), Life.FOREVER, new String[] {"f"}, large));
    }

    @Test
    void shouldTryTheLiveOnesFirstAndEachOnceBeforeItBeginsAgain() {
        send(1);
        for (int i = 0; i < 3; i++) {
            tick(TIMEOUT_MS);
        }
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to().subList(0, 2)));
        assertEquals(List.of("new", to().getFirst()), to().subList(2, 4));
    }

    @Test
    void shouldWaitAsLongAsTheSettingsSayForANodeThatAnswersOthers() {
        send(1);
        for (int i = 0; i < 9; i++) {
            tick(TIMEOUT_MS / 10);
            send(1);
            answer(sent.getLast(), Level.REPLICATED);
        }
        assertEquals(Set.of(to().getFirst()), Set.copyOf(to()));
        tick(TIMEOUT_MS / 10);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
    }

    @Test
    void shouldWaitTwiceAsLongWhileANodeAnswersWhatWasSentBefore() {
        for (int i = 0; i < 10; i++) {
            send(1);
        }
        for (Sent one : List.copyOf(sent).subList(0, 9)) {
            tick(TIMEOUT_MS / 5);
            answer(one, Level.REPLICATED);
        }
        assertEquals(10, sent.size());
        tick(TIMEOUT_MS / 5);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
    }

    @Test
    void shouldAskASiblingSoonOfANodeThatTellsNothingButOnceOnly() {
        send(1);
        tick(TIMEOUT_MS / 4 - 1);
        assertEquals(1, sent.size());
        tick(1);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
        tick(TIMEOUT_MS - 1);
        assertEquals(2, sent.size());
    }

    /** Else a node that was silent for a moment would make its siblings slow, and they it. */
    @Test
    void shouldTrustANodeAgainThatAnswersLate() {
        send(1);
        tick(TIMEOUT_MS / 4);
        answer(sent.getLast(), Level.PERSISTED);
        answer(sent.getFirst(), Level.PERSISTED);
        send(1);
        assertEquals(to().getFirst(), to().getLast());
    }

    @Test
    void shouldNotTakeANodeForSilentThatAnswersWhatASiblingHasAnsweredAlready() {
        send(1);
        tick(TIMEOUT_MS / 4);
        answer(sent.getLast(), Level.PERSISTED);
        tick(TIMEOUT_MS);
        send(1);
        tick(TIMEOUT_MS / 10);
        answer(sent.getFirst(), Level.PERSISTED);
        tick(TIMEOUT_MS / 4 - 1);
        assertEquals(3, sent.size());
        tick(1);
        assertEquals(4, sent.size());
    }

    /** Else all of them would pile up in the queue to it, and each would wait before it goes to the sibling. */
    @Test
    void shouldSendANodeThatLagsOneMessageInEachTimeout() {
        send(1);
        String lagging = to().getFirst();
        tick(TIMEOUT_MS / 4);
        answer(sent.getLast(), Level.PERSISTED);
        for (int i = 0; i < 12; i++) {
            send(1);
            tick(TIMEOUT_MS / 4 - 1);
            if (to().getLast().equals(lagging)) {
                tick(1);
                answer(sent.getLast(), Level.PERSISTED);
            } else {
                answer(sent.getLast(), Level.PERSISTED);
                tick(1);
            }
        }
        assertEquals(13, done.size());
        assertEquals(1 + 3, Collections.frequency(to(), lagging));
    }

    @Test
    void shouldSpareANodeUntilItHasAnsweredTheLatest() {
        send(1);
        send(1);
        tick(TIMEOUT_MS / 4);
        answer(sent.getFirst(), Level.PERSISTED);
        send(1);
        assertNotEquals(to().getFirst(), to().getLast());
        answer(sent.get(1), Level.PERSISTED);
        send(1);
        assertEquals(to().getFirst(), to().getLast());
    }

    @Test
    void shouldNotAskTheOnlyOneMoreOften() {
        away.addAll(Set.of("live1", "new"));
        writes.run(new RemoteWrites.Seen(view()));
        send(1);
        for (int i = 0; done.isEmpty(); i++) {
            tick(TIMEOUT_MS / 10);
            assertEquals(Math.min(6, (i + 1) / 10 + 1), sent.size());
        }
    }

    @Test
    void shouldTakeTheFirstAnswerWhoeverGivesIt() {
        send(1);
        tick(TIMEOUT_MS);
        answer(sent.getFirst(), Level.REPLICATED);
        answer(sent.getLast(), Level.APPLIED);
        assertEquals(1, done.size());
        assertEquals(Level.REPLICATED, done.getFirst().level());
    }

    @Test
    void shouldGoOnAtOnceWhenTheNodeIsGone() {
        send(1);
        away.add(to().getFirst());
        writes.run(new RemoteWrites.Seen(view()));
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
    }

    @Test
    void shouldGoOnAtOnceWhenAReplicaCannotTakeThem() {
        send(1);
        answer(sent.getFirst(), Level.REPLICATED, new Rejection(0, ErrorCode.NOT_PERSISTED, "stops"));
        assertEquals(2, sent.size());
        answer(sent.get(1), Level.PERSISTED);
        assertEquals(List.of(), codes());
    }

    @Test
    void shouldTellTheRefusalOfTheLastOne() {
        send(1);
        for (int i = 0; i < 3; i++) {
            answer(sent.get(i), Level.REPLICATED, new Rejection(0, ErrorCode.OVERLOADED, "busy"));
        }
        assertEquals(3, sent.size());
        assertEquals(List.of(ErrorCode.OVERLOADED), codes());
    }

    @Test
    void shouldGiveUpAfterAWhile() {
        send(2);
        for (int i = 0; i < 10 && done.isEmpty(); i++) {
            tick(TIMEOUT_MS);
        }
        assertEquals(List.of(ErrorCode.NOT_PERSISTED, ErrorCode.NOT_PERSISTED), codes());
        answer(sent.getFirst(), Level.REPLICATED);
        assertEquals(1, done.size());
    }

    @Test
    void shouldMakeRoomOnceForWhatIsAnswered() {
        send(8);
        tick(TIMEOUT_MS);
        assertFalse(forwarded.admit(3));
        sent.forEach(each -> answer(each, Level.PERSISTED));
        assertFalse(forwarded.admit(11));
        assertTrue(forwarded.admit(10));
    }

    private Apply sendUpdate() {
        return send(FieldsCell.update(Stamp.of(1, 0, "w"), new String[] {"f"}, new byte[] {1}));
    }

    private Apply send(Cell delta) {
        Op op = new Op(0, "m", "k", delta);
        Apply apply = new Apply(List.of(op), 99, new Submission(1, Level.REPLICATED, done::add));
        writes.run(new RemoteWrites.Send(PARTITION, apply));
        return apply;
    }

    @Test
    void shouldHaveALiveReplicaJudgeAnUpdateWhenTheOwnOneCopies() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        sendUpdate();
        assertEquals(List.of(), own.taken());
        answer(sent.getFirst(), Level.REPLICATED, new Rejection(0, ErrorCode.KIND_MISMATCH, ""));
        assertEquals(List.of(ErrorCode.KIND_MISMATCH), codes());
    }

    @Test
    void shouldGiveAnUpdateToTheOwnReplicaWhenNoLiveOneAnswers() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        Apply first = sendUpdate();
        tick(TIMEOUT_MS);
        tick(TIMEOUT_MS);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
        assertEquals(List.of(first), own.taken());
    }

    @Test
    void shouldGiveAnUpdateToTheOwnReplicaWhenASingleLiveOneWouldWaitForItsCopy() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        away.add("live2");
        writes.run(new RemoteWrites.Seen(view()));
        assertEquals(List.of(sendUpdate()), own.taken());
    }

    @Test
    void shouldGiveATouchToASingleLiveReplicaWhenTheOwnOneCopies() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        away.add("live2");
        writes.run(new RemoteWrites.Seen(view()));
        send(FieldsCell.set(Stamp.of(1, 0, "w"), Life.of(0, 1_000, 2), new String[0], new byte[0]));
        assertEquals(List.of(), own.taken());
        assertEquals(List.of("live1"), to());
    }

    /** It refuses only those that are older than the retention, and a single live one could not replicate what comes with it. */
    @Test
    void shouldGiveThatOfAValueToTheOwnOneThen() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        away.add("live2");
        writes.run(new RemoteWrites.Seen(view()));
        send(ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.of(0, 1_000, 2)));
        assertEquals(1, own.taken().size());
    }

    @Test
    void shouldHaveAnUpdateSentAgainWhenTheLiveReplicasAreBusy() {
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        sendUpdate();
        for (int i = 0; i < 2; i++) {
            answer(sent.get(i), Level.REPLICATED, new Rejection(0, ErrorCode.OVERLOADED, ""));
        }
        assertEquals(List.of(), own.taken());
        assertEquals(List.of(ErrorCode.OVERLOADED), codes());
    }

    @Test
    void shouldGiveAnUpdateToAnotherNodeThatCopiesOnlyWhenTooFewAreLive() {
        sendUpdate();
        tick(TIMEOUT_MS);
        tick(TIMEOUT_MS);
        assertEquals(Set.of("live1", "live2"), Set.copyOf(to()));
        away.addAll(Set.of("live1", "live2"));
        writes.run(new RemoteWrites.Seen(view()));
        assertEquals("new", to().getLast());
    }
}

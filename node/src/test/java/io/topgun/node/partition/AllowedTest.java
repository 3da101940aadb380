package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Selection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that may write only the entries of a map that are its own. */
class AllowedTest {
    private static final List<Selection> ADAS =
            List.of(Selection.of("tasks?{\"owner\":\"ada\"}").orElseThrow());

    private final PartitionState state = Histories.state();
    private long ms = 100;

    private static byte[] text(String text) {
        return new CborWriter().text(text).toByteArray();
    }

    private FieldsCell taskOf(String owner) {
        return FieldsCell.set(Stamp.of(ms++, 0, "w"), Life.FOREVER, new String[] {"owner"}, text(owner));
    }

    private FieldsCell update(String field, String value) {
        return FieldsCell.update(Stamp.of(ms++, 0, "w"), new String[] {field}, text(value));
    }

    private FieldsCell removal() {
        return FieldsCell.delete(Stamp.of(ms++, 0, "w"));
    }

    /** What becomes of an operation of Ada's; the state takes what has an effect. */
    private List<ErrorCode> ada(String map, String key, Cell delta) {
        Apply apply = new Apply(
                List.of(new Op(1, map, key, delta)),
                Long.MAX_VALUE,
                ADAS,
                new Submission(1, Level.PERSISTED, done -> {}));
        Admission.Decision decision = state.admission(Limits.defaults(), false).decide(List.of(apply));
        if (!decision.effects().isEmpty()) {
            state.apply(Histories.merged(decision.effects()));
        }
        return decision.refused().getFirst().stream().map(Rejection::code).toList();
    }

    private static final List<ErrorCode> TAKEN = List.of();
    private static final List<ErrorCode> FORBIDDEN = List.of(ErrorCode.FORBIDDEN);

    @Test
    void shouldMakeChangeAndRemoveEntriesOfItsOwn() {
        assertEquals(TAKEN, ada("tasks", "k", taskOf("ada")));
        assertEquals(TAKEN, ada("tasks", "k", update("text", "Buy milk")));
        assertEquals(TAKEN, ada("tasks", "k", removal()));
        assertEquals(TAKEN, ada("tasks", "k", removal()), "nobody's any more");
        assertEquals(TAKEN, ada("tasks", "k", taskOf("ada")));
    }

    @Test
    void shouldNotTouchThoseOfOthers() {
        state.apply(Histories.merged("tasks", "k", taskOf("bob")));
        assertEquals(FORBIDDEN, ada("tasks", "k", update("text", "mine")));
        assertEquals(FORBIDDEN, ada("tasks", "k", update("owner", "ada")));
        assertEquals(FORBIDDEN, ada("tasks", "k", taskOf("ada")));
        assertEquals(FORBIDDEN, ada("tasks", "k", removal()));
        assertEquals(FORBIDDEN, ada("tasks", "k", ValueCell.remove(Stamp.of(ms++, 0, "w"))));
    }

    @Test
    void shouldMakeNoneThatAreNotItsOwn() {
        assertEquals(FORBIDDEN, ada("tasks", "k", taskOf("bob")));
        assertEquals(FORBIDDEN, ada("tasks", "k", update("text", "for who makes it")));
        assertEquals(FORBIDDEN, ada("tasks", "k", CounterCell.share(Stamp.of(ms++, 0, "w"), 1, 0)));
        ada("tasks", "k", taskOf("ada"));
        assertEquals(FORBIDDEN, ada("tasks", "k", update("owner", "bob")), "nor give one away");
    }

    /** They would be part of what somebody else makes there. */
    @Test
    void shouldLeaveNothingBehindARemoval() {
        state.apply(Histories.merged("tasks", "k", removal()));
        assertEquals(FORBIDDEN, ada("tasks", "k", update("owner", "ada")));
        assertEquals(TAKEN, ada("tasks", "k", taskOf("ada")));
    }

    /** Nobody sees it any more, and what is set takes its place whole; to change or touch it would bring back what it held. */
    @Test
    void shouldReplaceAnEntryOfOthersWhoseLifeIsOver() {
        Life over = Life.until(ms);
        FieldsCell bobs = FieldsCell.set(Stamp.of(ms++, 0, "w"), over, new String[] {"owner"}, text("bob"));
        state.apply(Histories.merged("tasks", "k", bobs));
        assertEquals(FORBIDDEN, ada("tasks", "k", update("owner", "ada")));
        assertEquals(TAKEN, ada("tasks", "k", taskOf("ada")));
    }

    /** It may have been made at another replica a moment ago. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHaveAChangeOfAnUnknownEntrySentAgainForAWhile(boolean wasRemovedOnce) {
        if (wasRemovedOnce) {
            state.apply(Histories.merged("tasks", "k", removal()));
        }
        long nowMs = ms + 5_000;
        Apply apply = new Apply(
                List.of(new Op(1, "tasks", "k", update("text", "mine"))),
                nowMs + Limits.defaults().clockAheadMsMax(),
                ADAS,
                new Submission(1, Level.PERSISTED, done -> {}));
        List<Rejection> refused = state.admission(Limits.defaults(), false)
                .decide(List.of(apply))
                .refused()
                .getFirst();
        assertEquals(ErrorCode.NOT_PERSISTED, refused.getFirst().code());
    }

    /** What somebody else makes there until then would be outdone by it, and taken all the same. */
    @Test
    void shouldHaveARemovalFromTheFutureSentAgain() {
        long nowMs = ms;
        Map<Long, List<ErrorCode>> answers = Map.of(
                0L,
                TAKEN,
                1L,
                List.of(ErrorCode.NOT_PERSISTED),
                1L + Limits.defaults().clockAheadMsMax(),
                List.of(ErrorCode.FUTURE_STAMP));
        answers.forEach((aheadMs, answer) -> {
            Apply apply = new Apply(
                    List.of(new Op(1, "tasks", "k", FieldsCell.delete(Stamp.of(nowMs + aheadMs, 0, "w")))),
                    nowMs + Limits.defaults().clockAheadMsMax(),
                    ADAS,
                    new Submission(1, Level.PERSISTED, done -> {}));
            List<ErrorCode> refused =
                    state.admission(Limits.defaults(), false).decide(List.of(apply)).refused().getFirst().stream()
                            .map(Rejection::code)
                            .toList();
            assertEquals(answer, refused);
        });
    }

    @Test
    void shouldWriteEverythingInMapsThatAreNotLimited() {
        assertEquals(TAKEN, ada("chat", "k", taskOf("bob")));
        assertEquals(TAKEN, ada("chat", "k", update("owner", "eve")));
    }
}

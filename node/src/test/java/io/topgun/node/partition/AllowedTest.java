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
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Selection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that may write only the entries of a map that are its own. */
class AllowedTest {
    private static final Selection ADAS =
            Selection.of("tasks?{\"owner\":\"ada\"}").orElseThrow();

    private final PartitionState state = Histories.state();
    private List<Selection> rows = List.of(ADAS);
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
        return ada(new Op(1, map, key, delta), Long.MAX_VALUE);
    }

    private List<ErrorCode> adaAt(long nowMs, Cell delta) {
        return ada(new Op(1, "tasks", "k", delta), nowMs + Limits.defaults().clockAheadMsMax());
    }

    private List<ErrorCode> ada(Op op, long stampMsMax) {
        return ada(op, stampMsMax, 0); // as a node of an earlier version passes it on
    }

    private List<ErrorCode> ada(Op op, long stampMsMax, long nowMs) {
        Submission submission = new Submission(1, Level.PERSISTED, done -> {});
        Apply taken = new Apply(List.of(op), stampMsMax, new Allowed(rows, nowMs), submission);
        Apply apply =
                Submit.of(1, taken, TestInbox.<Submit.Result>create().getRef()).toApply(Peers.NONE, new AtomicLong());
        Admission.Decision decision = state.admission(Limits.defaults(), false).decide(List.of(apply));
        if (!decision.effects().isEmpty()) {
            state.apply(Histories.merged(decision.effects()));
        }
        return decision.verdicts().getFirst().refused().stream()
                .map(Rejection::code)
                .toList();
    }

    private static final List<ErrorCode> TAKEN = List.of();
    private static final List<ErrorCode> FORBIDDEN = List.of(ErrorCode.FORBIDDEN);
    private static final List<ErrorCode> NOT_YET = List.of(ErrorCode.NOT_PERSISTED);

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

    /** A reader that lacks the entry is shown the change by itself, and a sibling that lacks her last one may make a value of it. */
    @Test
    void shouldMakeNoneOfAnotherUnderALaterWriteOfItsOwn() {
        ada("tasks", "k", taskOf("ada"));
        FieldsCell nobodys = FieldsCell.set(Stamp.of(ms++, 0, "w"), Life.FOREVER, new String[] {"text"}, text("x"));
        FieldsCell bobs = taskOf("bob");
        FieldsCell given = update("owner", "bob").merge(update("text", "forged"));
        FieldsCell late = taskOf("ada");
        assertEquals(TAKEN, ada("tasks", "k", update("owner", "ada")));

        assertEquals(FORBIDDEN, ada("tasks", "k", nobodys));
        assertEquals(FORBIDDEN, ada("tasks", "k", bobs));
        assertEquals(FORBIDDEN, ada("tasks", "k", given));
        assertEquals(TAKEN, ada("tasks", "k", late));
    }

    @Test
    void shouldMoveAnEntryBetweenItsOwnSelectionsThoughALaterWriteHasDoneSo() {
        rows = List.of(ADAS, Selection.of("tasks?{\"owner\":\"her team\"}").orElseThrow());
        ada("tasks", "k", taskOf("ada"));
        FieldsCell late = update("owner", "her team").merge(update("text", "Buy milk"));
        assertEquals(TAKEN, ada("tasks", "k", update("owner", "ada")));
        assertEquals(TAKEN, ada("tasks", "k", late));
    }

    @Test
    void shouldTouchEntriesOfItsOwn() {
        Stamp stamp = Stamp.of(ms, 0, "w");
        ada("tasks", "k", FieldsCell.set(stamp, Life.of(0, 60_000, ms), new String[] {"owner"}, text("ada")));
        FieldsCell touch = FieldsCell.set(stamp, Life.of(0, 60_000, ms + 5), new String[0], new byte[0]);
        assertEquals(TAKEN, adaAt(ms + 5, touch));
    }

    /** Its answer was lost. Told that it was refused, she would make it once more. */
    @Test
    void shouldNotRefuseWhatWasTakenWhenItComesAgainBehindAHandOver() {
        FieldsCell made = taskOf("ada");
        FieldsCell changed = update("text", "Buy milk");
        ada("tasks", "k", made);
        ada("tasks", "k", changed);
        state.apply(Histories.merged("tasks", "k", update("owner", "bob")));
        Cell bobs = state.cell("tasks", "k").orElseThrow();

        assertEquals(TAKEN, ada("tasks", "k", made));
        assertEquals(TAKEN, ada("tasks", "k", made.merge(update("owner", "ada"))), "whatever else it holds");
        assertEquals(bobs, state.cell("tasks", "k").orElseThrow());
        assertEquals(FORBIDDEN, ada("tasks", "k", taskOf("ada")));
        assertEquals(FORBIDDEN, ada("tasks", "k", changed), "or she would learn whether Bob has changed that field");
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

    /** As while that limit is changed, node by node. */
    @ParameterizedTest
    @ValueSource(longs = {5_000, 120_000})
    void shouldGoByTheTimeOfTheClientsNodeWhateverThatLetsStampsBeAhead(long aheadMsMax) {
        ms = 100_000;
        FieldsCell bobs =
                FieldsCell.set(Stamp.of(ms++, 0, "w"), Life.until(130_000), new String[] {"owner"}, text("bob"));
        state.apply(Histories.merged("tasks", "bobs", bobs));
        assertEquals(FORBIDDEN, ada(new Op(1, "tasks", "bobs", taskOf("ada")), ms + aheadMsMax, ms));
        assertEquals(TAKEN, ada(new Op(1, "tasks", "k", taskOf("ada")), ms + aheadMsMax, ms));
    }

    /** It may have been made at another replica a moment ago. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHaveAChangeOfAnUnknownEntrySentAgainForAWhile(boolean wasRemovedOnce) {
        if (wasRemovedOnce) {
            state.apply(Histories.merged("tasks", "k", removal()));
        }
        assertEquals(NOT_YET, adaAt(ms + 5_000, update("text", "mine")));
    }

    /** What somebody else makes there until then would be outdone by it, and taken all the same. */
    @Test
    void shouldHaveARemovalFromTheFutureSentAgain() {
        long nowMs = ms;
        assertEquals(TAKEN, adaAt(nowMs, removal()));
        assertEquals(NOT_YET, adaAt(nowMs, removal()));
        ms += Limits.defaults().clockAheadMsMax();
        assertEquals(List.of(ErrorCode.FUTURE_STAMP), adaAt(nowMs, removal()));
    }

    /** By its owner the entry would stay hers, by another field be shown to her, or hold what she wants. */
    @ParameterizedTest
    @ValueSource(strings = {"owner", "viewer"})
    void shouldLeaveNothingAheadInWhatIsSetForAnother(String field) {
        ada("tasks", "k", taskOf("ada"));
        long nowMs = ms;
        FieldsCell bobs = taskOf("bob");
        ms += 30_000;
        assertEquals(NOT_YET, adaAt(nowMs, update(field, "ada")));
        assertEquals(NOT_YET, adaAt(nowMs, taskOf("ada")));
        state.apply(Histories.merged("tasks", "k", bobs));
        assertEquals(bobs, state.cell("tasks", "k").orElseThrow());
    }

    @Test
    void shouldNotWaitForAClockThatIsALittleAhead() {
        long nowMs = ms;
        ms += 900;
        assertEquals(TAKEN, adaAt(nowMs, taskOf("ada")));
        assertEquals(TAKEN, adaAt(nowMs, update("text", "Buy milk")));
    }

    /** Of two cells with one stamp the greater bytes win: who could tell which has would find them all by halves. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "z"})
    void shouldNotLearnWhatAnEntryHeldWhoseLifeIsOver(String guess) {
        Stamp stamp = Stamp.of(100, 0, "w");
        state.apply(Histories.merged("tasks", "k", ValueCell.set(stamp, text("m"), Life.until(200))));
        Life forAges = Life.of(Stamp.MS_MAX, 1, Stamp.MS_MAX);
        assertEquals(FORBIDDEN, adaAt(1_000, ValueCell.set(stamp, text(guess), forAges)));
    }

    /** Clients send an object again as a value when they are told so. */
    @Test
    void shouldReplaceAValueOfOthersWhoseLifeIsOver() {
        state.apply(Histories.merged("tasks", "k", ValueCell.set(Stamp.of(1, 0, "w"), text("old"), Life.until(2))));
        FieldsCell own = taskOf("ada");
        assertEquals(List.of(ErrorCode.KIND_MISMATCH), ada("tasks", "k", own));
        assertEquals(TAKEN, ada("tasks", "k", ObjectValues.toValue(own)));
    }

    @Test
    void shouldWriteEverythingInMapsThatAreNotLimited() {
        assertEquals(TAKEN, ada("chat", "k", taskOf("bob")));
        assertEquals(TAKEN, ada("chat", "k", update("owner", "eve")));
        Op ahead = new Op(1, "chat", "k", FieldsCell.delete(Stamp.of(30_000, 0, "w")));
        assertEquals(TAKEN, ada(ahead, Limits.defaults().clockAheadMsMax()));
    }
}

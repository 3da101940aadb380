package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Operations at a replica that still catches up. */
class ApplyTest {
    /** What is there decides whether it is allowed. */
    @Test
    void shouldRefuseWhatIsAllowedForSomeEntriesOnly() {
        Submission submission = new Submission(1, Level.PERSISTED, done -> {});
        List<Selection> rows = List.of(Selection.of("m?{\"a\":1}").orElseThrow());
        Apply limited = new Apply(
                List.of(new Op(1, "m", "k", Histories.value(400, 1))),
                Long.MAX_VALUE,
                new Allowed(rows, 400),
                submission);
        assertEquals(List.of(), Apply.refuseOlder(List.of(limited), 100));
        assertEquals(ErrorCode.NOT_PERSISTED, submission.rejections().getFirst().code());
    }

    /** A touch is new, but the entry may be one that was removed and forgotten where nothing is missing. */
    @Test
    void shouldHaveWhatMayBeStaleSentAgain() {
        Life touched = Life.of(0, 1_000, 900);
        ValueCell touch = ValueCell.set(Stamp.of(100, 0, "w"), new byte[] {1}, touched);
        List<Rejection> refused = new ArrayList<>();
        Submission submission = new Submission(3, Level.PERSISTED, done -> refused.addAll(done.rejections()));
        Apply old = new Apply(List.of(new Op(1, "m", "k", Histories.value(400, 1))), Long.MAX_VALUE, submission);
        Apply touching = new Apply(List.of(new Op(2, "m", "k", touch)), Long.MAX_VALUE, submission);
        Apply fresh = new Apply(List.of(new Op(3, "m", "k", Histories.value(401, 1))), Long.MAX_VALUE, submission);
        assertEquals(List.of(fresh), Apply.refuseOlder(List.of(old, touching, fresh), 400));
        submission.completed(List.of(), Verdict.TAKEN, Level.PERSISTED);
        assertEquals(List.of(1L, 2L), refused.stream().map(Rejection::opId).toList());
        assertEquals(ErrorCode.NOT_PERSISTED, refused.getFirst().code());
    }
}

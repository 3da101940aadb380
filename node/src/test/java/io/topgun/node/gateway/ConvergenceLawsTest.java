package io.topgun.node.gateway;

import static io.topgun.node.gateway.ReadPath.Move.AGE;
import static io.topgun.node.gateway.ReadPath.Move.ANSWER;
import static io.topgun.node.gateway.ReadPath.Move.FLOW;
import static io.topgun.node.gateway.ReadPath.Move.RECONNECT;
import static io.topgun.node.gateway.ReadPath.Move.SETTLE;
import static org.junit.jupiter.api.Assertions.fail;

import io.topgun.node.gateway.ReadPath.Edit;
import io.topgun.node.gateway.ReadPath.Move;
import io.topgun.node.gateway.ReadPath.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Once all has come a client has the cells of the replica, in whichever order changes and answers have reached its session: though the
 * replica forgets removals, which does not commute with merging.
 */
class ConvergenceLawsTest {
    private static final Step OPEN_MAP = new Step.Toggle(0);
    private static final Step OPEN_SELECTION = new Step.Toggle(1);
    private static final Step FORGET = new Step.Forget(0);

    /** @param lasting entries that nobody changes */
    private record History(int lasting, List<Step> steps) {
        /** Each has only some kinds of steps, and those often (swarm testing: Groce et al., ISSTA 2012). */
        static History random(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Supplier<Step>> urn = new ArrayList<>();
            int keys = 1 + random.nextInt(4) / 3;
            int lateOfFour = random.nextInt(3);
            for (Edit edit : Edit.values()) {
                Supplier<Step> write = () -> new Step.Write(
                        random.nextInt(keys), edit, random.nextInt(4) < lateOfFour ? random.nextInt(8) : 0);
                urn.addAll(Collections.nCopies(random.nextInt(5) < 2 ? 4 : 0, write));
            }
            for (Move move : Move.values()) {
                urn.addAll(Collections.nCopies(random.nextInt(move == SETTLE ? 2 : 6), () -> move));
            }
            urn.addAll(Collections.nCopies(4, () -> new Step.Forget(random.nextInt(4) / 3)));
            urn.addAll(Collections.nCopies(random.nextInt(6), () -> new Step.Tell(1 + random.nextInt(4))));
            urn.addAll(Collections.nCopies(random.nextInt(3), () -> new Step.Toggle(random.nextInt(2))));
            List<Step> steps = new ArrayList<>(List.of(new Step.Toggle(random.nextInt(2))));
            random.ints(random.nextInt(20, 120), 0, urn.size())
                    .forEach(one -> steps.add(urn.get(one).get()));
            return new History(List.of(0, 0, 0, 3, 3, 3, 3, 70).get(random.nextInt(8)), steps);
        }

        Optional<AssertionError> failure() {
            try {
                ReadPath path = new ReadPath(lasting);
                Stream.concat(steps.stream(), Stream.of(SETTLE)).forEach(path::run);
                return Optional.empty();
            } catch (AssertionError e) {
                return Optional.of(e);
            }
        }

        /** Without the steps that it fails without, too. */
        History shrunk() {
            for (int i = steps.size() - 1; i >= 0; i--) {
                History less = new History(lasting, new ArrayList<>(steps));
                less.steps.remove(i);
                if (less.failure().isPresent()) {
                    return less.shrunk();
                }
            }
            return this;
        }

        void check() {
            if (failure().isPresent()) {
                History least = shrunk();
                fail(least.toString(), least.failure().orElseThrow());
            }
        }
    }

    private static void check(Step... steps) {
        new History(0, List.of(steps)).check();
    }

    private static Step write(Edit edit) {
        return new Step.Write(0, edit, 0);
    }

    @Test
    void shouldEndWithWhatTheReplicaHas() {
        LongStream.range(0, 500).forEach(seed -> History.random(seed).check());
    }

    @Tag("slow")
    @Test
    void shouldEndSoInManyMoreHistories() {
        LongStream.range(500, 20_000).forEach(seed -> History.random(seed).check());
    }

    @Test
    void shouldNotLoseAnObjectToARemovalThatWasForgottenWhileTheClientWasAway() {
        check(
                OPEN_MAP,
                write(Edit.REMOVE_VALUE),
                SETTLE,
                RECONNECT,
                AGE,
                FORGET,
                FLOW,
                ANSWER,
                write(Edit.SET_OTHER),
                FLOW);
    }

    @Test
    void shouldNotLoseItToOneThatIsForgottenWhileItsChunkIsOnItsWay() {
        check(write(Edit.REMOVE_VALUE), AGE, OPEN_MAP, FLOW, ANSWER, FORGET, write(Edit.SET_OTHER), FLOW);
    }

    @Test
    void shouldNotLoseItToOneThatIsForgottenWhileOtherPartitionsAreRead() {
        check(OPEN_MAP, write(Edit.REMOVE_VALUE), SETTLE, AGE, RECONNECT, FLOW, FORGET, write(Edit.SET_OTHER), FLOW);
    }

    @Test
    void shouldNotGetAFieldBackByAnOldWriteThatItsChunkHasOvertaken() {
        Step old = new Step.Write(0, Edit.SET_TWO_FIELDS, 2);
        check(write(Edit.SET_OTHER), write(Edit.REMOVE_FIELD), AGE, OPEN_MAP, FLOW, old, FORGET, ANSWER, Move.ARRIVE);
    }

    @Test
    void shouldNotGetItBackByAnOldObjectThatComesWithSomethingNew() {
        Step whole = write(Edit.SET_EARLIER_AND_UPDATE);
        check(write(Edit.REMOVE_FIELD), AGE, OPEN_MAP, FLOW, whole, FORGET, ANSWER, Move.ARRIVE);
    }

    @Test
    void shouldNotGetItBackIntoASelectionByAChunkThatWasReadBefore() {
        Step oldRemoval = new Step.Write(0, Edit.REMOVE_FIELD, 2);
        check(
                write(Edit.SET_SELECTED),
                AGE,
                OPEN_SELECTION,
                FLOW,
                ANSWER,
                write(Edit.LEAVE),
                oldRemoval,
                FORGET,
                write(Edit.ENTER),
                FLOW);
    }
}

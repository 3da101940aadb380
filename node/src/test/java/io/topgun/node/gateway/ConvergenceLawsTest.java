package io.topgun.node.gateway;

import static io.topgun.node.gateway.Step.Move.ACKNOWLEDGE;
import static io.topgun.node.gateway.Step.Move.AGE;
import static io.topgun.node.gateway.Step.Move.ANSWER;
import static io.topgun.node.gateway.Step.Move.ANSWER_SLOW;
import static io.topgun.node.gateway.Step.Move.ARRIVE;
import static io.topgun.node.gateway.Step.Move.DELIVER;
import static io.topgun.node.gateway.Step.Move.FLOW;
import static io.topgun.node.gateway.Step.Move.POLL;
import static io.topgun.node.gateway.Step.Move.RECONNECT;
import static io.topgun.node.gateway.Step.Move.SEND;
import static io.topgun.node.gateway.Step.Move.SETTLE;
import static io.topgun.node.gateway.Step.Move.SWITCH;
import static org.junit.jupiter.api.Assertions.fail;

import io.topgun.node.gateway.Step.Edit;
import io.topgun.node.gateway.Step.Move;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Once all has come a client has the cells of the replica, in whichever order changes and answers have reached its session: though the
 * replica forgets removals, which does not commute with merging, and though it was read from the sibling before. Until then an application
 * never reads less of the map than it has.
 */
class ConvergenceLawsTest {
    private static final Step OPEN_MAP = new Step.Toggle(0, false);
    private static final Step OPEN_SELECTION = new Step.Toggle(1, false);
    private static final Step FORGET = new Step.Forget(0, 0);

    private static final List<Integer> LASTING = List.of(0, 0, 0, 0, 0, 3, 3, 3, 3, 70);
    /** A wrong position shows only at the next connection. */
    private static final List<List<Step>> ENDS = List.of(List.of(), List.of(RECONNECT), List.of(RECONNECT, SWITCH));

    /** Edits of other kinds keep an entry out of the selection for good. */
    private static final List<List<Edit>> EDITS = List.of(
            List.of(Edit.values()),
            List.copyOf(EnumSet.range(Edit.SET_SELECTED, Edit.REMOVE_FIELD)),
            List.copyOf(EnumSet.range(Edit.SET_SELECTED, Edit.SET_EARLIER_AND_UPDATE)));

    /** @param lasting entries that nobody changes */
    private record History(int lasting, List<Step> steps) {
        static History random(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Supplier<Step>> urn = urn(random);
            History history = new History(LASTING.get(random.nextInt(LASTING.size())), new ArrayList<>());
            history.steps.add(new Step.Toggle(random.nextInt(2), false));
            try {
                ReadPath path = new ReadPath(history.lasting);
                path.run(history.steps.getFirst());
                for (int length = random.nextInt(10, 80); history.steps.size() < length; ) {
                    Step step = urn.get(random.nextInt(urn.size())).get();
                    if (path.isPossible(step)) {
                        history.steps.add(step);
                        path.run(step);
                    }
                }
            } catch (AssertionError foundAgainByCheck) {
                return history;
            }
            history.steps.addAll(ENDS.get(random.nextInt(ENDS.size())));
            return history;
        }

        /** Each has only some kinds of steps, and those often (swarm testing: Groce et al., ISSTA 2012). */
        private static List<Supplier<Step>> urn(SplittableRandom random) {
            List<Supplier<Step>> urn = new ArrayList<>();
            int keys = 1 + random.nextInt(4) / 3;
            int lateOfFour = random.nextInt(3);
            int ownOfFour = random.nextInt(2) * random.nextInt(3);
            int replicas = 1 + random.nextInt(2);
            List<Edit> edits = EDITS.get(random.nextInt(EDITS.size()));
            List<Edit> some = edits.stream()
                    .filter(edit -> edit == edits.getFirst() || random.nextBoolean())
                    .toList();
            // No sender is here that would send an object again as a value.
            boolean hasValues = some.contains(Edit.SET_VALUE) || some.contains(Edit.REMOVE_VALUE);
            List<Edit> foreign = hasValues ? EDITS.getLast() : List.of(Edit.SET_EARLIER_AND_UPDATE);
            add(urn, random.nextInt(4, 16), () -> {
                Edit edit = some.get(random.nextInt(some.size()));
                int lateMs = random.nextInt(4) < lateOfFour ? random.nextInt(8) : 0;
                return random.nextInt(4) < ownOfFour && !foreign.contains(edit)
                        ? new Step.Own(random.nextInt(keys), edit)
                        : new Step.Write(random.nextInt(replicas), random.nextInt(keys), edit, lateMs);
            });
            for (Move move : List.of(SEND, ANSWER, ARRIVE, POLL, POLL, ACKNOWLEDGE)) {
                add(urn, random.nextInt(3, 16), () -> move);
            }
            for (Move move : Move.values()) {
                add(urn, random.nextInt(2) * random.nextInt(1, 4), () -> move);
            }
            add(urn, random.nextInt(1, 16), () -> new Step.Tell(1 + random.nextInt(3)));
            add(urn, 6, () -> new Step.Forget(random.nextInt(replicas), random.nextInt(4) / 3));
            add(urn, 8, () -> new Step.Take(random.nextInt(replicas)));
            add(urn, random.nextInt(4), () -> new Step.Ship(random.nextInt(2)));
            add(urn, random.nextInt(2) * 3, () -> new Step.Toggle(random.nextInt(2), random.nextBoolean()));
            return urn;
        }

        private static void add(List<Supplier<Step>> urn, int times, Supplier<Step> step) {
            urn.addAll(Collections.nCopies(times, step));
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

    private static List<Step> times(int count, Step... steps) {
        return Collections.nCopies(count, steps).stream().flatMap(Stream::of).toList();
    }

    private static Step write(Edit edit) {
        return new Step.Write(0, 0, edit, 0);
    }

    @Test
    void shouldEndWithWhatTheReplicaHas() {
        LongStream.range(0, 500).forEach(seed -> History.random(seed).check());
    }

    @Tag("slow")
    @Test
    void shouldEndSoInManyMoreHistories() {
        LongStream.range(500, 10_000).forEach(seed -> History.random(seed).check());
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
    void shouldNotPruneWhatOneReplicaHasAtTheFrontierOfAnother() {
        Step added = new Step.Write(1, 0, Edit.ADD, 0);
        check(
                OPEN_MAP,
                write(Edit.REMOVE_ADDED),
                SETTLE,
                AGE,
                added,
                new Step.Forget(1, 0),
                SWITCH,
                ANSWER,
                ARRIVE,
                SWITCH);
    }

    @Test
    void shouldNotMissAnEntryThatHasLeftASelectionOnlyAtAnotherReplica() {
        check(
                OPEN_SELECTION,
                write(Edit.SET_SELECTED),
                SEND,
                AGE,
                Move.MISTRUST,
                write(Edit.LEAVE),
                SETTLE,
                RECONNECT,
                SWITCH);
    }

    @Test
    void shouldNotKeepInASelectionThatIsOpenedAgainWhatItsChunkHadOvertaken() {
        List<Step> steps = new ArrayList<>(List.of(OPEN_SELECTION, FLOW, write(Edit.SET_SELECTED), write(Edit.LEAVE)));
        steps.addAll(List.of(ANSWER_SLOW, ANSWER, ARRIVE, DELIVER, new Step.Tell(1)));
        steps.addAll(List.of(OPEN_SELECTION, new Step.Toggle(1, true), DELIVER, SEND));
        new History(0, steps).check();
    }

    @Test
    void shouldNotPassWhatLeavesASelectionThatIsOpenedWhileItsMapIsReadAgain() {
        List<Step> steps = new ArrayList<>(List.of(OPEN_MAP, write(Edit.SET_SELECTED), SETTLE));
        IntStream.range(2, 22)
                .forEach(key -> steps.add(new Step.Write(0, key, Edit.SET_OTHER, 0))); // the outbox overflows
        steps.addAll(List.of(new Step.Tell(99), POLL, ANSWER, ARRIVE));
        steps.addAll(List.of(OPEN_SELECTION, FLOW, ANSWER, ANSWER, ARRIVE, ARRIVE, FLOW));
        steps.addAll(List.of(write(Edit.LEAVE), Move.FILL_LINK));
        steps.addAll(times(8, ANSWER, ARRIVE, FLOW));
        steps.add(RECONNECT);
        new History(0, steps).check();
    }

    @Test
    void shouldNotPassWhatLeavesASelectionThatIsRepairedBeforeItsLastChunk() {
        List<Step> steps = new ArrayList<>(List.of(OPEN_SELECTION, FLOW, ANSWER_SLOW));
        steps.addAll(times(20, write(Edit.SET_SELECTED)));
        steps.addAll(List.of(new Step.Write(0, 1, Edit.SET_OTHER, 0), new Step.Tell(99)));
        steps.addAll(List.of(ANSWER, ARRIVE, ANSWER, ARRIVE, FLOW, SEND, ANSWER, ANSWER, Move.OVERTAKE, FLOW));
        steps.add(write(Edit.LEAVE));
        steps.addAll(times(30, ARRIVE, ANSWER, DELIVER));
        steps.add(RECONNECT);
        new History(70, steps).check();
    }

    @Test
    void shouldNotLoseFromViewAnOwnWriteThatOnlyTheSiblingHas() {
        check(
                OPEN_MAP,
                SETTLE,
                new Step.Own(0, Edit.SET_OTHER),
                new Step.Take(1),
                ACKNOWLEDGE,
                Move.MISTRUST,
                ANSWER,
                ARRIVE,
                FLOW,
                SEND,
                ANSWER);
    }

    @Test
    void shouldNotGetAFieldBackByAnOldWriteThatItsChunkHasOvertaken() {
        Step old = new Step.Write(0, 0, Edit.SET_TWO_FIELDS, 2);
        check(write(Edit.SET_OTHER), write(Edit.REMOVE_FIELD), AGE, OPEN_MAP, FLOW, old, FORGET, ANSWER, ARRIVE);
    }

    @Test
    void shouldNotGetItBackByAnOldObjectThatComesWithSomethingNew() {
        Step whole = write(Edit.SET_EARLIER_AND_UPDATE);
        check(write(Edit.REMOVE_FIELD), AGE, OPEN_MAP, FLOW, whole, FORGET, ANSWER, ARRIVE);
    }

    @Test
    void shouldNotGetItBackIntoASelectionByAChunkThatWasReadBefore() {
        Step oldRemoval = new Step.Write(0, 0, Edit.REMOVE_FIELD, 2);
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

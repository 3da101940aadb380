package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.gateway.Questions.Purpose;
import io.topgun.node.gateway.Questions.Question;
import io.topgun.node.partition.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QuestionsTest {
    /** The FETCHes that were asked behind it are asked again and again, and might leave it no room. */
    @Test
    void shouldHoldNoComparisonForASelectionThatIsOpenedAgain() {
        Questions questions = new Questions(0);
        Set<String> maps = Set.of("m");
        questions.ask(new Question(3, new Purpose.Behind(maps, Cursor.NOWHERE, -1, 0)));
        questions.holdBehind(maps);
        assertEquals(Optional.empty(), questions.takeHeld(any -> true));
    }

    /** The answers to what was given up would keep a slow node from the one that somebody waits for. */
    @Test
    void shouldWaitLongerEachTimeForWhatIsAskedAgain() {
        Questions questions = new Questions(0);
        questions.ask(new Question(3, new Purpose.Behind(Set.of("m"), Cursor.at(7), 7, 0)));
        List<Integer> periods = new ArrayList<>();
        for (int period = 1; period <= 60; period++) {
            for (Question again : questions.giveUpOld(partition -> 0)) {
                periods.add(period);
                questions.ask(again);
            }
        }
        assertEquals(List.of(2, 5, 10, 19, 36, 53), periods, "a period counts once it is whole");
    }
}

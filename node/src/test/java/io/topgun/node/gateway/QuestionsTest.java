package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.node.gateway.Questions.Purpose;
import io.topgun.node.gateway.Questions.Question;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuestionsTest {
    /** The answers to what was given up would keep a slow node from the one that somebody waits for. */
    @Test
    void shouldWaitLongerEachTimeForWhatIsAskedAgain() {
        Questions questions = new Questions(0);
        questions.ask(new Question(3, new Purpose.None()));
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

package io.topgun.node.placement;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class StripesTest {
    /** Who leaves takes the answer to mean that it knows of every move that was begun without knowing of that. */
    @Test
    void shouldAnswerANodeThatLeavesOnlyBehindTheDecisionUnderWay() throws InterruptedException {
        List<String> told = new CopyOnWriteArrayList<>();
        Stripes stripes = new Stripes(8, moving -> told.add("moving " + moving));
        Stripes.Stripe stripe = stripes.stripe(7);
        Thread keeper = new Thread(() -> stripes.afterDecision(() -> told.add("answer")));
        stripe.inTurn(() -> {
            keeper.start();
            await().atMost(Duration.ofSeconds(30)).until(() -> keeper.getState() != Thread.State.RUNNABLE);
            stripe.moves(Set.of(7));
            return Set.of();
        });
        keeper.join();
        assertEquals(List.of("moving [7]", "answer"), told);
    }
}
